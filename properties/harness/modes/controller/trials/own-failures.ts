/** Finds the violations of a trial for which the controller is not responsible. */
import { breaksOwnSpecification, isOfCluster } from "#harness/checks/blame.ts"
import { type Broken, keyOf } from "#harness/checks/violation.ts"
import type { ExternalInput, RunInput } from "#harness/generate/run-input.ts"
import type { OwnViolation } from "#harness/saved/own-violations.ts"
import { type Options, run } from "#harness/run.ts"

/** The other inputs are the controller's requests, its webhooks' answers, and events about its process. */
const isOfWorkload = ({ type }: ExternalInput): boolean => type === "step" || type === "fault"

export const ownViolationsIn = (
  all: ReadonlyArray<Broken>,
  input: RunInput,
  checks: () => Options
): ReadonlyArray<OwnViolation> => {
  // With --confirm, Kubernetes' own components take the place of the simulated ones.
  if (input.topology.replaced !== undefined) return []
  const ofCluster = all.filter(isOfCluster)
  const ofSimulated = ofCluster.filter((broken) => breaksOwnSpecification(broken, undefined))
  const open = ofCluster.filter((broken) => !ofSimulated.includes(broken))
  const alone = { ...input, external: (input.external ?? []).filter(isOfWorkload) }
  const failing = new Set(open.length === 0 ? [] : run(alone, checks()).all.map(keyOf))
  return [
    ...ofSimulated.map((broken): OwnViolation => ({ broken, why: "simulated-component", input })),
    ...open
      .filter((broken) => failing.has(keyOf(broken)))
      .map((broken): OwnViolation => ({ broken, why: "without-program", input: alone }))
  ]
}
