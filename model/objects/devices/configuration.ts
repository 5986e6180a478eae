/**
 * The validation that several kinds for devices share: configurations and the names of attributes.
 * Source: pkg/apis/resource/validation/validation.go, v1.36.
 */
import { attributeName_max, claimItems_max, parameters_max_bytes } from "#model/limits/devices.ts"
import { type Causes, required, tooLong, tooMany } from "#model/objects/causes.ts"
import { eachItem, invalidIf } from "#model/objects/field-rules.ts"
import { validateDriverName } from "#model/objects/volume/sources.ts"

interface Configuration {
  readonly opaque?: { readonly driver: string; readonly parameters?: unknown }
}

export const atMost = (most: number, list: ReadonlyArray<unknown>, field: string): Causes =>
  list.length > most ? [tooMany(field, list.length, most)] : []

const validateParameters = (parameters: unknown, field: string): Causes => {
  if (parameters === undefined || parameters === null) return [required(field)]
  const { length } = new TextEncoder().encode(JSON.stringify(parameters))
  if (length > parameters_max_bytes) return [tooLong(field, parameters_max_bytes)]
  const isObject = typeof parameters === "object" && !Array.isArray(parameters)
  return invalidIf(!isObject, field, "<value omitted>", "must be a valid JSON object")
}

export const validateConfigurations = (list: ReadonlyArray<Configuration> | undefined, field: string): Causes => [
  ...atMost(claimItems_max, list ?? [], field),
  ...eachItem(list, field, ({ opaque }, at) => {
    if (opaque === undefined) return [required(`${at}.opaque`)]
    return [
      ...validateDriverName(`${at}.opaque.driver`, opaque.driver),
      ...validateParameters(opaque.parameters, `${at}.opaque.parameters`)
    ]
  })
]

const identifierRule =
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters " +
  "or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')"

const validateIdentifier = (name: string, field: string): Causes => [
  ...(name.length > attributeName_max ? [tooLong(field, attributeName_max)] : []),
  ...invalidIf(!/^[A-Za-z_]\w*$/.test(name), field, name, identifierRule)
]

/** The name of an attribute or a capacity, with or without a domain. */
export const validateQualifiedName = (qualified: string, field: string): Causes => {
  const [domain = "", name, ...more] = qualified.split("/")
  if (name === undefined) return validateIdentifier(qualified, field)
  if (more.length > 0) return []
  return [
    ...(domain === "" ? invalidIf(true, field, "", "the domain must not be empty") : validateDriverName(field, domain)),
    ...(name === "" ? invalidIf(true, field, "", "the name must not be empty") : validateIdentifier(name, field))
  ]
}
