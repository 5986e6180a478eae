/** Inputs for the scheduler's volume plugins. */
import type { Objects } from "#model/kinds.ts"
import { bindCompleted, driver, selectedNode } from "#model/objects/volume-constants.ts"
import type { Cluster } from "#harness/spec/rule-vectors/node-inputs.ts"
import { type Labels, node, now, pod, type PodSpec, zone } from "#harness/spec/rule-vectors/objects.ts"
import type { Inputs, Random } from "#harness/spec/rule-vectors/rule-file.ts"

export interface VolumeCluster extends Cluster {
  readonly persistentVolumeClaims: ReadonlyArray<Objects["persistentvolumeclaims"]>
  readonly persistentVolumes: ReadonlyArray<Objects["persistentvolumes"]>
  readonly storageClasses: ReadonlyArray<Objects["storageclasses"]>
  readonly csiNodes: ReadonlyArray<Objects["csinodes"]>
}

const region = "topology.kubernetes.io/region"
const nodes = [node("a1", { [zone]: "a", [region]: "r" }), node("b1", { [zone]: "b", [region]: "r" }), node("x1")]
const mounting = (claims: ReadonlyArray<string>): PodSpec =>
  ({ volumes: claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })) })

interface Built {
  readonly kind: string
  readonly [field: string]: unknown
}
const user = (nodeName: string, ...claims: ReadonlyArray<string>): Built =>
  ({ ...pod(`on-${nodeName}`, { ...mounting(claims), nodeName }) })
const claim = (name: string, spec: object, metadata: object = {}, phase = "Pending"): Built => ({
  apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace: "default", uid: name, ...metadata },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec }, status: { phase }
})
const completed = { annotations: { [bindCompleted]: "yes" } }
interface Volume {
  readonly labels?: Labels
  readonly mode?: string
  /** The zones of its node affinity. */
  readonly zones?: ReadonlyArray<string>
}
/** A bound claim and its volume. */
const bound = (name: string, { labels, mode = "ReadWriteOnce", zones }: Volume = {}): ReadonlyArray<Built> => [
  claim(name, { accessModes: [mode], volumeName: `pv-${name}` }, completed, "Bound"),
  { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: `pv-${name}`, labels },
    spec: { accessModes: [mode], capacity: { storage: "1Gi" }, csi: { driver, volumeHandle: name },
      claimRef: { namespace: "default", name, uid: name },
      nodeAffinity: zones &&
        { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zone, operator: "In", values: zones }] }] } } },
    status: { phase: "Bound" } }
]
const storageClass = (volumeBindingMode: string): Built => ({
  apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "disk" }, provisioner: driver,
  volumeBindingMode
})
const limit = (name: string, count: number): Built => ({
  apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name },
  spec: { drivers: [{ name: driver, nodeID: name, allocatable: { count } }] }
})

const cluster = (
  claims: ReadonlyArray<string>, ...given: ReadonlyArray<Built | ReadonlyArray<Built>>
): VolumeCluster => {
  const of = <T>(kind: string): ReadonlyArray<T> => given.flat().filter((one) => one.kind === kind) as Array<T>
  return {
    pod: pod("new", mounting(claims)), nodes, pods: of("Pod"), persistentVolumeClaims: of("PersistentVolumeClaim"),
    persistentVolumes: of("PersistentVolume"), storageClasses: of("StorageClass"), csiNodes: of("CSINode")
  }
}
const anyZones = (random: Random): ReadonlyArray<string> => random.pick([["a"], ["b"], ["a", "b"], ["b", "c"]])
/** Generates clusters in which the pod mounts one or two bound claims. */
const anyBound = (options: (random: Random) => Volume) => (random: Random): VolumeCluster => {
  const claims = random.list(1, 2, (i) => `data-${i + 1}`)
  return cluster(claims, ...claims.map((name) => bound(name, options(random))))
}

const exclusive = bound("data", { mode: "ReadWriteOncePod" })
export const volumeRestrictions: Inputs<VolumeCluster> = {
  chosen: {
    "an unused ReadWriteOncePod claim": cluster(["data"], exclusive),
    "a ReadWriteOncePod claim in use": cluster(["data"], exclusive, user("a1", "data")),
    "a ReadWriteOnce claim in use": cluster(["data"], bound("data"), user("a1", "data")),
    "another ReadWriteOncePod claim in use": cluster(["logs"], bound("logs"), exclusive, user("a1", "data")),
    "the second claim is in use": cluster(["logs", "data"], bound("logs"), exclusive, user("b1", "data")),
    "a claim that does not exist": cluster(["data"])
  }
}

const three = ["data", "logs", "temp"]
const limited = (claims: ReadonlyArray<string>, ...given: ReadonlyArray<Built>): VolumeCluster =>
  cluster(claims, ...three.map((name) => bound(name, { mode: "ReadWriteMany" })), given)
export const volumeLimits: Inputs<VolumeCluster> = {
  chosen: {
    "up to the limit": limited(["data"], limit("a1", 2), user("a1", "logs")),
    "one above the limit": limited(["data"], limit("a1", 1), user("a1", "logs")),
    "the pod's own volumes exceed the limit": limited(["data", "logs"], limit("a1", 1), limit("b1", 2)),
    "a volume that is on the node counts once": limited(["data"], limit("a1", 1), user("a1", "data")),
    "a node above its limit accepts a pod without new volumes":
      limited(["data"], limit("a1", 1), user("a1", "data", "logs"))
  },
  generated: [8, (random) => limited(three.slice(0, random.between(1, 2)), ...["a1", "b1"].flatMap((name) =>
    [limit(name, random.between(1, 3)), user(name, ...three.filter(() => random.chance(0.5)))]))]
}

const [delayed, ofClass] = [storageClass("WaitForFirstConsumer"), { storageClassName: "disk" }]
export const volumeBinding: Inputs<VolumeCluster> = {
  chosen: {
    "a volume without node affinity": cluster(["data"], bound("data")),
    "a volume with node affinity": cluster(["data"], bound("data", { zones: ["a"] })),
    "an unbound Immediate claim": cluster(["data"], claim("data", ofClass), storageClass("Immediate")),
    "an unbound WaitForFirstConsumer claim": cluster(["data"], claim("data", ofClass), delayed),
    "a claim with a selected node":
      cluster(["data"], claim("data", ofClass, { annotations: { [selectedNode]: "b1" } }), delayed),
    "a claim that names its volume but is not bound yet":
      cluster(["data"], claim("data", { ...ofClass, volumeName: "pv-data" }), delayed),
    "a terminating claim": cluster(["data"], claim("data", ofClass, { deletionTimestamp: now }), delayed),
    "a lost claim": cluster(["data"], claim("data", { volumeName: "pv-data" }, completed, "Lost"))
  },
  generated: [8, anyBound((random) => ({ zones: anyZones(random) }))]
}

export const volumeZones: Inputs<VolumeCluster> = {
  chosen: {
    "a volume without labels": cluster(["data"], bound("data")),
    "a volume in one zone": cluster(["data"], bound("data", { labels: { [zone]: "a" } })),
    "a volume in two zones": cluster(["data"], bound("data", { labels: { [zone]: "a__b" } })),
    "a volume in another region": cluster(["data"], bound("data", { labels: { [zone]: "a", [region]: "s" } })),
    "a volume that does not exist": cluster(["data"], bound("data")[0]!)
  },
  generated: [8, anyBound((random) => ({ labels: { [zone]: anyZones(random).join("__") } }))]
}
