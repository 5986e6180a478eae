/** Runs without leader election, without some components, and without a core phase that has nothing to show. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { optionalComponents } from "#model/events/run.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { withoutElections, withoutIdleComponents } from "#harness/generate/trimmed.ts"
import { Run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"

const worker = (name) => ({ name, zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } })
const template = { containers: [{ name: "main", image: "web:1" }] }
const inputOf = (topology = {}, rest = {}) => decodeRunInput({
  seed: 1, swarm: [], choices: [], safety_ms: 15_000, core_ms: 320_000, healed_ms: 1_500_000, endsEarly: true,
  topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract", leaderElect: false,
    workers: [worker("worker-1"), worker("worker-2")], ...topology },
  operations: [{ type: "replicaSet.create", id: 1, at_ms: 6_000, name: "web-0", replicas: 2, template }],
  faults: [], ...rest
})
const ran = (input, parts?) => {
  const lines: Array<Line> = []
  const run = new Run(input, { ...judging(parts).options, record: (line) => lines.push(line) })
  while (run.step());
  return { ...run.result(), lines, cases: run.cases() }
}
const leasesIn = (lines) => [...new Set(lines.flatMap((line) => committed(line, "leases")?.object.metadata.name ?? []))]
  .filter((name) => String(name).startsWith("kube-"))
const phasesIn = (lines) => lines.flatMap(({ event }) => event.type === "phase.began" ? event.phase : [])
const crash = (id, process, restart_ms = 500) => ({ type: "process.crash", id, at_ms: 6_050, process, restart_ms })

describe("leaderElect: false", () => {
  it("lets single instances work and restart without a Lease", () => {
    const faults = [crash(1, "scheduler/0"), crash(2, "controller-manager/0")]
    const { lines, verdict } = ran(inputOf({}, { faults }))
    expect(verdict).toBe("held")
    expect(leasesIn(lines)).toEqual([])
    expect(lines.filter(({ event }) => event.type === "controllerManager.led")).toHaveLength(2)
  })

  it("keeps the election of a component with two instances", () => {
    const { lines, verdict } = ran(inputOf({ schedulers: 2 }, { core_ms: 0, healed_ms: 0 }))
    expect([verdict, leasesIn(lines)]).toEqual(["held", ["kube-scheduler"]])
  })

  it("still checks the node controller's grace period, which counts from the start of a leader", () => {
    const faults = [{ type: "nic.fail", id: 1, at_ms: 10_000, machine: "worker-2", state: "down" }]
    const checked = (leaderElect) => {
      const { cases, verdict } = ran(inputOf({ leaderElect }, { faults, safety_ms: 80_000, core_ms: 0, healed_ms: 0 }))
      expect(verdict).toBe("held")
      return Object.entries(cases).filter(([id, { exempted, premises }]) =>
        id.startsWith("node-lifecycle.") && premises > Object.values(exempted).reduce((a, b) => a + b, 0))
        .map(([id]) => id)
    }
    const withElection = checked(true)
    expect(withElection.length).toBeGreaterThan(3)
    expect(checked(false)).toEqual(expect.arrayContaining(withElection))
  })

  it("is generated with faults that follow the start of work instead of an acquisition", () => {
    const upon = (actor) => ({ actor, event: "elector.acquired", nth: 1, delay_ms: 0 })
    const faults = ["scheduler", "controller-manager"].map((actor, id) => ({ ...crash(id, actor), upon: upon(actor) }))
    expect(withoutElections(inputOf({ schedulers: 2 }, { faults })).faults.map((fault) => fault.upon!.event))
      .toEqual(["elector.acquired", "controllerManager.led"])
  })
})

describe("disabled components", () => {
  it("do not start, and their properties do not count as checked", () => {
    const { cases, lines, verdict } = ran(inputOf({ disabled: optionalComponents }))
    expect(verdict).toBe("held")
    const started = lines.flatMap(({ event }) => event.type === "controllerManager.controllerStarted" ? event.controller
      : event.type === "process.started" ? event.process.split("/")[0] : [])
    expect(started).toContain("replicaset-controller")
    expect(optionalComponents.filter((name) => started.includes(name))).toEqual([])
    const isOmitted = (id) => /^(job|deployment|kube-proxy)\.|starts-job-controller/.test(id)
    expect(properties.some(({ id }) => isOmitted(id))).toBe(true)
    expect(Object.keys(cases).filter(isOmitted)).toEqual([])
    expect(cases["controller-manager.starts-replicaset-controller"]!.premises).toBe(1)
  })

  it("are those that no operation needs", () => {
    const kept = (type) => {
      const { disabled = [] } = withoutIdleComponents({ ...inputOf(), operations: [{ type }] as never }).topology
      return optionalComponents.filter((name) => !disabled.includes(name))
    }
    expect(kept("replicaSet.create")).toEqual([])
    expect(kept("replicaSet.delete")).toEqual(["garbage-collector-controller"])
    expect(kept("budget.create")).toEqual(["disruption-controller"])
    expect(kept("open.apply")).toEqual(optionalComponents)
  })
})

describe("endsEarly", () => {
  const phases = (rest) => phasesIn(ran(inputOf({}, { healed_ms: 1, core_ms: 1_000, ...rest })).lines)

  it("skips a core phase that would leave nothing faulty", () => {
    expect(phases({})).toEqual(["safety", "healed"])
    expect(phases({ endsEarly: false })).toEqual(["safety", "core", "healed"])
  })

  it.each([
    ["a fault", { type: "nic.fail", id: 1, at_ms: 10_000, machine: "worker-2", state: "down" }],
    ["a crashed process", crash(1, "kubelet/worker-2", 1_000_000)]
  ])("keeps a core phase beside %s", (_, fault) => {
    expect(phases({ faults: [fault] })).toEqual(["safety", "core", "healed"])
  })
})
