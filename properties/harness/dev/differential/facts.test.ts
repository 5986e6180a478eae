import { expect, it } from "vitest"
import { Facts, isPair } from "#harness/dev/differential/facts.ts"

const factsOf = (...statuses) => {
  const facts = new Facts()
  for (const status of statuses) {
    const object = { metadata: { name: "web", uid: "1" }, status }
    facts.onEvent({ event: { type: "object.updated", resource: "pods", object } })
  }
  return [...facts.seen]
}

it("a field has facts for its values and for its changes", () => {
  expect(factsOf({ podIP: "10.0.0.1" }, { podIP: "10.0.0.2" }, {})).toEqual([
    "pods.metadata.name is set",
    "pods.status.podIP is set",
    "pods.status.podIP: set -> absent"
  ])
})

it("two fields of a status form a pair, also after one has been lost", () => {
  expect(factsOf({ phase: "Running", podIP: "10.0.0.1" }, { phase: "Failed" }).filter(isPair)).toEqual([
    "pods.status.phase is Running while podIP is set",
    "pods.status.phase is Failed while podIP is absent"
  ])
})

it("the fields of two containers form no pair", () => {
  const containerStatuses = [
    { name: "a", ready: true },
    { name: "b", restartCount: 3 }
  ]
  expect(factsOf({ containerStatuses }).filter((fact) => /ready.*restartCount/.test(fact))).toEqual([])
})
