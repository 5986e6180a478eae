/**
 * The type and validation of a stored Secret. Source: kubernetes apis/core/v1 {defaults,conversion}.go (stringData is
 * written over data); apis/core/validation ValidateSecret, ValidateSecretUpdate, v1.36.
 * Deviates: The error about an invalid Docker configuration does not have the words of Go's JSON parser. No property
 * sees this, because a trace has only the code and the reason of a rejection.
 */
import { type Causes, each, immutable, invalidValue, required, tooLong } from "#model/objects/causes.ts"
import { bytesOf, data_max_bytes, dataKey, immutableData } from "#model/objects/config-map.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"

export type GivenSecret = Schemas["io.k8s.api.core.v1.Secret"]
export type Secret = Replace<With<GivenSecret, "type">, {
  readonly apiVersion: "v1"
  readonly kind: "Secret"
  readonly metadata: NamespacedMeta
}>

export const guaranteedSecret: ReadonlyArray<string> = ["metadata.namespace", "type"]

const inBase64 = (text: string): string =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""))

export const defaultSecret = (given: Secret): Secret => {
  const { stringData, ...rest } = given
  const texts = Object.entries(stringData ?? {}).map(([name, text]) => [name, inBase64(text)])
  return { ...rest, type: given.type ?? "Opaque",
    ...(texts.length === 0 ? {} : { data: { ...given.data, ...Object.fromEntries(texts) } }) }
}

/** The data keys that each type of Secret requires. */
const demanded: Readonly<Record<string, ReadonlyArray<string>>> = {
  "kubernetes.io/dockercfg": [".dockercfg"], "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
  "kubernetes.io/ssh-auth": ["ssh-privatekey"], "kubernetes.io/tls": ["tls.crt", "tls.key"]
}
export const tokenType = "kubernetes.io/service-account-token"
export const accountNameKey = "kubernetes.io/service-account.name"
export const accountUidKey = "kubernetes.io/service-account.uid"

/** Go decodes it into a map, which also takes `null`. */
const isDockerConfiguration = (base64: string): boolean => {
  try {
    const value: unknown = JSON.parse(atob(base64))
    return typeof value === "object" && !Array.isArray(value)
  } catch {
    return false
  }
}

const validateType = ({ data = {}, metadata: { annotations = {} }, type }: Secret): Causes => {
  if (type === tokenType) {
    return (annotations[accountNameKey] ?? "") === "" ? [required(`metadata.annotations[${accountNameKey}]`)] : []
  }
  const lacks = (name: string): boolean => !Object.hasOwn(data, name) || (name === "ssh-privatekey" && !data[name])
  const missing = type !== "kubernetes.io/basic-auth" ? (ownValue(demanded, type) ?? []).filter(lacks)
    : ["username", "password"].every(lacks) ? ["username", "password"] : []
  const malformed = (ownValue(demanded, type) ?? [])
    .filter((name) => name.startsWith(".docker") && !lacks(name) && !isDockerConfiguration(data[name]!))
  return [
    ...missing.map((name) => required(`data[${name}]`)),
    ...malformed.map((name) => invalidValue(`data[${name}]`, "<secret contents redacted>", "must be a JSON object"))
  ]
}

export const validateSecret = (secret: Secret): Causes => {
  const { data = {}, metadata } = secret
  const bytes = Object.values(data).reduce((sum, text) => sum + bytesOf(text), 0)
  return [
    ...validateMeta(metadata, true, dnsSubdomain, true),
    ...Object.keys(data).flatMap((name) => each(`data[${name}]`, name, dataKey(name))),
    ...(bytes > data_max_bytes ? [tooLong("data", data_max_bytes)] : []),
    ...validateType(secret)
  ]
}

export const validateSecretUpdate = (next: Secret, existing: Secret): Causes => [
  ...validateMetaUpdate(next.metadata, existing.metadata),
  ...(next.type === existing.type ? [] : [invalidValue("type", next.type, immutable)]),
  ...immutableData(next, existing, ["data"]), ...validateSecret(next)
]
