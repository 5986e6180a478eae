/** Decides which violations are one finding. */
import type { Step } from "#model/events/steps.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"
import { type ObjectRef, refText } from "#properties/framework/object-ref.ts"

interface Violated {
  readonly id: string
  readonly objects?: ReadonlyArray<ObjectRef> | undefined
  readonly field?: string | undefined
}

interface Trial {
  readonly broken: Violated
  readonly injected: ReadonlyArray<ControllerFault>
  readonly plan: { readonly workload: { readonly steps: ReadonlyArray<Step> } }
}

/** One mistake in the handling of a kind shows in many fields and objects, and under several of these properties. */
const sharedCauses: Readonly<Record<string, string>> = {
  "operator.history-independent": "edit",
  "operator.corrected-spec-recovers": "edit",
  "operator.restart-changes-nothing": "event",
  "operator.deleted-child-returns": "event",
  "operator.children-deleted": "deletion",
  "operator.objects-independent": "neighbour",
  "operator.generation-observed": "generation",
  "operator.scale-kept": "scale",
  "operator.no-feedback-loop": "loop",
  "operator.no-hot-loop": "loop",
  "operator.converges": "loop",
  "operator.finalizer-removed": "finalizer",
  "operator.requests-valid": "request",
  "operator.deletes-observed-uid": "uid",
  "operator.nothing-retained": "retention",
  "operator.validates-spec": "validation",
  "operator.workload-can-start": "start",
  "operator.no-needless-roll": "roll",
  "operator.idle-writes-nothing": "idle"
}

/** Their field is the place in the source, or the action. */
const byField = ["operator.no-panic", "operator.keeps-running", "operator.requests-allowed", "operator.nothing-denied"]

export const causeOf = ({ field, id, objects = [] }: Violated): string => {
  const [object] = objects
  if (byField.includes(id)) return `${id} ${field}`
  return id in sharedCauses ? `${sharedCauses[id]} ${object?.kind}` : [id, object && refText(object), field].join(" ")
}

/** True if a trial can go on after this violation without showing its consequences as further ones. */
export const isHarmless = ({ id, objects = [] }: Violated): boolean =>
  ["edit", "event", "deletion", "neighbour", "generation", "scale", "start"].includes(sharedCauses[id] ?? "") ||
  (id === "operator.requests-allowed" && objects[0]?.kind === "Event")

export const isOnRead = (fault: ControllerFault): boolean =>
  "request" in fault && ["get", "list"].includes(namedRequest(fault.request).verb)

/**
 * The dropped error of a read is a mistake of its own, even if a failed write has the same effect. And other code acts
 * on the stale view of a deletion than on that of an earlier spec.
 */
export const causeInTrial = ({ broken, injected, plan }: Trial): string => {
  const last = injected.at(-1)
  if (last !== undefined && injected.every(isOnRead)) return `${broken.id} after a read`
  const seesDeletion = last?.type === "stale-restart" && plan.workload.steps[last.behind - 2]?.type === "delete"
  return seesDeletion ? `${causeOf(broken)} after a stale deletion` : causeOf(broken)
}

const aimOf = ({ injected: [fault, other] }: Trial): string | undefined => {
  if (fault === undefined || other !== undefined || !("request" in fault)) return undefined
  const { resource, subresource, verb } = namedRequest(fault.request)
  return [fault.type, verb, resource, subresource].join()
}

/** True if the same fault at the same sort of request has violated one property, for whichever object. */
export const haveSameAim = (first: Trial, second: Trial): boolean =>
  first.broken.id === second.broken.id && aimOf(first) !== undefined && aimOf(first) === aimOf(second)
