import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { Process } from "#impl/ports.ts"
import {
  type Backend, type Listener, NodeNetwork, type NetworkRequest, type Response, type ServiceRule, type Verdict
} from "#impl/ports/node-network.ts"
import { World } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"

const to = (...backends: ReadonlyArray<Backend>): Verdict => ({ type: "backends", backends })
const drop: Verdict = { type: "drop" }
const reject: Verdict = { type: "reject" }
const rule = (internal: Verdict, rest: Partial<ServiceRule> = {}): ServiceRule => ({
  service: "default/web:", clusterIP: "10.96.0.7", port: 80, nodePort: 30_080, internal, external: internal,
  externalFromHere: internal, ...rest
})
const pod = { a: { ip: "10.244.1.2", port: 8080 }, b: { ip: "10.244.2.2", port: 8080 } }

interface Played {
  readonly responses: ReadonlyArray<Response>
  readonly types: ReadonlyArray<string>
  readonly lines: ReadonlyArray<Line>
  readonly at_ms: ReadonlyArray<number>
}
interface Scene {
  readonly rules?: ReadonlyArray<ServiceRule>
  readonly asks?: Partial<NetworkRequest>
  /** The client's machine. "a" and "b" have the Service rules; "out" has none. */
  readonly client?: "a" | "b" | "out"
  readonly listener?: Partial<Listener>
  readonly faults?: ReadonlyArray<Fault>
  readonly isHostNetwork?: boolean
  readonly times?: number
  readonly seed?: number
  /** An action that the processes on both nodes perform this many ms after the request was sent. */
  readonly later?: readonly [number, (network: NodeNetwork["Service"], machine: string) => void]
}

/** Two nodes with one pod each, and an external machine. */
const play = (scene: Scene): Played => {
  const lines: Array<Line> = []
  const responses: Array<Response> = []
  const at_ms: Array<number> = []
  const world = new World({ seed: scene.seed ?? 1, listen: (line) => lines.push(line), freeze: true })
  const ask = Effect.gen(function*() {
    const network = yield* NodeNetwork
    const process = yield* Process
    yield* Effect.sleep(1_000)
    for (let n = 0; n < (scene.times ?? 1); n++) {
      responses.push(yield* network.request({ from: { type: "node" }, to: "10.96.0.7", port: 80, path: "/",
        timeout_ms: 5_000, service: "default/web", id: `1.${n}`, ...scene.asks }))
      at_ms.push(process.monotonic_ms() - 1_000)
    }
    return yield* Effect.never
  })
  for (const machine of ["a", "b", "out"] as const) {
    world.addMachine({ name: machine, role: "worker", capacity: {}, labels: {} })
    if (machine !== "out") {
      world.addProcess({ name: `runtime/${machine}`, machine, program: Effect.gen(function*() {
        const network = yield* NodeNetwork
        const process = yield* Process
        const { ip } = scene.isHostNetwork === true ? network : pod[machine]
        network.addNamespace(`s-${machine}`, ip, `uid-${machine}`)
        const listener = { container: `c-${machine}`, accepts: () => true, runs: () => true,
          serve: () => ({ code: 200, after_ms: 20 }), ...scene.listener }
        expect(network.listen(`s-${machine}`, 8080, listener)).toBe(true)
        expect(network.listen(`s-${machine}`, 8080, { ...listener, container: "late" })).toBe(false)
        const { later } = scene
        if (later !== undefined) process.after(1_000 + later[0], () => later[1](network, machine))
        for (;;) {
          if ((yield* Effect.result(network.writeRules(scene.rules ?? [])))._tag === "Success") break
        }
        return yield* Effect.never
      }) })
    }
  }
  world.addProcess({ name: "client/0", machine: scene.client ?? "a", program: ask })
  world.start()
  for (const fault of scene.faults ?? []) world.inject(fault)
  world.run(60_000)
  expect(world.panics).toEqual([])
  const told = lines.filter(({ actor }) => actor.startsWith("network/"))
  return { responses, lines: told, types: told.map(({ event: { type } }) => type.slice("connection.".length)), at_ms }
}

describe("a request", () => {
  it("follows the rules of its node to a container and back", () => {
    const { responses, types, lines } = play({ rules: [rule(to(pod.b))] })
    expect(responses).toEqual([{ type: "answered", code: 200, by: "c-b" }])
    expect(types).toEqual(["sent", "routed", "arrived", "answered"])
    expect(lines[2]!.event).toMatchObject({ node: "b", podUid: "uid-b" })
    expect(lines.slice(1).map(({ cause }) => cause)).toEqual(lines.slice(0, 3).map(({ seq }) => seq))
  })

  it("reaches a pod with hostNetwork at its node's address, which refuses other ports", () => {
    let ip = ""
    play({ later: [0, (network, machine) => void (ip = machine === "b" ? network.ip : ip)] })
    const at = (port: number) => play({ isHostNetwork: true, rules: [rule(to({ ip, port }))] })
    expect(at(8080).responses).toEqual([{ type: "answered", code: 200, by: "c-b" }])
    expect(at(8081).types).toEqual(["sent", "routed", "refused"])
  })

  it("is spread over the backends, or sent to a single one with affinity", () => {
    const by = (rest: Partial<ServiceRule>) =>
      new Set(play({ rules: [rule(to(pod.a, pod.b), rest)], times: 12 }).responses.map((one) =>
        one.type === "answered" ? one.by : one.type))
    expect(by({})).toEqual(new Set(["c-a", "c-b"]))
    expect(by({ affinity_s: 10_800 }).size).toBe(1)
    expect(by({ affinity_s: 0 }).size).toBe(2)
  })

  it("is refused by a rule or a machine, dropped, or lost at an unassigned address", () => {
    expect(play({ rules: [rule(reject)] }).types).toEqual(["sent", "refused"])
    expect(play({ rules: [rule(to({ ...pod.b, port: 9 }))] }).types).toEqual(["sent", "routed", "refused"])
    expect(play({ rules: [rule(to(pod.b))], listener: { accepts: () => false } }).types).toContain("refused")
    expect(play({ rules: [rule(drop)] }).types).toEqual(["sent", "dropped", "dropped", "dropped", "timedOut"])
    expect(play({ rules: [rule(to({ ip: "10.244.9.9", port: 1 }))] }).types).toEqual(["sent", "routed", "timedOut"])
    expect(play({}).types).toEqual(["sent", "timedOut"])
  })

  it("from outside reaches pods on other nodes through a node port, unless the policy is Local", () => {
    const asks = { to: "192.168.0.1", port: 30_080 }
    const cluster = play({ client: "out", asks, rules: [rule(to(pod.b))] })
    expect(cluster.responses).toEqual([{ type: "answered", code: 200, by: "c-b" }])
    const local = rule(to(pod.b), { external: drop })
    expect(play({ client: "out", asks, rules: [local] }).responses).toEqual([{ type: "timedOut" }])
    expect(play({ asks, rules: [local] }).responses).toEqual(cluster.responses)
    expect(play({ client: "out", asks: { ...asks, port: 30_081 }, rules: [local] }).responses)
      .toEqual([{ type: "refused" }])
  })

  it("goes to the local pod when a pod on another node has the same IP", () => {
    const listener = { container: "twin", accepts: () => true, runs: () => true,
      serve: () => ({ code: 200, after_ms: 0 }) }
    const twin: Scene["later"] = [-500, (network, machine) => {
      if (machine !== "b") return
      network.addNamespace("s-twin", pod.a.ip, "uid-twin")
      network.listen("s-twin", 8080, listener)
    }]
    const by = (client: "a" | "b") => play({ client, asks: { to: pod.a.ip, port: 8080 }, later: twin }).responses
    expect(by("a")).toEqual([{ type: "answered", code: 200, by: "c-a" }])
    expect(by("b")).toEqual([{ type: "answered", code: 200, by: "twin" }])
  })

  it("to localhost reaches a sibling container, but not from another pod or from the node", () => {
    const asks = { to: "127.0.0.1", port: 8080 }
    const ask = (from: NetworkRequest["from"]) => play({ asks: { ...asks, from } }).responses[0]
    expect(ask({ type: "sandbox", id: "s-a" })).toEqual({ type: "answered", code: 200, by: "c-a" })
    expect(ask({ type: "sandbox", id: "s-b" })).toEqual({ type: "reset" })
    expect(ask({ type: "node" })).toEqual({ type: "refused" })
  })

  it("to a hung program succeeds if it only connects, and otherwise times out", () => {
    const hangs = { listener: { serve: () => undefined } }
    const asks = { to: pod.b.ip, port: 8080 }
    const opened = play({ ...hangs, asks: { ...asks, path: "" } })
    expect(opened.responses).toEqual([{ type: "answered", code: 0, by: "c-b" }])
    expect(play({ ...hangs, asks }).responses).toEqual([{ type: "timedOut" }])
  })

  it("fails when its container, its sandbox or its client's sandbox is removed", () => {
    const slow: Scene = { rules: [rule(to(pod.b))], listener: { serve: () => ({ code: 200, after_ms: 3_000 }) } }
    const ends: ReadonlyArray<(network: NodeNetwork["Service"], machine: string) => void> = [
      (network, machine) => network.close(`s-${machine}`, "c-b"), (network) => network.removeNamespace("s-b")]
    for (const end of ends) {
      const { at_ms, types } = play({ ...slow, later: [100, end] })
      expect(types).toEqual(["sent", "routed", "arrived", "reset"])
      expect(at_ms[0]).toBeLessThan(110)
    }
    let runs = true
    const unseen = play({ ...slow, listener: { ...slow.listener, runs: () => runs }, later: [100, () => runs = false] })
    expect(unseen.types.at(-1)).toBe("reset")
    const asked = play({ ...slow, asks: { from: { type: "sandbox", id: "s-a" } },
      later: [100, (network) => network.removeNamespace("s-a")] })
    expect(asked.types.at(-1)).toBe("reset")
  })
})

describe("faults of links and machines", () => {
  const partition = (at_ms: number, duration_ms: number, oneWay: boolean): Fault =>
    ({ id: 0, type: "network.partition", at_ms, from: ["b"], to: ["a"], oneWay, duration_ms })
  const scene: Scene = { rules: [rule(to(pod.b))] }

  it("delay a request or make it time out", () => {
    const late = play({ ...scene, faults: [partition(500, 1_000, false)] })
    expect(late.types).toEqual(["sent", "routed", "arrived", "answered"])
    expect(late.at_ms[0]).toBeGreaterThan(1_000)
    expect(play({ ...scene, faults: [partition(500, 9_000, false)] }).types.at(-1)).toBe("timedOut")
    // The request arrives, but the response is blocked.
    expect(play({ ...scene, faults: [partition(500, 9_000, true)] }).types).toEqual(
      ["sent", "routed", "arrived", "timedOut"])
  })

  it("slow a request, and its retransmissions go to the same backend", () => {
    const far: Fault =
      { id: 0, type: "network.slow", at_ms: 0, from: "a", to: "b", latency_ms: 2_000, duration_ms: 50_000 }
    const asks = { to: "192.168.0.2", port: 30_080 }
    const { types } = play({ rules: [rule(to(pod.a, pod.b))], asks, faults: [far] })
    expect(types.filter((type) => type === "routed")).toEqual(["routed"])
  })

  it("break the connection", () => {
    const slow: Scene = { ...scene, listener: { serve: () => ({ code: 200, after_ms: 500 }) } }
    const reset = (type: "network.reset" | "network.halfOpen"): Fault =>
      ({ id: 0, type, at_ms: 1_200, from: "a", to: "b" })
    expect(play({ ...slow, faults: [reset("network.reset")] }).types.at(-1)).toBe("reset")
    expect(play({ ...slow, faults: [reset("network.halfOpen")] }).types.at(-1)).toBe("timedOut")
    const off: Fault = { id: 0, type: "machine.powerLoss", at_ms: 1_200, machine: "b", duration_ms: 50_000 }
    expect(play({ ...slow, faults: [off] }).types.at(-1)).toBe("timedOut")
  })

  it("keep the rules after a process crash, but not after a power loss", () => {
    const after = (fault: Fault): unknown => {
      const found: Array<unknown> = []
      const world = new World({ seed: 3, freeze: true })
      world.addMachine({ name: "a", role: "worker", capacity: {}, labels: {} })
      world.addProcess({ name: "kube-proxy/a", machine: "a", program: Effect.gen(function*() {
        const network = yield* NodeNetwork
        found.push(network.rules()?.length)
        yield* Effect.ignore(network.writeRules([rule(reject)]))
        return yield* Effect.never
      }) })
      world.start()
      world.inject(fault)
      world.run(400_000)
      return found
    }
    expect(after({ id: 0, type: "process.crash", at_ms: 1_000, process: "kube-proxy/a", restart_ms: 10 }))
      .toEqual([undefined, 1])
    expect(after({ id: 0, type: "machine.powerLoss", at_ms: 1_000, machine: "a", duration_ms: 1_000 }))
      .toEqual([undefined, undefined])
  })
})
