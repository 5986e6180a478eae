import { expect, it } from "vitest"
import { cleanupFinalizer } from "#model/limits/controllers/service.ts"
import { History } from "#properties/framework/history.ts"
import { balancerFinalizerLost } from "#properties/known-defects/balancer-finalizer-lost.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const service = (type, ...finalizers) => ({
  kind: "Service",
  metadata: { namespace: "default", name: "web", uid: "s", finalizers },
  spec: { type },
  status: {}
})
const held = service("LoadBalancer", cleanupFinalizer)

const explains = (versions, { isDeleted = true, replaced = "cloud-controller-manager" } = {}) => {
  const commits = new Commits()
  const history = new History()
  const given = [
    [0, "world", { type: "run.started", workers: [], replaced }],
    ...versions.map((version) => commits.put(0, "services", version)),
    ...(isDeleted ? [commits.drop(0, "services", versions.at(-1))] : [])
  ]
  for (const line of lined(given)) history.onEvent(line)
  return balancerFinalizerLost.cause({ id: balancerFinalizerLost.breaks[0], objects: [{ uid: "s" }] }, history)
}

it("explains a remaining load balancer only if its Service lost the finalizer as a LoadBalancer, and is gone", () => {
  const lost = [held, service("LoadBalancer")]
  expect(explains(lost)).toBe(true)
  expect([explains(lost, { isDeleted: false }), explains(lost, { replaced: "scheduler" })]).toEqual([false, false])
  expect([explains([held]), explains([service("LoadBalancer")])]).toEqual([false, false])
  expectNearMiss("balancer-finalizer-lost", [
    explains([held, service("ClusterIP")]),
    explains([...lost, held])
  ]).toEqual([false, false])
})
