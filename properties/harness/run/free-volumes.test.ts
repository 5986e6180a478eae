/** A WaitForFirstConsumer claim reuses an available volume if its pod's node can reach it. */
import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { committed } from "#properties/framework/history.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

const capacity = { cpu: "4", memory: "8Gi", pods: "20" }
const claim = (name: string) =>
  ({ type: "claim.create", name, mode: "ReadWriteOnce", storageClass: "zonal-kept" })
const inputOf = (zones: ReadonlyArray<string>) => decodeRunInput({
  seed: 1, swarm: [], faults: [], choices: [], safety_ms: 240_000, core_ms: 0, healed_ms: 900_000,
  topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, hasStorage: true,
    workers: zones.map((zone, i) => ({ name: `worker-${i + 1}`, zone, capacity })) },
  operations: [
    [20_000, claim("data-0")], [22_000, { type: "writer.create", name: "writer-0", claim: "data-0", node: "worker-1" }],
    [60_000, { type: "writer.delete", name: "writer-0" }], [90_000, { type: "claim.delete", name: "data-0" }],
    [120_000, { type: "volumes.reuse" }], [130_000, claim("data-1")],
    [150_000, { type: "writer.create", name: "writer-1", claim: "data-1", node: "worker-2" }]
  ].map(([at_ms, body], i) => ({ id: i + 1, at_ms, ...(body as object) }))
})
/** The claims that each volume was bound to, in order. */
const holders = (zones: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> => {
  const had = new Map<string, Set<string>>()
  const record = (line: Line): void => {
    const volume = committed(line, "persistentvolumes")?.object as PersistentVolume | undefined
    const { claimRef } = volume?.spec ?? {}
    if (claimRef !== undefined) had.set(line.entity, (had.get(line.entity) ?? new Set()).add(claimRef.name!))
  }
  expect(run(inputOf(zones), { properties, record }).broken).toBeUndefined()
  return [...had.values()].map((names) => [...names])
}

it("an available volume in the pod's zone is reused", () => {
  expect(holders(["zone-a", "zone-a"])).toEqual([["data-0", "data-1"]])
})
it("an available volume in another zone is not reused", () => {
  expect(holders(["zone-a", "zone-b"])).toEqual([["data-0"], ["data-1"]])
})

it("a volume is detached at once if its pod was replaced during a watch gap", () => {
  const { operations, ...rest } = inputOf(["zone-a"])
  const input = decodeRunInput({
    ...rest, safety_ms: 180_000, healed_ms: 0,
    operations: [...operations.slice(0, 2),
      { id: 3, at_ms: 71_000, type: "writer.delete", name: "writer-0", force: true },
      { id: 4, at_ms: 72_000, type: "pod.create", name: "writer-0",
        spec: { containers: [{ name: "main", image: "web:1" }] } }],
    faults: [
      { id: 5, at_ms: 70_000, type: "watch.hold", process: "controller-manager/0", resource: "pods",
        duration_ms: 50_100 },
      { id: 6, at_ms: 120_000, type: "process.crash", process: "api-server/0", restart_ms: 500 }]
  })
  const types = new Set<string>()
  expect(run(input, { properties, record: ({ event }) => types.add(event.type) }).broken).toBeUndefined()
  expect(types).toContain("volume.detached")
})
