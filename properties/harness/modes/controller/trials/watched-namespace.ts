/** Many controllers watch only their own namespace, while their samples name none and so end up in "default". */
import type { ScriptObject } from "#model/events/steps.ts"
import { isCustomObject } from "#harness/modes/controller/trials/samples.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { targetIn } from "#harness/modes/controller/trials/workload.ts"

const isInDefault = ({ metadata }: ScriptObject): boolean => metadata.namespace === "default"

/** The one other namespace in which the controller reads the kinds of the samples, if it has written none of them. */
export const watchedNamespace = (
  { actions, plan, records }: TrialResult,
  samples: ReadonlyArray<ScriptObject>
): string | undefined => {
  const custom = samples.filter((sample) => isCustomObject(sample) && isInDefault(sample))
  const resources = new Set(custom.map((sample) => targetIn(plan.workload.application, sample).resource))
  const own = actions.filter(({ group, resource }) => resources.has(`${resource}.${group}`))
  // A webhook may read elsewhere, so a list counts only for a controller that polls.
  const watches = own.filter(({ verb }) => verb === "watch")
  const [namespace, other] = new Set((watches.length > 0 ? watches : own).map((action) => action.namespace))
  const hasActed = records.some(({ state }) => state.some((entry) => resources.has(entry.resource) && entry.isWritten))
  return hasActed || other !== undefined || namespace === "" || namespace === "default" ? undefined : namespace
}

export const movedFromDefault = (sample: ScriptObject, namespace: string): ScriptObject =>
  isInDefault(sample) ? { ...sample, metadata: { ...sample.metadata, namespace } } : sample
