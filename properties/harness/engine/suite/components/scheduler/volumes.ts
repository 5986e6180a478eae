/** The cases of the scheduler's filters for volumes. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { driver } from "#model/objects/volume-constants.ts"
import { create, type Fields, named, remove, type Steps } from "#properties/harness/engine/generators/sessions/steps.ts"
import type { Situation } from "#properties/harness/engine/suite/case.ts"
import {
  a,
  boundPod,
  fits,
  hostname,
  type Layout,
  waits
} from "#properties/harness/engine/suite/components/scheduler/layout.ts"
import { expression } from "#properties/harness/engine/suite/components/scheduler/node-filters.ts"
import { b } from "#properties/harness/engine/suite/components/scheduler/pod-filters.ts"
import { type Obstacle, wokenBy } from "#properties/harness/engine/suite/components/scheduler/wake-ups.ts"
import { claimSpec, own, relabel } from "#properties/harness/engine/suite/objects.ts"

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
const exclusive = [...bound("data", { accessModes: ["ReadWriteOncePod"] }), boundPod("first", { spec: using("data") })]

const limited = (count: number): Steps => [
  create("csinodes", named(a, { spec: { drivers: [{ name: driver, nodeID: a, allocatable: { count } }] } })),
  ...bound("data"),
  ...bound("theirs"),
  boundPod("first", { spec: using("theirs") })
]

const obstaclesOfVolumes: ReadonlyArray<Obstacle> = [
  { says: "its PVC", ...withData(volume("data")), remedies: { "the PVC is created": [bound("data")[1]!] } },
  {
    says: "a local volume",
    ...withData(delayed, claim("data")),
    remedies: { "the volume is created": [volume("data", onNode(a))] }
  },
  {
    says: "the node that its volume needs",
    ...withData(...bound("data", {}, { [zoneLabel]: "zone-far" })),
    remedies: { "the node moves to the volume's zone": [relabel("nodes", a, { [zoneLabel]: "zone-far" })] }
  },
  {
    says: "a ReadWriteOncePod volume",
    ...withData(...exclusive),
    remedies: { "the other pod is deleted": [remove("pods", "first")] }
  },
  {
    says: "a node with room for its volume",
    ...withData(...limited(1)),
    remedies: { "the other pod is deleted": [remove("pods", "first")] }
  }
]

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
  ...obstaclesOfVolumes.flatMap(wokenBy)
]
