/** States in which the StatefulSet controller has nothing left to do, and similar ones in which it has. */
import { expect, it } from "vitest"
import { ownershipMatchesSelector } from "#properties/kubernetes/controller/selectors.ts"
import { properties } from "#properties/kubernetes/controllers/stateful-set.ts"
import { Commits, lined, podOf } from "#properties/testing/history.ts"
import { History } from "#properties/framework/history.ts"
import type { Eventually } from "#properties/framework/property.ts"
import { messageIn } from "#properties/framework/property/violation.ts"

const labels = { app: "db" }
const ownerReferences = [{ kind: "StatefulSet", name: "db", uid: "s", controller: true }]
const up = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
const pod = (ordinal: number, revision: string, status: object = up) => podOf(`db-${ordinal}`, `${ordinal}`, {}, status,
  { ownerReferences, labels: { ...labels, "controller-revision-hash": revision } })

const atQuiescence = (id: string, spec: object, status: object, pods: ReadonlyArray<ReturnType<typeof podOf>>) => {
  const history = new History()
  const { holds } = ([...properties, ownershipMatchesSelector].find((one) => one.id === id) as Eventually).make(history)
  const commits = new Commits()
  const set = { kind: "StatefulSet", metadata: { name: "db", namespace: "default", uid: "s" }, status,
    spec: { selector: { matchLabels: labels }, ...spec } }
  for (const line of lined([commits.put(0, "statefulsets", set), ...pods.map((one) => commits.put(0, "pods", one))])) {
    history.onEvent(line)
  }
  return messageIn(holds()) ?? holds()
}

it("a partition counts from the first ordinal", () => {
  const withPartition = (partition: number) => atQuiescence("stateful-set.converges",
    { replicas: 2, ordinals: { start: 5 }, updateStrategy: { rollingUpdate: { partition } } },
    { replicas: 2, readyReplicas: 2, availableReplicas: 2, currentReplicas: 1, updatedReplicas: 1, currentRevision: "a",
      updateRevision: "b" }, [pod(5, "a"), pod(6, "b")])
  expect(withPartition(1)).toBe(1)
  expect(withPartition(0)).toContain("db-5")
})

it("an ordered scale-down waits if the highest pod and a lower surplus pod are both not ready", () => {
  const withLower = (status: object) => atQuiescence("stateful-set.converges", { replicas: 0 },
    { replicas: 2, readyReplicas: Number(status === up), currentReplicas: 2, updatedReplicas: 2, currentRevision: "a",
      updateRevision: "a", availableReplicas: Number(status === up) }, [pod(0, "a", status), pod(1, "a", {})])
  expect(withLower({})).toBe(1)
  expect(withLower(up)).toContain("db-1")
})

it("a StatefulSet adopts only the pods that are named after it", () => {
  const orphan = (name: string) =>
    atQuiescence("controller.ownership-matches-selector", {}, {}, [podOf(name, "u", {}, {}, { labels })])
  expect(orphan("backup")).toBe(0)
  expect(orphan("db-3")).toContain("has no controller")
})
