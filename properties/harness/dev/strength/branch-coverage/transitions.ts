/** The chart transitions that a measured campaign took, and their section of the coverage page. */
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { charts } from "#model/cluster.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { Coverage, type CoverageCounts } from "#harness/checks/conformance/coverage.ts"
import { groups, reasonFor } from "#harness/checks/conformance/unreached-reasons.ts"

/** How often each transition was taken, by its name. */
export type Taken = Readonly<Record<string, number>>

/** Reads a campaign's results. A worker writes its running totals, so only its last ones count. */
export const takenIn = (directory: string): Taken => {
  const coverage = new Coverage()
  // The checker registers its charts with the coverage.
  void new Conformance({ charts, coverage })
  for (const file of globSync("results-*.ndjson", { cwd: directory })) {
    const totals = readFileSync(join(directory, file), "utf8").match(/^\{"coverage":.*\n/gm)?.at(-1)
    if (totals !== undefined) coverage.add((JSON.parse(totals) as { coverage: CoverageCounts }).coverage)
  }
  return Object.fromEntries(coverage.taken().map(({ count, name }) => [name, count]))
}

const number = (value: number): string => value.toLocaleString("en-US")

/** One row for each reason, or for each chart if there is no reason. */
const table = (title: string, names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const rows = new Map<string, { readonly chart: string; readonly why: string; readonly cells: Array<string> }>()
  for (const name of names) {
    const [chart = "", transition] = name.split("  ")
    const why = reasonFor(name)?.why ?? "**No reason is recorded.**"
    const row = rows.get(chart + why) ?? { chart, why, cells: [] }
    rows.set(chart + why, row)
    row.cells.push(`\`${transition!}\``)
  }
  return names.length === 0 ? [] : [`### ${title}`, `Transitions not taken: ${number(names.length)}.`,
    ["| Chart | Transitions | Reason |", "|---|---|---|",
      ...[...rows.values()].map(({ cells, chart, why }) => `| ${chart} | ${cells.join(", ")} | ${why} |`)].join("\n")]
}

/** The transitions are those of the last campaign, since a chart may have changed after the earlier ones. */
export const transitionsSection = (campaigns: ReadonlyArray<Taken>): string => {
  const all = Object.keys(campaigns.at(-1) ?? {})
  const missed = all.filter((name) => campaigns.every((taken) => (taken[name] ?? 0) === 0))
  const unexplained = missed.filter((name) => reasonFor(name) === undefined)
  return [
    "## Transitions of the charts",
    `${campaigns.length === 1 ? "The campaign" : "Together, the campaigns"} took ` +
      `**${number(all.length - missed.length)} of ${number(all.length)} statechart transitions**.\n` +
      `Not taken, with a reason: ${number(missed.length - unexplained.length)}. ` +
      `Not taken, without one: ${number(unexplained.length)}.`,
    "A transition is written as `state --event [guard]--> target`. Transitions on `object.seen` do not count,\n" +
      "because only recordings of other clusters have that event. `check --verbose` prints the same list for any\n" +
      "campaign. The reasons are model-written, from reading the code, and are kept in\n" +
      "[unreached-reasons.ts](../properties/harness/checks/conformance/unreached-reasons.ts).",
    ...table("Transitions without a reason", unexplained),
    ...Object.entries(groups).flatMap(([group, title]) =>
      table(title, missed.filter((name) => reasonFor(name)?.group === group)))
  ].join("\n\n")
}
