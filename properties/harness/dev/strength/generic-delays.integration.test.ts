/**
 * Every component with rules can be too slow. Each generic defect lasts a minute longer than the rules allow, and must
 * violate a deadline of that component. The same run without the defect must hold.
 */
import { expect, it } from "vitest"
import { controllerNames } from "#model/controllers/names.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { elected_ms, slow } from "#properties/framework/history/bounds.ts"
import { deciderName } from "#properties/framework/specification/targets.ts"
import { genericDelays, withGenericDelay } from "#harness/bugs/generic-delays.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { run } from "#harness/run.ts"
import { propertiesOf } from "#properties/kubernetes/replaced.ts"
import { runOfCase, runsWithDueWork } from "#properties/testing/due-work.ts"
import { casesWithWork } from "#properties/testing/own-cases.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const excess_ms = 60_000
const crash_ms = 100
/** Written here, so that a more lenient clock fails the test: the first elections, and a Lease and a start. */
const firstStart_ms = 2 * elected_ms
const restart_ms = elected_ms + 10_000

/** An allocation of devices is a step of a binding, and has no deadline of its own. */
const components = [...new Set(properties.flatMap(({ specified }) => specified ?? []))].filter(
  (component) => deciderName(component) !== "scheduler-devices"
)
const promptChecksOf = (component) => properties.filter(({ specified, work }) => specified === component && work)

const cloudControllers = {
  cloud_node: "cloud-node-controller",
  "cloud-node-lifecycle": "cloud-node-lifecycle-controller",
  "node-group": "node-group-controller",
  service_lb: "service-lb-controller",
  route: "route-controller"
}
const victimOf = ({ machineOf, part, process, queues }) => ({
  process,
  controller: controllerNames.includes(part) ? part : cloudControllers[queues[0]],
  queues: machineOf === undefined ? queues : undefined
})

const linesOf = (input) => {
  const lines = []
  run(input, { properties: [], record: (line) => lines.push(line) })
  return lines
}
const baselines = runsWithDueWork().map((input) => ({ input, lines: linesOf(input), after_ms: 20_000 }))

/** The written runs, and then the component's own cases. The work before a case's change may not last. */
function* runsFor(component) {
  yield* baselines
  for (const { one } of casesWithWork(component)) {
    const { change_ms, input } = runOfCase(one)
    yield { input, lines: linesOf(input), after_ms: change_ms }
  }
}

/** The first work of the component that nothing postpones, and from when it is due. */
const firstWorkIn = (lines, component, after_ms) => {
  // Every first mount may wait for the next statuses of its Node.
  const postponed_ms = component.decides === "volumes" ? 25_000 : 5_000
  const monitors = new Monitors(promptChecksOf(component))
  for (const line of lines) {
    monitors.onEvent([line])
    for (const [, { exempt, since_ms, within_ms }] of monitors.pending(line.at_ms, 0, "healed")) {
      const due_ms = Math.max(since_ms, ...exempt.map(({ until_ms }) => until_ms))
      if (since_ms >= after_ms && due_ms <= line.at_ms + postponed_ms) return { since_ms, due_ms, within_ms }
    }
  }
  return undefined
}

const workOf = (component) => {
  for (const { after_ms, input, lines } of runsFor(component)) {
    const work = firstWorkIn(lines, component, after_ms)
    if (work !== undefined) return { input, ...work }
  }
  const advice = "add a case without faults to its suite, or a run to properties/testing/due-work.ts"
  throw new Error(`${deciderName(component)} has no work that is due at once: ${advice}`)
}

/** The duties of one controller or process start together, and the first of them is late. */
const checksOf = (component, defect) => {
  // The eviction manager decides without any connection, and the pod's worker carries its decision out.
  const isStop = ({ decides }) => component.decides === "evictions" && decides === "stops"
  if (defect.endsWith("sync")) return [component, ...components.filter(isStop)].flatMap(promptChecksOf)
  const { controller, process } = victimOf(component)
  const together = components.filter((other) => other.process === process && victimOf(other).controller === controller)
  return [...together.flatMap(promptChecksOf), ...properties.filter(({ id }) => id === `${process}.node-registered`)]
}

/** Kubernetes' own attach-detach controller may find its work only at a periodic pass. */
const externalWait_ms = ({ queues }) => (queues[0] === "attach-detach" ? slow(420_000) : 0)

const crashesOf = ({ machineOf, process }, at_ms) => {
  const instances = machineOf === undefined ? ["0"] : ["worker-1", "worker-2"]
  return instances.map((instance, index) => ({
    id: 100 + index,
    type: "process.crash",
    process: `${process}/${instance}`,
    at_ms,
    restart_ms: crash_ms
  }))
}

const planOf = (component, defect, hides, { due_ms, input, since_ms, within_ms }) => {
  const isAfterCrash = defect === "late start after a crash"
  // A change within the same process may make the work due, so its syncs are held up only from then on.
  // Only the kubelet itself starts the container whose probe is due later.
  const crashed_ms = since_ms + (component.decides === "probes" ? 500 : -500)
  const began_ms = component.machineOf === undefined ? since_ms : crashed_ms
  let able_ms = due_ms
  if (defect === "late first start") able_ms = Math.max(due_ms, firstStart_ms)
  if (isAfterCrash) able_ms = Math.max(due_ms, crashed_ms + restart_ms)
  if (hides !== undefined) able_ms += externalWait_ms(component)
  const delay = { from_ms: began_ms, to_ms: able_ms + within_ms + excess_ms }
  const faults = [...input.faults, ...(isAfterCrash ? crashesOf(component, crashed_ms) : [])]
  return {
    input: { ...input, faults, safety_ms: Math.floor(delay.to_ms) - 2_000, healed_ms: 1_000 },
    parts: withGenericDelay(defect, victimOf(component), delay)
  }
}

/** The component that an external process can replace, if that process is held to these checks. */
const replacedBy = (component) =>
  ["scheduler", "controller-manager"].filter((name) => propertiesOf(name).includes(promptChecksOf(component)[0]))

const cases = components.flatMap((component) => {
  const sides = [["inside", undefined], ...replacedBy(component).map((name) => ["outside", name])]
  const name = deciderName(component)
  return sides.flatMap(([side, hides]) => genericDelays.map((defect) => ({ component, defect, hides, name, side })))
})
const works = new Map()

// There are four defects, so the sample has every component from each side, and changes the defect.
it.each(sampleOf(cases, 3))("$name is too slow with a $defect, judged from the $side", (one) => {
  const { component, defect, hides } = one
  if (!works.has(component)) works.set(component, workOf(component))
  const { input, parts } = planOf(component, defect, hides, works.get(component))
  const options = { properties: checksOf(component, defect), hides }
  expect(run(input, { ...options, parts }).broken?.kind).toBe("liveness")
  if (defect.startsWith("late")) expect(run(input, options).broken?.message).toBeUndefined()
})
