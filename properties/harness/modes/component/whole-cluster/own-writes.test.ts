import { expect, it } from "vitest"
import { OwnWrites } from "#harness/modes/component/whole-cluster/own-writes.ts"

it("only a violation by the check's own write is explained, and none of the API server", () => {
  const writes = new OwnWrites()
  const pod = { resource: "pods", namespace: "case", name: "pod" }
  writes.add({ ...pod, verb: "patch", subresource: "status", patch: {} }, { metadata: { resourceVersion: "7" } })
  writes.add({ ...pod, verb: "create", subresource: "binding" }, {})
  writes.add({ ...pod, verb: "patch", patch: { metadata: { finalizers: null } } }, { metadata: { uid: "released" } })
  const explains = (property, breach) => writes.explains(property, { kind: "safety", objects: [], ...breach })

  expect([7, 8].map((revision) => explains("disruption.rule", { revision }))).toEqual([true, false])
  expect(["pods case/pod", "pods case/b"].map((object) => explains("scheduler.rule", { object }))).toEqual([
    true,
    false
  ])
  expect(["released", "other"].map((uid) => explains("job.rule", { objects: [{ uid }] }))).toEqual([true, false])
  expect(explains("api-server.rule", { revision: 7 })).toBe(false)
  expect(explains("job.rule", { revision: 7, kind: "liveness" })).toBe(false)
})
