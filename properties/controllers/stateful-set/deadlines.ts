/** The StatefulSet controller does its work promptly. decisions.ts checks that its writes are allowed. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { due, type View, type Write } from "#model/controllers/stateful-set/due.ts"
import { ordinalOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import { beginsDeletion } from "#properties/controller/decisions.ts"
import { claimKeys } from "#properties/controllers/stateful-set/claims.ts"
import { startOf, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/obstacles/creation.ts"
import type { Property } from "#properties/property.ts"
import { cachedComponent } from "#properties/specification/cached.ts"
import { prompt } from "#properties/specification/checks.ts"
import type { Postponement } from "#properties/specification/component.ts"

const writeAt = (history: History, line: Line): Write | undefined => {
  const set = committed(line, "statefulsets")
  if (set?.type === "object.updated" && !equal(set.object.status, set.previous.status))
    return { type: "status.written" }
  const pod = committed(line, "pods")
  if (pod === undefined || controllerOf(pod.object)?.kind !== "StatefulSet") return undefined
  if (pod.type === "object.created") return { type: "pod.created" }
  return beginsDeletion(history, line) ? { type: "pod.deleted" } : undefined
}

/**
 * A sync ends at a claim that is terminating, or that belongs to an earlier pod. Returns when the last such claim was
 * removed or changed, and Infinity while there is one.
 * Source: pkg/controller/statefulset/stateful_pod_control.go PodClaimIsStale, createPersistentVolumeClaims, v1.36.
 */
const claimsBlockUntil_ms = ({ now }: History, set: StatefulSet): number => {
  const count = (set.spec.volumeClaimTemplates ?? []).length === 0 ? 0 : (set.spec.replicas ?? 1)
  let until_ms = -Infinity
  for (let ordinal = startOf(set); ordinal < startOf(set) + count; ordinal++) {
    const name = `${set.metadata.name}-${ordinal}`
    for (const key of claimKeys(set, name)) {
      const versions = [...now.persistentvolumeclaims.history(key)]
      const blocking = versions.findIndex(
        ({ object }) =>
          object !== undefined &&
          (hasDeletionTimestamp(object) || object.metadata.ownerReferences?.some(({ kind }) => kind === "Pod"))
      )
      if (blocking >= 0) until_ms = Math.max(until_ms, versions[blocking - 1]?.at_ms ?? Infinity)
    }
  }
  return until_ms
}

const waits = (history: History, set: StatefulSet, work: string): ReadonlyArray<Postponement> => {
  if (isNamespaceTerminating(history, set.metadata.namespace)) {
    return [{ exemption: namespaceTerminating, until_ms: Infinity }]
  }
  const until_ms = work === "status" ? -Infinity : claimsBlockUntil_ms(history, set)
  return [{ exemption: { name: "claim-terminating" }, until_ms }]
}

const statefulSetController = cachedComponent<View, Write>({
  name: "the StatefulSet controller",
  part: "statefulset-controller",
  queues: ["statefulset"],
  of: "statefulsets",
  reads: ["statefulsets", "pods", "persistentvolumeclaims", "controllerrevisions"],
  reaction_ms: 0,
  specification: { due },
  viewOf: ({ pods }, set: StatefulSet) => ({
    set,
    pods: pods
      .by("owner", set.metadata.uid)
      .filter((pod) => isSelected(set.spec.selector, pod) && ordinalOf(pod, set) !== undefined)
  }),
  subjectsOf: { pods: ({ metadata }) => [`${metadata.namespace}/${metadata.name.replace(/-\d+$/, "")}`] },
  writeOf: ({ line }, history) => writeAt(history, line),
  madeFor: (_, { object, resource }) =>
    `${object.metadata.namespace}/${object.metadata.name.replace(resource === "pods" ? /-\d+$/ : /$/, "")}`,
  waits: (history) => (set, work) => waits(history, set as StatefulSet, work.name)
})

export const deadlines: ReadonlyArray<Property> = [
  prompt(statefulSetController, {
    id: "stateful-set.pods-managed-promptly",
    says: "a StatefulSet creates or deletes its next pod within seconds of when its policies allow that",
    invariants: [84, 85],
    work: { creation: "pod.created", deletion: "pod.deleted" }
  }),
  prompt(statefulSetController, {
    id: "stateful-set.status-updated-promptly",
    says: "a StatefulSet's status counts its pods within seconds, also when one has been Ready for minReadySeconds",
    work: { status: "status.written", availability: "status.written" }
  })
]
