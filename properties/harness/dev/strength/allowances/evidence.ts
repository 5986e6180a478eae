/** The allowances of the checks, and for each one the evidence that it is needed. evidence.tsv stores that. */
import { readFileSync, writeFileSync } from "node:fs"
import { omittedWakeUps } from "#model/scheduler/wake-ups.ts"
import { packageFile } from "#harness/package-files.ts"
import { notModelled } from "#harness/checks/unmodelled-fields.ts"
import { foreignWrite } from "#harness/checks/released-objects.ts"
import { sourceNotes } from "#harness/spec/source-notes.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { releaseDifferences } from "#properties/kubernetes/other-releases.ts"

export interface Evidence {
  readonly allowance: string
  /**
   * file: a saved input or a scenario. case: a case of a suite. input: an entry of inputs.ndjson. The simulator plays
   * these three. test: a test with a written history, for what no simulated run shows. real: a known defect's input,
   * which needs Kubernetes' own component.
   */
  readonly kind: "file" | "case" | "input" | "test" | "real"
  /** The path, the id or the name. */
  readonly source: string
  /** The id of the property that counts the allowance when the simulator plays the source; otherwise empty. */
  readonly property: string
}

const table = (): string => packageFile("properties/harness/dev/strength/allowances/evidence.tsv")

export const isPlayed = ({ kind }: Evidence): boolean => kind === "file" || kind === "case" || kind === "input"

const isDefect = (name: string): boolean => knownDefects.some((defect) => defect.name === name)

/** The names that the last build found in the properties, and those that are defined elsewhere. */
export const exemptionNames = (): ReadonlyArray<string> => {
  const all = [...sourceNotes().exemptions, ...omittedWakeUps, ...releaseDifferences, foreignWrite, notModelled].map(
    ({ name }) => name
  )
  return [...new Set(all)].filter((name) => !isDefect(name)).toSorted()
}

/** By alias: the exemption that states the same fact. */
export const exemptionAliases = (): ReadonlyMap<string, string> =>
  new Map(sourceNotes().exemptions.flatMap(({ aliasOf, name }) => (aliasOf === undefined ? [] : [[name, aliasOf]])))

export const allowanceNames = (): ReadonlyArray<string> =>
  [...exemptionNames(), ...knownDefects.map(({ name }) => name)].toSorted()

export const storedEvidence = (): ReadonlyArray<Evidence> =>
  readFileSync(table(), "utf8")
    .split("\n")
    .filter((row) => row !== "")
    .map((row) => {
      const [allowance = "", kind, source = "", property = ""] = row.split("\t")
      return { allowance, kind: kind as Evidence["kind"], source, property }
    })

/** Replaces the row of that allowance. */
export const storeEvidence = (evidence: Evidence): void => {
  const others = storedEvidence().filter(({ allowance }) => allowance !== evidence.allowance)
  const rows = [...others, evidence].map(({ allowance, kind, property, source }) =>
    [allowance, kind, source, property].join("\t").trimEnd()
  )
  writeFileSync(table(), `${rows.toSorted().join("\n")}\n`)
}

/** A defect that the simulator lacks needs no row, because its own file names its input. */
export const allEvidence = (): ReadonlyArray<Evidence> => {
  const real = knownDefects
    .filter(({ isSimulated }) => !isSimulated)
    .map(({ name, scenario }): Evidence => ({ allowance: name, kind: "real", source: scenario, property: "" }))
  return [...storedEvidence(), ...real].toSorted((a, b) => (a.allowance < b.allowance ? -1 : 1))
}
