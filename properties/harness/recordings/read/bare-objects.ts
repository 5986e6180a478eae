/**
 * Decides whether a file of bare objects is a watch or a part of a snapshot. `kubectl get --watch` prints bare objects,
 * and so does `kubectl get KIND NAME`. A must-gather has one in each file.
 */
import { BadInput } from "#harness/files/bad-input.ts"
import { headLength, type Input } from "#harness/files/input.ts"
import type { InputRecord, Parsed } from "#harness/files/record.ts"
import { firstRecordsOf, recordsOf } from "#harness/files/records.ts"
import { isWatchEvent } from "#harness/recordings/read/formats/watch.ts"
import { isStored, itemsOf } from "#harness/recordings/read/observations.ts"

export interface Candidate {
  readonly input: Input
  readonly firstRecords: ReadonlyArray<Parsed>
}

/**
 * True if the input is a watch: it has watch events, or several versions of one object. To find out, this function may
 * have to read the whole input. A long pipe can be read only once, so it is assumed to be a watch.
 */
const showsChanges = async ({ firstRecords, input }: Candidate): Promise<boolean> => {
  const uids = new Set<string>()
  const isChange = ({ value }: InputRecord): boolean => {
    if (value === undefined) return false
    const isRepeated = isStored(value) && uids.has(value.metadata.uid)
    for (const { metadata } of [value, ...itemsOf(value)].filter(isStored)) uids.add(metadata.uid)
    return isWatchEvent(value) || isRepeated
  }
  if (input.head.length < headLength) {
    return (firstRecords.length > 1 ? firstRecordsOf(input) : firstRecords).some(isChange)
  }
  if (!input.isRereadable) return true
  try {
    for await (const records of recordsOf(input)) if (records.some(isChange)) return true
  } catch (error) {
    // The file's reader reports it.
    if (!(error instanceof BadInput)) throw error
  }
  return false
}

const kindIn = ({ firstRecords }: Candidate): unknown => {
  const value = Object(firstRecords[0]?.value)
  return (value.object ?? value).kind
}

/** Beside a watch with changes, a file is the watch of an idle resource if no other file has that resource. */
export const snapshotsAmong = async (candidates: ReadonlyArray<Candidate>): Promise<ReadonlySet<Input>> => {
  const unchanged: Array<Candidate> = []
  for (const candidate of candidates) if (!(await showsChanges(candidate))) unchanged.push(candidate)
  const byKind = Map.groupBy(candidates, (candidate) => String(kindIn(candidate)))
  const isIdleWatch = (candidate: Candidate): boolean =>
    unchanged.length < candidates.length && byKind.get(String(kindIn(candidate)))!.length === 1
  return new Set(unchanged.filter((candidate) => !isIdleWatch(candidate)).map(({ input }) => input))
}
