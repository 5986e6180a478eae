/** The first stage of a search: the counterexamples of the last command. A corrected property often fails in them. */
import { Struct } from "effect"
import { isRecord } from "#model/objects/record.ts"
import { scenarioDocument } from "#harness/scenario.ts"
import type { Opening } from "#harness/search/guided.ts"
import type { Aim, Candidate } from "#harness/search/guided/aim.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

export interface RetryOptions {
  /** The unedited scenarios that `check` has written. Each contains its manifests. */
  readonly files: ReadonlyArray<string>
  readonly isSought: (aim: Aim) => boolean
  readonly candidateOf: (scenario: ScenarioData) => Candidate
}

/** The release and the selection of properties are those of this command. */
const scenarioIn = (file: string): ScenarioData => {
  const written = scenarioDocument(file).value as ScenarioData
  const steps = written.steps.map((step) => (isRecord(step["apply"]) ? { apply: step["apply"]["manifests"] } : step))
  return { ...Struct.pick(written, ["seed", "cluster", "namespace", "manifests"]), steps }
}

export const retryStage =
  ({ candidateOf, files, isSought }: RetryOptions): Opening =>
  async ({ aims, play, stands }) => {
    for (const file of files) {
      const standing = aims.filter((aim) => isSought(aim) && stands(aim))
      if (standing.length === 0) return
      for (const { openings } of standing) openings.retried = (openings.retried ?? 0) + 1
      await play(candidateOf(scenarioIn(file)), "a counterexample of the last command", standing)
    }
  }
