import { Effect } from "effect"
import { expect, it } from "vitest"
import { type Shared, Sync } from "#impl/controller/sync.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import type { Job } from "#model/objects/job.ts"

const job = { metadata: { name: "work", namespace: "default", uid: "j" } } as Job
const syncWith = (client: object) => new Sync(
  { client, journal: { wrote: () => {} }, tell: () => {}, noteWrite: () => {} } as unknown as Shared,
  "job", "jobs", "default/work", job)

it("a sync continues with an adopted pod as if it had always had the controller's finalizer", () => {
  const orphan = examplePod({ name: "orphan" })
  const sync = syncWith({
    get: () => Effect.succeed(job),
    patch: (_resource: string, _namespace: string, _name: string, { metadata }: Job) =>
      Effect.succeed({ ...orphan, metadata: { ...orphan.metadata, ...metadata } })
  })
  const [adopted] = Effect.runSync(sync.claim([], [orphan], "pods", "tracking"))
  expect(adopted?.metadata.finalizers).toEqual(["tracking"])
})

it("AlreadyExists fails a creation unless the object may exist", () => {
  const sync = syncWith({ create: () => Effect.fail({ _tag: "AlreadyExists", status: { reason: "AlreadyExists" } }) })
  const failureOf = (mayExist: boolean) =>
    Effect.runSync(sync.carryOut([{ verb: "create", resource: "serviceaccounts", object: {}, mayExist }])).failure
  expect(failureOf(false)).toBeDefined()
  expect(failureOf(true)).toBeUndefined()
})
