/** The properties of custom resources, on small recordings. */
import { afterAll, expect, it } from "vitest"
import { judged, Scratch, timeAt } from "#properties/testing/judge-inputs.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

const [definitions, widgets] = ["customresourcedefinitions", "widgets.example.com"]
const creationTimestamp = "2026-03-02T09:00:00Z"
const sized = { type: "object", properties: { size: { type: "integer" } } }
const definition = (revision, metadata = {}) => ({
  apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition",
  metadata: { name: widgets, uid: "d", resourceVersion: `${revision}`, generation: 1, creationTimestamp, ...metadata },
  spec: { group: "example.com", scope: "Cluster", names: { kind: "Widget", plural: "widgets" }, versions: [{
    name: "v1", served: true, storage: true, subresources: { status: {} },
    schema: { openAPIV3Schema: { type: "object", properties: { spec: sized, status: sized } } } }] },
  status: { conditions: [{ type: "Established", status: "True" },
    ..."deletionTimestamp" in metadata ? [{ type: "Terminating", status: "True" }] : []] }
})
const widget = (revision, more = {}) => ({ apiVersion: "example.com/v1", kind: "Widget", spec: { size: 1 }, ...more,
  metadata: { name: "one", uid: "w", resourceVersion: `${revision}`, generation: 1, creationTimestamp } })
const deleting =
  { deletionTimestamp: "2026-03-02T10:00:01Z", finalizers: ["customresourcecleanup.apiextensions.k8s.io"] }
const marked = [definitions, "MODIFIED", definition(101, deleting)]
const removed = [definitions, "DELETED", definition(103, deleting)]

it.each([
  [[], [marked, [widgets, "DELETED", widget(102)], removed]],
  [["api-server.custom-objects-removed-first"], [marked, removed]],
  [["api-server.custom-object-pruned"], [[widgets, "MODIFIED", widget(101, { spec: { size: 1, other: 1 } })]]],
  [["api-server.custom-status-separate"], [[widgets, "MODIFIED", widget(101, { spec: {}, status: { size: 1 } })]]]
])("reports %j", async (expected, events) => {
  const lists = [[definitions, definition(10)], [widgets, widget(11)]].map(([resource, item]) =>
    [resource, "LIST", { metadata: { resourceVersion: "100" }, items: [item] }])
  const { violations } = await judged(scratch.write([{ recording: 1 },
    ...[...lists, ...events].map(([resource, type, object], i) => ({ at: timeAt(i), resource, type, object }))]))
  expect(violations.map((one) => one.split(" ")[0])).toEqual(expected)
})
