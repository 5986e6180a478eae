/** What a StatefulSet with OrderedReady guarantees, in a scope in which it is the only workload. */
import type { StateProperty } from "#model/composition/scope.ts"
import { invariant, isHealthy, ofEachPod } from "#model/composition/guard-scopes/guarantees/terms.ts"
import type { WriteGuarantee } from "#model/composition/guard-scopes/widening.ts"
import type { Pod } from "#model/objects/pod.ts"

const ordinalOf = ({ metadata }: Pod): number => Number(metadata.name.split("-").at(-1))

const revisionOf = ({ metadata }: Pod): string | undefined => metadata.labels?.["controller-revision-hash"]

/** True if each ordinal below this one has a healthy pod. */
const areHealthyBelow = (ordinal: number, pods: ReadonlyArray<Pod>): boolean =>
  pods.filter((pod) => ordinalOf(pod) < ordinal && isHealthy(pod)).length === ordinal

export const createsInOrder: WriteGuarantee = ofEachPod(
  "create",
  { id: "stateful-set.creates-in-order", says: "a pod is created only while all its predecessors are ready" },
  (pod, pods) => {
    const { name } = pod.metadata
    if (Number.isNaN(ordinalOf(pod))) return `the name "${name}" has no ordinal`
    return areHealthyBelow(ordinalOf(pod), pods) ? undefined : `${name} is created before a predecessor is ready`
  }
)

export const deletesInOrder: WriteGuarantee = ofEachPod(
  "delete",
  {
    id: "stateful-set.deletes-in-order",
    says: "a pod is deleted only while all replicas are ready, and after each of its successors is gone or updated"
  },
  (victim, pods, { statefulsets }) => {
    const { replicas } = statefulsets.all()[0]!.spec
    const { name } = victim.metadata
    if (!areHealthyBelow(replicas, pods)) return `${name} is deleted while a replica is not ready`
    const successors = pods.filter((pod) => ordinalOf(pod) > ordinalOf(victim))
    const skipped = successors.find((pod) => ordinalOf(pod) >= replicas || revisionOf(pod) === revisionOf(victim))
    return skipped && `${name} is deleted before ${skipped.metadata.name}`
  }
)

export const deletesGracefully: WriteGuarantee = {
  id: "stateful-set.deletes-gracefully",
  says: "the name of a pod stays taken until the kubelet has stopped its containers",
  kind: "decision",
  covers: ({ verb }) => verb === "delete",
  problemOf: (request) =>
    request.verb === "delete" && request.isForced === true
      ? `${request.target.metadata.name} is deleted without a grace period`
      : undefined
}

export const keepsPartition = (partition: number, firstRevision: string): StateProperty =>
  invariant(
    "stateful-set.keeps-partition",
    "a pod below the partition has the first revision, even after it is deleted and created again",
    ({ pods }) => {
      const updated = pods.all().find((pod) => ordinalOf(pod) < partition && revisionOf(pod) !== firstRevision)
      return updated && `${updated.metadata.name} has the new revision, but the partition is ${partition}`
    }
  )
