/** How far a controller gets with the samples. The first trials choose its surroundings by that. */
import { sumOf } from "#harness/counts.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"

/** The earlier numbers matter more. The last is that of the blocks of its source that have run. */
export type Progress = ReadonlyArray<number>

/** ASSUMED: two trials differ by fewer blocks than this through the retries of a conflict. */
const blocks_min = 4

export const progressOf = ({ broken, hasRefusedMadeUpId, records, startFailure }: TrialResult): Progress => {
  const last = records.at(-1)
  if (last === undefined || startFailure !== undefined || last.refusals.length > 0) return [-1]
  const { covered = [], errors, state } = last
  return [
    Number(broken === undefined && !hasRefusedMadeUpId),
    state.filter(({ isCreated }) => isCreated).length,
    -state.filter((entry) => entry.isWritten && !entry.isCreated && reportsProblem(entry)).length,
    Number(errors.length === 0),
    state.filter(({ isWritten }) => isWritten).length,
    sumOf([...covered], Number)
  ]
}

export const isFurther = (progress: Progress, other: Progress): boolean => {
  const index = progress.findIndex((value, position) => value !== other[position])
  if (index < 0) return false
  const isOfBlocks = index > 0 && index === progress.length - 1
  return progress[index]! - other[index]! >= (isOfBlocks ? blocks_min : 1)
}

export const isUntroubled = ([hasNoViolation, , problems, hasNoErrors]: Progress): boolean =>
  hasNoViolation === 1 && problems === 0 && hasNoErrors === 1

/** With refusals, a controller reports fewer problems merely because it tries less. So only these gains count. */
export const isFurtherWithRefusals = (refusing: Progress, answering: Progress): boolean => {
  const isClearGain = refusing[0] !== answering[0] || refusing[1] !== answering[1] || isUntroubled(refusing)
  return isClearGain && isFurther(refusing, answering)
}
