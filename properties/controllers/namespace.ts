/**
 * Properties of the namespace controller: it deletes a namespace's content, pods first, and finalizes the namespace
 * only when it is empty. An object created while API servers disagree about the namespace's phase may outlive it.
 */
import { isGoing } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { keptResources, kindOf } from "#model/observed.ts"
import { contentFinalizer, type Namespace } from "#model/objects/namespace.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { committed, type History, isChange } from "#properties/history.ts"
import { always, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"

const processEnds = ["process.crashed", "process.stopped"]

const namespaced = keptResources.filter((resource) => kindOf(resource)?.namespaced === true)
type Inside = Pick<ApiObject, "kind"> & { readonly metadata: ApiObject["metadata"] }
const contentOf = ({ now }: History, namespace: string): ReadonlyArray<Inside> =>
  namespaced.flatMap((resource) => now[resource].by("namespace", namespace) as ReadonlyArray<Inside>)
/** The namespace that a change concerns. */
const namespaceOf = ({ event }: Line): string | undefined => {
  if (!isChange(event)) return undefined
  const { name, namespace } = (event.object as ApiObject).metadata
  return event.resource === "namespaces" ? name : namespace
}

/** Allows for a new leader and its informers, 5 s before the sync, half the longest grace period and a 60 s retry. */
const goesOn_ms = 300_000 // ASSUMED

/** The controller waits only for terminating objects that a finalizer or a kubelet still holds. */
const goesOn = () => (history: History) => {
  const changed = new Map<string, Line>()
  const waits = (inside: ReadonlyArray<Inside>): boolean => {
    const pods = inside.filter(({ kind }) => kind === "Pod")
    return inside.length > 0 && (pods.length > 0 ? pods : inside).every(isGoing)
  }
  return {
    line: (line: Line) => {
      const namespace = namespaceOf(line)
      if (namespace !== undefined) changed.set(namespace, line)
      const change = committed(line, "namespaces")
      return change?.type === "object.updated" && isGoing(change.object) && !isGoing(change.previous) ? 1 : 0
    },
    open: function*(): Iterable<Obligation> {
      for (const namespace of history.now.namespaces.all()) {
        if (!isGoing(namespace) || !isHeldByContent(namespace)) continue
        const { name } = namespace.metadata
        const inside = contentOf(history, name)
        if (waits(inside)) continue
        const { at_ms: since_ms, seq } = changed.get(name)!
        yield { entity: `${name}, ${inside.length} objects`, since_ms, seq, within_ms: goesOn_ms }
      }
    }
  }
}
const isHeldByContent = ({ spec }: Namespace): boolean => spec.finalizers?.includes(contentFinalizer) === true

/** After this long, no earlier fault can make a request fail. */
const well_ms = 150_000 // ASSUMED: as in controller/converge.ts

/**
 * Pods are deleted first and the namespace last, considering the objects that existed throughout the sync. If listing
 * or deleting pods fails, the controller continues with the other content (deleteAllContent), so pod order is checked
 * only in a fault-free cluster.
 */
const emptiesInOrder = () => (history: History): (line: Line) => string | undefined => {
  const seen = new ByActor<ReadonlySet<string>>()
  return ({ actor, at_ms, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped") seen.forget(event.process)
    const namespace = keyIn("namespace", entity)
    if (namespace === undefined) return undefined
    if (event.type === "sync.began") {
      seen.set(actor, entity, new Set(contentOf(history, namespace).map(({ metadata }) => metadata.uid)))
    }
    if (event.type !== "sync.wrote") return undefined
    const before = seen.get(actor, entity)
    const isLast = event.subresource === "finalize"
    if (!isLast && (event.verb !== "deletecollection" || event.resource === "pods")) return undefined
    const { calm } = history
    if (!isLast && !calm.isUntouched && !calm.wasWellFor(well_ms, at_ms)) return undefined
    const left = contentOf(history, namespace).find(({ kind, metadata }) =>
      before?.has(metadata.uid) === true && (isLast || kind === "Pod"))
    return left === undefined ? undefined
      : `${actor} ${isLast ? `finalized ${namespace}` : `deleted ${event.resource} in ${namespace}`}, although `
        + `${left.kind} ${keyOf(left)} existed throughout the sync`
  }
}

const said = (type: string, status: string) => () => ({ event }: Line): boolean =>
  event.type === "object.updated" && event.resource === "namespaces" && (event.object as Namespace).status.conditions
    ?.some((one) => one.type === type && one.status === status) === true

export const properties: ReadonlyArray<Property> = [
  needing(["namespaces", "pods", "times"],
    leadsTo("namespace.deletion-completes", "a terminating namespace is eventually removed",
      [97], goesOn(), ["object."])),
  always("namespace.content-deleted-in-order",
    "a namespace's content is removed before the namespace, and its pods before its other content",
    [97], emptiesInOrder(), ["sync.began", "sync.wrote", ...processEnds]),
  sometimes("namespace.waited-for-finalizers", "a terminating namespace waits for finalizers on its content",
    said("NamespaceFinalizersRemaining", "True"), ["namespaces.updated"]),
  sometimes("namespace.content-deletion-failed", "deleting the content of a namespace fails",
    said("NamespaceDeletionContentFailure", "True"), ["namespaces.updated"]),
  sometimes("namespace.finalized-with-content", "a namespace is finalized after its content is deleted",
    () => ({ entity, event }) => event.type === "sync.wrote"
      && event.subresource === "finalize" && keyIn("namespace", entity) !== undefined, ["sync.wrote"]),
  sometimes("namespace.create-rejected-while-terminating", "a create in a terminating namespace is rejected",
    () => ({ event }) =>
      event.type === "sync.failed" && event.reason === "NamespaceTerminating", ["sync.failed"])
]
