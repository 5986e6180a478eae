/**
 * Properties of the ReplicaSet controller. More than spec.replicas pods may run, because terminating pods do not count.
 * A deleted ReplicaSet has no obligations: the garbage collector handles its pods.
 */
import { isGoing } from "#model/api-server/life.ts"
import { lawful, selects } from "#model/controllers/replica-set.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import { controllerProperties } from "#properties/controller.ts"
import { Census } from "#properties/controller/dependent-counts.ts"
import { createdForExistingOwner } from "#properties/controller/dependents.ts"
import { keyIn, type Controller } from "#properties/controller/description.ts"
import { isMadeAfterTemplate } from "#properties/controllers/replica-set/template.ts"
import { thinsOutCrowds } from "#properties/controllers/replica-set/crowds.ts"
import { committed } from "#properties/history.ts"
import { always, needing, type Property, sometimes } from "#properties/property.ts"

const hasTemplatesLabels = (pod: Pod, { spec }: ReplicaSet): boolean =>
  Object.entries(spec.template.metadata.labels ?? {}).every(([key, value]) => pod.metadata.labels?.[key] === value)
const waits = ({ spec }: ReplicaSet): boolean => (spec.minReadySeconds ?? 0) > 0

/** The simulated time at which a ready pod becomes available. */
const due_ms = ({ spec }: ReplicaSet, pod: Pod): number =>
  readySince_ms(pod) - epoch_ms + (spec.minReadySeconds ?? 0) * 1_000

const replicaSet: Controller<"replicasets", "pods"> = {
  component: "replica-set", name: "a ReplicaSet", queue: "replicaset", of: "replicasets", owns: "pods",
  counts: isActive, selects, wants: ({ spec }) => spec.replicas, lawful,
  minReadySeconds: ({ spec }) => spec.minReadySeconds,
  status: [
    { name: "replicas", said: ({ status }) => status.replicas, counts: isActive },
    { name: "ready", said: ({ status }) => status.readyReplicas ?? 0, counts: (pod) => isActive(pod) && isReady(pod) },
    { name: "available", said: ({ status }) => status.availableReplicas ?? 0,
      counts: (pod) => isActive(pod) && isReady(pod), isSlow: waits },
    { name: "labelled", said: ({ status }) => status.fullyLabeledReplicas ?? 0,
      counts: (pod, set) => isActive(pod) && hasTemplatesLabels(pod, set) },
    { name: "terminating", said: ({ status }) => status.terminatingReplicas ?? 0,
      counts: (pod, set) => !isActive(pod) && isGoing(pod) && !isEnded(pod) && selects(set, pod) }
  ],
  due_ms: (set, pod) => waits(set) && isReady(pod) ? due_ms(set, pod) : undefined
}

function isEnded({ status: { phase } }: Pod): boolean {
  return phase === "Succeeded" || phase === "Failed"
}

/** Allows for a sync, its status write, and the work queued ahead of it. */
const tells_ms = 10_000 // ASSUMED

/** An adopted pod may have been ready earlier, so its deadline counts from the adoption. */
const availableInTime = (): (line: Line) => string | undefined => {
  const census = new Census(replicaSet)
  /** The ReplicaSets that have minReadySeconds. */
  const slow = new Set<string>()
  /** By pod: its current controller, and since when. */
  const since = new Map<string, { readonly owner: string; readonly at_ms: number }>()
  let isCalm = true
  const isDue = (pod: Pod, set: ReplicaSet, at_ms: number): boolean => isActive(pod) && isReady(pod) &&
    at_ms - Math.max(due_ms(set, pod), since.get(pod.metadata.uid)?.at_ms ?? at_ms) > tells_ms
  return (line) => {
    const { at_ms, entity, event } = line
    if (!isCalm) return undefined
    if (event.type === "fault.injected") isCalm = false
    for (const uid of census.line(line)) {
      const { object, owned } = census.known.get(uid) ?? {}
      if (object !== undefined && !isGoing(object) && waits(object)) slow.add(uid)
      else slow.delete(uid)
      const isIts = since.get(entity)?.owner === uid
      if (owned?.has(entity) !== true && isIts) since.delete(entity)
      else if (owned?.has(entity) === true && !isIts) since.set(entity, { owner: uid, at_ms })
    }
    for (const uid of slow) {
      const { object, owned } = census.known.get(uid)!
      let due = 0
      for (const pod of owned.values()) if (isDue(pod, object!, at_ms)) due++
      const said = object!.status.availableReplicas ?? 0
      if (said < due) return `${keyOf(object!)} has ${said} available pods; ${due} have been ready for long enough`
    }
    return undefined
  }
}

export const properties: ReadonlyArray<Property> = [
  ...controllerProperties(replicaSet),
  always("replica-set.ready-pod-becomes-available",
    "before any fault, a pod that has been Ready for minReadySeconds is soon counted as available", [79],
    availableInTime, ["fault.injected", "object."]),
  always("replica-set.scale-down-prefers-crowded-nodes",
    "a Deployment's ReplicaSet scales down first on the nodes with the most pods of that Deployment", [],
    thinsOutCrowds, ["sync.planned"]),
  needing(["replicasets", "pods", "times"], always(
    "replica-set.pod-matches-template",
    "a ReplicaSet's pod is created for an existing ReplicaSet and matches its template", [81],
    createdForExistingOwner("replicasets", "pods", isMadeAfterTemplate), ["pods.created"])),
  sometimes("replica-set.terminating-status-updated", "the status of a terminating ReplicaSet is updated", () => {
    const going = new Set<string>()
    return ({ entity, event }) => {
      if (event.type === "object.updated" && event.resource === "replicasets") {
        if (isGoing(event.object)) going.add(`replicaset:${keyOf(event.object as ReplicaSet)}`)
      } else return event.type === "sync.wrote" && event.subresource === "status" && going.has(entity)
      return false
    }
  }, ["object.updated", "sync.wrote"]),
  sometimes("replica-set.replica-failure-cleared", "a ReplicaSet's ReplicaFailure condition is set and later cleared",
    () => {
      const failing = new Set<string>()
      return (line) => {
        const { object, type } = committed(line, "replicasets")!
        const isFailing = (object.status.conditions ?? []).some((one) => one.type === "ReplicaFailure")
        if (isFailing) failing.add(line.entity)
        return !isFailing && type === "object.updated" && failing.delete(line.entity)
      }
    }, ["replicasets."]),
  sometimes("replica-set.waited-for-own-writes", "a ReplicaSet's sync waits for the controller's earlier writes",
    () => {
      const outstanding = new Set<string>()
      return ({ actor, entity, event }) => {
        if (event.type === "expectations.set") outstanding.add(`${actor} ${entity}`)
        else if (event.type !== "sync.ended") outstanding.delete(`${actor} ${entity}`)
        return event.type === "sync.ended" && outstanding.has(`${actor} ${entity}`)
          && keyIn(replicaSet.queue, entity) !== undefined
      }
    }, ["expectations.", "sync.ended"])
]
