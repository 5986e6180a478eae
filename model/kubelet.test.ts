/** The node's charts accept what Kubernetes does, including behaviour that the implementation leaves out. */
import { expect, it } from "vitest"
import { type AnyStateMachine, initialTransition, transition } from "xstate"
import { charts as runtime } from "#model/container-runtime.ts"
import { charts } from "#model/kubelet.ts"

/** The final state, or the index of the first event that no transition takes. */
const after = (chart: AnyStateMachine, ...events: ReadonlyArray<object>) => {
  let [state] = initialTransition(chart, {})
  for (const [index, fields] of events.entries()) {
    const event = { entity: "e", clock_ms: 1_000, ...fields }
    if (!state.can(event)) return index
    state = transition(chart, state, event)[0]
  }
  return state.value
}

it("a container whose definition changed restarts under restartPolicy Never", () => {
  const started = { type: "containerStatus.started", policy: "Never", decided_ms: 0 }
  const ran = [{ ...started, id: "a", restartCount: 0 },
    { type: "containerStatus.exited", id: "a", exitCode: 0, finished_ms: 0 }]
  const again = { ...started, id: "b", restartCount: 1 }
  expect(after(charts["kubelet.container"], ...ran, { ...again, changed: true })).toBe("running")
  expect(after(charts["kubelet.container"], ...ran, again)).toBe(2)
})
it("another image has a pull back-off of its own", () => {
  const failed = (image: string) => ({ type: "containerStatus.pullFailed", image, delay_ms: 10_000, clock_ms: 5_000 })
  expect(after(charts["kubelet.container"], failed("a"), failed("b"))).toBe("imageBackOff")
  expect(after(charts["kubelet.container"], failed("a"), failed("a"))).toBe(1)
})
it("probe failures carry over to the next instance of a container", () => {
  const began = { type: "probe.began", kind: "liveness", started_ms: 0, delay_ms: 0, period_ms: 10_000,
    timeout_ms: 1_000, successThreshold: 1, failureThreshold: 2 }
  const failed = (id: string) => ({ type: "probe.failed", id, asked_ms: 1_000 })
  const next = { ...began, id: "b", carried: 1 }
  expect(after(charts["kubelet.probe"], { ...began, id: "a" }, failed("a"), next, failed("b"))).toBe("condemned")
  expect(after(charts["kubelet.probe"], { ...began, id: "a" }, next)).toBe(1)
})
it("init containers run again in a new sandbox", () => {
  const began = (attempt: number) => ({ type: "initialisation.began", names: ["i"], attempt })
  const done = [began(0), { type: "initialisation.advanced", name: "i" }]
  expect(after(charts["kubelet.initialisation"], ...done, began(1))).toBe("initialising")
  expect(after(charts["kubelet.initialisation"], ...done, began(0))).toBe(2)
})
it("a container whose start fails exits with 128", () => {
  const exits = (exitCode: number) => after(runtime["container-runtime.container"], { type: "container.created" },
    { type: "container.exited", reason: "exited", exitCode, finished_ms: 0 })
  expect([exits(128), exits(0)]).toEqual(["exited", 1])
})
it("a container may exit by itself while SIGKILL is under way, but only as its program does", () => {
  const exits = (program: object, exit: object) => after(runtime["container-runtime.container"],
    { type: "container.created", program }, { type: "container.started" },
    { type: "container.stopping", grace_ms: 2_000 }, { type: "container.killed", clock_ms: 3_000 },
    { type: "container.exited", reason: "exited", finished_ms: 3_000, clock_ms: 3_000, ...exit })
  expect(exits({ kind: "server", stop_ms: 2_000 }, { exitCode: 0 })).toBe("exited")
  expect(exits({ kind: "job", run_ms: 2_000, exitCode: 3 }, { exitCode: 3 })).toBe("exited")
  expect(exits({ kind: "stubborn" }, { reason: "killed", exitCode: 137, signal: 9 })).toBe("exited")
  expect(exits({ kind: "server", stop_ms: 2_000 }, { exitCode: 1 })).toBe(4)
  expect(exits({ kind: "server", stop_ms: 5_000 }, { exitCode: 0 })).toBe(4)
  expect(exits({ kind: "stubborn" }, { exitCode: 0 })).toBe(4)
  expect(exits({ kind: "stubborn" }, { reason: "killed", exitCode: 137, signal: 15 })).toBe(4)
})
