import { expect, it } from "vitest"
import { Requests } from "#harness/modes/controller/trials/checks/requests.ts"
import { intentOf } from "#harness/modes/controller/trials/intent.ts"
import { StateTracker } from "#harness/modes/controller/trials/state.ts"

const cluster = { committed: () => new Map(), clock: { now_ms: () => 0 } }
const child = { metadata: { name: "a" }, spec: { secretRef: {}, metrics: [{ type: "Pods", name: "" }] } }

it.each([
  ["spec.metrics[0].pods", { autoscaling: { metrics: [{ type: "Pods" }] } }, "operator.validates-spec"],
  ["spec.metrics[0].pods", { autoscaling: { enabled: true } }, "operator.requests-valid"],
  ["spec.secretRef.name", { sourceSecretRef: {} }, "operator.validates-spec"],
  ["spec.secretRef.name", { resources: {} }, "operator.requests-valid"]
])("a child without %s, for the spec %j, gives %s", (field, spec, id) => {
  const requests = new Requests(cluster, new StateTracker([]), () => false)
  const request = { verb: "create", resource: "gadgets.example.com", namespace: "default", object: child }
  const causes = [{ reason: "FieldValueRequired", field, message: "Required value" }]
  const status = { status: "Failure", code: 422, message: "invalid", details: { causes } }
  for (let attempt = 0; attempt < 3; attempt++) requests.onResult(request, { type: "status", status })
  const intent = intentOf([{ apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a" }, spec }])
  expect(requests.violations({ intent, touched: [], changed_ms: 0 })).toMatchObject([{ id }])
})

it.each([
  ["made-up", []],
  ["own", ["operator.requests-valid"]]
])("a status that is refused for the %s id gives %j", (id, ids) => {
  const requests = new Requests(cluster, new StateTracker([]), (text) => text.includes("made-up"))
  const request = { verb: "update", resource: "gadgets.example.com", namespace: "default", object: child }
  const status = { status: "Failure", code: 422, message: `status.id: Invalid value: "${id}"` }
  for (let attempt = 0; attempt < 3; attempt++) requests.onResult(request, { type: "status", status })
  const violations = requests.violations({ intent: new Map(), touched: [], changed_ms: 0 })
  expect([violations.map((violation) => violation.id), requests.hasRefusedMadeUpId]).toEqual([ids, id === "made-up"])
})
