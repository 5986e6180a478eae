/** Sessions about volumes that administrators create, and about claims and classes that change under their users. */
import * as fc from "fast-check"
import { zoneLabel } from "#harness/generate/operations/objects.ts"
import {
  after, container, create, createPod, type Fields, get, inStages, kept, named, nodesOf, patch, podSpecWith, released,
  remove, type Sessions
} from "#harness/generate/sessions/steps.ts"

const [volumes, claims] = ["persistentvolumes", "persistentvolumeclaims"]
const volume = (name: string, storage: string, rest: Fields = {}, metadata: Fields = {}) => create(volumes, named(name,
  { spec: { capacity: { storage }, accessModes: ["ReadWriteOnce"], hostPath: { path: `/data/${name}` }, ...rest } },
  metadata))
const claim = (name: string, rest: Fields, metadata: Fields = {}) => create(claims, named(name,
  { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...rest } }, metadata))
const writer = (name: string, claimName: string, rest: Fields = {}) => createPod(name, podSpecWith(
  { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }], ...rest },
  container({ volumeMounts: [{ name: "data", mountPath: "/data" }] })))
const onNode = (node: string): Fields => ({ nodeAffinity: { required: { nodeSelectorTerms: [
  { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }] } } })
const selecting = (node: string): Fields => ({ nodeSelector: { "kubernetes.io/hostname": node } })
const [classless, local] = [{ storageClassName: "" }, { storageClassName: "local" }]
const fast = { labels: { speed: "fast" } }
const isDefault = (value: string) => patch("storageclasses", "standard",
  { metadata: { annotations: { "storageclass.kubernetes.io/is-default-class": value } } })
const annotated = (key: string, value: string): Fields => ({ annotations: { [key]: value } })
const restoredRef = { claimRef: { namespace: "default", name: "restored", uid: "{{made.metadata.uid}}" } }

export const storageSessions: Sessions = {
  "claim.staticVolumes": () => inStages(
    [volume("large", "5Gi", {}, fast), volume("small", "2Gi", {}, fast), volume("medium", "3Gi", {}, fast),
      volume("slow", "1Gi")],
    [claim("static", { ...classless, selector: { matchLabels: fast.labels } }), writer("static", "static")],
    [remove("pods", "static"), remove(claims, "static"), remove(volumes, "small"), remove(volumes, "large")]),
  /** Both volumes are reserved for one claim. */
  "claim.preBound": () => inStages(
    [volume("reserved-0", "1Gi", { claimRef: { namespace: "default", name: "reserved" } })],
    [kept("made", claim("reserved", classless))],
    [volume("reserved-1", "1Gi", { claimRef: { namespace: "default", name: "reserved",
      uid: "{{made.metadata.uid}}" } })]),
  /** The scheduler chooses among local volumes, and none is on the node that the second pod needs. */
  "claim.localVolumes": (scene) => nodesOf(scene).chain(([first, last]) => inStages(
    [create("storageclasses", named("local",
      { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" })),
    volume("local-0", "1Gi", { ...local, ...onNode(first) }), claim("local-0", local), claim("local-1", local)],
    [writer("local-0", "local-0"), writer("local-1", "local-1", selecting(last))],
    [volume("local-1", "1Gi", { ...local, ...onNode(last) })],
    [remove("pods", "local-0"), writer("elsewhere", "local-0", selecting(last))], [remove("pods", "elsewhere")])),
  "claim.otherZone": (scene) => nodesOf(scene).chain(([node]) => inStages(
    [volume("far", "1Gi", {}, { labels: { [zoneLabel]: "zone-far", "topology.kubernetes.io/region": "far" } }),
      claim("far", { ...classless, volumeName: "far" })], [writer("far", "far")],
    [patch("nodes", node, { metadata: { labels: { "topology.kubernetes.io/region": "near" } } }),
      patch(claims, "far", { metadata: fast })],
    [remove("pods", "far"), patch("nodes", node,
      { metadata: { labels: { "topology.kubernetes.io/region": null } } })])),
  /** The volume is removed by force while its claim is bound. */
  "claim.lostVolume": () => inStages([volume("lost", "1Gi"), claim("lost", { ...classless, volumeName: "lost" })],
    [remove(volumes, "lost"), patch(volumes, "lost", released)], [writer("lost", "lost")],
    [remove("pods", "lost"), remove(claims, "lost")]),
  /** A pod that has finished still names its claim, but no longer needs the volume. */
  "claim.finishedUser": () => inStages([claim("finished", {}), writer("finished", "finished", { restartPolicy: "Never",
    containers: [container({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, { kind: "job", run_ms: 1_000 })]
  })]),
  "claim.exclusive": () => inStages([claim("exclusive", { accessModes: ["ReadWriteOncePod"] }),
    writer("exclusive-0", "exclusive")], [writer("exclusive-1", "exclusive")],
  [remove(claims, "exclusive"), writer("exclusive-2", "exclusive")],
  [0, 1, 2].map((i) => remove("pods", `exclusive-${i}`))),
  /** A claim gets the default class later if there is none at first. */
  "claim.lateDefault": () => inStages([isDefault("false")], [claim("late", {})], [isDefault("true")]),
  /** An administrator deletes a provisioned volume before its claim. */
  "claim.volumeFirst": () => fc.constantFrom("immediate", "kept").chain((storageClassName) => inStages(
    [claim("first", { storageClassName })],
    [kept("bound", get(claims, "first")), remove(volumes, "{{bound.spec.volumeName}}")], [remove(claims, "first")])),
  /** Objects from a backup keep the annotations and references of the cluster that they came from. */
  "claim.restored": () => inStages(
    [volume("restored-0", "1Gi"), kept("made", claim("restored", { ...classless, volumeName: "restored-0" })),
      claim("unnamed", classless, annotated("pv.kubernetes.io/bind-completed", "yes"))],
    [volume("restored-1", "1Gi", restoredRef, annotated("pv.kubernetes.io/bound-by-controller", "yes")),
      volume("restored-2", "1Gi", { ...restoredRef, persistentVolumeReclaimPolicy: "Delete" },
        annotated("pv.kubernetes.io/provisioned-by", "example.com/other"))]),
  /** A claim asks the driver for a volume although its class is missing or waits for a pod. */
  "claim.earlyRequest": () => inStages([kept("class", get("storageclasses", "standard")),
    ...["absent", "standard"].map((storageClassName) => claim(`early-${storageClassName}`, { storageClassName },
      annotated("volume.kubernetes.io/storage-provisioner", "{{class.provisioner}}")))],
  [remove(claims, "early-absent"), remove(claims, "early-standard")]),
  /** The volume that is reserved for the claim is on no node, until the user removes the reservation. */
  "claim.unreachableReservation": () => inStages(
    [claim("reserving", {}), createPod("spreading", podSpecWith({ topologySpreadConstraints: [
      { topologyKey: "plimsoll.test/none", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] }))],
    [volume("nowhere", "1Gi", { ...onNode("none"), claimRef: { namespace: "default", name: "reserving" } }),
      writer("reserving", "reserving")], [remove("pods", "reserving"), remove("pods", "spreading")]),
  /** Pods that name their node bypass the scheduler, so the kubelet alone keeps the volume exclusive. */
  "claim.exclusiveOnNode": (scene) => nodesOf(scene).chain(([nodeName]) => inStages(
    [claim("single", { accessModes: ["ReadWriteOncePod"], storageClassName: "immediate" })],
    [0, 1].map((i) => writer(`single-${i}`, "single", { nodeName })),
    [after(10_000, remove("pods", "single-0"))], [remove("pods", "single-1")])),
  /** The kubelet mounts the first volume, and tries again until the second claim exists. */
  "claim.secondComesLate": (scene) => nodesOf(scene).chain(([nodeName]) => inStages(
    [volume("prompt", "1Gi"), claim("prompt", { ...classless, volumeName: "prompt" })],
    [createPod("two-claims", podSpecWith({ nodeName, volumes: ["prompt", "tardy"].map((claimName) =>
      ({ name: claimName, persistentVolumeClaim: { claimName } })) }))],
    [claim("tardy", { storageClassName: "immediate" })], [remove("pods", "two-claims")]))
}
