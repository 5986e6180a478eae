/**
 * Decides whether a file of bare objects is a watch or a part of a snapshot. `kubectl get --watch` prints bare objects,
 * and so does `kubectl get KIND NAME`. A must-gather has one in each file.
 */
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { headLength, type Input } from "#properties/harness/engine/files/input.ts"
import type { InputRecord } from "#properties/harness/engine/files/record.ts"
import { firstRecordsOf, recordsOf } from "#properties/harness/engine/files/records.ts"
import { isWatchEvent } from "#properties/harness/judge/read/formats/watch.ts"
import { isStored, itemsOf } from "#properties/harness/judge/read/observations.ts"

/** A watch has event types, or several versions of one object. A long pipe cannot be read ahead, and is one. */
const showsChanges = async (input: Input): Promise<boolean> => {
  const uids = new Set<string>()
  const isChange = ({ value }: InputRecord): boolean => {
    if (value === undefined) return false
    const objects = [value, ...itemsOf(value)].filter(isStored)
    return isWatchEvent(value) || objects.some(({ metadata }) => uids.size === uids.add(metadata.uid).size)
  }
  if (input.head.length < headLength) return firstRecordsOf(input).some(isChange)
  if (!input.isRereadable) return true
  try {
    for await (const records of recordsOf(input)) if (records.some(isChange)) return true
  } catch (error) {
    // The file's reader reports it.
    if (!(error instanceof BadInput)) throw error
  }
  return false
}

const kindIn = (input: Input): unknown => {
  const value = Object(firstRecordsOf(input)[0]?.value)
  return (value.object ?? value).kind
}

/** Beside a watch with changes, a file is the watch of an idle resource if no other file has that resource. */
export const snapshotsAmong = async (candidates: ReadonlyArray<Input>): Promise<ReadonlySet<Input>> => {
  const unchanged: Array<Input> = []
  for (const input of candidates) if (!(await showsChanges(input))) unchanged.push(input)
  if (unchanged.length === candidates.length || unchanged.length === 0) return new Set(unchanged)
  const kinds = candidates.map(kindIn)
  const isOnlyFileOfKind = (input: Input): boolean => {
    const kind = kinds[candidates.indexOf(input)]
    return kinds.indexOf(kind) === kinds.lastIndexOf(kind)
  }
  return new Set(unchanged.filter((input) => !isOnlyFileOfKind(input)))
}
