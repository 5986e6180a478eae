/** Short runs of the scheduler and the volume controllers, checked by every chart and property. */
import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { committed } from "#properties/framework/history.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

type Step = readonly [at_ms: number, body: object]
const eventsOf = (safety_ms: number, operations: ReadonlyArray<Step>, faults: ReadonlyArray<Step> = []) => {
  const numbered = (steps: ReadonlyArray<Step>, first: number) =>
    steps.map(([at_ms, body], i) => ({ id: first + i, at_ms, ...body }))
  const workers = [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }]
  const input = decodeRunInput({
    seed: 1, swarm: [], choices: [], safety_ms, core_ms: 0, healed_ms: 0,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, hasStorage: true, workers },
    operations: numbered(operations, 1), faults: numbered(faults, 100)
  })
  const lines: Array<Line> = []
  expect(run(input, { properties, record: (line) => lines.push(line) }).broken).toBeUndefined()
  return lines
}
const podsIn = (lines: ReadonlyArray<Line>) => lines.flatMap((line) => committed(line, "pods")?.object ?? [])
const pod = (spec: object, image = "web:1") =>
  ({ type: "pod.create", name: "p", spec: { containers: [{ name: "main", image }], ...spec } })

it("a pod that names another scheduler stays pending, without a PodScheduled condition", () => {
  const versions = podsIn(eventsOf(60_000, [[20_000, pod({ schedulerName: "other-scheduler" })]]))
  expect(versions.map(({ spec, status }) => [spec.nodeName, status.conditions ?? []])).toEqual([[undefined, []]])
})

const claim = (storageClass: string) => ({ type: "claim.create", name: "data", mode: "ReadWriteOnce", storageClass })
const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]

it.each([["standard", ["worker-1"]], ["immediate", []]])(
  "a pod is nominated to its node only while it waits for a volume (class %s)", (storageClass, nominations) => {
    const versions = podsIn(eventsOf(90_000, [[20_000, claim(storageClass)], [50_000, pod({ volumes })]]))
    expect(versions.flatMap(({ status }) => status.nominatedNodeName ?? [])).toEqual(nominations)
    expect(versions.at(-1)?.spec.nodeName).toBe("worker-1")
  })

it("a failed binding is reported as a SchedulerError, and clears the nomination", () => {
  const versions = podsIn(eventsOf(45_000,
    [[20_000, claim("standard")], [30_000, pod({ volumes })], [40_000, { type: "claim.delete", name: "data" }]],
    [[25_000, { type: "process.crash", process: "csi-driver/0", restart_ms: 60_000 }]]))
  expect(versions.map(({ status }) => [status.nominatedNodeName, status.conditions?.[0]?.reason])).toEqual([
    [undefined, undefined], ["worker-1", undefined], [undefined, "SchedulerError"], [undefined, "Unschedulable"]])
})

it("an unschedulable pod's condition has the pod's generation", () => {
  const versions = podsIn(eventsOf(30_000, [[20_000, pod({ nodeSelector: { disk: "none" } })]]))
  expect(versions.at(-1)?.status.conditions).toMatchObject([{ reason: "Unschedulable", observedGeneration: 1 }])
})

it("a deleted pod without a running container releases its volume on a dead node after six minutes", () => {
  const containers = [{ name: "main", image: "missing/web:1", volumeMounts: [{ name: "data", mountPath: "/data" }] }]
  const lines = eventsOf(540_000,
    [[20_000, claim("immediate")], [30_000, pod({ volumes, containers })],
      [100_000, { type: "writer.delete", name: "p" }]],
    [[90_000, { type: "process.crash", process: "kubelet/worker-1", restart_ms: 900_000 }]])
  expect(lines.find(({ event }) => event.type === "volume.detached")?.at_ms).toBeGreaterThan(460_000)
})

it("no volume is attached for a pod on a Node that does not exist", () => {
  const lines = eventsOf(70_000, [[20_000, claim("immediate")], [50_000, pod({ volumes, nodeName: "worker-9" })]])
  expect(lines.some((line) => committed(line, "persistentvolumeclaims")?.object.status.phase === "Bound")).toBe(true)
  expect(lines.filter((line) => committed(line, "volumeattachments"))).toEqual([])
})
