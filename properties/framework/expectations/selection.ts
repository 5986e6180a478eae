/** Selects the objects of an expectation or a step, and describes them in messages. */
import type { Selection } from "#model/events/expectation.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Expression } from "#properties/framework/expectations/cel.ts"
import { isReady } from "#properties/framework/expectations/functions.ts"
import { readsOf, type ReadValue } from "#properties/framework/expectations/read-values.ts"
import { isSecret, withoutValues } from "#properties/framework/expectations/secrets.ts"

/** A kind may be qualified with its group, as in "Service.serving.knative.dev". */
export const isOfKind = (kind: string, object: ApiObject): boolean =>
  object.kind === kind || (kind.includes(".") && `${object.kind}.${object.apiVersion?.split("/")[0]}` === kind)

export const isSelected = ({ kind, labels = {}, name, namespace }: Selection, object: ApiObject): boolean =>
  isOfKind(kind, object) && (name ?? object.metadata.name) === object.metadata.name &&
  (namespace ?? object.metadata.namespace) === object.metadata.namespace &&
  Object.entries(labels).every(([key, value]) => object.metadata.labels?.[key] === value)

export const selectionText = ({ kind, labels = {}, name, namespace }: Selection): string => [kind, name,
  Object.entries(labels).map((pair) => pair.join("=")).join(","), namespace && `in ${namespace}`]
  .filter(Boolean).join(" ")

const readiness = (object: ApiObject): string =>
  object.metadata.deletionTimestamp !== undefined ? "terminating" : isReady(object as object) ? "ready" : "not ready"

const values_max = 8
const valueLength_max = 120

const pathText = ({ path }: ReadValue): string => path.map((key, i) =>
  typeof key === "string" && /^\w+$/.test(key) ? `${i === 0 ? "" : "."}${key}` : `[${JSON.stringify(key)}]`).join("")

const valueText = (read: ReadValue, object: ApiObject): string => {
  const shown = isSecret(object) ? withoutValues(read.value, `/${read.path.join("/")}`) : read.value
  const text = JSON.stringify(shown) ?? "absent"
  return `${pathText(read)} is ${text.length > valueLength_max ? `${text.slice(0, valueLength_max)}…` : text}`
}

/** The values of the fields that the expression reads. */
const valuesOf = ({ ast }: Expression, object: ApiObject): ReadonlyArray<string> => {
  const { calls, values } = readsOf(ast, object)
  const texts = [...new Set(values.map((read) => valueText(read, object)))]
  const more = texts.length > values_max ? [`and ${texts.length - values_max} more`] : []
  return [...calls.has("ready") ? [readiness(object)] : [], ...texts.slice(0, values_max), ...more]
}

/** What the expression found in its one object, or in the set. */
export const foundText = (expression: Expression, objects: ReadonlyArray<ApiObject>): string =>
  !expression.isOverSet ? valuesOf(expression, objects[0]!).join(", ") : `${objects.length} selected` +
    objects.slice(0, 10).map((one) => `; ${[one.metadata.name, ...valuesOf(expression, one)].join(", ")}`).join("")

/** The error of an evaluation, with the fields that the expression reads. */
export const errorText = (error: unknown, expression: Expression, objects: ReadonlyArray<ApiObject>): string => {
  const found = foundText(expression, objects)
  return (error as Error).message + (found === "" ? "" : ` (${found})`)
}
