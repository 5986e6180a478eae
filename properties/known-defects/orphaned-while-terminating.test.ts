import { expect, it } from "vitest"
import {
  after,
  create,
  nthPod,
  patch,
  podSpecWith,
  podsOf,
  container,
  remove,
  workload
} from "#harness/generate/sessions/steps.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { checkRun, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const id = "daemon-set.pods-managed-promptly"
const slowToStop = podSpecWith(
  { terminationGracePeriodSeconds: 20 },
  container({ lifecycle: { preStop: { sleep: { seconds: 5 } } } })
)
const orphaning = patch("pods", nthPod(0), { metadata: { ownerReferences: null } })
const session = (...last) => ({
  type: "api.session",
  topic: "daemonSet.test",
  steps: [create("daemonsets", workload("agent", {}, slowToStop)), after(15_000, podsOf("agent")), ...last]
})

it("a missing pod is known if its predecessor lost the owner reference while it terminated", () => {
  expect(checkRun(id, [session(remove("pods", nthPod(0)), after(1_000, orphaning))])).toBe("orphaned-while-terminating")
})

it("a pod that was orphaned before its deletion is replaced", () => {
  expect(checkRun(id, [session(orphaning, after(1_000, remove("pods", nthPod(0))))])).toBe("held")
})

it("a missing pod is a violation if the owner reference was lost first, or the owner has changed since", () => {
  const labels = { app: "web" }
  const spec = { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: {} } }
  const set = objectOf("ReplicaSet", "web", { spec, status: { observedGeneration: 1 } })
  const [owned, terminating] = [ownedBy("ReplicaSet", "web"), { deletionTimestamp: "2026-01-01T00:01:00Z" }]
  const pod = (...metas) => objectOf("Pod", "web-1", {}, Object.assign({ labels }, ...metas))
  const orphanedVia = (between) =>
    new Outcomes()
      .led()
      .put(0, "replicasets", set)
      .put(0, "pods", pod(owned))
      .put(60_000, "pods", between)
      .put(61_000, "pods", pod(terminating))
      .drop(90_000, "pods", pod(terminating))
  const verdict = (outcomes) => outcomes.check("replica-set.converges")
  const syncedAgain = orphanedVia(pod(owned, terminating)).put(120_000, "replicasets", set)
  expect(verdict(orphanedVia(pod(owned, terminating)))).toBe("orphaned-while-terminating")
  expectNearMiss("orphaned-while-terminating", verdict(orphanedVia(pod()))).toContain("ReplicaSet default/web")
  expectNearMiss("orphaned-while-terminating", verdict(syncedAgain)).toContain("ReplicaSet default/web")
})
