/** Short fault-free runs that show how namespaces and unscheduled pods are cleaned up. */
import { expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run } from "#harness/run.ts"
import { committed } from "#properties/framework/history.ts"

const linesOf = (operations: RunInput["operations"]): ReadonlyArray<Line> => {
  const lines: Array<Line> = []
  const { broken } = run({
    seed: 1, swarm: [], choices: [], safety_ms: 60_000, core_ms: 0, healed_ms: 0, faults: [], operations,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
      workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi" } }] }
  }, { properties, judge: () => new Conformance({ charts }), record: (line) => void lines.push(line) })
  expect(broken).toBeUndefined()
  return lines
}
const unschedulable = { containers: [{ name: "main", image: "web:1" }], nodeSelector: { disk: "none" } }

it("the pod garbage collector fails an unscheduled terminating pod without a DisruptionTarget condition", () => {
  const failed = linesOf([{ id: 0, at_ms: 15_000, type: "pod.create", name: "a", spec: unschedulable, held: true },
    { id: 1, at_ms: 20_000, type: "pod.delete", name: "a" }])
    .map((line) => committed(line, "pods")?.object).find((pod) => pod?.status.phase === "Failed")
  expect(failed?.status.conditions?.map(({ type }) => type)).toEqual(["PodScheduled"])
})

it("a namespace whose pods are removed at once does not wait for their grace period", () => {
  const removal = linesOf([{ id: 0, at_ms: 15_000, type: "namespace.fill", name: "team", pods: 1, spec: unschedulable },
    { id: 1, at_ms: 20_000, type: "namespace.delete", name: "team" }])
    .find((line) => committed(line, "namespaces")?.type === "object.deleted")
  expect(removal?.at_ms).toBeLessThan(28_000)
})
