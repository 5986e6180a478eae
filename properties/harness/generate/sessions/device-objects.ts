/** The objects of Dynamic Resource Allocation from which sessions and cases are written. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { create, type Fields, named } from "#harness/generate/sessions/steps.ts"

export const gpuDriver = "gpu.plimsoll.test"

/** The CEL expression for an attribute in the driver's domain. */
export const attribute = (name: string): string => `device.attributes["${gpuDriver}"].${name}`
export const hasMemory = (amount: string): string =>
  `device.capacity["${gpuDriver}"].memory.compareTo(quantity("${amount}")) >= 0`

export const selecting = (...expressions: ReadonlyArray<string>): Fields => ({
  selectors: expressions.map((expression) => ({ cel: { expression } }))
})

export const createDeviceClass = (name: string, expression = `device.driver == "${gpuDriver}"`): SessionStep =>
  create("deviceclasses", named(name, { spec: selecting(expression) }))

export const createDeviceClaim = (name: string, devices: Fields, metadata: Fields = {}): SessionStep =>
  create("resourceclaims", named(name, { spec: { devices } }, metadata))

export const createClaimTemplate = (name: string, devices: Fields, metadata: Fields = {}): SessionStep =>
  create("resourceclaimtemplates", named(name, { spec: { metadata, spec: { devices } } }))

/** These are fields of a pod's spec. Each entry has the name of the object that it refers to. */
export const withClaims = (...names: ReadonlyArray<string>): Fields => ({
  resourceClaims: names.map((name) => ({ name, resourceClaimName: name }))
})
export const withTemplates = (...names: ReadonlyArray<string>): Fields => ({
  resourceClaims: names.map((name) => ({ name, resourceClaimTemplateName: name }))
})
