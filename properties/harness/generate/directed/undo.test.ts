import { expect, it } from "vitest"
import { undoOf } from "#harness/generate/directed/undo.ts"

const created = { type: "statefulSet.create", name: "db", image: "web:1", spec: { replicas: 2 } }
const other = { type: "statefulSet.scale", name: "queue", replicas: 5 }
const manifest = { type: "manifest.write", name: "agent", node: "worker-1", spec: { containers: [] } }

it.each([
  [{ type: "statefulSet.scale", name: "db", replicas: 0 }, { replicas: 2 }],
  [{ type: "statefulSet.update", name: "db", image: "web:2" }, { image: "web:1" }],
  [{ type: "job.suspend", name: "batch", suspend: true }, { suspend: false }],
  [created, { type: "any.delete", resource: "statefulsets", name: "db" }],
  [{ type: "manifest.remove", name: "agent", node: "worker-1" }, manifest]
])("%j is undone by %j", (operation, undo) => {
  expect(undoOf(operation, [created, other, manifest])).toMatchObject(undo)
})

it("has nothing for a deletion", () => {
  expect(undoOf({ type: "statefulSet.delete", name: "db" }, [created])).toBeUndefined()
})
