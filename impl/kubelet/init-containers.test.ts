import { describe, expect, it } from "vitest"
import { actionsFor } from "#impl/kubelet/actions.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import { shouldRestart } from "#impl/kubelet/runs.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"

const labels = { uid: "u", namespace: "default", name: "p" }
const container = (name: string, restartPolicy?: "Always") =>
  ({ name, image: "web:1", ...(restartPolicy === undefined ? {} : { restartPolicy }) })
type Policy = NonNullable<GivenPodSpec["restartPolicy"]>
const podWith = (restartPolicy: Policy) => examplePod({ name: "p", uid: "u" }, {
  nodeName: "worker-1", restartPolicy, containers: [container("main")],
  initContainers: [container("a"), container("proxy", "Always"), container("b")]
})

type Run = readonly [name: string, state: "running" | number, sandbox?: number, attempt?: number]
const runOf = ([name, state, sandbox = 1, attempt = 0]: Run): ContainerState => ({
  id: `${name}-${attempt}`, sandbox: `s-${sandbox}`, pod: labels, name, attempt, image: "web:1",
  program: { kind: "server" }, state: state === "running" ? state : "exited",
  ...(state === "running" ? {} : { exitCode: state, finished_ms: 5_000 })
})
const viewOf = (runs: ReadonlyArray<Run>, isUp = true): PodView => ({
  sandboxes: new Map([0, 1].map((attempt) => [`s-${attempt}`, { id: `s-${attempt}`, pod: labels, attempt,
    ip: "10.0.0.1", state: attempt === 1 && isUp ? "ready" as const : "notReady" as const }])),
  containers: new Map(runs.map((run) => [`${run[0]}-${run[3] ?? 0}`, runOf(run)]))
})
/** The containers to start, each with its attempt; "over" if nothing will run again. */
const next = (runs: ReadonlyArray<Run>, policy: Policy = "Always", hasStarted = true,
  isUp = true): ReadonlyArray<string> | "over" => {
  const { isOver, start } = actionsFor(podWith(policy), viewOf(runs, isUp), shouldRestart, () => hasStarted)
  return isOver ? "over" : start.map(({ attempt, container: { name } }) => `${name} ${attempt}`)
}

describe("init containers", () => {
  it("run one after the other, before the regular ones", () => {
    expect(next([])).toEqual(["a 0"])
    expect(next([["a", "running"]])).toEqual([])
    expect(next([["a", 0]])).toEqual(["proxy 0"])
    expect(next([["a", 0], ["proxy", "running"], ["b", 0]])).toEqual(["main 0"])
  })
  it("block the next one: a sidecar until it has started, the others until they succeed", () => {
    expect(next([["a", 0], ["proxy", "running"]], "Always", false)).toEqual([])
    expect(next([["a", 0], ["proxy", "running"]])).toEqual(["b 0"])
    expect(next([["a", 1]])).toEqual(["a 1"])
    expect(next([["a", 1]], "Never")).toBe("over")
  })
  it("run again in a new sandbox", () => {
    expect(next([["a", 0, 0], ["proxy", 255, 0], ["main", 255, 0]], "Always", true, false)).toEqual(["a 1"])
    expect(next([["a", 0, 0], ["a", 0, 1, 1], ["proxy", 255, 0], ["main", 255, 0]])).toEqual(["proxy 1"])
    expect(next([["a", 0, 0]], "Never", true, false)).toBe("over")
  })
  it("that are sidecars are restarted until the regular containers have finished", () => {
    expect(next([["a", 0], ["proxy", 1], ["b", "running"]])).toEqual(["proxy 1"])
    expect(next([["a", 0], ["proxy", 1], ["b", 0], ["main", "running"]])).toEqual(["proxy 1"])
    expect(next([["a", 0], ["proxy", "running"], ["b", 0], ["main", 0]], "OnFailure")).toBe("over")
  })
})
