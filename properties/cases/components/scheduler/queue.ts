/** The cases about which pods the scheduler takes, in which order, and what it remembers of the cluster. */
import {
  after,
  bind,
  container,
  createPod,
  type Fields,
  held,
  patch,
  remove,
  removeAll,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  a,
  boundPod,
  closedNode,
  hostname,
  isBound,
  isRejected,
  isUnbound,
  type Layout,
  newPod,
  observed_ms,
  openNode,
  podWith,
  priorityClass,
  priorityOf,
  prompt_ms,
  promptly,
  rack,
  rejected,
  setUp,
  waiting,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { byName, nodeAffinityOf } from "#properties/cases/components/scheduler/node-filters.ts"
import { cpu, onPort } from "#properties/cases/components/scheduler/capacity.ts"
import {
  apartFrom,
  b,
  constraint,
  db,
  near,
  podTerm,
  spreading
} from "#properties/cases/components/scheduler/pod-filters.ts"
import { change, counted, manual, own, patchStatus, range, relabel, reserved } from "#properties/cases/objects.ts"
import { type Counts, createdSince } from "#properties/cases/outcomes.ts"
import { relisted_ms } from "#properties/cases/watch-faults.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const together = (count: number, layout: Layout): Steps => range(count).map((index) => newPod(layout, `pod-${index}`))
const onA = (count: number, left = 0): Counts => [
  ...counted("pods", count, { spec: { nodeName: a } }),
  ...counted("pods", left, rejected)
]
const gates = (...names: ReadonlyArray<string>): Fields => ({
  schedulingGates: names.map((name) => ({ name: `plimsoll.test/${name}` }))
})
const isGated = podWith({ spec: { nodeName: null }, status: { conditions: [{ reason: "SchedulingGated" }] } })
const foreignCondition = { type: "plimsoll.test/checked", status: "True" }
const crowded: Layout = { others: [boundPod("large", { main: cpu("4") })], main: cpu("3") }
const patient = (priority: number): Layout => ({ main: cpu("3"), spec: priorityOf(priority, "Never") })

export const queue: ReadonlyArray<Situation> = [
  {
    name: "Six pods arrive together, and four fit",
    checks: ["sched.queue/serial", "sched.assume/count"],
    given: setUp({}),
    when: together(6, { main: cpu("1") }),
    writes: [{ verb: "create", resource: "pods/binding", does: "binds a pod" }],
    ends: onA(4, 2)
  },
  {
    name: "Three pods with one host port arrive together",
    checks: ["sched.queue/serial", "sched.assume/count"],
    given: setUp({}),
    when: together(3, { main: onPort() }),
    ends: onA(1, 2)
  },
  {
    name: "Three pods that avoid each other arrive together",
    checks: ["sched.queue/serial", "sched.assume/count"],
    given: setUp({}),
    when: together(3, { spec: apartFrom(podTerm("web")) }),
    ends: onA(1, 2)
  },
  {
    name: "Six pods with a spread constraint arrive together",
    checks: ["sched.queue/serial", "sched.assume/count"],
    given: setUp({ others: [openNode(b, { labels: { [rack]: "r2" } })] }),
    when: together(6, { spec: spreading(constraint()) }),
    ends: [...onA(3), ...counted("pods", 3, { spec: { nodeName: b } })]
  },
  {
    name: "A pod that fits no node is reported as unschedulable",
    checks: ["sched.report/unschedulable"],
    given: setUp({}),
    when: [newPod({ main: cpu("5") })],
    writes: [{ verb: "update", resource: "pods/status", does: "reports an unschedulable pod" }],
    ends: isRejected()
  },
  {
    name: "A pod that fits no node does not hold up the pods after it",
    checks: ["sched.queue/blocked"],
    given: setUp({}),
    when: [newPod({ main: cpu("5") }, "large"), newPod()],
    ...promptly([...isBound(), ...isRejected("large")])
  },
  {
    name: "Of three waiting pods, the one with the highest priority gets the room",
    checks: ["sched.queue/priority"],
    given: [
      ...setUp(crowded),
      ...[1, 9, 5].flatMap((value) => [priorityClass(value, "Never"), newPod(patient(value), `priority-${value}`)])
    ],
    // A pod in its back-off may be overtaken, and another case's change would start a new back-off.
    when: [after(prompt_ms, remove("pods", "large"))],
    isAlone: true,
    ...promptly([...isBound("priority-9"), ...onA(1, 2)])
  },
  {
    name: "Room for two waiting pods is freed at once",
    checks: ["sched.retry/pod", "sched.assume/count"],
    given: [...setUp(crowded), ...together(2, { main: cpu("2") })],
    when: [remove("pods", "large")],
    ...promptly(onA(2))
  },
  {
    ...waits("if it names another scheduler", {
      checks: ["sched.queue/scheduler"],
      spec: { schedulerName: "other-scheduler" }
    }),
    ends: podWith({ spec: { nodeName: null }, status: { conditions: null } }),
    needsNoWork: true
  },
  {
    ...waits("while it has a scheduling gate", { checks: ["sched.queue/gates"], spec: gates("gate") }),
    ends: isGated,
    needsNoWork: true
  },
  {
    name: "A waiting pod is being deleted when room is freed",
    checks: ["sched.queue/inactive"],
    given: [...waiting(crowded), patch("pods", "pod", { metadata: held }), after(1_000, remove("pods", "pod"))],
    when: [remove("pods", "large")],
    ends: isUnbound(),
    needsNoWork: true
  },
  {
    name: "A pod loses one of two scheduling gates, and a node is added",
    checks: ["sched.queue/gates"],
    given: waiting({ spec: gates("first", "second") }),
    when: [change("pods", "pod", gates("second")), openNode(b)],
    ends: isGated,
    needsNoWork: true
  },
  {
    name: "A gated pod gets a nodeSelector that no node matches, and then loses its gate",
    checks: ["sched.queue/gates"],
    given: waiting({ spec: gates("gate") }),
    when: [change("pods", "pod", { nodeSelector: { disk: "ssd" } }), after(1_000, change("pods", "pod", gates()))],
    ...promptly(isRejected())
  },
  {
    name: "A pod that has lost its gate on a full node gets the room that is freed",
    checks: ["sched.retry/pod"],
    given: [...waiting({ ...crowded, spec: gates("gate") }), after(1_000, change("pods", "pod", gates()))],
    when: [remove("pods", "large")],
    ...promptly(isBound())
  },
  {
    name: "The report of an unschedulable pod keeps another client's condition",
    checks: ["sched.report/others"],
    given: [
      ...waiting({ ...crowded, spec: gates("gate") }),
      patchStatus("pods", "pod", { conditions: [foreignCondition] })
    ],
    when: [change("pods", "pod", gates())],
    ends: [...isRejected(), ...podWith({ status: { conditions: [foreignCondition] } })]
  },
  ...["Succeeded", "Failed"].map((phase) => ({
    name: `A waiting pod that has ${phase} leaves the freed room to the next pod`,
    checks: ["sched.queue/inactive"] as const,
    given: [...waiting(crowded), newPod(crowded, "next"), after(1_000, patchStatus("pods", "pod", { phase }))],
    when: [remove("pods", "large")],
    ...promptly([...isUnbound(), ...isBound("next")])
  })),
  {
    name: "A waiting pod that a user has bound elsewhere leaves the freed room to the next pod",
    checks: ["sched.queue/inactive"],
    given: [
      closedNode("b", "r2"),
      ...waiting(crowded),
      newPod(crowded, "next"),
      after(1_000, bind("pod", { metadata: { name: "pod" }, target: { name: b } }))
    ],
    when: [remove("pods", "large")],
    ...promptly(isBound("next"))
  },
  {
    name: "A pod that has failed eight attempts gets the room that is freed",
    checks: ["sched.retry/deadline", "sched.retry/pod"],
    given: [
      ...range(8).map((index) => boundPod(`small-${index}`)),
      ...waiting(crowded),
      ...range(8).map((index) => after(2_000, remove("pods", `small-${index}`)))
    ],
    when: [remove("pods", "large")],
    ...promptly(isBound())
  },
  {
    name: "A pod waits if its node was filled before the Node existed",
    checks: ["sched.filter/absent"],
    given: [boundPod("large", { main: cpu("4") }), after(1_000, openNode(a))],
    when: [newPod(crowded)],
    ends: isRejected()
  },
  {
    name: "A pod in a cluster without nodes is bound when the first one is added",
    checks: ["sched.queue/waiting", "sched.retry/node-added"],
    given: [removeAll("nodes", {}), after(observed_ms, newPod())],
    when: [openNode(a)],
    isAlone: true,
    ...promptly(isBound())
  },
  {
    // From 100 nodes on, kube-scheduler stops a search early, and begins the next one where it stopped.
    name: "Among 105 nodes, pods find any node, the only node with a label, and the node that they name",
    checks: ["sched.queue/waiting"],
    given: setUp({ others: range(104).map((index) => openNode(own(`node-${index}`))) }),
    when: [
      newPod({}, "anywhere"),
      newPod({ spec: { nodeSelector: { [hostname]: a } } }),
      newPod({ spec: nodeAffinityOf(byName("In", a)) }, "by-name")
    ],
    isAlone: true,
    ends: [...isBound(), ...isBound("by-name"), ...podWith({ spec: { nodeName: {} } }, "anywhere")]
  }
]

/** A deletion is also played with an expired watch, and the pod must come after the new list. */
const seenAfter_ms = ([first]: Steps): number => (first?.request.verb === "delete" ? relisted_ms : observed_ms)

/** After the change, a new pod comes that would have fitted before it. */
const closedBy = (says: string, steps: Steps, layout: Layout = {}): Situation => ({
  name: `${says}, and then a pod arrives`,
  given: setUp(layout),
  when: [...steps, after(seenAfter_ms(steps), newPod(layout))],
  ends: isRejected()
})

export const closings: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.filter/exists"],
    [
      closedBy("The node is deleted", [remove("nodes", a)]),
      closedBy(
        "The node is replaced by a smaller namesake",
        [remove("nodes", a), openNode(a, { allocatable: { cpu: "1" } })],
        {
          main: cpu("2")
        }
      )
    ]
  ),
  withChecks(
    ["sched.filter.taints/cordon"],
    closedBy("The node is cordoned", [change("nodes", a, { unschedulable: true })])
  ),
  withChecks(
    ["sched.filter.taints/effects"],
    closedBy("The node gets a taint", [change("nodes", a, { taints: [reserved] })])
  ),
  withChecks(
    ["sched.filter.affinity/selector"],
    closedBy("The node loses a label", [relabel("nodes", a, { disk: null })], {
      node: { labels: { disk: "ssd" } },
      spec: { nodeSelector: { disk: "ssd" } }
    })
  ),
  withChecks(
    ["sched.filter.resources/fit"],
    closedBy("The node's allocatable shrinks", [patchStatus("nodes", a, { allocatable: { cpu: "1" } })], {
      main: cpu("2")
    })
  ),
  withChecks(
    ["sched.filter/counting"],
    closedBy(
      "Another scheduler's pod fills the node",
      [bind("theirs", { metadata: { name: "theirs" }, target: { name: a } })],
      {
        others: [createPod("theirs", { ...manual(), containers: [container(cpu("4"))] })],
        main: cpu("1")
      }
    )
  ),
  withChecks(
    ["sched.filter.pods/anti-affinity"],
    closedBy("A pod on the node gets a label that anti-affinity selects", [relabel("pods", "plain", db.labels)], {
      others: [boundPod("plain")],
      spec: apartFrom(podTerm("db"))
    })
  ),
  withChecks(
    ["sched.filter.pods/affinity"],
    closedBy("The only pod that affinity selects is deleted", [remove("pods", "db")], {
      others: [boundPod("db", db)],
      spec: near(podTerm("db"))
    })
  ),
  withChecks(
    ["sched.filter/absent"],
    closedBy("A full node is replaced by a namesake", [remove("nodes", a), openNode(a)], crowded)
  ),
  {
    name: "A waiting pod is replaced by a namesake that fits",
    checks: ["sched.queue/uid"],
    given: waiting({ main: cpu("5") }),
    when: [remove("pods", "pod"), newPod()],
    ...promptly(isBound())
  },
  {
    name: "A pod that the scheduler has bound is replaced by a namesake that needs its room",
    checks: ["sched.queue/uid"],
    given: waiting({ main: cpu("4") }),
    when: [remove("pods", "pod"), newPod({ main: cpu("4") })],
    ...promptly(createdSince(isBound()))
  }
]
