import { expect, it } from "vitest"
import { EditQueue, structuralRequests } from "#harness/modes/controller/trials/edit-queue.ts"

const record = (keys, writes = []) => ({ created: keys.map((key) => ({ key })), writes })
const base = record(["services a"])

it("finds what an edit makes the controller create or delete", () => {
  const requestsOf = (created, ...edited) => structuralRequests({ base, created, edited })
  expect(requestsOf(base, record([], ["update services a"]))).toEqual([])
  expect(requestsOf(record(["services a", "ingresses a"]))).toEqual(["create ingresses a"])
  expect(requestsOf(base, record([], ["delete pods a-1", "delete pods a-2"]))).toEqual(["delete pods a-"])
})

it("puts an edit behind if an earlier one had its requests, and drops it if that was of the same field", () => {
  const queue = new EditQueue()
  for (const field of ["size", "image", "image"]) queue.addStructural(field, field, ["delete pods a-"])
  expect(queue).toMatchObject({ novel: ["size"], repeating: ["image"] })
})
