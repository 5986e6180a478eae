/** The cases of the scheduler. Their nodes have no kubelets, and no controller taints them. */
import {
  after,
  bind,
  container,
  createPod,
  type Fields,
  held,
  patch,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  a,
  boundPod,
  fits,
  hostname,
  isBound,
  isReported,
  type Layout,
  newPod,
  observed_ms,
  openNode,
  preferred,
  priorityClass,
  priorityOf,
  rack,
  schedulerProcess,
  setUp,
  waits
} from "#properties/harness/engine/suite/components/scheduler/layout.ts"
import {
  cpu,
  expression,
  hostPorts,
  nodeAffinity,
  onPort,
  resources,
  taints
} from "#properties/harness/engine/suite/components/scheduler/node-filters.ts"
import {
  apartFrom,
  b,
  constraint,
  db,
  near,
  podAffinity,
  podTerm,
  spreading,
  topologySpread
} from "#properties/harness/engine/suite/components/scheduler/pod-filters.ts"
import { preemption } from "#properties/harness/engine/suite/components/scheduler/preemption.ts"
import { failedWrites, restarts, slowBindings } from "#properties/harness/engine/suite/components/scheduler/recovery.ts"
import { volumes } from "#properties/harness/engine/suite/components/scheduler/volumes.ts"
import { pairs, waiting, wakeUps } from "#properties/harness/engine/suite/components/scheduler/wake-ups.ts"
import { capacity } from "#properties/harness/engine/suite/input.ts"
import {
  change,
  counted,
  manual,
  type NodeFields,
  patchStatus,
  range,
  relabel,
  reserved
} from "#properties/harness/engine/suite/objects.ts"

const together = (count: number, layout: Layout): Steps => range(count).map((index) => newPod(layout, `pod-${index}`))
const onA = (count: number): ReadonlyArray<EndState> => counted("pods", count, { spec: { nodeName: a } })
const crowded: Layout = { others: [boundPod("large", { main: cpu("4") })], main: cpu("3") }
const patient = (priority: number): Layout => ({ main: cpu("3"), spec: priorityOf(priority, "Never") })

const queue: ReadonlyArray<Situation> = [
  {
    name: "Six pods arrive together, and four fit",
    given: setUp({}),
    when: together(6, { main: cpu("1") }),
    writes: [{ verb: "create", resource: "pods/binding", does: "binds a pod" }],
    ends: onA(4)
  },
  {
    name: "Three pods with one host port arrive together",
    given: setUp({}),
    when: together(3, { main: onPort() }),
    ends: onA(1)
  },
  {
    name: "Three pods that avoid each other arrive together",
    given: setUp({}),
    when: together(3, { spec: apartFrom(podTerm("web")) }),
    ends: onA(1)
  },
  {
    name: "Six pods with a spread constraint arrive together",
    given: setUp({ others: [openNode(b, { labels: { [rack]: "r2" } })] }),
    when: together(6, { spec: spreading(constraint()) }),
    ends: onA(3)
  },
  {
    name: "A pod that fits no node is reported as unschedulable",
    given: setUp({}),
    when: [newPod({ main: cpu("5") })],
    writes: [{ verb: "update", resource: "pods/status", does: "reports an unschedulable pod" }],
    ends: isReported
  },
  {
    name: "A pod that fits no node does not hold up the pods after it",
    given: setUp({}),
    when: [newPod({ main: cpu("5") }, "large"), newPod()],
    ends: isBound(true)
  },
  {
    name: "Of three waiting pods, the one with the highest priority gets the room",
    given: [
      ...setUp(crowded),
      ...[1, 9, 5].flatMap((value) => [priorityClass(value, "Never"), newPod(patient(value), `priority-${value}`)])
    ],
    when: [after(6_000, remove("pods", "large"))],
    ends: isBound(true, "priority-9")
  },
  {
    name: "Room for two waiting pods is freed at once",
    given: [...setUp(crowded), ...together(2, { main: cpu("2") })],
    when: [remove("pods", "large")],
    ends: onA(2)
  },
  waits("if it names another scheduler", { spec: { schedulerName: "other-scheduler" } }),
  waits("while it has a scheduling gate", { spec: { schedulingGates: [{ name: "plimsoll.test/gate" }] } }),
  {
    name: "A waiting pod is being deleted when room is freed",
    given: [...waiting(crowded), patch("pods", "pod", { metadata: held }), after(1_000, remove("pods", "pod"))],
    when: [remove("pods", "large")],
    ends: isBound(false)
  }
]

/** After the change, a new pod comes that would have fitted before it. */
const closedBy = (says: string, steps: Steps, layout: Layout = {}): Situation => ({
  name: `${says}, and then a pod arrives`,
  given: setUp(layout),
  when: [...steps, after(observed_ms, newPod(layout))],
  ends: isBound(false)
})

const closings: ReadonlyArray<Situation> = [
  closedBy("The node is deleted", [remove("nodes", a)]),
  closedBy(
    "The node is replaced by a smaller namesake",
    [remove("nodes", a), openNode(a, { allocatable: { cpu: "1" } })],
    {
      main: cpu("2")
    }
  ),
  closedBy("The node is cordoned", [change("nodes", a, { unschedulable: true })]),
  closedBy("The node gets a taint", [change("nodes", a, { taints: [reserved] })]),
  closedBy("The node loses a label", [relabel("nodes", a, { disk: null })], {
    node: { labels: { disk: "ssd" } },
    spec: { nodeSelector: { disk: "ssd" } }
  }),
  closedBy("The node's allocatable shrinks", [patchStatus("nodes", a, { allocatable: { cpu: "1" } })], {
    main: cpu("2")
  }),
  closedBy(
    "Another scheduler's pod fills the node",
    [bind("theirs", { metadata: { name: "theirs" }, target: { name: a } })],
    {
      others: [createPod("theirs", { ...manual(), containers: [container(cpu("4"))] })],
      main: cpu("1")
    }
  ),
  closedBy("A pod on the node gets a label that anti-affinity selects", [relabel("pods", "plain", db.labels)], {
    others: [boundPod("plain")],
    spec: apartFrom(podTerm("db"))
  }),
  closedBy("The only pod that affinity selects is deleted", [remove("pods", "db")], {
    others: [boundPod("db", db)],
    spec: near(podTerm("db"))
  }),
  closedBy("A full node is replaced by a namesake", [remove("nodes", a), openNode(a)], crowded),
  {
    name: "A waiting pod is replaced by a namesake that fits",
    given: waiting({ main: cpu("5") }),
    when: [remove("pods", "pod"), newPod()],
    ends: isBound(true)
  },
  {
    name: "A pod that the scheduler has bound is replaced by a namesake that needs its room",
    given: waiting({ main: cpu("4") }),
    when: [remove("pods", "pod"), newPod({ main: cpu("4") })],
    ends: isBound(true)
  }
]

const preferring = (says: string, layout: Layout, other: NodeFields = {}): Situation =>
  fits(`to the node ${says}`, { ...layout, others: [openNode(b, other), ...(layout.others ?? [])] })
const inOtherRack = { labels: { [rack]: "r2" } }
const weighted = (kind: string, entry: Fields): Fields => ({
  affinity: { [kind]: { [preferred]: [{ weight: 100, ...entry }] } }
})

/** A violation of these counts only with --require scores. */
const scores: ReadonlyArray<Situation> = [
  preferring("with more room", { others: [boundPod("large", { main: cpu("3") }, b)], main: cpu("500m") }),
  preferring(
    "without a PreferNoSchedule taint",
    {},
    { spec: { taints: [{ key: "team", effect: "PreferNoSchedule" }] } }
  ),
  preferring("that its node affinity prefers", {
    spec: weighted("nodeAffinity", { preference: { matchExpressions: [expression(hostname, "In", a)] } })
  }),
  preferring(
    "that its pod affinity prefers",
    { others: [boundPod("db", db)], spec: weighted("podAffinity", { podAffinityTerm: podTerm("db") }) },
    inOtherRack
  ),
  preferring(
    "that its anti-affinity prefers",
    { others: [boundPod("db", db, b)], spec: weighted("podAntiAffinity", { podAffinityTerm: podTerm("db") }) },
    inOtherRack
  ),
  preferring(
    "that ScheduleAnyway prefers",
    { others: [boundPod("twin", {}, b)], spec: spreading(constraint({ whenUnsatisfiable: "ScheduleAnyway" })) },
    inOtherRack
  )
]

export const schedulerSuite: Suite = {
  component: "scheduler",
  prefix: "scheduler",
  process: schedulerProcess,
  subject: "nodes",
  settle_ms: observed_ms,
  cluster: {
    workers: [{ name: "worker-1", zone: "zone-a", capacity }],
    controllers: [
      "node-ipam-controller",
      "serviceaccount-controller",
      "persistentvolume-binder-controller",
      "persistentvolumeclaim-protection"
    ],
    disabledAdmissionPlugins: ["TaintNodesByCondition"]
  },
  groups: {
    resources,
    taints,
    "node-affinity": nodeAffinity,
    "host-ports": hostPorts,
    "pod-affinity": podAffinity,
    "topology-spread": topologySpread,
    queue,
    watches: [...wakeUps, ...closings],
    pairs,
    preemption,
    volumes: volumes.map((situation) => ({ ...situation, cluster: { hasStorage: true } })),
    scores,
    "failed-writes": failedWrites,
    "stale-caches": slowBindings,
    restarts
  }
}
