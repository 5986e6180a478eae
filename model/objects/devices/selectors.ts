/** The CEL expressions that select devices. Source: dynamic-resource-allocation/cel/compile.go, v1.36. */
import { type Causes, invalidValue, required, tooMany } from "#model/objects/causes.ts"
import { claimItems_max } from "#model/limits/devices.ts"
import { compile, type Environment, type Program } from "#model/objects/cel.ts"
import { CostExceeded } from "#model/objects/cel/cost.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import { parseQuantity } from "#model/objects/cel/quantities.ts"
import { parseSemver } from "#model/objects/cel/semvers.ts"
import { bool, dyn, mapOf, mayBe, objectOf, string } from "#model/objects/cel/static-types.ts"
import { CelError } from "#model/objects/cel/values.ts"
import type { Device, DeviceSelector } from "#model/objects/devices.ts"
import { eachItem } from "#model/objects/field-rules.ts"
import { ownValue } from "#model/objects/own.ts"

export type Attribute = NonNullable<Device["attributes"]>[string]

const environment: Environment = {
  extension: "bind",
  variables: {
    device: objectOf({
      driver: string,
      allowMultipleAllocations: bool,
      attributes: mapOf(string, mapOf(string, dyn)),
      capacity: mapOf(string, mapOf(string, { name: "quantity" }))
    })
  }
}

const programs = new WeakMap<DeviceSelector, Program | string>()

/** Returns the reason if the expression is invalid. */
const programOf = (selector: DeviceSelector): Program | string => {
  if (!programs.has(selector)) programs.set(selector, compile(selector.cel?.expression ?? "", environment))
  return programs.get(selector)!
}

/** An unknown domain is empty, so that an expression can test for an attribute of another driver. */
class Domains extends Map<string, Map<string, unknown>> {
  override get(domain: string): Map<string, unknown> {
    return super.get(domain) ?? new Map()
  }
}

/** A name without a domain has that of the driver. */
const byDomain = <Value>(
  driver: string,
  values: Readonly<Record<string, Value>> = {},
  convert: (value: Value) => unknown
): Domains => {
  const domains = new Domains()
  for (const [qualified, value] of Object.entries(values)) {
    const [name, domain = driver] = qualified.split("/").toReversed()
    domains.set(domain, domains.get(domain).set(name!, convert(value)))
  }
  return domains
}

const celValueOf = (attribute: Attribute): unknown =>
  attribute.version === undefined
    ? fromJson(attribute.int ?? attribute.bool ?? attribute.string)
    : parseSemver(attribute.version)

const variableOf = (driver: string, device: Device): ReadonlyMap<string, unknown> =>
  new Map<string, unknown>([
    ["driver", driver],
    ["allowMultipleAllocations", device.allowMultipleAllocations === true],
    ["attributes", byDomain(driver, device.attributes, celValueOf)],
    ["capacity", byDomain(driver, device.capacity, ({ value }) => parseQuantity(String(value)))]
  ])

/** Evaluates the selectors in order, until one is false. A string is the error of an expression. */
export const evaluateSelectors = (
  selectors: ReadonlyArray<DeviceSelector>,
  driver: string,
  device: Device
): boolean | string => {
  try {
    const variables = { device: variableOf(driver, device) }
    for (const selector of selectors) {
      const program = programOf(selector)
      if (typeof program === "string") return program
      const result = program.run(variables)
      if (result !== true) return result === false ? false : "the result is not a bool"
    }
    return true
  } catch (error) {
    if (error instanceof CelError || error instanceof CostExceeded) return error.message
    throw error
  }
}

/** The attribute with the name "DOMAIN/NAME". */
export const attributeOf = (driver: string, { attributes }: Device, qualified: string): Attribute | undefined => {
  const [domain, name = ""] = qualified.split("/")
  return ownValue(attributes, qualified) ?? (domain === driver ? ownValue(attributes, name) : undefined)
}

const validateSelector = (selector: DeviceSelector, field: string): Causes => {
  if (selector.cel === undefined) return [required(`${field}.cel`)]
  const program = programOf(selector)
  if (typeof program !== "string" && mayBe(program.type, "bool")) return []
  const detail =
    typeof program === "string"
      ? `compilation failed: ${program}`
      : `must evaluate to bool or the unknown type, not ${program.type.name}`
  return [invalidValue(`${field}.cel.expression`, selector.cel.expression, detail)]
}

export const validateSelectors = (selectors: ReadonlyArray<DeviceSelector> = [], field: string): Causes =>
  selectors.length > claimItems_max
    ? [tooMany(field, selectors.length, claimItems_max)]
    : eachItem(selectors, field, validateSelector)
