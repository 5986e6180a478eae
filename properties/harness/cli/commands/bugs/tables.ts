/** The three tables of a record such as traces/bugs/README.md: planted bugs, Sieve's classes and regressions. */
import { basename, dirname, relative, resolve, sep } from "node:path"
import { editFile } from "#harness/cli/commands/edit-file.ts"
import { regressions } from "#harness/cli/commands/regressions.ts"
import { keyOf, type Row, rowsIn, type Section, withRows } from "#harness/cli/commands/bugs/track-record.ts"
import { decodeRunInput, sizeOf } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"
import { type Bug, mechanismText } from "#harness/bugs/bug.ts"
import { bugs } from "#harness/bugs/catalogue.ts"
import { type Defect, defects } from "#harness/bugs/sieve.ts"
import { storedId } from "#harness/checks/stored-id.ts"
import type { Regression } from "#traces/regression.ts"

/** The id of the property that an earlier release named by this sentence. Any other text is returned as it is. */
export const idOf = (name: string): string => storedId({ property: name })

/** Follows a violated property that the catalogue does not list for the bug. */
export const unexpected = " (not what the catalogue names)"

/** Release 0.1.0 wrote a chart's name, or a property's sentence followed by its invariants in parentheses. */
const migrated = (cell: string): string => {
  const [, name = "", suffix = ""] = /^(.*?)(?: \(\d+: .*?\))?( \(not what the catalogue names\))?$/.exec(cell) ?? []
  const id = idOf(name)
  return /^[\w-]+\.[\w.-]+$/.test(id) ? `\`${id}\`${suffix}` : cell
}

/** Replaces the id of a property that was merged into another. */
const withoutAliases = (cell: string): string =>
  cell.replace(/`([^`]+)`/g, (_, id: string) => `\`${storedId({ id })}\``)

/** Links to a file of the package. In a record outside the package the target is relative to the package's root. */
const link = (text: string, target: string, record: string): string => {
  const directory = dirname(resolve(record))
  const isInside = `${directory}${sep}`.startsWith(`${packageFile(".")}${sep}`)
  return `[${text}](${isInside ? relative(directory, packageFile(target)).replaceAll(sep, "/") : target})`
}

const bugSection: Section = {
  name: "bugs", keyed: 1, keys: bugs.map(({ id }) => id),
  heads: ["Bug", "Source", "Mechanism", "Violated property", "Runs", "CPU seconds", "Input size", "False alarms"],
  intro: "Published bugs, each planted by replacing one part of the simulated cluster. CPU seconds are summed over " +
    "all processes. Input size counts operations, faults and task-order choices, before and after shrinking."
}
/** A table of an earlier release gives CPU seconds divided by two, under the head "Seconds". It keeps that unit. */
const isHalved = (text: string): boolean => text.includes("| Runs | Seconds |")
const bugSectionIn = (text: string): Section => !isHalved(text) ? bugSection
  : { ...bugSection, heads: bugSection.heads.map((head) => head === "CPU seconds" ? "Seconds" : head) }
/** `results`: the cells from "Violated property" on. */
const bugRow = (bug: Bug, results: Row, record: string): Row =>
  [link(bug.id, `traces/bugs/${bug.id.toLowerCase()}.json`, record), bug.source, mechanismText(bug), ...results]

/** Updates the sentence that counts the bugs found, if the record has one. A measured row has a number of runs. */
const withCount = (text: string): string => {
  const measured = rowsIn(text, "bugs").filter((row) => /^\d/.test(row[4] ?? ""))
  const found = measured.filter(([, , , property = ""]) => property.startsWith("`") && !property.endsWith(unexpected))
  return text.replace(/^The search found \d+ of the \d+ bugs that were measured/m,
    `The search found ${found.length} of the ${measured.length} bugs that were measured`)
}

const defectKey = ({ class: kind, controller }: Defect): string => keyOf([controller, kind], 2)
const classSection: Section = {
  name: "classes", keyed: 2, keys: defects.map(defectKey).toSorted(),
  heads: ["Controller", "Class", "Defect", "Violated property", "Runs", "CPU seconds"],
  intro: "One defect of each class that Sieve (OSDI 2022) distinguishes, planted in each controller: intermediate " +
    "state, stale state and unobserved state."
}
const classRow = (defect: Defect, results: Row): Row => [defect.controller, defect.class, defect.mechanism, ...results]

/** "79 → 4", or "4" if the size before shrinking is not known. */
const sizes = ({ input, shrunk }: Regression): string => shrunk === undefined ? String(sizeOf(decodeRunInput(input)))
  : ([0, 1] as const).map((side) => shrunk.operations[side] + shrunk.faults[side] + shrunk.choices[side]).join(" → ")

const withRegressions = (text: string, record: string): string => {
  const rows = [...regressions()].map(([file, one]) =>
    [link(basename(file, ".json"), file, record), one.why, `\`${one.broke.id}\``, sizes(one)])
  return withRows(text, {
    name: "regressions", keyed: 1, keys: rows.map((row) => keyOf(row, 1)),
    heads: ["Regression", "What was wrong", "Violated property", "Input size"],
    intro: "Defects of the simulator, its charts or its properties that were found with no bug planted, and fixed."
  }, rows)
}

/**
 * Returns the text of the file `record` with everything that needs no search brought up to date: the regressions, and
 * the descriptions and property ids in the existing rows of the other two tables. Measured cells are preserved.
 */
export const refreshed = (text: string, record: string): string => {
  const refresh = <A>(
    current: string, section: Section, byKey: ReadonlyMap<string, A>, rowOf: (entry: A, results: Row) => Row
  ): string => {
    const rows = rowsIn(current, section.name).flatMap((row) => {
      const entry = byKey.get(keyOf(row, section.keyed))
      return entry === undefined ? [] : [rowOf(entry, [withoutAliases(migrated(row[3] ?? "")), ...row.slice(4)])]
    })
    return rows.length === 0 ? current : withRows(current, section, rows)
  }
  const withBugs = refresh(text, bugSectionIn(text), new Map(bugs.map((bug) => [bug.id, bug])),
    (bug, results) => bugRow(bug, results, record))
  const withClasses = refresh(withBugs, classSection, new Map(defects.map((one) => [defectKey(one), one])), classRow)
  const isOnlyOfBugs = rowsIn(text, "bugs").length > 0 && rowsIn(text, "regressions").length === 0
  return withCount(isOnlyOfBugs ? withClasses : withRegressions(withClasses, record))
}

/** Writes one row into the file `record`, which is created if it does not exist. */
export const saveBugRow = (record: string, bug: Bug, results: Row): void => editFile(record, (text) => {
  const inUnit = results.map((cell, i) => i === 2 && isHalved(text) ? (Number(cell) / 2).toFixed(1) : cell)
  return withCount(withRows(text, bugSectionIn(text), [bugRow(bug, inUnit, record)]))
})
export const saveClassRow = (record: string, defect: Defect, results: Row): void =>
  editFile(record, (text) => withRows(text, classSection, [classRow(defect, results)]))
