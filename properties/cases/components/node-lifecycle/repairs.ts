/** The cases in which a write fails, or a user changes what the controllers have written or rely on. */
import { after, create, type Fields, jsonPatch, named, patch, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  beats,
  bindPod,
  closing,
  evictedAfter,
  forever,
  inOwnZone,
  isKept,
  marked_ms,
  node,
  notReady,
  one,
  podIsReady,
  podWith,
  readyPod,
  recovered,
  remaining,
  reportsNotReady,
  setTaints,
  sickNode,
  silent,
  stays,
  taint,
  tolerating,
  unknown,
  unreachable,
  withTaint
} from "#properties/cases/components/node-lifecycle/steps.ts"
import { failing, failingUpdates, restart } from "#properties/cases/components/shared/request-faults.ts"
import { controllerManager, counted, later, patchStatus, relabel } from "#properties/cases/objects.ts"
import { type Counts, firstBetween, never, sometime, throughout, withDeleted } from "#properties/cases/outcomes.ts"
import { expiredWatch } from "#properties/cases/watch-faults.ts"

const pods: ReadonlyArray<Situation> = [
  ...Object.entries({ once: 0, "for twelve seconds": 12_000 }).map(([says, duration_ms]): Situation => ({
    name: `The request that marks the pod of a silent node not ready fails ${says}`,
    checks: ["node.pods/retry"],
    workers: one,
    given: [podWith("pod", forever)],
    faults: [silent("a", marked_ms + 30_000, 4_000), ...failingUpdates("pods/status", duration_ms)],
    timeline: sometime(podIsReady("False"), { from_ms: 40_000, until_ms: marked_ms + 30_000 }),
    ends: [...recovered, ...podIsReady("True")]
  })),
  {
    name: "The request that marks a new pod of a Node that is not ready fails once",
    checks: ["node.pods/retry", "node.pods/bound"],
    given: [...sickNode, ...readyPod],
    when: [bindPod],
    faults: failingUpdates("pods/status", 0),
    timeline: sometime(podIsReady("False"), { until_ms: 25_000 }),
    ends: isKept
  },
  {
    name: "The request that marks a pod not ready still fails when its silent Node reports that it is not ready",
    checks: ["node.pods/retry"],
    given: [inOwnZone(node), beats(1), ...readyPod],
    when: [bindPod, after(52_000, reportsNotReady(2))],
    faults: failingUpdates("pods/status", 25_000),
    timeline: sometime(podIsReady("False"), { until_ms: 95_000 }),
    ends: isKept
  },
  {
    name: "A new list is the first to show a ready pod on a Node that is not ready",
    checks: ["node.pods/bound"],
    given: sickNode,
    when: [...later(15_000, readyPod), after(100, bindPod)],
    faults: [expiredWatch(controllerManager, "pods")],
    timeline: sometime(podIsReady("False"), { until_ms: 30_000 }),
    ends: isKept
  },
  {
    name: "A ready pod is bound to a Node that has yet to report",
    checks: ["node.pods/ready-node"],
    given: [inOwnZone(node), ...readyPod],
    when: [bindPod],
    timeline: throughout(podIsReady("True"), { until_ms: 20_000 }),
    ends: unknown()
  }
]

const taints: ReadonlyArray<Situation> = [
  ...Object.entries({
    "": [],
    ", and the next patch fails": [failing("patch", "nodes"), failing("update", "nodes")]
  }).map(([says, faults]): Situation => ({
    name: `A user removes the NoExecute taint of a Node that is not ready${says}`,
    checks: ["node.no-execute/add"],
    isAlone: faults.length > 0,
    given: sickNode,
    when: [after(15_000, setTaints(taint("not-ready", "NoSchedule")))],
    faults,
    timeline: sometime(notReady(), { from_ms: 1_000, until_ms: 33_000 }),
    ends: counted("nodes", 1)
  })),
  {
    name: "A user gives a Node that is not ready the taint unreachable too",
    checks: ["node.no-execute/swap"],
    given: sickNode,
    when: [
      after(
        15_000,
        setTaints(taint("not-ready", "NoSchedule"), taint("not-ready", "NoExecute"), taint("unreachable", "NoExecute"))
      )
    ],
    timeline: sometime([...notReady(), ...unreachable(0)], { from_ms: 15_000, until_ms: 30_000 }),
    ends: counted("nodes", 1)
  },
  {
    name: "A user gives a ready node the NoExecute taint unreachable",
    checks: ["node.no-execute/remove"],
    workers: one,
    given: [],
    when: [setTaints(taint("unreachable", "NoExecute"))],
    ends: unreachable(0)
  },
  {
    name: "A user's taint with the key of memory pressure and another effect stays",
    checks: ["node.no-schedule/others"],
    workers: one,
    given: [],
    when: [setTaints(taint("memory-pressure", "PreferNoSchedule"), taint("memory-pressure", "NoSchedule"))],
    ends: [...withTaint("memory-pressure", "PreferNoSchedule"), ...withTaint("memory-pressure", "NoSchedule", 0)]
  }
]

const withCondition = (condition: Fields): Counts => counted("nodes", 1, { status: { conditions: [condition] } })
const theirs = [
  { type: "MemoryPressure", status: "Unknown", reason: "Unmeasured" },
  { type: "NetworkUnavailable", status: "False" }
]

const silences: ReadonlyArray<Situation> = [
  {
    name: "A Node without a Lease stays Ready while its condition has heartbeats, but not for a new label",
    checks: ["node.heartbeat/condition"],
    given: [inOwnZone(node), beats(1), after(35_000, beats(2))],
    when: [after(35_000, beats(3)), after(40_000, relabel("nodes", node, { seen: "true" }))],
    timeline: [...never(unknown(), { from_ms: -70_000, until_ms: 0 }), ...firstBetween(48_000, marked_ms, unknown())],
    ends: unknown()
  },
  {
    name: "A silent Node keeps a condition that is Unknown already, and one that is not the kubelet's",
    checks: ["node.unknown/mark", "node.unknown/missing", "node.unknown/keep"],
    given: [inOwnZone(node), beats(1), patchStatus("nodes", node, { conditions: theirs })],
    lasts_ms: marked_ms,
    ends: [
      ...theirs.flatMap(withCondition),
      ...withCondition({ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }),
      ...withCondition({ type: "DiskPressure", status: "Unknown", reason: "NodeStatusNeverUpdated" })
    ]
  },
  {
    name: "A Node without labels never reports, and is tainted",
    checks: ["node.heartbeat/startup", "node.no-execute/add"],
    given: [create("nodes", named(node))],
    isAlone: true,
    timeline: sometime(unreachable(), { until_ms: marked_ms + 10_000 }),
    ends: unknown()
  },
  {
    name: "The 60 seconds of a Node that never reports count from its creation, although the process was down",
    checks: ["node.heartbeat/startup"],
    given: [],
    when: [inOwnZone(node)],
    faults: [restart(40_000)],
    timeline: firstBetween(58_000, 90_000, unknown()),
    ends: unknown()
  }
]

const second = { ...closing, key: "second" }
const waiting = (...tolerations: ReadonlyArray<Fields>): Steps => [
  podWith("pod", tolerations),
  after(4_000, setTaints(closing))
]

const timers: ReadonlyArray<Situation> = [
  {
    name: "An evicted pod has the reason of the taint manager",
    checks: ["node.evict.delete/condition"],
    workers: one,
    given: [podWith("pod", forever)],
    when: [setTaints(closing)],
    ends: withDeleted(
      counted("pods", 1, { status: { conditions: [{ type: "DisruptionTarget", reason: "DeletionByTaintManager" }] } })
    )
  },
  {
    name: "A pod that waits for its eviction meets a taint that it does not tolerate",
    checks: ["node.evict/untolerated"],
    workers: one,
    given: waiting(tolerating(600)),
    when: [setTaints(closing, second)],
    timeline: evictedAfter(0),
    ends: remaining(0)
  },
  {
    name: "A pod that waits for its eviction keeps its timer when it meets a taint that it tolerates for less time",
    checks: ["node.evict/running"],
    workers: one,
    given: waiting(tolerating(44), tolerating(1, second)),
    when: [after(4_000, setTaints(closing, second))],
    timeline: evictedAfter(40),
    ends: remaining(0)
  },
  {
    name: "The toleration of a pod that waits for its eviction loses its limit",
    checks: ["node.evict/sync", "node.evict/cancel"],
    workers: one,
    given: waiting(tolerating(14)),
    when: [
      after(4_000, patch("pods", "pod", [{ op: "remove", path: "/spec/tolerations/1/tolerationSeconds" }], jsonPatch))
    ],
    lasts_ms: 16_000,
    ...stays
  }
]

export const repairs: ReadonlyArray<Situation> = [...pods, ...taints, ...silences, ...timers]
