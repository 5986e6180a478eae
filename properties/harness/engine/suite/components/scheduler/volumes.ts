/** The cases of the scheduler's filters for volumes. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { driver } from "#model/objects/volume-constants.ts"
import {
  after,
  create,
  type Fields,
  named,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { Situation } from "#properties/harness/engine/suite/case.ts"
import {
  a,
  boundPod,
  fits,
  hostname,
  isBound,
  type Layout,
  newPod,
  schedulerProcess,
  setUp,
  waits
} from "#properties/harness/engine/suite/components/scheduler/layout.ts"
import { expression } from "#properties/harness/engine/suite/components/scheduler/node-filters.ts"
import { b } from "#properties/harness/engine/suite/components/scheduler/pod-filters.ts"
import { type Obstacle, wokenBy } from "#properties/harness/engine/suite/components/scheduler/wake-ups.ts"
import { claimSpec, own, relabel, removeByForce } from "#properties/harness/engine/suite/objects.ts"
import { expiredWatch, relisted_ms } from "#properties/harness/engine/suite/watch-faults.ts"
import { added, patched, type WatchedObject } from "#properties/harness/engine/suite/watched-objects.ts"

const claims = "persistentvolumeclaims"
const local = own("local")

const volume = (name: string, rest: Fields = {}, labels: Fields = {}): SessionStep => {
  const spec = { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], storageClassName: local, ...rest }
  const csi = { driver, volumeHandle: own(name) }
  return create("persistentvolumes", named(own(name), { spec: { ...spec, csi } }, { labels }))
}
const claim = (name: string, rest: Fields = {}): SessionStep =>
  create(claims, named(name, { spec: { ...claimSpec, storageClassName: local, ...rest } }))
const onNode = (node: string): Fields => ({
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [expression(hostname, "In", node)] }] } }
})
const using = (...names: ReadonlyArray<string>): Fields => ({
  volumes: names.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }))
})
const withData = (...others: Steps): Layout => ({ others, spec: using("data") })
const bound = (name: string, rest: Fields = {}, labels: Fields = {}): Steps => {
  const { accessModes = claimSpec.accessModes } = rest
  return [volume(name, rest, labels), claim(name, { volumeName: own(name), accessModes })]
}
const delayed = create(
  "storageclasses",
  named(local, { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" })
)
const provisioning = create(
  "storageclasses",
  named(local, { provisioner: driver, volumeBindingMode: "WaitForFirstConsumer" })
)
const exclusive = [...bound("data", { accessModes: ["ReadWriteOncePod"] }), boundPod("first", { spec: using("data") })]

const csiNode = (count: number): SessionStep =>
  create("csinodes", named(a, { spec: { drivers: [{ name: driver, nodeID: a, allocatable: { count } }] } }))
const limited = (count: number): Steps => [
  csiNode(count),
  ...bound("data"),
  ...bound("theirs"),
  boundPod("first", { spec: using("theirs") })
]

const obstaclesOfVolumes: ReadonlyArray<Obstacle> = [
  { says: "its PVC", ...withData(volume("data")), remedies: { "the PVC is created": [bound("data")[1]!] } },
  {
    says: "a local volume",
    ...withData(delayed, claim("data")),
    remedies: {
      "the volume is created": [volume("data", onNode(a))],
      "the StorageClass is replaced by a namesake with a provisioner": [remove("storageclasses", local), provisioning]
    }
  },
  {
    says: "the node that its volume needs",
    ...withData(...bound("data", {}, { [zoneLabel]: "zone-far" })),
    remedies: {
      "the node moves to the volume's zone": [relabel("nodes", a, { [zoneLabel]: "zone-far" })],
      "the volume moves to the node's zone": [relabel("persistentvolumes", own("data"), { [zoneLabel]: "zone-c" })]
    }
  },
  {
    says: "the volume that its PVC names",
    ...withData(claim("data", { volumeName: own("data") })),
    remedies: { "the volume is created": [volume("data")] }
  },
  {
    says: "a local volume on its node",
    ...withData(delayed, volume("data", onNode(b)), claim("data")),
    remedies: {
      "the volume is replaced by a namesake there": [
        ...removeByForce("persistentvolumes", own("data")),
        volume("data", onNode(a))
      ]
    }
  },
  {
    says: "a PVC that fits its local volume",
    ...withData(delayed, volume("data", onNode(a)), claim("data", { resources: { requests: { storage: "2Gi" } } })),
    remedies: { "the PVC is replaced by a smaller namesake": [...removeByForce(claims, "data"), claim("data")] }
  },
  { says: "its StorageClass", ...withData(claim("data")), remedies: { "the StorageClass is created": [provisioning] } },
  {
    says: "a PVC for a local volume",
    ...withData(delayed, volume("data", onNode(a))),
    remedies: { "the PVC is created": [claim("data")] }
  },
  {
    says: "a ReadWriteOncePod volume",
    ...withData(...exclusive),
    remedies: { "the other pod is deleted": [remove("pods", "first")] }
  },
  {
    says: "a node with room for its volume",
    ...withData(...limited(1)),
    remedies: {
      "the other pod is deleted": [remove("pods", "first")],
      "the CSINode is replaced by a namesake with a higher limit": [remove("csinodes", a), csiNode(2)]
    }
  }
]

const wakeUps = obstaclesOfVolumes.flatMap(wokenBy)

/** The pod comes when the scheduler's view must have the deletion. */
const afterDeletion = (deletion: Steps, situation: Situation): Situation => ({
  ...situation,
  when: [...deletion, after(relisted_ms, newPod(withData()))]
})

const deletions: ReadonlyArray<Situation> = [
  afterDeletion([remove(claims, "data")], waits("if its PVC was deleted", withData(...bound("data")))),
  afterDeletion(
    removeByForce("persistentvolumes", own("data")),
    waits("if its volume was removed by force", withData(...bound("data")))
  ),
  afterDeletion(
    [remove("persistentvolumes", own("data"))],
    waits("if the only local volume was deleted", withData(delayed, volume("data", onNode(a)), claim("data")))
  ),
  afterDeletion(
    [remove("storageclasses", local)],
    waits("if its StorageClass was deleted", withData(provisioning, claim("data")))
  ),
  afterDeletion(
    [remove("csinodes", a)],
    fits("if the CSINode that limited the node's volumes was deleted", withData(...limited(1)))
  )
]

const beforePod = (says: string, creation: SessionStep, others: Steps): WatchedObject => ({
  says,
  creation,
  given: setUp({ others }),
  afterwards: [newPod(withData())]
})
const limit = beforePod("The CSINode of a full node", csiNode(1), limited(1).slice(1))
const farZone = { matchLabelExpressions: [{ key: zoneLabel, values: ["zone-far"] }] }

const changes: ReadonlyArray<Situation> = [
  { ...added(limit), ends: isBound(false) },
  { ...patched(limit, "loses its driver", { spec: { drivers: [] } }), ends: isBound(true) },
  {
    ...patched(beforePod("A StorageClass", provisioning, [claim("data")]), "is limited to another zone", {
      allowedTopologies: [farZone]
    }),
    ends: isBound(false)
  }
]

/**
 * A new list shows an object and the binder's writes to it as one event. All four watches expire, so that the cases can
 * share a cluster.
 */
const withExpiredWatches = (situation: Situation): Situation => ({
  ...situation,
  name: `${situation.name}, and the watches of storage expire`,
  faults: [
    ...[claims, "storageclasses", "csinodes"].map((resource) => expiredWatch(schedulerProcess, resource)),
    // A volume comes last, or the update of its PVC would wake the pod.
    expiredWatch(schedulerProcess, "persistentvolumes", 10_000)
  ]
})

export const volumes: ReadonlyArray<Situation> = [
  fits("if its PVC is bound", withData(...bound("data"))),
  waits("if its PVC does not exist", withData()),
  waits("if its PVC is not bound, and binds immediately", withData(claim("data"))),
  waits("if its second PVC does not exist", { others: bound("data"), spec: using("data", "logs") }),
  fits("if its volume's node affinity matches", withData(...bound("data", onNode(a)))),
  waits("if its volume's node affinity names another node", withData(...bound("data", onNode(b)))),
  fits("if its volume's zones include the node's", withData(...bound("data", {}, { [zoneLabel]: "zone-far__zone-c" }))),
  waits("if its volume is in another zone", withData(...bound("data", {}, { [zoneLabel]: "zone-far" }))),
  fits("after a local volume is chosen for it", withData(delayed, volume("data", onNode(a)), claim("data"))),
  waits("if the only local volume is on another node", withData(delayed, volume("data", onNode(b)), claim("data"))),
  waits(
    "if the only local volume is too small",
    withData(delayed, volume("data", { ...onNode(a), capacity: { storage: "1023Mi" } }), claim("data"))
  ),
  waits("if its two PVCs have one local volume", {
    others: [delayed, volume("data", onNode(a)), claim("data"), claim("logs")],
    spec: using("data", "logs")
  }),
  waits("if another pod uses its ReadWriteOncePod volume", withData(...exclusive)),
  fits("if its volume is the last that the node allows", withData(...limited(2))),
  waits("if the node has as many volumes as it allows", withData(...limited(1))),
  fits("to a node without room for volumes if its volume is there already", {
    others: limited(1),
    spec: using("theirs")
  }),
  ...wakeUps,
  ...deletions,
  ...changes,
  ...[...wakeUps, ...deletions].map(withExpiredWatches)
]
