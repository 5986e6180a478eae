/** Sessions about the scheduler: pods that wait until a change of a node or a pod lets them fit. */
import * as fc from "fast-check"
import { zoneLabel } from "#harness/generate/operations/objects.ts"
import {
  after, bind, container, create, createPod, type Fields, inStages, jsonPatch, labelled, named, nodesOf, patch,
  podSpecWith, remove, type Sessions, type Steps, taint, untaint
} from "#harness/generate/sessions/steps.ts"

/** A topology key that nodes have only while a session gives it to them. */
const rack = "plimsoll.test/rack"
const inRack = (node: string, value: string | null) => patch("nodes", node, { metadata: { labels: { [rack]: value } } })
const cordon = (node: string, unschedulable: boolean) => patch("nodes", node, { spec: { unschedulable } })
const relabel = (pod: string, name: string) => patch("pods", pod, { metadata: { labels: labelled(name) } })
const tolerate = (pod: string) => patch("pods", pod,
  [{ op: "add", path: "/spec/tolerations/-", value: { operator: "Exists", effect: "NoSchedule" } }], jsonPatch)
const removed = (...pods: ReadonlyArray<string>): Steps => pods.map((pod) => remove("pods", pod))

const selector = { matchLabels: labelled("placed") }
const placed = (name: string, spec: Fields, labels: Fields = {}) =>
  createPod(name, podSpecWith(spec), { labels: { ...labelled("placed"), ...labels } })

const spread = fc.record({
  topologyKey: fc.constant(rack), maxSkew: fc.constant(1),
  whenUnsatisfiable: fc.constantFrom("DoNotSchedule", "DoNotSchedule", "ScheduleAnyway"),
  labelSelector: fc.constantFrom<Fields>(selector, selector, selector, {}),
  nodeTaintsPolicy: fc.constantFrom("Honor", "Honor", "Ignore"), nodeAffinityPolicy: fc.constantFrom("Honor", "Ignore"),
  matchLabelKeys: fc.constantFrom([], ["track", "absent"])
}).map((one) => ({ topologySpreadConstraints: [one.whenUnsatisfiable === "DoNotSchedule" ? { ...one, minDomains: 2 }
  : one] }))

const term = fc.record({
  topologyKey: fc.constantFrom(rack, "kubernetes.io/hostname", "kubernetes.io/hostname"),
  namespaces: fc.constantFrom<Fields>({ namespaces: ["default"] }, { namespaces: ["kube-system"] },
    { namespaceSelector: {} }, { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "default" } } }),
  keys: fc.constantFrom<Fields>({}, {}, { matchLabelKeys: ["track", "absent"] }, { mismatchLabelKeys: ["track"] })
}).map(({ keys, namespaces, topologyKey }) => ({ labelSelector: selector, topologyKey, ...namespaces, ...keys }))
const track = fc.constantFrom({ track: "a" }, { track: "b" })
const required = (kind: string, one: Fields): Fields =>
  ({ affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: [one] } } })

const preferred = (kind: string, podAffinityTerm: Fields): Fields =>
  ({ affinity: { [kind]: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 50, podAffinityTerm }] } } })

const preferring = (node: string): Fields => ({ affinity: { nodeAffinity: {
  preferredDuringSchedulingIgnoredDuringExecution: [
    { weight: 100, preference: { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] } },
    { weight: 1, preference: { matchExpressions: [{ key: zoneLabel, operator: "DoesNotExist" }] } }] } } })
const onPort = (node: string, hostIP: string): Fields => ({ nodeSelector: { "kubernetes.io/hostname": node },
  containers: [container({ ports: [{ containerPort: 80, hostPort: 9090, hostIP }] })] })
const large = (node: string, priority: number): Fields => podSpecWith(
  { priority, nodeSelector: { "kubernetes.io/hostname": node } }, container({ resources: { limits: {
    "example.com/slot": "1" }, requests: { "example.com/slot": "1" } } }))
const slots = (node: string, count: string | null) => patch("nodes", node,
  { status: { capacity: { "example.com/slot": count }, allocatable: { "example.com/slot": count } } },
  { subresource: "status" })

const oneSlot = { limits: { "example.com/slot": "1" }, requests: { "example.com/slot": "1" } }
const avoided = { key: "plimsoll.test/avoided", effect: "PreferNoSchedule" }
const notReady = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" }
const overRacks = { topologyKey: rack, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", labelSelector: selector }
const foreign = "foreign"

export const schedulingSessions: Sessions = {
  "pod.spreadOverRacks": (scene) => fc.tuple(nodesOf(scene), spread).chain(([[first, last], spec]) => inStages(
    [placed("spread-0", spec, { track: "a" })],
    [inRack(first, "a"), placed("spread-1", spec, { track: "a" }), placed("spread-2", spec, { track: "a" })],
    [tolerate("spread-2"), relabel("spread-0", "other"), after(1_000, relabel("spread-2", "other"))],
    [inRack(last, "b")], [...removed("spread-0", "spread-1", "spread-2"), inRack(first, null), inRack(last, null)])),
  "pod.affinityAcrossNamespaces": (scene) =>
    fc.tuple(nodesOf(scene), term, track).chain(([[node], one, other]) => inStages(
    [createPod("near", podSpecWith(required("podAffinity", one)), { labels: { ...labelled("near"), ...other } })],
    [relabel("near", "other"), placed("apart-0", required("podAntiAffinity", one), { track: "a" }),
      placed("apart-1", required("podAntiAffinity", one), other)],
    [relabel("apart-1", "other"), inRack(node, "a")], [...removed("near", "apart-0", "apart-1"), inRack(node, null)])),
  "pod.preferredNeighbours": () => fc.tuple(term, track).chain(([one, other]) => inStages(
    [placed("neighbour", {}, { track: "a" })],
    [placed("drawn", preferred("podAffinity", one), other), placed("averse", preferred("podAntiAffinity", one), other)],
    removed("neighbour", "drawn", "averse"))),
  "pod.preferredNode": (scene) => nodesOf(scene).chain(([node]) =>
    inStages([createPod("choosy", podSpecWith(preferring(node)))], removed("choosy"))),
  "pod.hostAddresses": (scene) => nodesOf(scene).chain(([node]) => inStages(
    ["127.0.0.1", "127.0.0.2", "0.0.0.0"].map((ip, i) => createPod(`port-${i}`, podSpecWith(onPort(node, ip)))),
    removed("port-0", "port-1"), removed("port-2"))),
  "pod.toleratesCordon": (scene) => nodesOf(scene).chain(([node]) => inStages([cordon(node, true)],
    [createPod("tolerant", podSpecWith({ nodeSelector: { "kubernetes.io/hostname": node } }))], [tolerate("tolerant")],
    [cordon(node, false), ...removed("tolerant")])),
  /** The user does the work of another scheduler. */
  "pod.ownScheduler": (scene) => nodesOf(scene).chain(([name]) => inStages(
    [createPod("bound", podSpecWith({ schedulerName: "other-scheduler" }))],
    [bind("bound", { target: { name } }), bind("bound", { target: { name } })], removed("bound"))),
  /** Pods compete for an extended resource, and a budget covers some of the possible victims. */
  "budget.preemption": (scene) => nodesOf(scene).chain(([node]) => inStages(
    [slots(node, "3"), ...["slotted", "slotted", "other"].map((name, i) =>
      createPod(`victim-${i}`, large(node, 0), { labels: labelled(name) })),
    create("poddisruptionbudgets",
      named("slotted", { spec: { selector: { matchLabels: labelled("slotted") }, minAvailable: 1 } }))],
    [createPod("preemptor-0", large(node, 1_000))], [createPod("preemptor-1", large(node, 1_000))],
    [remove("poddisruptionbudgets", "slotted")])),
  /** A third pod preempts while the second is nominated. */
  "pod.nestedPreemption": (scene) => nodesOf(scene).chain(([node]) => inStages(
    [slots(node, "1"), createPod("lowest", { ...large(node, 0), terminationGracePeriodSeconds: 15,
      containers: [container({ resources: oneSlot }, { kind: "stubborn" })] })],
    [createPod("higher", large(node, 10))], [createPod("highest", large(node, 1_000))],
    [after(15_000, remove("pods", "higher")), remove("pods", "highest")])),
  /** Only one of CPU and memory is requested, so scoring meets missing amounts. */
  "pod.partialRequests": () => inStages([{ cpu: "10m" }, { memory: "1Mi" }].map((requests, i) =>
    createPod(`partial-${i}`, podSpecWith({}, container({ resources: { requests } })))),
  removed("partial-0", "partial-1")),
  "pod.toleratesPreference": (scene) => nodesOf(scene).chain(([node]) => inStages(
    [taint(node, avoided)],
    [createPod("undeterred", podSpecWith({ tolerations: [avoided] }))], [...removed("undeterred"),
      untaint(node, avoided)])),
  /**
   * A user registers a Node for which no kubelet runs, with few of the usual fields. Pods wait for it, and some are
   * bound to it.
   */
  "node.withoutKubelet": () => fc.tuple(fc.constantFrom<Fields>({}, { cpu: "4" }, { memory: "4Gi" }),
    fc.constantFrom<Fields>({}, { podCIDR: "192.0.2.0/24" })).chain(([amounts, spec]) => inStages(
    [placed("awaiting-0", required("podAffinity", { labelSelector: selector, topologyKey: rack })),
      placed("awaiting-1", { topologySpreadConstraints: [overRacks] }),
      placed("awaiting-2", { nodeSelector: { [rack]: "a" } })],
    [create("nodes", named(foreign, { spec: { ...spec, taints: [notReady] },
      status: { capacity: { pods: "10", ...amounts }, images: [{}, { names: ["web:1"] }] } }))],
    [patch("nodes", foreign, { spec: { taints: null } }),
      after(100, createPod("anywhere", podSpecWith({ tolerations: [{ operator: "Exists" }] },
        container({ resources: { requests: amounts } }))))],
    [patch("nodes", foreign, { metadata: { labels: { "node.kubernetes.io/exclude-disruption": "" } } })],
    [patch("nodes", foreign, { metadata: { labels: null } }), after(500, remove("nodes", foreign))],
    ["awaiting-0", "awaiting-1", "awaiting-2", "anywhere"].map((pod) =>
      remove("pods", pod, { gracePeriodSeconds: 0 }))))
}
