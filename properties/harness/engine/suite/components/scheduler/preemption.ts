/** The cases of preemption. The node has 4 CPUs. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  labelled,
  named,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation } from "#properties/harness/engine/suite/case.ts"
import {
  a,
  boundPod,
  fits,
  isBound,
  type Layout,
  newPod,
  openNode,
  priorityClass,
  priorityOf,
  schedulerProcess,
  setUp,
  waits
} from "#properties/harness/engine/suite/components/scheduler/layout.ts"
import { cpu, onPort } from "#properties/harness/engine/suite/components/scheduler/node-filters.ts"
import { apartFrom, b, db, near, podTerm } from "#properties/harness/engine/suite/components/scheduler/pod-filters.ts"
import { waiting } from "#properties/harness/engine/suite/components/scheduler/wake-ups.ts"
import { counted, removeNow, reserved } from "#properties/harness/engine/suite/objects.ts"
import { expiredWatch, relisted_ms } from "#properties/harness/engine/suite/watch-faults.ts"
import { addedAndReplaced, patched, type WatchedObject } from "#properties/harness/engine/suite/watched-objects.ts"

const ranked = (priority: number, amount: string, spec: Fields = {}): Layout => ({
  main: cpu(amount),
  spec: { ...priorityOf(priority), ...spec }
})
const victim = (name: string, priority: number, amount: string, node = a): SessionStep =>
  boundPod(name, { ...ranked(priority, amount), labels: labelled(name) }, node)
const remaining = (name: string): ReadonlyArray<EndState> => counted("pods", 1, { metadata: { name } })
const full = [victim("low", 0, "4")]
const urgent = ranked(10, "2")

const slowVictim = boundPod("low", ranked(0, "4", { terminationGracePeriodSeconds: 3_600 }))
const nominated = waiting({ ...ranked(10, "3"), node: { allocatable: { cpu: "5" } }, others: [slowVictim] })

const budget = create(
  "poddisruptionbudgets",
  named("guarded", { spec: { minAvailable: 1, selector: { matchLabels: labelled("guarded") } } })
)

const sparing = (name: string, spared: string, others: Steps, layout = urgent): Situation => ({
  name,
  given: setUp({ others }),
  when: [newPod(layout)],
  ends: [...remaining(spared), ...counted("pods", 0, { metadata: { name: "pod" }, spec: { nodeName: null } })]
})

const guarding: WatchedObject = {
  says: "The PDB of a future victim",
  given: setUp({ others: [openNode(b), victim("guarded", 0, "4"), victim("middle", 5, "4", b)] }),
  creation: budget,
  afterwards: [newPod(urgent)]
}

const situations: ReadonlyArray<Situation> = [
  {
    ...fits("after it has preempted a pod of lower priority", { ...urgent, others: full }),
    writes: [{ verb: "delete", resource: "pods", does: "deletes the victim of a preemption" }]
  },
  waits("if the pod on the node has the same priority", { ...ranked(0, "2"), others: full }),
  waits("if the pod on the node has a higher priority", { ...ranked(-1, "2"), others: full }),
  waits("if its preemptionPolicy is Never", { ...ranked(10, "2", priorityOf(10, "Never")), others: full }),
  waits("without preempting, if the empty node would be too small", { ...ranked(10, "5"), others: full }),
  waits("without preempting, if the node has a taint", {
    ...urgent,
    node: { spec: { taints: [reserved] } },
    others: full
  }),
  fits("after it has preempted two pods", { ...ranked(10, "4"), others: [victim("x", 0, "2"), victim("y", 1, "2")] }),
  fits("after it has preempted the pod with its host port", {
    main: onPort(),
    spec: priorityOf(10),
    others: [boundPod("low", { main: onPort() })]
  }),
  fits("after it has preempted the pod that its anti-affinity selects", {
    spec: { ...priorityOf(10), ...apartFrom(podTerm("db")) },
    others: [boundPod("db", db)]
  }),
  waits("without preempting the pod that its affinity needs", {
    ...ranked(10, "2", near(podTerm("low"))),
    others: full
  }),
  sparing("A pod that fits without preemption preempts nothing", "low", [...full, openNode(b)]),
  sparing("Of two possible victims, the one with the lower priority is preempted", "middle", [
    victim("middle", 5, "2"),
    victim("low", 0, "2")
  ]),
  sparing("A pod of the lowest priority is spared if its removal is not needed", "small", [
    victim("small", 0, "500m"),
    victim("large", 5, "3")
  ]),
  sparing("Of two nodes, the one whose victim has the lower priority is chosen", "middle", [
    openNode(b),
    victim("middle", 5, "4"),
    victim("low", 0, "4", b)
  ]),
  sparing(
    "Of two nodes, the one with fewer victims is chosen",
    "x",
    [openNode(b), victim("x", 0, "2"), victim("y", 0, "2"), victim("low", 0, "4", b)],
    ranked(10, "4")
  ),
  sparing("Of two nodes, the one whose victim has no PDB is chosen", "guarded", [
    budget,
    openNode(b),
    victim("guarded", 0, "4"),
    victim("middle", 5, "4", b)
  ]),
  {
    ...sparing("A PDB that was deleted as the watch expired protects no victim", "middle", [
      budget,
      openNode(b),
      victim("guarded", 0, "4"),
      victim("middle", 5, "4", b)
    ]),
    when: [remove("poddisruptionbudgets", "guarded"), after(relisted_ms, newPod(urgent))],
    faults: [expiredWatch(schedulerProcess, "poddisruptionbudgets")]
  },
  fits("after it has preempted in spite of a PDB", { ...urgent, others: [budget, victim("guarded", 0, "4")] }),
  {
    name: "A pod of lower priority does not take the room that a nominated pod waits for",
    given: nominated,
    when: [newPod(ranked(5, "3"), "late"), after(2_000, removeNow("pods", "low"))],
    ends: [...isBound(true), ...isBound(false, "late")]
  },
  {
    name: "A pod of higher priority takes the room that a nominated pod waits for",
    given: nominated,
    when: [newPod(ranked(20, "3"), "late"), after(2_000, removeNow("pods", "low"))],
    ends: [...isBound(false), ...isBound(true, "late")]
  },
  {
    name: "A pod gets the room that was reserved for a nominated pod when that is deleted",
    given: [...nominated, after(2_000, newPod(ranked(0, "1"), "late"))],
    when: [remove("pods", "pod")],
    ends: isBound(true, "late")
  },
  {
    name: "A nominated pod goes to another node that is added while its victim stops",
    given: nominated,
    when: [openNode(b)],
    ends: counted("pods", 1, { spec: { nodeName: b } })
  },
  ...addedAndReplaced(guarding).map((situation) => ({ ...situation, ends: remaining("guarded") })),
  {
    ...patched(guarding, "selects another pod", { spec: { selector: { matchLabels: labelled("middle") } } }),
    ends: remaining("middle")
  }
]

const classes = [...[-1, 0, 1, 5, 10, 20].map((value) => priorityClass(value)), priorityClass(10, "Never")]

export const preemption: ReadonlyArray<Situation> = situations.map((situation) => ({
  ...situation,
  given: [...classes, ...situation.given]
}))
