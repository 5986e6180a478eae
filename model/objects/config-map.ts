/**
 * The type and validation of a stored ConfigMap. Source: kubernetes apis/core/validation ValidateConfigMap,
 * ValidateConfigMapUpdate, v1.36.
 */
import { type Causes, each, forbidden, invalidValue, tooLong } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { NamespacedMeta, Replace, Schemas } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenConfigMap = Schemas["io.k8s.api.core.v1.ConfigMap"]
export type ConfigMap = Replace<GivenConfigMap, {
  readonly apiVersion: "v1"
  readonly kind: "ConfigMap"
  readonly metadata: NamespacedMeta
}>
type Texts = Readonly<Record<string, string>>

export const guaranteedConfigMap: ReadonlyArray<string> = ["metadata.namespace"]

/** For ConfigMaps and Secrets. Source: MaxSecretSize. */
export const data_max_bytes = 1024 * 1024
const key = "[-._a-zA-Z0-9]+"
const keyPattern = new RegExp(`^${key}$`)
/** Validates a data key, which becomes a file name. */
export const dataKey = (name: string): ReadonlyArray<string> => [
  ...(name.length > 253 ? ["must be no more than 253 characters"] : []),
  ...(keyPattern.test(name) ? name === "." ? ["must not be '.'"] : name === ".." ? ["must not be '..'"]
    : name.startsWith("..") ? ["must not start with '..'"] : []
    : ["a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  "
      + `or 'key-name', regex used for validation is '${key}')`])
]
/** The decoded length of a base64 string. */
export const bytesOf = (text: string): number => text.length * 3 / 4 - (/=*$/.exec(text)?.[0].length ?? 0)

export const validateConfigMap = ({ binaryData = {}, data = {}, metadata }: ConfigMap): Causes => {
  const bytes = Object.values(data).reduce((sum, text) => sum + text.length, 0)
    + Object.values(binaryData).reduce((sum, text) => sum + bytesOf(text), 0)
  return [
    ...validateMeta(metadata, true, dnsSubdomain, true),
    ...Object.keys(data).flatMap((name) => [
      ...each(`data[${name}]`, name, dataKey(name)),
      ...(Object.hasOwn(binaryData, name) ? [invalidValue(`data[${name}]`, name, "duplicate of key present in "
        + "binaryData")] : [])
    ]),
    ...Object.keys(binaryData).flatMap((name) => each(`binaryData[${name}]`, name, dataKey(name))),
    ...(bytes > data_max_bytes ? [tooLong("[]", data_max_bytes)] : [])
  ]
}

/** Rejects changes to an immutable ConfigMap or Secret. */
export const immutableData = (next: object, existing: object, fields: ReadonlyArray<string>): Causes => {
  const [now, before] = [next, existing] as ReadonlyArray<Readonly<Record<string, boolean | Texts | undefined>>>
  if (before!["immutable"] !== true) return []
  const changed = fields.filter((field) => !equal(now![field] ?? {}, before![field] ?? {}))
  return [...(now!["immutable"] === true ? [] : ["immutable"]), ...changed]
    .map((field) => forbidden(field, "field is immutable when `immutable` is set"))
}

export const validateConfigMapUpdate = (next: ConfigMap, existing: ConfigMap): Causes => [
  ...validateMetaUpdate(next.metadata, existing.metadata), ...immutableData(next, existing, ["data", "binaryData"]),
  ...validateConfigMap(next)
]
