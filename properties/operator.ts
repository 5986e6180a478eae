/**
 * The properties of a controller that runs as a real process. They compare trials with each other, or need the process,
 * so harness/modes/controller/trials/ decides them and records a violation as an event. A replay reports it again.
 */
import { replaceable } from "#model/events/replaceable.ts"
import { always, type Property } from "#properties/framework/property.ts"

/** These are violations only if --only names them. `workload-ready` is otherwise inconclusive, and the others warn. */
const advisorySentences = {
  "operator.nothing-retained": "nothing depends on the history, not even immutable fields and credentials",
  "operator.validates-spec": "no accepted spec has a value that Kubernetes refuses in the controller's objects",
  "operator.nothing-denied": "the controller's roles allow even its probes, and its work in any namespace",
  "operator.permissions-used": "the controller needs every resource that its roles name",
  "operator.workload-ready": "every workload of the samples becomes ready",
  "operator.rollout-finishes": "every workload of the samples finishes a rollout",
  "operator.drain-finishes": "the workloads of the samples let a node drain",
  "operator.no-needless-roll": "pods are not replaced for an edit that does not concern them",
  "operator.idle-writes-nothing": "an idle controller writes nothing"
} as const

export const operatorSentences = {
  "operator.converges": "after each step the controller stops changing objects",
  "operator.end-state-matches": "after each step the objects are as in the trial without faults",
  "operator.nothing-created-twice": "the controller creates no more objects of a kind than it does without faults",
  "operator.nothing-leaked": "no object remains that is gone without faults",
  "operator.no-extra-deletion": "the controller deletes nothing that it keeps without faults",
  "operator.deletes-observed-uid": "the controller deletes only the object that it has seen, not a later namesake",
  "operator.finalizer-removed": "no finalizer blocks a deletion for ever",
  "operator.no-hot-loop": "the controller does not write one object again and again without changing anything",
  "operator.deposed-leader-stops": "the controller stops writing within a lease duration after it has lost its Lease",
  "operator.keeps-running": "the controller's process does not exit by itself",
  "operator.history-independent": "an object that was edited ends as one that was created with the same spec does",
  "operator.corrected-spec-recovers": "an object recovers when its bad spec is corrected",
  "operator.restart-changes-nothing": "a restart of the quiescent controller changes nothing",
  "operator.deleted-child-returns": "the controller creates a deleted child again",
  "operator.children-deleted": "what the controller created for an object is deleted with it",
  "operator.objects-independent": "two objects of one kind do not disturb each other",
  "operator.generation-observed": "an object's observedGeneration catches up with its generation",
  "operator.scale-kept": "a write without replicas does not reset a workload that another client has scaled",
  "operator.no-panic": "the controller does not panic, even if it recovers",
  "operator.requests-allowed": "the controller's roles allow its requests",
  "operator.requests-valid": "no request of the controller stays invalid",
  "operator.no-feedback-loop": "the controller's own writes do not make it write again without end",
  "operator.workload-can-start": "no workload of the controller lacks something without which its pods never start",
  ...advisorySentences
} as const
export type OperatorProperty = keyof typeof operatorSentences

export const isAdvisory = (id: string): boolean => Object.hasOwn(advisorySentences, id)

export const operatorProperties: ReadonlyArray<Property> = Object.entries(operatorSentences).map(([id, says]) =>
  always(
    id,
    says,
    [],
    () =>
      ({ event }) => {
        if (event.type !== "operator.violated" || event.id !== id) return undefined
        return { found: event.message, objects: event.objects ?? [], field: event.field }
      },
    ["operator.violated"],
    id === "operator.keeps-running" ? { alsoAbout: replaceable } : {}
  )
)
