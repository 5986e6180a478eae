/** The site draws the usual changes between the phases of a decision chart. A run takes each of those arrows. */
import { expect, it } from "vitest"
import { phaseFor, phasesOf } from "#model/decision-chart.ts"
import { stateFor } from "#model/specification.ts"
import { always } from "#properties/framework/property.ts"
import { watchOf } from "#properties/framework/specification/watch.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { deciders } from "#harness/spec/decisions.ts"

const arrowsOf = ({ chart }) =>
  Object.keys(chart.states)
    .filter((state) => state !== chart.config.initial)
    .flatMap((state) =>
      Object.entries(phasesOf(chart, state)).flatMap(([phase, { next = {} }]) =>
        Object.keys(next).map((target) => `${state}.${phase} -> ${target}`)
      )
    )

const podOf = (cpu, more = {}) => ({
  containers: [{ name: "main", image: "web:1", resources: { requests: { cpu } } }],
  ...more
})
const jobOf = (image, args, more = {}) => ({
  template: { spec: { containers: [{ name: "main", image, args }], restartPolicy: "Never" } },
  ...more
})

/** By the name of a decision chart. The operations are 30 s apart. */
const operations = {
  scheduler: [
    { type: "pod.create", name: "first", spec: podOf("3", { schedulingGates: [{ name: "example.com/gate" }] }) },
    { type: "pod.ungate", name: "first" },
    { type: "pod.create", name: "second", spec: podOf("3") },
    { type: "pod.delete", name: "first" },
    { type: "pod.create", name: "urgent", spec: podOf("3", { priorityClassName: "system-cluster-critical" }) }
  ],
  job: [
    { type: "job.create", name: "long", spec: jobOf("job:1", ["--run-ms=3600000"], { parallelism: 2 }) },
    { type: "job.scale", name: "long", parallelism: 1 },
    { type: "job.suspend", name: "long", suspend: true },
    { type: "job.suspend", name: "long", suspend: false },
    { type: "job.create", name: "failing", spec: jobOf("crasher:1", ["--run-ms=1000"], { backoffLimit: 1 }) },
    { type: "job.create", name: "late", spec: jobOf("job:1", ["--run-ms=3600000"], { activeDeadlineSeconds: 10 }) }
  ],
  "stateful-set": [
    { type: "statefulSet.create", name: "db", image: "web:1", spec: { replicas: 2 } },
    { type: "statefulSet.update", name: "db", image: "web:2" },
    { type: "statefulSet.scale", name: "db", replicas: 1 }
  ],
  "daemon-set": [
    { type: "daemonSet.create", name: "agent", image: "web:1", spec: {} },
    { type: "daemonSet.update", name: "agent", image: "web:2" },
    { type: "daemonSet.deletePod", name: "agent", index: 0 }
  ]
}

const inputOf = (steps) =>
  decodeRunInput({
    seed: 1,
    swarm: [],
    choices: [],
    faults: [],
    operations: steps.map((step, id) => ({ id, at_ms: 20_000 + 30_000 * id, ...step })),
    safety_ms: 50_000 + 30_000 * steps.length,
    core_ms: 0,
    healed_ms: 0,
    topology: {
      etcds: 1,
      apiServers: 1,
      schedulers: 1,
      controllerManagers: 1,
      store: "abstract",
      leaderElect: false,
      resources: ["statefulsets", "daemonsets"],
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "110" } }]
    }
  })

/** Finds the phase of each subject at each event, in the view of the committed state, and notes the changes. */
const noting = ({ chart, component }, taken) =>
  always("test.phases", "notes the changes of phases", [], (history) => {
    const { observer } = watchOf(history, component, "test.phases")
    const places = new Map()
    return () => {
      for (const subject of history.now[component.of].all()) {
        const view = observer.viewOf(history.now, subject)
        const state = stateFor(chart, view)
        const place = `${state}.${phaseFor(chart, state, view)}`
        const before = places.get(subject.metadata.uid)
        places.set(subject.metadata.uid, place)
        if (before === place) continue
        taken.add(`${before} -> ${place}`)
        if (!before?.startsWith(`${state}.`)) taken.add(`${before} -> ${state}`)
      }
    }
  })

const withArrows = deciders().filter((decider) => arrowsOf(decider).length > 0)

it("has operations for each chart with arrows", () => {
  expect(withArrows.map(({ exportedName }) => exportedName).toSorted()).toEqual(Object.keys(operations).toSorted())
})

it.each(withArrows)("a run takes each arrow of $exportedName", (decider) => {
  const taken = new Set()
  const lines = []
  run(inputOf(operations[decider.exportedName]), { properties: [], record: (line) => void lines.push(line) })
  // An observer reads a whole batch ahead, so each event is a batch of its own.
  const monitors = new Monitors([noting(decider, taken)])
  expect(lines.flatMap((line) => monitors.onEvent([line]))).toEqual([])
  const missing = arrowsOf(decider).filter((arrow) => !taken.has(arrow))
  expect(missing, `the run took ${[...taken].join(", ")}`).toEqual([])
})
