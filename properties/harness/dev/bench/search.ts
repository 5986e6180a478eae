/**
 * The model checker's speed: on the default scopes in transitions per CPU time, and on two models against Spin. The
 * scopes have no required speed, because in a small one compiling and evaluating the charts dominates.
 */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { scopes } from "#model/cluster.ts"
import { search } from "#harness/model-check/explore.ts"
import { cost_ms, type Measured, measured } from "#harness/dev/bench/measured.ts"
import { ruleSearchRows } from "#harness/dev/bench/rule-search.ts"
import { buildVerifier, missingPrograms, type Searched } from "#harness/dev/bench/spin.ts"
import { packageFile } from "#harness/package-files.ts"

/**
 * The models that both checkers have, and how many times as fast as Spin the search must be. It is about twice as fast,
 * but the rounds of one run differ by up to a third.
 */
const comparisons = [
  { model: "raft-election", least: 1.5, goal: { least: 2 } },
  { model: "two-phase", least: 1 }
] as const
/** The checkers take turns, so that a change of the machine's load affects both. */
const rounds = 3

const scopeRows = (): ReadonlyArray<Measured> => scopes.map((scope) => {
  let rate = { states: 0, transitions: 0 }
  const cost = cost_ms(() => {
    rate = search(scope)
  })
  return {
    name: `${scope.name}: ${rate.states} states, ${rate.transitions} transitions`,
    value: rate.transitions / cost / 1000, unit: "M transitions/s"
  }
})

const searchInProcess = (model: string): Searched => JSON.parse(execFileSync(process.execPath,
  [packageFile("properties/harness/dev/bench/search-process.ts"), model], { encoding: "utf8" })) as Searched

const countsOf = ({ states, transitions }: Searched): string => `${states} states, ${transitions} transitions`

const comparisonRows = (
  model: string, demands: Pick<Measured, "goal" | "least">, verify?: () => Searched
): ReadonlyArray<Measured> => {
  const pairs = Array.from({ length: rounds }, () => ({ ours: searchInProcess(model), spin: verify?.() }))
  const own = { name: `${model}: Plimsoll, in a new process`, unit: "CPU seconds",
    ...measured(pairs.map(({ ours }) => ours.search_s)) }
  if (verify === undefined) return [own]
  const row = (name: string, unit: string, of: (ours: Searched, spin: Searched) => number): Measured =>
    ({ name: `${model}: ${name}`, unit, ...measured(pairs.map(({ ours, spin }) => of(ours, spin!))) })
  for (const { ours, spin } of pairs) {
    if (countsOf(ours) === countsOf(spin!)) continue
    throw new Error(`${model}: Plimsoll counts ${countsOf(ours)}, but Spin counts ${countsOf(spin!)}`)
  }
  return [
    { name: `${model}: states, the same in both checkers`, value: pairs[0]!.ours.states, unit: "states" },
    own,
    row("Spin, depth first", "CPU seconds", (_, spin) => spin.search_s),
    { ...row("Spin's time / Plimsoll's", "times", (ours, spin) => spin.search_s / ours.search_s), ...demands },
    row("the same, with gcc and loading modules", "times",
      (ours, spin) => (spin.setup_s + spin.search_s) / (ours.setup_s + ours.search_s))
  ]
}

export const searchBench = (warn: (line: string) => void): ReadonlyArray<Measured> => {
  const missing = missingPrograms()
  if (missing.length > 0) warn(`search: no comparison with Spin, because the PATH lacks ${missing.join(" and ")}`)
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-spin-"))
  try {
    return [...scopeRows(), ...ruleSearchRows(), ...comparisons.flatMap(({ model, ...demands }) =>
      comparisonRows(model, demands, missing.length > 0 ? undefined : buildVerifier(model, directory)))]
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
