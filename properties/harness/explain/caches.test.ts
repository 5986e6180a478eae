import { expect, it } from "vitest"
import { reported_ms } from "#properties/framework/history/bounds.ts"
import { seenBy } from "#harness/explain/caches.ts"
import { digestPlus } from "#model/objects/digest.ts"

const actor = "kubelet/a"
const report = (resourceVersion: number, more = {}) => ({
  actor,
  entity: "pods?spec.nodeName=a",
  event: { type: "reflector.reported", resource: "pods", resourceVersion, ...more }
})
const commit = (revision: number, nodeName = "a") => ({
  event: {
    type: "object.created",
    resource: "pods",
    key: "/registry/pods/default/web",
    revision,
    object: { kind: "Pod", metadata: { namespace: "default", name: "web" }, spec: { nodeName } }
  }
})
const later = { at_ms: reported_ms + 1, event: { type: "key.added" } }
const seen = (...lines) =>
  seenBy(
    [actor],
    lines.map((line, seq) => ({ seq, at_ms: 0, ...line })),
    new Set(["pods"])
  ).join("\n")

it("calls a cache stale that has had the time to report a change, or has reported without it", () => {
  expect(seen(report(1), commit(2), later)).toMatch(
    /stale, and lacked 1 change, first object.created pods\/default\/web/
  )
  expect(seen(commit(2), report(1))).toContain("stale at that event")
})

it("says nothing of a cache whose report may still come, or whose process has ended", () => {
  expect(seen(report(1), commit(2))).toBe("")
  expect(seen(report(1), commit(2), { entity: actor, event: { type: "process.crashed" } }, later)).toBe("")
})

it("ignores the changes outside the cache's selector", () => {
  expect(seen(report(1), commit(2, "b"), later)).toContain("up to date")
})

it("names the object in which a cache differs from its own revision", () => {
  const holding = (...revisions) => report(3, { digest: revisions.reduce(digestPlus, 0) })
  const deletion = { event: { ...commit(3).event, type: "object.deleted" } }
  expect(seen(commit(2), deletion, holding())).toContain("up to date")
  expect(seen(commit(2), deletion, holding(2))).toContain("it kept an earlier version of default/web")
  expect(seen(commit(2), holding())).toContain("it lacked default/web")
  expect(seen(commit(2), holding(7, 8))).toContain("several objects")
})
