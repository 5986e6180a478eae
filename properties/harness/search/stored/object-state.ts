/** The state of an object without its names, times and sizes. Two objects in the same state mostly go on alike. */
import type { ApiObject } from "#model/kinds.ts"
import { isRecord } from "#model/objects/record.ts"

const isEnumValue = /^[A-Z][A-Za-z]*$/
const count_max = 3

const classOf = (value: unknown): string => {
  if (typeof value === "number") return String(Math.min(count_max, value))
  if (typeof value === "string") return isEnumValue.test(value) ? value : ""
  if (Array.isArray(value)) return `[${[...new Set(value.map(classOf))].join()}]`
  if (!isRecord(value)) return String(value)
  let text = ""
  for (const key in value) text += `${key}:${classOf(value[key])},`
  return `{${text}}`
}

export const stateOf = (object: ApiObject): string => {
  const { deletionTimestamp, finalizers = [], ownerReferences = [] } = object.metadata
  const { endpoints, spec, status } = object as { endpoints?: unknown; spec?: unknown; status?: unknown }
  const { nodeName, paused, replicas, suspend, taints, unschedulable } = isRecord(spec)
    ? spec
    : ({} as Record<string, unknown>)
  const life = [deletionTimestamp !== undefined, finalizers.length, ownerReferences[0]?.kind]
  return classOf({
    kind: object.kind,
    life: { ...life },
    nodeName,
    paused,
    replicas,
    suspend,
    taints,
    unschedulable,
    endpoints,
    status
  })
}
