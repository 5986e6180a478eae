/** Keeps a violation of Kubernetes' own properties from failing, or cutting short, the check of a user's properties. */
import type { RequirementName } from "#model/events/steps.ts"
import { scriptChecks } from "#harness/options/script-checks.ts"
import { isOfCluster } from "#harness/checks/blame.ts"
import type { Choice } from "#harness/checks/selection.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { OwnViolation } from "#harness/saved/own-violations.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"

export interface Repetition {
  readonly own: ReadonlyArray<OwnViolation>
  readonly input: RunInput
  readonly choice: Choice
}

/**
 * Returns undefined unless the user has brought properties and the run has violated one of Kubernetes' own. A property
 * only observes, so that violation would occur without the user's too. It has ended the run early, so the caller
 * repeats the run with the returned input and choice, which leave Kubernetes' properties and the statecharts out.
 */
export const repetitionOf = (
  input: RunInput,
  choice: Choice,
  { violations }: Outcome,
  measuring: ReadonlyArray<RequirementName> = []
): Repetition | undefined => {
  const script = input.script!
  const own = violations
    .filter(({ broken }) => isOfCluster(broken))
    .map(({ broken }): OwnViolation => ({ broken, why: "without-program", input }))
  if (own.length === 0 || (choice.properties ?? []).length + (script.expectations ?? []).length === 0) return undefined
  const withoutCluster = { ...script, checksCluster: false }
  const requires = [...(script.requires ?? []), ...measuring]
  const available = scriptChecks({ ...withoutCluster, requires }, { properties: choice.properties }).properties
  const selected = new Set(scriptChecks({ ...script, requires }, choice).properties.map(({ id }) => id))
  // --only and --skip may name Kubernetes' properties, which the repetition does not know.
  const skip = available.map(({ id }) => id).filter((id) => !selected.has(id))
  if (skip.length === available.length) return undefined
  return { own, input: { ...input, script: withoutCluster }, choice: { properties: choice.properties, skip } }
}
