import { expect, it } from "vitest"
import { externalWriter } from "#model/events/api-server.ts"
import { leaderAnnotation } from "#model/objects/endpoints.ts"
import { writesAroundFault } from "#harness/explain/around-fault.ts"

const update = (resource, kind, name, metadata) => ({
  type: "object.updated",
  writer: `${externalWriter}controller`,
  resource,
  object: { kind, metadata: { name, namespace: "default", uid: name, ...metadata } }
})

it("leaves out the renewals of a lock, and calls the start of a deletion a deletion", () => {
  const terminating = update("statefulsets", "StatefulSet", "db", { deletionTimestamp: "2026-01-01T00:00:00Z" })
  const events = [
    update("configmaps", "ConfigMap", "settings"),
    update("leases", "Lease", "lock"),
    { type: "operator.faulted", fault: "stale-restart" },
    update("configmaps", "ConfigMap", "lock", { annotations: { [leaderAnnotation]: "{}" } }),
    terminating,
    terminating
  ]
  const lines = events.map((event, seq) => ({ seq, at_ms: seq, event }))
  const [, ...writes] = writesAroundFault({ id: "operator.no-extra-deletion" }, lines)
  expect(writes.map(({ says }) => says.split(" at ")[0])).toEqual([
    "Before the fault, the controller updated ConfigMap default/settings",
    "After it, the controller deleted StatefulSet default/db",
    "After it, the controller updated StatefulSet default/db"
  ])
})
