/** Limits the work of one evaluation of a CEL expression. It counts operations, so every machine gives one result. */
import { type List, Typed } from "#model/objects/cel/values.ts"

/** Kubernetes allows 1,000,000 for a rule about one object; an expectation may compare all pairs of a set. */
export const celCost_max = 3_000_000
const elementsPerOperation = 10
/** A loop goes on after an error, and an exception takes far longer than an operation. */
export const errorCost = 100

export class CostExceeded extends Error {
  constructor() {
    super(`the expression exceeds the cost limit of ${celCost_max.toLocaleString("en-US")} operations`)
  }
}

const sizes = new WeakMap<object, number>()

/** The characters and elements of a value, at any depth. */
const sizeOf = (value: unknown): number => {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length
  if (value instanceof Typed) return sizeOf(value.value)
  if (!Array.isArray(value) && !(value instanceof Map)) return 0
  if (!sizes.has(value))
    sizes.set(
      value,
      [...value.values()].reduce((sum, item) => sum + 1 + sizeOf(item), 0)
    )
  return sizes.get(value)!
}

export const traversalCost = (value: unknown): number => sizeOf(value) / elementsPerOperation

/** These do not traverse a list or a map that they receive. */
const shallow: ReadonlySet<string> = new Set([
  "condition",
  "dyn",
  "optional.of",
  "ready",
  "size",
  "type",
  ".first",
  ".hasValue",
  ".last",
  ".size",
  ".value"
])
/** These may use their last argument once for each element of their first. */
const quadratic: ReadonlySet<string> = new Set([".distinct", "sets.contains", "sets.equivalent", "sets.intersects"])

export const callCost = (name: string, args: List): number => {
  const [first, second, third] = args
  if (name === "lists.range" && typeof first === "bigint") return Math.max(0, Number(first))
  if (shallow.has(name) && typeof first !== "string") return 0
  if (name === "_in_" && second instanceof Map) return 0
  const linear = args.reduce<number>((sum, arg) => sum + traversalCost(arg), 0)
  const length = typeof first === "string" || Array.isArray(first) ? first.length : 0
  if (name === ".replace" || name === ".join") return linear + length * traversalCost(third ?? second)
  return quadratic.has(name) ? linear + length * traversalCost(args.at(-1)) : linear
}
