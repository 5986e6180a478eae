/** Names the features and the differences that no run has, and that can change a field which a property has read. */
import type { Difference } from "#model/differences/difference.ts"
import { allGaps, canChange, featureOf } from "#model/objects/fields/changes.ts"
import type { Gap } from "#model/objects/fields/row.ts"
import type { Property } from "#properties/framework/property.ts"
import { differencesFor } from "#harness/checks/users/differences.ts"
import type { Report } from "#harness/report/report.ts"
import { plural } from "#harness/report/terminal.ts"
import type { Searched } from "#harness/search/report/guided.ts"

/** The simulator does what Kubernetes does with a gap that waits for a program. */
const unseenGaps = allGaps.filter(
  ({ isAssumption, recording, waitsForProgram }) => (isAssumption ?? recording ?? waitsForProgram) === undefined
)

const named_max = 2
const namedDifferences_max = 3

/** The lines of the row `Not checked`. */
export const differenceLines = (rows: ReadonlyArray<Difference>, isVerbose: boolean): ReadonlyArray<string> => {
  if (isVerbose) return rows.map(({ name, says, when }) => `the difference ${name}, when ${when}. ${says}`)
  if (rows.length === 0) return []
  // A row with many fields concerns nearly every property, and says the least about this one.
  const specificFirst = rows.toSorted((a, b) => a.fields.length - b.fields.length)
  const names = specificFirst.slice(0, namedDifferences_max).map(({ name }) => name)
  const more = rows.length > names.length ? ", …" : ""
  return [`${plural(rows.length, "difference")} from Kubernetes: ${names.join(", ")}${more} (--verbose describes each)`]
}

export const differencesJson = (rows: ReadonlyArray<Difference>): ReadonlyArray<object> =>
  rows.map(({ fields, name, says, when }) => ({ name, says, when, fields }))

interface Limits {
  readonly report: Pick<Report, "caveat" | "notChecked">
  readonly differences: ReadonlyArray<object>
}

/** `realCaveat` says what the real components have confirmed. It ends the last line. */
export const limitsOf = (
  searched: ReadonlyArray<Pick<Searched, "decided_ms" | "distinctCases" | "id" | "readFields">>,
  properties: ReadonlyArray<Property>,
  realCaveat: string,
  isVerbose: boolean
): Limits => {
  const standing = searched.filter(({ decided_ms }) => decided_ms === undefined)
  const fields = [...new Set(standing.flatMap(({ readFields }) => readFields))]
  const changedBy = (gap: Gap): string | undefined => fields.find((field) => canChange(gap, field))
  const byFeature = Map.groupBy(unseenGaps.filter(changedBy), featureOf)
  const names = [...byFeature.keys()]
  const more = names.length > named_max ? `, and ${plural(names.length - named_max, "other feature")}` : ""
  const ofEach = standing.flatMap(({ distinctCases, id, readFields }) => {
    const property = properties.find((one) => one.id === id)
    return property ? differencesFor(property, distinctCases === undefined ? undefined : readFields) : []
  })
  const rows = [...new Set(ofEach)].filter(({ isOfSnapshot }) => !isOfSnapshot)
  const caveats = [
    ...(names.length === 0 ? [] : [`without ${names.slice(0, named_max).join(", and without ")}${more}`]),
    ...(rows.length === 0 ? [] : [`apart from ${plural(rows.length, "difference")} from Kubernetes`]),
    realCaveat
  ]
  const notChecked = [
    ...Array.from(byFeature, ([name, [gap]]) => `${name}, which can change ${changedBy(gap!)}. ${gap!.says}`),
    ...differenceLines(rows, isVerbose)
  ]
  return { report: { caveat: caveats.join("; "), notChecked }, differences: differencesJson(rows) }
}
