/** Single syncs of a claim or a volume, against fixed informer caches. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { syncClaim } from "#impl/controllers/persistent-volume/claims.ts"
import { syncVolume } from "#impl/controllers/persistent-volume/volumes.ts"
import { bindCompleted } from "#model/objects/volume-constants.ts"

const claimOf = (spec: object = {}, phase = "Pending", annotations: object = {}) => ({
  metadata: { name: "data", namespace: "default", uid: "c", annotations }, status: { phase },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } }, storageClassName: "", ...spec }
})
const volumeOf = (name: string, spec: object = {}, metadata: object = {}, phase = "Available") => ({
  metadata: { name, uid: name, ...metadata }, status: { phase },
  spec: { accessModes: ["ReadWriteOnce"], capacity: { storage: "2Gi" }, ...spec }
})
type Stored = { readonly metadata: { readonly name: string } }

/** Returns the bodies that the sync writes, in order. */
const writesOf = (act: Function, object: object, caches: Record<string, ReadonlyArray<Stored>>, parts = {}) => {
  const writes: Array<unknown> = []
  const record = (body: unknown) => Effect.sync(() => (writes.push(body), body))
  const view = { of: (resource: string) => ({ values: () => caches[resource] ?? [],
    get: (key: string) => caches[resource]?.find(({ metadata }) => metadata.name === key) }) }
  const last = (...args: ReadonlyArray<unknown>) => record(args.at(-1))
  const sync = { acts: () => {}, write: (_: unknown, request: unknown) => request, put: record }
  Effect.runSync(act(sync, { object, parts, view }, { client: { update: last, updateStatus: last, patch: last } }))
  return writes
}
const synced = (claim: object, ...persistentvolumes: ReadonlyArray<Stored>) =>
  writesOf(syncClaim, claim, { persistentvolumes })

it("a claim binds the unclaimed volume that it names only if the volume satisfies it", () => {
  const claim = claimOf({ volumeName: "v" })
  expect(synced(claim, volumeOf("v")).at(-1)).toMatchObject({ phase: "Bound" })
  const unsuitable = [{ capacity: { storage: "1Gi" } }, { storageClassName: "other" }, { volumeMode: "Block" },
    { accessModes: ["ReadOnlyMany"] }, { volumeAttributesClassName: "fast" }].map((spec) => volumeOf("v", spec))
  for (const volume of [...unsuitable, volumeOf("v", {}, { deletionTimestamp: "2026-01-01T00:00:00Z" })]) {
    expect(synced(claim, volume)).toEqual([])
  }
})

it("a claim prefers the volume with the fewest access modes to a smaller one", () => {
  const versatile = volumeOf("versatile", { accessModes: ["ReadWriteOnce", "ReadWriteMany"] })
  expect(synced(claimOf(), versatile, volumeOf("large", { capacity: { storage: "9Gi" } }))[0])
    .toMatchObject({ metadata: { name: "large" } })
})

it("a Lost claim becomes Pending when its bind-completed annotation is removed", () => {
  expect(synced(claimOf({ volumeName: "gone" }, "Lost"))).toEqual([{ phase: "Pending" }])
})

it("a bound claim is Lost if its volume's claimRef no longer has its UID", () => {
  const volume = volumeOf("v", { claimRef: { name: "data", namespace: "default" } })
  expect(synced(claimOf({ volumeName: "v" }, "Bound", { [bindCompleted]: "yes" }), volume)).toEqual([{ phase: "Lost" }])
})

it("a volume whose claim is gone becomes Released, unless it is Failed", () => {
  const parts = { cachedClaim: () => undefined, liveClaim: () => Effect.succeed(undefined) }
  const after = (phase: string) => writesOf(syncVolume, volumeOf("v", { claimRef: { uid: "c" } }, {}, phase), {}, parts)
  expect([after("Bound"), after("Failed")]).toEqual([[{ phase: "Released" }], []])
})
