/**
 * Kubernetes' CEL functions on quantities.
 *
 * Source: apiserver pkg/cel/library/quantity.go; apimachinery pkg/api/resource/quantity.go, v1.36.
 */
import type { Functions } from "#model/objects/cel/library.ts"
import { fail, Typed } from "#model/objects/cel/values.ts"
import { addQuantities, canonical, compareQuantities, quantity, subtractQuantities } from "#model/objects/quantity.ts"

type Quantity = Typed<{ readonly text: string; readonly isInteger: boolean }>

/** The methods of a type with an order. `compare` returns -1, 0 or 1. */
export const orderMethods = <Value>(type: string, compare: (a: Value, b: Value) => number): Functions => ({
  [`.compareTo(${type}, ${type}): int`]: (a: Value, b: Value) => BigInt(compare(a, b)),
  [`.isGreaterThan(${type}, ${type}): bool`]: (a: Value, b: Value) => compare(a, b) > 0,
  [`.isLessThan(${type}, ${type}): bool`]: (a: Value, b: Value) => compare(a, b) < 0
})

/** Kubernetes reads "Mi" as "0Mi". */
const withDigits = (text: string): string => (text === "" ? text : text.replace(/^[+-]?\.?(?![\d.+-])/, "0"))
const isQuantity = (text: string): boolean => canonical(withDigits(text)) !== undefined

/** Kubernetes decides by the notation: "1.5k" is an integer, but "1000m" and "1.5Gi" are not. */
const isWrittenAsInteger = (text: string): boolean => {
  const [, whole = "", fraction = "", suffix = ""] = /^[+-]?0*(\d*)\.?(\d*)(.*)$/.exec(text)!
  const tens = Math.round(Math.log10(quantity(`1${suffix}`)))
  if (suffix.endsWith("i")) return fraction === "" && whole.length + tens < 15
  return whole.length + fraction.length <= 18 && fraction.length <= tens
}

/** Adding 1n gives every value one decimal notation. */
const quantityOf = (text: string, isInteger: boolean): Quantity =>
  new Typed("quantity", { text, isInteger: isInteger && Math.abs(quantity(text)) < 2 ** 63 }, addQuantities("1n", text))

export const parseQuantity = (text: string): Quantity => {
  if (isQuantity(text)) return quantityOf(withDigits(text), isWrittenAsInteger(withDigits(text)))
  return fail("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
}

const combining =
  (operation: typeof addQuantities) =>
  ({ value: a }: Quantity, other: Quantity | bigint): Quantity => {
    const b = typeof other === "bigint" ? { text: String(other), isInteger: true } : other.value
    return quantityOf(operation(a.text, b.text), a.isInteger && b.isInteger)
  }

const asInteger = ({ identity, value }: Quantity): bigint =>
  value.isInteger
    ? (BigInt(String(identity).slice(0, -1)) - 1n) / 1_000_000_000n
    : fail("cannot convert value to integer")
const sign = ({ value }: Quantity): bigint => BigInt(compareQuantities(value.text, "0"))

export const quantities: Functions = {
  "quantity(string): quantity": parseQuantity,
  "isQuantity(string): bool": isQuantity,
  "sign(quantity): int": sign,
  ".isInteger(quantity): bool": ({ value }: Quantity) => value.isInteger,
  ".asInteger(quantity): int": asInteger,
  ".asApproximateFloat(quantity): double": ({ value }: Quantity) => quantity(value.text),
  ".add(quantity, quantity|int): quantity": combining(addQuantities),
  ".sub(quantity, quantity|int): quantity": combining(subtractQuantities),
  ...orderMethods<Quantity>("quantity", (a, b) => compareQuantities(a.value.text, b.value.text))
}
