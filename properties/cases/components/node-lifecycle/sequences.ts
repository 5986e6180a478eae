/** The cases in which a second change meets what the controllers remember of a first one. */
import { after, bind, createPod, remove } from "#harness/generate/sessions/steps.ts"
import type { CaseFault, Situation } from "#properties/cases/case.ts"
import {
  beats,
  bindPod,
  closing,
  evicted,
  evictedAfter,
  forever,
  inOwnZone,
  isKept,
  marked_ms,
  node,
  one,
  podIsReady,
  podWith,
  readyPod,
  remaining,
  setTaints,
  sickNode,
  stays,
  taint,
  tolerating,
  unknown,
  withTaint
} from "#properties/cases/components/node-lifecycle/steps.ts"
import {
  failing,
  failingInCase,
  failingUpdates,
  restart,
  stalling
} from "#properties/cases/components/shared/request-faults.ts"
import {
  change,
  controllerManager,
  counted,
  createNode,
  manual,
  ownWorker,
  relabel,
  removeNow
} from "#properties/cases/objects.ts"
import { firstBetween, sometime, throughout } from "#properties/cases/outcomes.ts"
import { expiredWatch } from "#properties/cases/watch-faults.ts"

const cordon = change("nodes", node, { unschedulable: true })
const isCordoned = withTaint("unschedulable", "NoSchedule")
const evicting = counted("nodes", 1, { spec: { taints: [{ effect: "NoExecute" }] } })
const writesOfNodes = (rest: Parameters<typeof failing>[2]): ReadonlyArray<CaseFault> =>
  (["update", "patch"] as const).map((verb) => failing(verb, "nodes", rest))

const nodes: ReadonlyArray<Situation> = [
  {
    name: "A new process gives a silent Node its whole grace period",
    checks: ["node.heartbeat/silent"],
    given: [inOwnZone(node), beats(1)],
    when: [after(35_000, createPod("pod", manual()))],
    faults: [restart()],
    timeline: firstBetween(48_000, marked_ms, unknown()),
    ends: unknown()
  },
  {
    name: "A new list shows the namesake of a Node, which is then cordoned",
    checks: ["node.no-schedule/cordon"],
    given: [inOwnZone(node)],
    when: [remove("nodes", node), inOwnZone(node), after(10_000, cordon)],
    faults: [expiredWatch(controllerManager, "nodes")],
    ends: isCordoned
  },
  {
    name: "A node without any taint is cordoned",
    checks: ["node.no-schedule/cordon"],
    workers: [ownWorker("a", { taints: [] })],
    isAlone: true,
    given: [],
    when: [cordon],
    ends: isCordoned
  },
  {
    name: "A user adds a taint while the request with the taint of a cordoned node is under way",
    checks: ["node.no-schedule/others"],
    workers: one,
    isAlone: true,
    given: [],
    when: [cordon, after(2_000, setTaints({ ...closing, effect: "NoSchedule" }))],
    faults: writesOfNodes(stalling),
    lasts_ms: 10_000,
    ends: [...isCordoned, ...counted("nodes", 1, { spec: { taints: [{ key: closing.key }] } })]
  },
  {
    name: "A Node is deleted while the request with its taint fails",
    checks: ["node.no-schedule/cordon"],
    isAlone: true,
    given: [inOwnZone(node)],
    when: [cordon, after(2_000, remove("nodes", node)), after(8_000, inOwnZone(node)), cordon],
    faults: writesOfNodes({ duration_ms: 4_000 }),
    ends: isCordoned
  },
  {
    name: "A Node that is not ready keeps a NoExecute taint while a user adds the other one, and while it falls silent",
    checks: ["node.no-execute/swap", "node.no-execute/keep"],
    given: sickNode,
    when: [
      after(
        20_000,
        setTaints(taint("not-ready", "NoSchedule"), taint("not-ready", "NoExecute"), taint("unreachable", "NoExecute"))
      )
    ],
    timeline: throughout(evicting, { from_ms: 1_000, until_ms: 60_000 }),
    ends: [...withTaint("unreachable", "NoExecute"), ...withTaint("not-ready", "NoExecute", 0)]
  }
]

const bindAtOnce = bind("pod", { metadata: { name: "pod" }, target: { name: node } })
const readyOnNode = [inOwnZone(node), beats(1), ...readyPod, after(8_000, bindAtOnce)]

const pods: ReadonlyArray<Situation> = [
  {
    name: "A Node is Ready again while the request that marks its pod fails",
    checks: ["node.pods/ready-node"],
    given: [...sickNode, ...readyPod],
    when: [bindPod, after(2_000, beats(2))],
    faults: failingUpdates("pods/status", 14_000),
    timeline: throughout(podIsReady("True"), { until_ms: 45_000 }),
    ends: [...isKept, ...withTaint("not-ready", "NoExecute", 0)]
  },
  {
    name: "The pod of a Node that is cordoned stays ready",
    checks: ["node.pods/ready-node"],
    given: readyOnNode,
    when: [cordon],
    timeline: throughout(podIsReady("True"), { until_ms: 20_000 }),
    ends: isCordoned
  },
  {
    name: "A silent Node has a ready pod and one without conditions",
    checks: ["node.pods/mark"],
    given: [...readyOnNode, podWith("other", forever)],
    timeline: sometime(podIsReady("False"), { until_ms: marked_ms }),
    ends: unknown()
  }
]

const evictions: ReadonlyArray<Situation> = [
  {
    name: "A pod is added to a tainted Node without a kubelet",
    checks: ["node.evict/sync"],
    given: [createNode(node, { spec: { taints: [closing] } })],
    when: [podWith("pod", forever)],
    timeline: evictedAfter(0),
    ends: evicted()
  },
  {
    name: "A pod that waits for its eviction gets a label, and another pod is deleted",
    checks: ["node.evict/running"],
    workers: one,
    given: [podWith("pod", [tolerating(30)]), podWith("other", [tolerating()])],
    when: [setTaints(closing), after(20_000, relabel("pods", "pod", { seen: "true" })), removeNow("pods", "other")],
    timeline: evictedAfter(30),
    ends: remaining(0)
  },
  {
    name: "A taint is removed while the request that evicts a pod fails",
    checks: ["node.evict/cancel"],
    workers: one,
    given: [podWith("pod")],
    when: [setTaints(closing), after(2_000, setTaints())],
    faults: [failingInCase("delete", "pods", { duration_ms: 10_000 })],
    lasts_ms: 30_000,
    ...stays
  }
]

export const sequences: ReadonlyArray<Situation> = [...nodes, ...pods, ...evictions]
