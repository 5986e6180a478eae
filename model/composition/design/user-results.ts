/** Refuses a result of a user's function that JavaScript would silently take for another one. */
import type { AnyStateMachine, AnyStateNode } from "xstate"

const isPromise = (value: unknown): boolean => typeof (value as PromiseLike<unknown>)?.then === "function"

export const valueText = (value: unknown): string => {
  if (Array.isArray(value)) return "an array"
  if (isPromise(value)) return "a promise"
  if (typeof value === "function") return "a function"
  if (typeof value === "object" && value !== null) return "an object"
  return typeof value === "string" ? JSON.stringify(value) : String(value)
}

/** `source` names the function. */
export const wrongResult = (source: string, value: unknown, expected: string): TypeError =>
  new TypeError(`${source} returned ${valueText(value)}; expected ${expected}`)

/** An optional field gives undefined for false. */
export const booleanFrom = (source: string, value: unknown): boolean => {
  if (typeof value === "boolean" || value === undefined) return value === true
  throw wrongResult(source, value, "true or false")
}

const checkedGuards = new WeakSet<object>()

/** XState takes any truthy value for true, and so does this. An array or a promise would always be true. */
const checkedGuard = (guard: unknown, source: string): unknown => {
  // The results of and, or, not and stateIn have a field `check`.
  if (typeof guard !== "function" || "check" in guard || checkedGuards.has(guard)) return guard
  const checked = (...given: ReadonlyArray<unknown>): unknown => {
    const result: unknown = guard(...given)
    if (Array.isArray(result) || isPromise(result)) throw wrongResult(source, result, "true or false")
    return result
  }
  checkedGuards.add(checked)
  return checked
}

const checkInlineGuards = (node: AnyStateNode): void => {
  for (const candidate of [...[...node.transitions.values()].flat(), ...(node.always ?? [])]) {
    Object.assign(candidate, { guard: checkedGuard(candidate.guard, `a guard of the state ${node.key}`) })
  }
  Object.values(node.states).forEach(checkInlineGuards)
}

/** Makes the chart's guards throw for a result of the wrong type. */
export const checkGuardResults = (chart: AnyStateMachine): void => {
  const guards = chart.implementations.guards as Record<string, unknown>
  for (const [name, guard] of Object.entries(guards)) guards[name] = checkedGuard(guard, `the guard ${name}`)
  checkInlineGuards(chart.root)
}
