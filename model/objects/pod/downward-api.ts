/**
 * Validates references to a pod's own fields and resources. Source: validateObjectFieldSelector and
 * validateContainerResourceFieldSelector in apis/core/validation; ConvertDownwardAPIFieldLabel, v1.36.
 */
import { type Causes, each, invalidValue, oneOf, required } from "#model/objects/causes.ts"
import { invalidIf, requiredChoice } from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { qualifiedName } from "#model/objects/names.ts"

const identity = ["metadata.name", "metadata.namespace", "metadata.uid"]
export const volumeFields = ["metadata.annotations", "metadata.labels", ...identity]
export const environmentFields = [
  ...identity,
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
  "status.podIP",
  "status.podIPs"
]
const knownFields = [...volumeFields, ...environmentFields, "spec.restartPolicy", "spec.schedulerName", "status.phase"]

export const validateFieldSelector = (
  { apiVersion = "v1", fieldPath }: Schemas["io.k8s.api.core.v1.ObjectFieldSelector"],
  field: string,
  supported: ReadonlyArray<string>
): Causes => {
  const at = `${field}.fieldPath`
  const inconvertible = (why: string): Causes => [invalidValue(at, fieldPath, `error converting fieldPath: ${why}`)]
  if (fieldPath === "") return [required(at)]
  if (apiVersion !== "v1") return inconvertible(`unsupported pod version: ${apiVersion}`)
  const [, map, key = ""] = /^(.+?)\['(.*)'\]$/.exec(fieldPath) ?? []
  if (map === "metadata.labels") return each(field, key, qualifiedName(key))
  if (map === "metadata.annotations") return each(field, key.toLowerCase(), qualifiedName(key.toLowerCase()))
  if (map !== undefined) return inconvertible(`field label does not support subscript: ${fieldPath}`)
  const path = fieldPath === "spec.host" ? "spec.nodeName" : fieldPath
  return knownFields.includes(path) ? oneOf(at, path, supported) : inconvertible(`field label not supported: ${path}`)
}

const resources = ["limits", "requests"].flatMap((part) =>
  ["cpu", "ephemeral-storage", "memory"].map((name) => `${part}.${name}`)
)
const byteDivisors = ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"]

export const validateResourceSelector = (
  { divisor = "0", resource }: Schemas["io.k8s.api.core.v1.ResourceFieldSelector"],
  field: string
): Causes => {
  const isHugePages = /^(limits|requests)\.hugepages-/.test(resource)
  if (!isHugePages && !resources.includes(resource)) return requiredChoice(`${field}.resource`, resource, resources)
  const name = isHugePages ? "hugepages" : resource.split(".")[1]!.replace("ephemeral-", "local ephemeral ")
  const divisors = name === "cpu" ? ["1m", "1"] : byteDivisors
  return invalidIf(
    divisor !== "0" && !divisors.includes(`${divisor}`),
    `${field}.divisor`,
    resource,
    `only divisor's values ${divisors.join(name === "cpu" ? " and " : ", ")} are supported with the ${name} resource`
  )
}
