import { expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { properties } from "#properties/kubernetes/pod.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const key = "/registry/pods/shop/web"
const version = (revision: number, spec: object, metadata: object = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { namespace: "shop", name: "web", uid: "1", resourceVersion: String(revision), ...metadata },
  spec: { containers: [], ...spec },
  status: { phase: "Pending" }
})
const [created, bound] = [version(1, {}), version(2, { nodeName: "a" })]
const marked = version(3, bound.spec, { deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 0 })
const commit = (type: string, revision: number, object: object, previous?: object) => ({
  actor: "etcd",
  event: { type: `object.${type}`, resource: "pods", key, revision, object, previous }
})
const binding = commit("updated", 2, bound, created)
const deletion = { actor: "user/0", event: { type: "request.sent", verb: "delete", resource: "pods", key: "shop/web" } }

const violations = (...race: Array<object>) => {
  const started = { type: "run.started", replaced: "kubernetes", workers: [], schedulers: 0, controllerManagers: 1 }
  const lines = [
    { actor: "world", event: started },
    commit("created", 1, created),
    ...race,
    commit("updated", 3, marked, bound),
    commit("deleted", 4, marked)
  ].map((line, seq) => ({ seq, at_ms: seq, clock_ms: seq, chart: "pod.pod", entity: "1", ...line }))
  const checked = properties.filter(({ id }) => id === "pod.immediate-removal-justified")
  return new Monitors(checked).onEvent(lines).map(({ id }) => id)
}

it("a removal without a grace period is the defect only if the deletion was sent before the binding", () => {
  expect(violations(deletion, binding)).toEqual([])
  expectNearMiss("binding-overtakes-deletion", violations(binding, deletion)).toEqual([
    "pod.immediate-removal-justified"
  ])
})
