/**
 * The properties of a controller that runs as a real process. They compare a trial with a reference trial, or need real
 * time, so properties/harness/operator/ decides them and records a violation as an event. A replay reports it again.
 */
import { replaceable } from "#model/events/replaceable.ts"
import { always, type Property } from "#properties/property.ts"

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
  "operator.keeps-running": "the controller's process does not exit by itself"
} as const
export type OperatorProperty = keyof typeof operatorSentences

export const operatorProperties: ReadonlyArray<Property> = Object.entries(operatorSentences).map(([id, says]) =>
  always(id, says, [], () => ({ event }) => {
    if (event.type !== "operator.violated" || event.id !== id) return undefined
    return { found: event.message, objects: event.objects ?? [], field: event.field }
  }, ["operator.violated"], id === "operator.keeps-running" ? { alsoAbout: replaceable } : {}))
