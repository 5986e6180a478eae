import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const labels = { app: "web" }
const spec = { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: {} } }
const set = (uid: string) => objectOf("ReplicaSet", "web", { spec, status: { observedGeneration: 1 } }, { uid })
const pod = (name: string, meta: object = {}) => objectOf("Pod", name, {}, { labels, ...meta })
const owned = (name: string) => pod(name, ownedBy("ReplicaSet", "web"))

/** The first ReplicaSet adopts a pod, creates one, and is replaced at 60 s. The second one gets no pods. */
const outcome = (adopted_ms: number, created_ms: number): string => {
  const outcomes = new Outcomes({ isRecording: true }).put(0, "pods", pod("stray")).put(0, "replicasets", set("web"))
  const steps: Array<[number, () => unknown]> = [
    [adopted_ms, () => outcomes.put(adopted_ms, "pods", owned("stray"))],
    [created_ms, () => outcomes.put(created_ms, "pods", owned("web-1"))],
    [60_000, () => outcomes.drop(60_000, "replicasets", set("web")).put(60_000, "replicasets", set("new"))]
  ]
  for (const [, step] of steps.toSorted(([a], [b]) => a - b)) step()
  return outcomes.check("replica-set.desired-count-reached")
}

it("missing pods are known if a namesake was deleted between an adoption and a creation", () => {
  expect(outcome(59_990, 60_010)).toBe("expectations-set-late")
})

it("missing pods are a violation if the namesake's sync had set its expectations before the deletion", () => {
  expectNearMiss("expectations-set-late", outcome(59_980, 59_990)).toContain("ReplicaSet default/web")
})

it("missing pods are a violation if the namesake's sync awaited no response during the deletion", () => {
  expect(outcome(1_000, 60_010)).toContain("ReplicaSet default/web")
})
