/** Plays the source of an allowance's evidence on the simulator, and counts the exempted cases. */
import { readFileSync } from "node:fs"
import { properties } from "#properties/kubernetes/all.ts"
import type { Component } from "#properties/framework/history/clients.ts"
import type { Property } from "#properties/framework/property.ts"
import { type Profile, profiles } from "#properties/framework/property/traits.ts"
import { inputOfFile } from "#harness/dev/defect-input.ts"
import type { Evidence } from "#harness/dev/strength/allowances/evidence.ts"
import { checksFromOutside } from "#harness/dev/strength/simulated-suite.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { packageFile } from "#harness/package-files.ts"
import { Run } from "#harness/run.ts"
import { casesIn, suites } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { outcomeProperties } from "#properties/outcome.ts"

export type Source = Pick<Evidence, "kind" | "source">

interface Playable {
  readonly input: RunInput
  /** The component that is checked as an external process would be. */
  readonly hides?: Component | undefined
}

export const writtenInputs = (): ReadonlyArray<Playable & { readonly name: string }> =>
  readFileSync(packageFile("properties/harness/dev/strength/allowances/inputs.ndjson"), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Playable & { readonly name: string })

const caseWithId = (id: string): Playable | undefined => {
  const one = suites
    .filter(({ prefix }) => id.startsWith(prefix))
    .flatMap(casesIn)
    .find((other) => other.id === id)
  return one && { input: inputOf([one], 1), hides: checksFromOutside(one.component).hides }
}

const playableOf = ({ kind, source }: Source): Playable => {
  if (kind === "file") return { input: inputOfFile(packageFile(source)) }
  const found = kind === "case" ? caseWithId(source) : writtenInputs().find(({ name }) => name === source)
  if (found === undefined) throw new Error(`there is no ${kind} ${source}`)
  return { input: decodeRunInput(found.input), hides: found.hides }
}

const start = (source: Source, checked: ReadonlyArray<Property>): Run => {
  const { hides, input } = playableOf(source)
  return new Run(input, {
    properties: checked,
    waitsFor: properties.filter((property) => property.id === "cluster.quiesces" && !checked.includes(property)),
    ...(hides && { hides, profiles: Object.keys(profiles) as ReadonlyArray<Profile> })
  })
}

const countedIn = (run: Run): ReadonlyArray<Pick<Evidence, "allowance" | "property">> =>
  [run.cases(), run.replacedCases]
    .flatMap((cases) => Object.entries(cases))
    .flatMap(([property, count]) => Object.keys(count?.exempted ?? {}).map((allowance) => ({ allowance, property })))

/** What the run shows with every property. */
export const evidenceIn = (source: Source): ReadonlyArray<Evidence> => {
  const run = start(source, properties)
  while (run.step()) continue
  return countedIn(run).map((counted) => ({ ...source, ...counted }))
}

/** Checks only the one property, and ends as soon as that has counted the allowance. */
export const isShown = (evidence: Evidence): boolean => {
  const checked = [...properties, ...outcomeProperties].filter(({ id }) => id === evidence.property)
  const run = start(evidence, checked)
  const isCounted = (): boolean =>
    countedIn(run).some(({ allowance, property }) => allowance === evidence.allowance && property === evidence.property)
  while (run.step()) if (isCounted()) return true
  return isCounted()
}
