/** What the well-known custom objects say about the Secret that they declare: whether it exists, and its keys. */
import type { ScriptObject } from "#model/events/steps.ts"
import { templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import { fieldOf } from "#harness/objects/demand.ts"

const textsAt = (object: unknown, path: string): ReadonlyArray<string> =>
  valuesAt(object, path).map(({ value }) => String(value))

const keysAt = (object: unknown, ...paths: ReadonlyArray<string>): ReadonlyArray<string> =>
  paths.flatMap((path) => valuesAt(object, path)).flatMap(({ value }) => Object.keys(Object(value)))

const hasAny = (object: unknown, ...paths: ReadonlyArray<string>): boolean =>
  paths.some((path) => valuesAt(object, path).length > 0)

const mounts = (workload: ScriptObject, { metadata }: ScriptObject): boolean =>
  workload.metadata.namespace === metadata.namespace &&
  textsAt(templateOf(workload)?.template, "spec.volumes.csi.volumeAttributes.secretProviderClass").includes(
    metadata.name
  )

/** Why the custom object's controller never creates the Secret. Undefined if it does. */
export const whyNotCreated = (custom: ScriptObject, all: ReadonlyArray<ScriptObject>): string | undefined => {
  switch (custom.kind) {
    case "ExternalSecret": {
      const policy = fieldOf(custom, "spec.target.creationPolicy")
      return policy === "Merge" || policy === "None" ? `its creationPolicy is ${policy}` : undefined
    }
    case "SecretProviderClass":
      return all.some((workload) => mounts(workload, custom)) ? undefined : "no pod mounts it"
    case "VaultStaticSecret":
    case "VaultDynamicSecret":
      return fieldOf(custom, "spec.destination.create") === true ? undefined : "spec.destination.create is not true"
    default:
      return undefined
  }
}

const listedKeys = (custom: ScriptObject, name: string): ReadonlyArray<string> => {
  const { kind, spec } = custom
  const items = (list: string, key: string): ReadonlyArray<unknown> =>
    valuesAt(spec, list).flatMap(({ value }) => (fieldOf(value, key) === name ? [value] : []))
  switch (kind) {
    case "SealedSecret":
      return keysAt(spec, "encryptedData", "template.data")
    case "ExternalSecret": {
      if (hasAny(spec, "target.template.templateFrom")) return []
      const templated = keysAt(spec, "target.template.data")
      if (templated.length > 0 && fieldOf(spec, "target.template.mergePolicy") !== "Merge") return templated
      return hasAny(spec, "dataFrom") ? [] : [...templated, ...textsAt(spec, "data.secretKey")]
    }
    case "Certificate":
      return hasAny(spec, "keystores", "additionalOutputFormats") ? [] : ["tls.crt", "tls.key", "ca.crt"]
    case "SecretProviderClass":
      return textsAt(items("secretObjects", "secretName"), "data.key")
    case "SopsSecret":
      return keysAt(items("secretTemplates", "name"), "data", "stringData")
    default:
      return []
  }
}

/** The keys of the Secret with this name. Undefined if only the custom object's source knows them. */
export const declaredKeys = (custom: ScriptObject, name: string): ReadonlyArray<string> | undefined => {
  const keys = listedKeys(custom, name)
  return keys.length === 0 ? undefined : keys
}
