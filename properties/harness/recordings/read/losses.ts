/** Says which parts of the given files were not read. Any of them may hold a violation. */
import { plural } from "#harness/counts.ts"
import type { Accounted, SkipReason } from "#harness/recordings/read/account.ts"
import { damagedText } from "#harness/recordings/read/damage.ts"

/** Completes "2 records …". */
const whyLost: Partial<Record<SkipReason, string>> = {
  unreadable: "could not be read",
  unrecognized: "had an unknown shape",
  truncated: "had lost the object"
}

export const lossesIn = ({ file, isCut, skipped }: Accounted): ReadonlyArray<string> => {
  const damage = skipped.find(({ reason }) => reason === "damaged-file")
  if (damage !== undefined) return [damagedText(damage.first)]
  const ofRecords = skipped.flatMap(({ count, first, reason }) => {
    const why = whyLost[reason]
    const isTheCut = isCut && count === 1 && reason === "unreadable"
    return why === undefined || isTheCut ? [] : `${plural(count, "record")} ${why} (first at ${first})`
  })
  return isCut ? [`${file} is cut short, so its rest is unknown`, ...ofRecords] : ofRecords
}
