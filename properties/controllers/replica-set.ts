/**
 * Properties of the ReplicaSet controller. More than spec.replicas pods may run, because terminating pods do not count.
 * A deleted ReplicaSet has no obligations: the garbage collector handles its pods.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { lawful, selects } from "#model/controllers/replica-set.ts"
import { readySince_ms, wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { controllerProperties } from "#properties/controller.ts"
import { dependentHasOwner } from "#properties/controller/dependents.ts"
import { type Controller, keyIn } from "#properties/controller/description.ts"
import { recentVersions } from "#properties/controller/recent.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { PendingExpectations } from "#properties/controller/waiting.ts"
import { decisions } from "#properties/controllers/replica-set/decisions.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import {
  about, always, type MonitorResult, needing, type Property, satisfied, sharing, sometimes, type Traits, withTraits
} from "#properties/property.ts"

type Strings = Readonly<Record<string, string>>
const includes = (strings: Strings = {}, required: Strings = {}): boolean =>
  Object.entries(required).every(([key, value]) => strings[key] === value)
const isActiveAndReady = (pod: Pod): boolean => isActive(pod) && isReady(pod)
const haveSameController = (a: Pod, b: Pod): boolean => controllerOf(a)?.uid === controllerOf(b)?.uid
const hasMinReady = ({ spec }: ReplicaSet): boolean => (spec.minReadySeconds ?? 0) > 0

/** The Unix time at which a ready pod becomes available. */
const availableAt_ms = ({ spec }: ReplicaSet, pod: Pod): number =>
  readySince_ms(pod) + (spec.minReadySeconds ?? 0) * 1_000

export const replicaSet: Controller<"replicasets", "pods"> = {
  component: "replica-set", name: "a ReplicaSet", queue: "replicaset", of: "replicasets", owns: "pods",
  counts: isActive, selects, wants: ({ spec }) => spec.replicas, lawful,
  minReadySeconds: ({ spec }) => spec.minReadySeconds,
  status: [
    { field: "replicas", counts: isActive },
    { field: "readyReplicas", counts: isActiveAndReady },
    { field: "availableReplicas", counts: isActiveAndReady, isTimed: hasMinReady },
    { field: "fullyLabeledReplicas",
      counts: (pod, { spec }) => isActive(pod) && includes(pod.metadata.labels, spec.template.metadata.labels) },
    { field: "terminatingReplicas", counts: (pod, set) =>
      hasDeletionTimestamp(pod) && !isOver(pod) && selects(set, pod) }
  ],
  due_ms: (set, pod) => hasMinReady(set) && isReady(pod) ? availableAt_ms(set, pod) : undefined
}

/** No event marks the time at which a pod becomes available, so any committed change triggers the check. */
const becomesAvailable = (history: History) => {
  const { faultFree, now } = history
  const timed = new Map<string, ReplicaSet>()
  /** An adopted pod may have been ready earlier, so its deadline counts from the adoption. */
  const isOverdue = (pod: Pod, set: ReplicaSet, at_ms: number): boolean => isActiveAndReady(pod)
    && history.epoch_ms + at_ms - availableAt_ms(set, pod) > sync_ms
    && at_ms - now.pods.since(pod.metadata.uid, haveSameController)!.at_ms > sync_ms
    && at_ms - now.replicasets.since(set.metadata.uid, (a, b) => a.spec.minReadySeconds === b.spec.minReadySeconds)!
      .at_ms > sync_ms
  const firstOverdue = (): MonitorResult => {
    for (const [uid, set] of timed) {
      const due = now.pods.by("owner", uid).filter((pod) => isOverdue(pod, set, history.at_ms)).length
      const { availableReplicas = 0 } = set.status
      if (availableReplicas < due) {
        return about([set],
          `${keyOf(set)} has ${availableReplicas} available pods; ${due} have been ready for long enough`)
      }
    }
    return undefined
  }
  return (line: Line): MonitorResult => {
    if (!faultFree.isSinceStart) return undefined
    const late = history.justBefore(firstOverdue)
    const change = committed(line, "replicasets")
    if (change !== undefined) {
      const { object, type } = change
      if (type !== "object.deleted" && !hasDeletionTimestamp(object) && hasMinReady(object)) timed.set(line.entity,
        object)
      else timed.delete(line.entity)
    }
    return late ?? (timed.has(line.entity) ? satisfied : undefined)
  }
}

/** Source: pkg/controller/replicaset/replica_set.go getPodsRankedByRelatedPodsOnSameNode, v1.36. */
const prefersCrowdedNodes = always({
  id: "replica-set.scale-down-prefers-crowded-nodes",
  says: "a Deployment's ReplicaSet deletes pods in Kubernetes' order, which counts the Deployment's pods on each node",
  trust: { unchecked: "which pods it plans to delete: its chart allows no other deletion unless it reports custom "
    + "actions, which no other event shows" },
  each: "sync.planned", recalls: ["sync.began", "sync.wrote", "sync.failed"], needs: ["informers"],
  while: ({ deletes }, { actor, entity, history }) => {
    const set = deletes.length > 0 ? history.view(actor, "replicasets").named(keyIn("replicaset", entity) ?? "")
      : undefined
    return set !== undefined && controllerOf(set) !== undefined
  },
  // After an adoption or release the caches may have advanced since the sync began.
  unless: [clockSkew, { name: "adoption", when: (_, { last }) =>
    Math.max(last("sync.wrote")?.seq ?? -1, last("sync.failed")?.seq ?? -1) > (last("sync.began")?.seq ?? -Infinity) }],
  check: ({ deletes }, { actor, at_ms, entity, history }) => {
    const sets = history.view(actor, "replicasets")
    const set = sets.named(keyIn("replicaset", entity)!)!
    const siblings = sets.by("owner", controllerOf(set)!.uid)
    const related = history.view(actor, "pods").by("namespace", set.metadata.namespace)
      .filter((pod) => isActive(pod) && siblings.some(({ spec }) => isSelected(spec.selector, pod)))
    const own = related.filter((pod) => controllerOf(pod)?.uid === set.metadata.uid && selects(set, pod))
    const onSameNode = ({ spec }: Pod): number =>
      related.filter((other) => (other.spec.nodeName ?? "") === (spec.nodeName ?? "")).length
    const wrong = wrongVictim(own, new Set(deletes), history.epoch_ms + at_ms, onSameNode)
    return wrong && `${wrong}, in a sync of ${entity}`
  }
})

/** The part of the template that the pod lacks, if any. Admission may add more (GetPodFromTemplate). */
const missingFromTemplate = ({ metadata, spec }: Pod, { spec: { template } }: ReplicaSet): string | undefined => {
  const { annotations, finalizers = [], labels } = template.metadata
  if (!includes(metadata.labels, labels)) return "labels"
  if (!includes(metadata.annotations, annotations)) return "annotations"
  if (!finalizers.every((one) => metadata.finalizers?.includes(one) === true)) return "finalizers"
  const containers = [...spec.containers, ...spec.initContainers ?? []]
  const lacking = [...template.spec.containers, ...template.spec.initContainers ?? []]
    .find(({ image, name }) => !containers.some((one) => one.name === name && one.image === image))
  return lacking && `container ${lacking.name}`
}

const hasFailure = (set: ReplicaSet): boolean =>
  set.status.conditions?.some(({ type }) => type === "ReplicaFailure") === true

const traits: Traits = { releasedBy: ["replicasets/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...controllerProperties(replicaSet),
  needing(["objects", "faults"], always("replica-set.ready-pod-becomes-available",
    "before any fault, a pod that has been Ready for minReadySeconds is soon counted as available", [79],
    becomesAvailable, ["object."], { renewals: "ticks" })),
  prefersCrowdedNodes, ...decisions("replica-set", "replicasets"),
  withTraits(dependentHasOwner({
    id: "replica-set.pod-matches-template",
    says: "a ReplicaSet's pod is created for an existing ReplicaSet and matches its template",
    invariants: [81], of: "replicasets", owns: "pods",
    check: (pod, set, context) => {
      const missingPart = missingFromTemplate(pod, set)
      return missingPart === undefined || recentVersions(context.now.replicasets, set, context.at_ms)
        .some((one) => missingFromTemplate(pod, one) === undefined)
        || unlessStale(context, set, `lacks ${missingPart} of its ReplicaSet's template`)
    }
  }), {
    trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its "
      + "client's requests or another client's must explain the delay" }
  }),
  sometimes({
    id: "replica-set.terminating-status-updated", says: "the status of a terminating ReplicaSet is updated",
    each: "sync.wrote",
    while: ({ resource, subresource, uid }, { now }) => resource === "replicasets" && subresource === "status"
      && now.replicasets.known(uid)?.metadata.deletionTimestamp !== undefined
  }),
  sometimes({
    id: "replica-set.replica-failure-cleared", says: "a ReplicaSet's ReplicaFailure condition is set and later cleared",
    each: "replicasets.updated", while: (set, { previous }) => hasFailure(previous) && !hasFailure(set)
  }),
  sometimes({
    id: "replica-set.waited-for-own-writes", says: "a ReplicaSet's sync ends with unsatisfied expectations",
    each: "sync.ended", uses: [PendingExpectations],
    while: (_, { actor, entity, history }) =>
      keyIn("replicaset", entity) !== undefined && history.part(PendingExpectations).since(actor, entity) !== undefined
  })
])
