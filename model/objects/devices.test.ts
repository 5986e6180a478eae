import { expect, it } from "vitest"
import { defaultClaim, validateClaim } from "#model/objects/devices/claims.ts"
import { validateSlice } from "#model/objects/devices/slices.ts"

const fieldsOf = (causes) => causes.map(({ field }) => field.replace(/.*\./, "")).join()
const claimOf = (exactly = {}, rest = {}) => {
  const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu", ...exactly } }]
  return defaultClaim({ metadata: {}, spec: { devices: { requests, ...rest } }, status: {} })
}
const opaque = { driver: "a.b", parameters: {} }
const selecting = (expression) => claimOf({ selectors: [{ cel: { expression } }] })

it.each([
  ["", claimOf()],
  ["", selecting('device.capacity["a.b"].memory.isLessThan(quantity("1Gi"))')],
  ["expression", selecting("device.model == 1")],
  ["expression", selecting("device.driver")],
  ["count", claimOf({ count: -1 })],
  ["count", claimOf({ count: 1, allocationMode: "All" })],
  ["matchAttribute", claimOf({}, { constraints: [{ matchAttribute: "bus" }] })],
  ["requests[0]", claimOf({}, { constraints: [{ matchAttribute: "a.b/bus", requests: ["nic"] }] })],
  ["requests[1]", claimOf({}, { constraints: [{ matchAttribute: "a.b/bus", requests: ["gpu", "gpu"] }] })],
  ["matchAttribute", claimOf({}, { constraints: [{ matchAttribute: "a.b/pci-bus" }] })],
  ["", claimOf({}, { config: [{ requests: ["gpu"], opaque }] })],
  ["requests[0]", claimOf({}, { config: [{ requests: ["nic"], opaque }] })],
  ["opaque", claimOf({}, { config: [{}] })],
  ["parameters", claimOf({}, { config: [{ opaque: { ...opaque, parameters: [1] } }] })]
])("new claim %# has the invalid fields '%s'", (fields, claim) => {
  expect(fieldsOf(validateClaim(claim))).toBe(fields)
})

it("a claim is reserved only while it is allocated and live, and keeps its spec and its devices", () => {
  const reservedFor = [{ resource: "pods", name: "web", uid: "web" }]
  const allocated = (device, rest = {}) => {
    const results = [{ request: "gpu", driver: "a.b", pool: "a", device }]
    return { ...claimOf(), status: { allocation: { devices: { results } }, ...rest } }
  }
  const terminating = { ...allocated("d0"), metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }
  expect(validateClaim(allocated("d0", { reservedFor }), claimOf())).toEqual([])
  expect(fieldsOf(validateClaim({ ...claimOf(), status: { reservedFor } }, claimOf()))).toBe("reservedFor")
  expect(fieldsOf(validateClaim(allocated("d0", { reservedFor }), terminating))).toBe("reservedFor")
  expect(fieldsOf(validateClaim(allocated("d1"), allocated("d0")))).toBe("allocation")
  expect(fieldsOf(validateClaim(claimOf({ count: 2 }), claimOf()))).toBe("spec")
})

it.each([
  ["", {}],
  ["spec", { allNodes: true }],
  ["devices[1]", { devices: [{ name: "d0" }, { name: "d0" }] }],
  ["attributes[pci-bus]", { devices: [{ name: "d0", attributes: { "pci-bus": { int: 1 } } }] }],
  ["string", { devices: [{ name: "d0", attributes: { model: { string: "a".repeat(65) } } }] }],
  ["version", { devices: [{ name: "d0", attributes: { firmware: { version: "1.2" } } }] }]
])("slice %# has the invalid fields '%s'", (fields, rest) => {
  const spec = { driver: "a.b", nodeName: "a", pool: { name: "a", generation: 0, resourceSliceCount: 1 }, ...rest }
  expect(fieldsOf(validateSlice({ spec }))).toBe(fields)
})
