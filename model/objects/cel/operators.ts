/**
 * CEL's comparisons, arithmetic and conversions to numbers. Source: CEL's language definition, "Standard Definitions".
 */
import type { Functions } from "#model/objects/cel/library.ts"
import { compare, equals, fail, int, orderedTypes, Typed, typeNameOf, Uint } from "#model/objects/cel/values.ts"

/** The results of `compare` for which each operator is true. */
const orders = { "<": [-1], "<=": [-1, 0], ">": [1], ">=": [0, 1] }
const comparisons = Object.entries(orders).flatMap(([symbol, results]) =>
  ["int|uint|double", ...orderedTypes].map(
    (type) =>
      [`_${symbol}_(${type}, ${type}): bool`, (a: unknown, b: unknown) => results.includes(compare(a, b))] as const
  )
)

const onIntegers = (symbol: string, operation: (a: bigint, b: bigint) => bigint): Functions => ({
  [`_${symbol}_(int, int): int`]: (a: bigint, b: bigint) => int(operation(a, b)),
  [`_${symbol}_(uint, uint): uint`]: (a: Uint, b: Uint) => new Uint(operation(a.value, b.value))
})

export const notConvertible = (type: string): never => fail(`type conversion error from 'string' to '${type}'`)

const integerOf = (value: bigint | Uint | number | string, type: string): bigint => {
  if (typeof value === "string") return /^[+-]?0*\d{1,20}$/.test(value) ? BigInt(value) : notConvertible(type)
  if (typeof value === "number") return Number.isFinite(value) ? BigInt(Math.trunc(value)) : fail("integer overflow")
  return value instanceof Uint ? value.value : value
}

const parseDouble = (text: string): number => {
  if (/^[+-]?inf(inity)?$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity
  return /^(nan|[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?)$/i.test(text) ? Number(text) : notConvertible("double")
}

const parseBool = (text: string): boolean => {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true
  return /^(0|f|F|false|False|FALSE)$/.test(text) ? false : notConvertible("bool")
}

export const operators: Functions = {
  "_==_(dyn, dyn): bool": equals,
  "_!=_(dyn, dyn): bool": (a: unknown, b: unknown) => !equals(a, b),
  ...Object.fromEntries(comparisons),
  "!_(bool): bool": (value: boolean) => !value,
  "-_(int): int": (value: bigint) => int(-value),
  "-_(double): double": (value: number) => -value,
  ...onIntegers("+", (a, b) => a + b),
  ...onIntegers("-", (a, b) => a - b),
  ...onIntegers("*", (a, b) => a * b),
  ...onIntegers("/", (a, b) => (b === 0n ? fail("division by zero") : a / b)),
  ...onIntegers("%", (a, b) => (b === 0n ? fail("modulus by zero") : a % b)),
  "_+_(double, double): double": (a: number, b: number) => a + b,
  "_-_(double, double): double": (a: number, b: number) => a - b,
  "_*_(double, double): double": (a: number, b: number) => a * b,
  "_/_(double, double): double": (a: number, b: number) => a / b,

  "dyn(dyn): dyn": (value: unknown) => value,
  "type(dyn): type": (value: unknown) => new Typed("type", typeNameOf(value)),
  "bool(bool|string): bool": (value: boolean | string) => parseBool(String(value)),
  "int(int|uint|double|string): int": (value) => int(integerOf(value, "int")),
  "uint(int|uint|double|string): uint": (value) => new Uint(integerOf(value, "uint")),
  "double(int|double): double": Number,
  "double(uint): double": ({ value }: Uint) => Number(value),
  "double(string): double": parseDouble
}
