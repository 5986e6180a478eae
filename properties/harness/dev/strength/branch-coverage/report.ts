/** Presents a measurement of coverage: as one line, as a list of what was missed, and as a section of a page. */
import type { Counted, Measurement } from "#harness/dev/strength/branch-coverage/measurement.ts"
import { groups, type Reason } from "#harness/dev/strength/branch-coverage/reasons.ts"

const isMissed = ({ hits }: Counted): boolean => hits === 0
const number = (value: number): string => value.toLocaleString("en-US")
const reached = (sites: ReadonlyArray<Counted>): number => sites.length - sites.filter(isMissed).length
/** Rounded down, so that a figure never passes a target by rounding. */
const percent = (sites: ReadonlyArray<Counted>): string =>
  `${(Math.floor(1000 * reached(sites) / sites.length) / 10).toFixed(1)} %`
const share = (sites: ReadonlyArray<Counted>, noun: string): string =>
  `${number(reached(sites))} of ${number(sites.length)} ${noun} (${percent(sites)})`

const grouped = <K>(sites: ReadonlyArray<Counted>, keyOf: (site: Counted) => K): Map<K, Array<Counted>> => {
  const result = new Map<K, Array<Counted>>()
  for (const site of sites) {
    const key = keyOf(site)
    if (!result.has(key)) result.set(key, [])
    result.get(key)!.push(site)
  }
  return result
}

const shortName = (file: string): string => file.slice("impl/".length, -".ts".length)
const componentOf = ({ file }: Counted): string => /^(controllers\/)?[^/]+/.exec(shortName(file))![0]

const reasonOf = (reasons: ReadonlyArray<Reason>, { file, within }: Counted): Reason | undefined => {
  const own = reasons.filter(([place]) => place.split("#")[0] === shortName(file))
  return own.find(([place]) => place.split("#")[1]?.split(",").includes(within)) ??
    own.find(([place]) => !place.includes("#"))
}

export const summary = ({ branches, functions }: Measurement): string =>
  `${share(branches, "branches")} and ${share(functions, "functions")}`

/** One line for each branch that was not taken, with its group, and for each function that was not called. */
export const uncovered = ({ branches, functions }: Measurement, reasons: ReadonlyArray<Reason>): string => [
  ...branches.filter(isMissed).map((site) => ({ site, note: ` [${reasonOf(reasons, site)?.[1] ?? "no reason"}]` })),
  ...functions.filter(isMissed).map((site) => ({ site, note: "" }))
].toSorted((a, b) => a.site.file === b.site.file ? a.site.line - b.site.line : a.site.file < b.site.file ? -1 : 1)
  .map(({ note, site: { file, line, text, within } }) => `${file}:${line} (${within}) ${text}${note}\n`).join("")

const link = (file: string): string => `[${shortName(file)}](../${file})`
const namesIn = (sites: ReadonlyArray<Counted>): string =>
  [...new Set(sites.map(({ within }) => within === "" ? "top level" : `\`${within}\``))].join(", ")

const missedTables = (missed: ReadonlyArray<Counted>, reasons: ReadonlyArray<Reason>): ReadonlyArray<string> => {
  const byReason = grouped(missed, (site) => reasonOf(reasons, site))
  const table = (title: string, column: string, rows: ReadonlyArray<readonly [ReadonlyArray<Counted>, string]>) =>
    rows.length === 0 ? [] : [
      `### ${title}\n\nBranches not taken: ${number(rows.flatMap(([sites]) => sites).length)}.\n\n` +
      `| File | Branches | ${column} |\n|---|--:|---|\n` +
      rows.map(([sites, text]) => `| ${link(sites[0]!.file)} | ${sites.length} | ${text} |`).join("\n")
    ]
  return [
    ...Object.entries(groups).flatMap(([group, title]) => table(title, "What was not reached, and why",
      [...byReason].flatMap(([reason, sites]) => reason?.[1] === group ? [[sites, reason[2]] as const] : []))),
    ...table("No reason recorded", "Functions",
      [...grouped(byReason.get(undefined) ?? [], ({ file }) => file).values()].map((sites) => [sites, namesIn(sites)]))
  ]
}

const method = `Istanbul counts the branches: both outcomes of each \`if\` and \`?:\`, each operand of \`&&\`, \`||\`
and \`??\`, each \`case\`, and each default value. It does not count \`?.\` or \`??=\`. Every file of \`impl/\` counts,
except for the tests. Planted bugs and their replacement parts are outside \`impl/\` and do not count. A branch of
\`impl/\` that only a planted bug leads to counts as not taken, since the campaign plants none.
The counters slow the campaign down, so an ordinary \`check\` does more runs in the same time.
The reasons below are model-written, from reading the code. They apply to a file or a function, and are kept in
[reasons.ts](../properties/harness/dev/strength/branch-coverage/reasons.ts).`

export const section = (measurement: Measurement, reasons: ReadonlyArray<Reason>): string => {
  const components = [...grouped(measurement.branches, componentOf)].map(([name, sites]) =>
    `| ${name} | ${number(sites.length)} | ${number(sites.length - reached(sites))} | ${percent(sites)} |`)
  const campaigns = measurement.campaigns.map(({ exitCode, flags, hardware, runs }) =>
    `| \`npm run measure -- coverage ${flags.join(" ")}\` | ${number(runs)} | ${exitCode} | ${hardware} |`)
  return [
    "## Branches of the implementation",
    `${campaigns.length === 1 ? "This campaign" : "Together, these campaigns"} reached **${summary(measurement)}** ` +
      "of `impl/`.",
    ["| Command | Runs | Exit code | Hardware |", "|---|--:|--:|---|", ...campaigns].join("\n"),
    method,
    ["| Component | Branches | Not taken | Taken |", "|---|--:|--:|--:|", ...components].join("\n"),
    ...missedTables(measurement.branches.filter(isMissed), reasons)
  ].join("\n\n")
}

/** Replaces the marked section of a page, or appends it. The rest of the page stays. */
export const withSection = (page: string, text: string, name = "branches"): string => {
  const [opening, closing] = [`<!-- ${name}: written by npm run measure -- coverage -->`, `<!-- end of ${name} -->`]
  const [start, end] = [page.indexOf(opening), page.indexOf(closing)]
  const marked = `${opening}\n\n${text}\n\n${closing}`
  return start < 0 || end < start ? `${page.trimEnd()}\n\n${marked}\n`
    : page.slice(0, start) + marked + page.slice(end + closing.length)
}
