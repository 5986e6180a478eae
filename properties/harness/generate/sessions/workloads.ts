/** Sessions about Deployments, StatefulSets, DaemonSets, autoscalers and owner references. */
import * as fc from "fast-check"
import {
  after, container, create, type Fields, held, inStages, kept, labelled, list, named, nodesOf, nthPod, ownerReference,
  patch, podsOf, podSpecWith, released, remove, type Sessions, type Steps, strategic, workload
} from "#harness/generate/sessions/steps.ts"

export const image = (resource: string, name: string, tag: string) =>
  patch(resource, name, { spec: { template: { spec: { containers: [{ name: "main", image: tag }] } } } }, strategic)
const replicas = (resource: string, name: string, count: number) =>
  patch(resource, name, { spec: { replicas: count } }, { subresource: "scale" })
const orphaning = { propagationPolicy: "Orphan" }

const rolled = "rolled"
const roll = (tag: string) => image("deployments", rolled, tag)
const paused = (value: boolean) => patch("deployments", rolled, { spec: { paused: value } })
/** The largest int32 turns the progress deadline off. */
const deployment = (rest: Fields) => fc.constantFrom(600, 2 ** 31 - 1).map((progressDeadlineSeconds) => create(
  "deployments", { ...workload(rolled, { replicas: 2, progressDeadlineSeconds, ...rest }),
    metadata: { name: rolled, labels: labelled(rolled), annotations: { note: "copied to the ReplicaSets" } } }))

const claims = (metadata: Fields = {}): Fields => ({ volumeClaimTemplates: [{ metadata: { name: "data", ...metadata },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }] })
const statefulSet = (name: string, rest: Fields) =>
  create("statefulsets", workload(name, { replicas: 2, serviceName: name, ...rest }))
const withClaims = (hasStorage: boolean | undefined, metadata?: Fields): Fields => hasStorage !== true ? {} : {
  ...claims(metadata), persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" } }

/** Recreating an owner whose dependents were orphaned makes it adopt its pods and its revisions. */
const adoption = (resource: string, object: Fields): fc.Arbitrary<Steps> => inStages([create(resource, object)],
  [remove(resource, "heir", orphaning)], [create(resource, object)], [remove(resource, "heir")])

const cpuTarget = { type: "Utilization", averageUtilization: 50 }
const external = { metric: { name: "queue" }, target: { type: "AverageValue", averageValue: "1" } }
const metrics: ReadonlyArray<Fields> = [
  { type: "External", external }, { type: "Pods", pods: external },
  { type: "Object", object: { ...external, describedObject: { kind: "Service", name: "web" } } },
  { type: "ContainerResource", containerResource: { name: "cpu", container: "absent", target: cpuTarget } },
  { type: "Resource", resource: { name: "memory", target: cpuTarget } },
  { type: "Resource", resource: { name: "cpu", target: cpuTarget } }
]
const target = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "scaled" }
const autoscaler = (name: string, spec: Fields, rest: Fields = {}) => create("horizontalpodautoscalers",
  named(name, { ...rest, spec: { scaleTargetRef: target, maxReplicas: 3, ...spec } }))
const scaledSet = create("replicasets",
  workload("scaled", {}, podSpecWith({}, container({ resources: { requests: { cpu: "100m" },
    limits: { cpu: "1" } } }))))
const period_ms = 15_000

const map = (name: string, metadata: Fields = {}) => kept(name, create("configmaps", named(name, {}, metadata)))
const blocking = (...owners: ReadonlyArray<string>): Fields =>
  ({ ownerReferences: owners.map((owner) => ownerReference(owner, { blockOwnerDeletion: true })) })

const deletionCost = "controller.kubernetes.io/pod-deletion-cost"

export const workloadSessions: Sessions = {
  "deployment.rollbacks": () => deployment({ minReadySeconds: 1 }).chain((made) => inStages([made], [roll("web:2")],
    [roll("web:1")], [roll("web:2"), patch("deployments", rolled, { spec: { minReadySeconds: 0 } })], [roll("web:1")])),
  /** The rollout has been stuck for so long that every cache shows it, so only one distribution is right. */
  "deployment.scaleStuckRollout": () => fc.tuple(deployment({}), fc.shuffledSubarray([3, 4, 5, 6], { minLength: 3 }))
    .chain(([made, sizes]) => inStages([made], [after(3_000, roll("missing/web:1"))],
      sizes.map((size) => after(11_000, replicas("deployments", rolled, size))))),
  /** A rollout to an image that cannot be pulled leaves two active ReplicaSets, which are scaled in proportion. */
  "deployment.scaleMidRollout": () => fc.tuple(deployment({}), fc.constantFrom(0, 0, 1, 5), fc.boolean())
    .chain(([made, count, pauses]) => inStages([made], [roll("missing/web:1")],
      [paused(pauses), replicas("deployments", rolled, count)], [paused(false), roll("web:2")])),
  /**
   * A user scales the Deployment's ReplicaSet, or removes its labels or edits it so that its name is a hash collision.
   * The patch is conditional, because the API server records who sent a write only then.
   */
  "deployment.editReplicaSet": () => fc.tuple(fc.constantFrom<Fields>({}, { strategy: { type: "Recreate" } })
    .chain(deployment), fc.constantFrom<Fields>({ spec: { replicas: 4 } }, { metadata: { labels: null } },
    { metadata: { annotations: null }, spec: { replicas: 1 } },
    { spec: { template: { metadata: { annotations: { note: "edited" } } } } }))
    .chain(([made, changes]) => inStages([made],
    [kept("sets", list("replicasets", { labelSelector: `app=${rolled}` })),
      patch("replicasets", "{{sets.items.0.metadata.name}}", { ...changes, metadata: {
        ...changes["metadata"] as Fields, resourceVersion: "{{sets.items.0.metadata.resourceVersion}}" } })])),
  "replicaSet.finalizedTemplate": () => inStages(
    [create("replicasets", workload("sticky", { replicas: 2 }, podSpecWith(), held))],
    [podsOf("sticky"), patch("pods", nthPod(0), { metadata: { labels: { app: "other" } } }),
      remove("replicasets", "sticky")],
    [patch("pods", nthPod(0), released), podsOf("sticky"), ...[0, 1].map((i) => patch("pods", nthPod(i), released))]),
  "statefulSet.adoption": ({ topology }) =>
    adoption("statefulsets", workload("heir", { serviceName: "heir", ...withClaims(topology.hasStorage) })),
  "statefulSet.identity": () => inStages([statefulSet("named", { revisionHistoryLimit: -1 })],
    [patch("pods", "named-0", { metadata: { labels: { "statefulset.kubernetes.io/pod-name": null } } })],
    [patch("pods", "named-0", { spec: { activeDeadlineSeconds: 1 } })]),
  /** Scaling up again at once meets claims that still belong to the deleted pods. */
  "statefulSet.claimRetention": ({ topology }) => inStages(
    [statefulSet("store", { podManagementPolicy: "Parallel", ...withClaims(topology.hasStorage, held) })],
    [after(5_000, replicas("statefulsets", "store", 1))], [replicas("statefulsets", "store", 2)],
    [0, 1].map((i) => patch("persistentvolumeclaims", `data-store-${i}`,
      { metadata: { "$deleteFromPrimitiveList/finalizers": held.finalizers } }, strategic))),
  "daemonSet.adoption": () => adoption("daemonsets", workload("heir", {}, podSpecWith({ hostNetwork: true,
    tolerations: [{ key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute",
      tolerationSeconds: 30 }] }))),
  "autoscaler.metricSources": () => fc.shuffledSubarray([...metrics], { minLength: 3 }).chain((some) =>
    inStages([scaledSet], [autoscaler("scaled", { metrics: some })],
      [after(2 * period_ms, replicas("replicasets", "scaled", 0))])),
  "autoscaler.wrongTargets": () => inStages([scaledSet, ...[{ kind: "Unknown" }, { name: "absent" },
    { apiVersion: "v1", kind: "ConfigMap" }].map((rest, i) =>
    autoscaler(`wrong-${i}`, { scaleTargetRef: { ...target, ...rest } }))],
  [autoscaler("scaled", {}), autoscaler("rival", { targetCPUUtilizationPercentage: 50 },
    { apiVersion: "autoscaling/v1" })], [after(period_ms, remove("horizontalpodautoscalers", "rival"))]),
  /** A dependent's own finalizer chooses how the garbage collector deletes it. */
  "dependent.ownPolicy": () => fc.tuple(fc.constantFrom("orphan", "foregroundDeletion"),
    fc.constantFrom<Fields>({}, { propagationPolicy: "Foreground" })).chain(([finalizer, policy]) => inStages(
    [map("top"), map("middle", { ...blocking("top"), finalizers: [finalizer] }), map("bottom", blocking("middle"))],
    [remove("configmaps", "top", policy)], [remove("configmaps", "bottom")])),
  /** The lower object is already being deleted in the foreground when the deletion from above reaches its owner. */
  "dependent.nestedForeground": () => inStages(
    [map("root"), map("branch", blocking("root")), map("twig", blocking("branch")),
      map("leaf", { ...blocking("twig"), ...held })],
    [remove("configmaps", "twig", { propagationPolicy: "Foreground" })],
    [remove("configmaps", "root", { propagationPolicy: "Foreground" })], [patch("configmaps", "leaf", released)]),
  /** Two objects own each other. The collector breaks the cycle, unless users delete both before it acts. */
  "dependent.cycle": () => fc.constantFrom(["left"], ["left", "right"]).chain((deleted) => inStages(
    [map("left"), map("right", blocking("left")), patch("configmaps", "left", { metadata: blocking("right") })],
    deleted.map((name) => remove("configmaps", name, { propagationPolicy: "Foreground" })))),
  /** The kubelet rejects every pod, until the user deletes the ReplicaSet. */
  "replicaSet.rejectedPods": (scene) => fc.tuple(nodesOf(scene), fc.constantFrom(30, 100, 5_000))
    .map(([[nodeName], wait_ms]) => [
      create("replicasets", workload("oversized", {},
        podSpecWith({ nodeName }, container({ resources: { requests: { cpu: "64" } } })))),
      after(wait_ms, remove("replicasets", "oversized"))]),
  /** References with one uid and different names, and a cluster-scoped object with a namespaced owner. */
  "dependent.conflictingReferences": () => inStages(
    [map("gone"), remove("configmaps", "gone"), ...["first", "third", "second", "fourth"].map((name) =>
      map(`claims-${name}`, { ownerReferences: [ownerReference("gone", { name })] })),
    create("priorityclasses", named("owned", { value: 1 }, blocking("gone")))], [remove("priorityclasses", "owned")]),
  /** The new pods start beside the old ones. */
  "daemonSet.surge": () => fc.constantFrom("web:2", "missing/web:1").chain((tag) => inStages(
    [create("daemonsets", workload("surging",
      { minReadySeconds: 3, updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }))],
    [image("daemonsets", "surging", tag)], [image("daemonsets", "surging", "web:1")],
    [remove("daemonsets", "surging")])),
  "deployment.recreate": () => deployment({ strategy: { type: "Recreate" } }).chain((made) => inStages([made],
    [roll("web:2")], [after(5_000, remove("deployments", rolled, { propagationPolicy: "Foreground" }))])),
  "replicaSet.deletionCost": () => inStages([create("replicasets", workload("costly", { replicas: 3 }))],
    [podsOf("costly"), patch("pods", nthPod(0), { metadata: { annotations: { [deletionCost]: "-1" } } }),
      replicas("replicasets", "costly", 1)]),
  /** Both ReplicaSets have one replica when the Deployment grows. */
  "deployment.scaleEqualSets": () => deployment({ replicas: 1 }).chain((made) => inStages([made],
    [roll("missing/web:1")], [replicas("deployments", rolled, 3)], [roll("web:1")])),
  /** The kind of the owner is not served, so the garbage collector must keep the dependent. */
  "dependent.unknownKind": () => inStages([map("known"), map("stranded", { ownerReferences: [
    ownerReference("known", { apiVersion: "unknown.example/v1", kind: "Unknown",
      uid: "00000000-0000-4000-8000-000000000001" })] })], [remove("configmaps", "stranded")])
}
