/** Finds the Secrets, ConfigMaps and other objects that a spec names, by the names of its fields, and makes them up. */
import { createHash } from "node:crypto"
import { certifyFromSeed, type KeyPair } from "#impl/http/certificates.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import { isRecord } from "#model/objects/record.ts"
import { contentOf } from "#harness/modes/controller/trials/intent.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

/** No object with this name is made up. */
export const absentName = "absent"

interface Reference {
  readonly kind: string
  readonly metadata: ScriptObject["metadata"]
  readonly keys: ReadonlyArray<string>
}

const kindsByName: ReadonlyArray<readonly [RegExp, string]> = [
  [/secret(Key)?s?(Ref|Reference|Selector)?s?(\.?Name)?s?$/i, "Secret"],
  [/configMap(Key)?s?(Ref|Reference|Selector)?s?(\.?Name)?s?$/i, "ConfigMap"],
  [/serviceAccount(Ref)?(\.?Name)?$/i, "ServiceAccount"],
  [/namespaces?$/i, "Namespace"]
]
/** Such a field names what the controller creates. */
const output = /target|output|write|generate|destination/i
const objectName = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/

const keyPairOf = (name: string): KeyPair => certifyFromSeed({ name }, createHash("sha256").update(name).digest())

export const exampleCertificate = (name: string): string => keyPairOf(name).cert

function* referencesBelow(value: unknown, path: string, namespace: string): Iterable<Reference> {
  if (Array.isArray(value)) for (const item of value) yield* referencesBelow(item, path, namespace)
  if (!isRecord(value)) return
  const keys = Object.entries(value).flatMap(([key, text]) =>
    /key$/i.test(key) && typeof text === "string" ? text : []
  )
  const own = typeof value["namespace"] === "string" ? value["namespace"] : namespace
  for (const [key, inner] of Object.entries(value)) {
    const name = key === "name" ? `${path.split(".").at(-1)}.name` : key
    const kind = kindsByName.find(([pattern]) => pattern.test(name))?.[1]
    for (const text of [inner].flat()) {
      if (kind === undefined || typeof text !== "string" || !objectName.test(text) || text === absentName) continue
      if (kind === "Namespace") yield { kind, metadata: { name: text }, keys }
      else if (!output.test(`${path}.${key}`)) yield { kind, metadata: { name: text, namespace: own }, keys }
    }
    yield* referencesBelow(inner, `${path}.${key}`, namespace)
  }
}

const dataFor = (key: string, name: string): string => {
  if (key === "tls.key") return keyPairOf(name).key
  return /\.(crt|pem)$|^ca\b|cert/i.test(key) ? exampleCertificate(name) : `example-${key}`
}

const usualKeys: Readonly<Record<string, ReadonlyArray<string>>> = {
  Secret: ["password", "username", "token", "tls.crt", "tls.key", "ca.crt"],
  ConfigMap: ["config", "ca.crt"]
}

export const madeUp = (references: ReadonlyArray<Reference>): ScriptObject => {
  const { kind, metadata } = references[0]!
  const object = { apiVersion: "v1", kind, metadata }
  if (usualKeys[kind] === undefined) return object
  const keys = [...references.flatMap((reference) => reference.keys), ...usualKeys[kind]].filter((key) =>
    /^[\w.-]+$/.test(key)
  )
  const encoded = kind === "Secret" ? btoa : String
  return { ...object, data: Object.fromEntries(keys.map((key) => [key, encoded(dataFor(key, metadata.name))])) }
}

/** An object for each reference in the spec. `namespace` is for an object that has none. */
export const referencedBy = (object: ScriptObject, namespace: string): ReadonlyArray<ScriptObject> => {
  const references = [...referencesBelow(contentOf(object), "", object.metadata.namespace ?? namespace)]
  return [...Map.groupBy(references, subjectOf).values()].map(madeUp)
}

const changedText = (text: string, key: string): string => {
  if (text.includes("BEGIN CERTIFICATE")) return exampleCertificate("changed")
  if (/\.(ya?ml|conf|toml|ini|properties)$/.test(key)) return `${text}\n# changed\n`
  return /^\d+$/.test(text) ? String(Number(text) + 1) : /^\s*[[{]/.test(text) ? `${text} ` : `${text}2`
}

/** A Secret or ConfigMap in which every value has changed, apart from a certificate with its key. */
export const withChangedData = (object: ScriptObject): ScriptObject | undefined => {
  const field = isRecord(object["stringData"]) ? "stringData" : "data"
  const data = object[field]
  if (!isRecord(data) || object["immutable"] === true) return undefined
  const encoding = object.kind === "Secret" && field === "data" ? "base64" : "utf8"
  const changed = Object.entries(data).map(([key, value]) => {
    const text = Buffer.from(String(value), encoding).toString()
    return [key, key.startsWith("tls.") ? value : Buffer.from(changedText(text, key)).toString(encoding)]
  })
  return { ...object, [field]: Object.fromEntries(changed) }
}
