/** Formats the events of a counterexample. */
import type { EventValue } from "#model/cluster/scope.ts"

export const show = ({ type, ...fields }: EventValue): string => {
  const details = Object.entries(fields).map(([key, value]) => `${key} ${brief(value)}`)
  return details.length === 0 ? type : `${type} (${details.join(", ")})`
}
/** Abbreviates an object to its kind, name and resourceVersion. */
export const brief = (value: any): string => value?.metadata === undefined ? JSON.stringify(value) ?? "none"
  : `${value.kind} ${value.metadata.name} at ${value.metadata.resourceVersion}`
