/** Finds the fields that kube-apiserver never leaves out of a stored object, and those that it never sets to null. */
import { isResource, kinds } from "#model/kinds.ts"
import { guaranteedPodSpec } from "#model/objects/pod.ts"
import { resolved, type Schema } from "#model/objects/zero-values.ts"
import { kindOf } from "#model/observed.ts"

type Fields = Readonly<Record<string, unknown>>

/**
 * Go writes these as null when they are empty, and timestamps too.
 * Source: the lists and pointers without omitempty in k8s.io/api, v1.36.
 */
const nullable: ReadonlySet<string> = new Set([
  "apiGroup",
  "currentMetrics",
  "default",
  "drivers",
  "limits",
  "names",
  "nodeSelectorTerms",
  "requests",
  "rules",
  "secretNamespace",
  "service",
  "sources",
  "topologyKeys"
])
/** The same by path, where other fields have the name too. */
const nullablePaths: ReadonlySet<string> = new Set(["endpoints", "ports", "status.devices[].conditions"])
/** Kubernetes 1.34 writes this empty list of a ResourceSlice as null, and later releases omit it. */
const formerlyNullPath = "spec.devices"

const mayBeNull = (name: string, path: string, field: Schema): boolean => {
  const { format, properties, type } = resolved(field) as Schema & { readonly format?: string }
  if (format === "date-time" || nullablePaths.has(path)) return true
  return nullable.has(name) && (type !== "object" || properties !== undefined)
}

/** Go reads null as an absent field. Returns the same value if it has no such null, and adds the paths to `found`. */
export const withoutNulls = (value: unknown, schema: Schema, path: string, found: Set<string>): unknown => {
  if (typeof value !== "object" || value === null) return value
  const { additionalProperties, items, properties } = resolved(schema) as Schema & { additionalProperties?: Schema }
  if (Array.isArray(value)) {
    if (value.includes(null)) found.add(`${path}[]`)
    const kept = value
      .filter((item) => item !== null)
      .map((item) => withoutNulls(item, items ?? {}, `${path}[]`, found))
    return value.every((item, index) => item === kept[index]) ? value : kept
  }
  let copy: Record<string, unknown> | undefined
  for (const name in value) {
    const inner = (value as Fields)[name]
    if (typeof inner !== "object") continue
    const field = properties !== undefined && Object.hasOwn(properties, name) ? properties[name] : additionalProperties
    if (field === undefined) continue
    const innerPath = `${path}${path && "."}${properties === undefined ? "*" : name}`
    const cleaned = withoutNulls(inner, field, innerPath, found)
    if (inner === null ? mayBeNull(name, innerPath, field) : cleaned === inner) continue
    copy ??= { ...value }
    if (inner === null) {
      if (innerPath !== formerlyNullPath) found.add(innerPath)
      delete copy[name]
    } else copy[name] = cleaned
  }
  return copy ?? value
}

/** Older versions of Kubernetes lack these, or no rule needs their value. */
const dispensable: ReadonlySet<string> = new Set([
  ...guaranteedPodSpec.flatMap((path) => [`spec.${path}`, `spec.template.spec.${path}`]),
  "preemptionPolicy",
  "spec.enableServiceLinks",
  "spec.manualSelector",
  "spec.podReplacementPolicy",
  "spec.sessionAffinity",
  "status.qosClass"
])

const essentialPaths = new Map<string, ReadonlyArray<ReadonlyArray<string>>>()

const essentialOf = (resource: string): ReadonlyArray<ReadonlyArray<string>> => {
  const known = essentialPaths.get(resource)
  if (known !== undefined) return known
  const paths = new Set(isResource(resource) ? kinds[resource].guaranteed : [])
  // Pods have a generation only since Kubernetes 1.33.
  if (resource === "pods") paths.delete("metadata.generation")
  else if ((kindOf(resource)?.generations ?? "given") !== "given") paths.add("metadata.generation")
  if (resource === "statefulsets") paths.add("spec.replicas").add("spec.podManagementPolicy")
  if (resource === "statefulsets" || resource === "daemonsets") paths.add("spec.updateStrategy.type")
  const split = [...paths].filter((path) => !dispensable.has(path)).map((path) => path.split("."))
  essentialPaths.set(resource, split)
  return split
}

const lacks = (value: unknown, path: ReadonlyArray<string>, index = 0): boolean => {
  const step = path[index]
  if (value === undefined || value === null) return value === undefined || !nullable.has(path[index - 1]!)
  if (step === undefined) return false
  if (!step.endsWith("[]")) return lacks((value as Fields)[step], path, index + 1)
  const items = (value as Fields)[step.slice(0, -2)]
  return Array.isArray(items) && items.some((item) => lacks(item, path, index + 1))
}

/** The paths of the fields that the rules need, and that the object lacks although it has its zero values. */
export const missingFields = (resource: string, object: object): ReadonlyArray<string> =>
  essentialOf(resource)
    .filter((path) => lacks(object, path))
    .map((path) => path.join("."))
