/** A container that survives its stop violates a property. Uses synthetic traces. */
import { expect, it } from "vitest"
import { kills } from "#properties/kubernetes/container-runtime/kills.ts"
import { broken } from "#properties/testing/history.ts"

const [killsPromptly, stopsContainersFirst] = kills
const runtime = "container-runtime/n"
const container = (at_ms, what, fields = {}) => [at_ms, runtime, { type: `container.${what}`, ...fields }, "c"]
const running = [container(0, "created", { sandbox: "s" }), container(0, "started")]

it("a container ends with the grace period of its last stop", () => {
  const stop = (at_ms, grace_ms) => container(at_ms, "stopping", { grace_ms })
  const exitingAt = (at_ms, ...stops) => broken(killsPromptly, [...running, ...stops, container(at_ms, "exited")])
  expect(exitingAt(31_000, stop(1_000, 30_000))).toBeUndefined()
  expect(exitingAt(40_000, stop(1_000, 30_000))).toContain("expected SIGKILL at 31000 ms")
  expect(exitingAt(40_000, stop(1_000, 30_000), stop(10_000, 30_000))).toBeUndefined()
})

it("only the termination of its own pod cancels a stop, and only before its SIGKILL is overdue", () => {
  const stop = (at_ms) => container(at_ms, "stopping", { grace_ms: 30_000, podUid: "u" })
  const terminating = (at_ms, uid) => [at_ms, "kubelet/n", { type: "podWorker.terminating", grace_s: 30 }, uid]
  const after = (...lines) => broken(killsPromptly, [...running, ...lines, container(65_000, "exited")])
  expect(after(stop(1_000), terminating(30_000, "u"), stop(35_000))).toBeUndefined()
  expect(after(stop(1_000), terminating(30_000, "other"), stop(35_000))).toContain("expected SIGKILL at 31000 ms")
  expect(after(stop(1_000), terminating(34_000, "u"), stop(35_000))).toContain("expected SIGKILL at 31000 ms")
  expect(after(terminating(1_000, "u"), stop(1_000))).toContain("expected SIGKILL at 31000 ms")
})

it("a sandbox is stopped after its containers, unless a reboot has ended it", () => {
  const stopped = (lost) => [2_000, runtime, { type: "sandbox.stopped", lost }, "s"]
  expect(broken(stopsContainersFirst, [...running, container(1_000, "exited"), stopped(false)])).toBeUndefined()
  expect(broken(stopsContainersFirst, [...running, stopped(false)])).toContain("while its container c ran")
  expect(broken(stopsContainersFirst, [...running, stopped(true)])).toBeUndefined()
})
