/** Every chart compiles, and its compiled form agrees with XState on random walks. */
import { globSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { foreignCharts } from "#model/controllers.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { run } from "#harness/run.ts"
import { Twins, walk } from "#properties/testing/against-xstate.ts"
import { compile } from "#harness/checks/conformance/compile.ts"
import { draws, sampleEvent, withValidObject } from "#properties/testing/sample-events.ts"

const root = fileURLToPath(new URL("../../../../model/", import.meta.url))
const components = globSync("{,controllers/}*.ts", { cwd: root })
  .filter((file) => !file.endsWith(".test.ts")
    && !["cluster.ts", "draw.ts", "events.ts", "invariants.ts", "limits.ts", "kinds.ts",
      "guard-messages.ts", "typed.ts"].includes(file))
  .toSorted()

/** These guards accept only valid changes of objects, which random events are not. A run below checks them. */
const ofObjects = new Set(["pod.pod", "api-server.object", "replica-set.replicaSet", "namespace.namespace",
  "node-ipam.node", "job.job", "deployment.deployment", "disruption.podDisruptionBudget",
  "endpoint-slice.endpointSlice", "resource-quota.resourceQuota", "persistent-volume.persistentVolume",
  "persistent-volume.persistentVolumeClaim", "attach-detach.volumeAttachment", "resource-claim.resourceClaim"])
const isRare = new Set(["persistent-volume.persistentVolume", "persistent-volume.persistentVolumeClaim",
  "attach-detach.volumeAttachment", "job.job", "deployment.deployment", "disruption.podDisruptionBudget",
  "endpoint-slice.endpointSlice", "resource-quota.resourceQuota", "resource-claim.resourceClaim"])
/** Charts of objects that no simulated run has. recorded.test.ts checks them on recordings. */
const foreign = new Set(Object.keys(foreignCharts))
/** Half of the events of these charts have a valid object of the resource, with one status for each live state. */
const samples: Readonly<Record<string, readonly [resource: string, ...statuses: Array<object>]>> = {
  "cron-job.cronJob": ["cronjobs", {}, { active: [{ name: "a-1" }], lastScheduleTime: "2026-01-01T00:01:00Z" }],
  "horizontal-pod-autoscaler.autoscaler":
    ["horizontalpodautoscalers", {}, { conditions: [{ type: "ScalingActive", status: "True" }] }]
}

describe("the composition", () => {
  // A controller on the shared framework may have no chart of its own.
  it.each(components)("lists every chart of %s", async (file) => {
    const component = await import(`${root}${file}`)
    expect(Object.keys(charts)).toEqual(expect.arrayContaining(Object.keys(component.charts ?? {})))
  })
})

describe("limits", () => {
  const bounded = Object.keys(charts)
    .filter((name) => "limits" in (compile(charts[name]!).initialContext as object ?? {}))
  it("exist in most charts", () => {
    expect(bounded.length).toBeGreaterThan(14)
  })
  it.each(bounded)("reach %s as input", (name) => {
    const { limits } = compile(charts[name]!).initialContext as { readonly limits: Readonly<Record<string, unknown>> }
    expect(Object.values(limits)).not.toContain(undefined)
    const others = Object.fromEntries(Object.keys(limits).map((key, i) => [key, 7_000 + i]))
    expect(compile(charts[name]!, { limits: others }).initialContext).toMatchObject({ limits: others })
  })
})

describe("a compiled chart agrees with XState on random walks", () => {
  it.each(Object.keys(charts))("%s", (name) => {
    const machine = charts[name]!
    const chart = compile(machine)
    const types = [...new Set(chart.structure.triples.map((triple) => triple.descriptor))]
    let taken = 0
    for (let seed = 1; seed <= 30; seed++) {
      const draw = draws(seed)
      let clock_ms = 0
      const result = walk(machine, {}, 100, (context) => {
        clock_ms += [0, 1, 500, 2_000, 20_000, 400_000][draw(6)]!
        const event = sampleEvent([...types, "nonsense"][draw(types.length + 1)]!, draw, context, clock_ms)
        if (samples[name] === undefined || draw(2) === 0) return event
        const [resource, ...statuses] = samples[name]
        return withValidObject(event, resource, statuses[draw(statuses.length)]!, context as never)
      })
      expect(result.parted).toBeUndefined()
      taken += result.taken
    }
    if (!ofObjects.has(name) && !foreign.has(name)) expect(taken).toBeGreaterThan(30)
  })
})

describe("a compiled chart agrees with XState on simulated runs", () => {
  it("event by event, with faults", () => {
    const twins = new Twins(charts, 600)
    const parted: Array<string> = []
    for (const index of [0, 1, 2, 3, 4, 5]) {
      twins.begin()
      run(generateWholeRun(7, index), { properties: [], record: (line) => {
        const said = twins.line(line)
        if (said !== undefined && parted.length < 3) parted.push(said)
      } })
    }
    expect(parted).toEqual([])
    // Not every run has Jobs and Deployments.
    for (const name of ofObjects) if (!isRare.has(name)) expect(twins.compared.get(name)).toBeGreaterThan(20)
    expect(twins.compared.size).toBeGreaterThan(15)
  })
})
