/** Kubernetes quantities as integers: CPU in thousandths, everything else in whole units (bytes, pods, devices). */
import { ownValue } from "#model/objects/own.ts"

const decimal: Readonly<Record<string, number>> =
  { n: -9, u: -6, m: -3, "": 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 }
const binary: Readonly<Record<string, number>> = { Ki: 10, Mi: 20, Gi: 30, Ti: 40, Pi: 50, Ei: 60 }

interface Parsed {
  /** The value in billionths, rounded up, which is Kubernetes' precision. */
  readonly nano: bigint
  readonly form: "decimal" | "binary" | "exponent"
}
const nanoPerUnit = 1_000_000_000n

/** Source: apimachinery pkg/api/resource quantity.go ParseQuantity, v1.36. */
const parse = (text: string): Parsed | undefined => {
  const match = /^([+-]?)(\d*)(?:\.(\d*))?(?:([eE])([+-]?\d+)|([a-zA-Z]*))$/.exec(text)
  if (match === null) return undefined
  const [, sign = "", whole = "", fraction = "", exponent, power = "0", suffix = ""] = match
  if (text === "") return undefined
  const digits = BigInt(`${whole}${fraction}` || "0")
  const scaled = (times: bigint, over: bigint): bigint => {
    const value = digits * times * nanoPerUnit
    return (value + over - 1n) / over
  }
  const of = (nano: bigint, form: Parsed["form"]): Parsed => ({ nano: sign === "-" ? -nano : nano, form })
  const fractionScale = 10n ** BigInt(fraction.length)
  if (ownValue(binary, suffix) !== undefined) return of(scaled(2n ** BigInt(binary[suffix]!), fractionScale), "binary")
  const tens = exponent !== undefined ? Number(power) : ownValue(decimal, suffix)
  if (tens === undefined || Math.abs(tens) > 100) return undefined
  const form = exponent !== undefined ? "exponent" : "decimal"
  return of(tens >= 0 ? scaled(10n ** BigInt(tens), fractionScale)
    : scaled(1n, fractionScale * 10n ** BigInt(-tens)), form)
}

const parseCache = new Map<string, Parsed | undefined>()
const parsedOf = (text: string): Parsed | undefined => {
  if (!parseCache.has(text)) parseCache.set(text, parse(text))
  return parseCache.get(text)
}

const values = new Map<string, number>()

/**
 * The value of a quantity: "1.5" → 1.5, "500m" → 0.5, "64Mi" → 67108864.
 * Throws a TypeError that names the text when it is no quantity.
 */
export const quantity = (text: string): number => {
  const before = values.get(text)
  if (before !== undefined) return before
  const parsed = parsedOf(text)
  if (parsed === undefined) throw new TypeError(`"${text}" is not a Kubernetes quantity`)
  const value = Number(parsed.nano / nanoPerUnit) + Number(parsed.nano % nanoPerUnit) / 1e9
  values.set(text, value)
  return value
}

const amounts = new Map<string, number>()

/** The quantity of a resource in the unit that components compute with: milli-CPU for "cpu", units otherwise. */
export const amount = (resource: string, text: string): number => {
  const key = resource === "cpu" ? `m${text}` : text
  const before = amounts.get(key)
  if (before !== undefined) return before
  quantity(text)
  const per = resource === "cpu" ? nanoPerUnit / 1_000n : nanoPerUnit
  const { nano } = parsedOf(text)!
  const value = Number(nano >= 0n ? (nano + per - 1n) / per : nano / per)
  amounts.set(key, value)
  return value
}

const suffixOf = (form: Parsed["form"], tens: number): string => form === "exponent"
  ? tens === 0 ? "" : `e${tens}` : Object.keys(decimal).find((suffix) => ownValue(decimal, suffix) === tens)!

/** Formats with the largest suffix that leaves no fraction. */
const write = ({ form, nano }: Parsed): string => {
  if (nano === 0n) return "0"
  const [sign, size] = nano < 0n ? ["-", -nano] as const : ["", nano] as const
  // Binary suffixes apply only to whole numbers from 1024 up.
  if (form === "binary" && size >= 1024n * nanoPerUnit && size % nanoPerUnit === 0n) {
    let units = size / nanoPerUnit
    let suffix = ""
    for (const name of Object.keys(binary)) {
      if (units % 1024n !== 0n) break
      units /= 1024n
      suffix = name
    }
    return `${sign}${units}${suffix}`
  }
  let rest = size
  let tens = -9
  while (rest % 1_000n === 0n && tens < 18) {
    rest /= 1_000n
    tens += 3
  }
  return `${sign}${rest}${suffixOf(form === "binary" ? "decimal" : form, tens)}`
}

const canonicals = new Map<string, string | undefined>()

/** The canonical form: "1000m" → "1", "0.5" → "500m", "1048576Ki" → "1Gi". Undefined for an invalid quantity. */
export const canonical = (text: string): string | undefined => {
  if (canonicals.has(text)) return canonicals.get(text)
  const parsed = parsedOf(text)
  const result = parsed === undefined ? undefined : write(parsed)
  canonicals.set(text, result)
  return result
}

/** Rounds a canonical quantity away from zero to thousandths. Source: SetDefaults_ResourceList. */
export const roundedToMilli = (text: string): string => {
  const { form, nano } = parsedOf(text)!
  const nanoPerMilli = nano < 0n ? -1_000_000n : 1_000_000n
  return nano % nanoPerMilli === 0n ? text : write({ form, nano: (nano / nanoPerMilli + 1n) * nanoPerMilli })
}

const zero: Parsed = { nano: 0n, form: "decimal" }
const read = (text: string | undefined): Parsed => {
  if (text === undefined) return zero
  quantity(text)
  return parsedOf(text)!
}

/** Negative if a is less than b. An absent quantity counts as 0. */
export const compareQuantities = (a: string | undefined, b: string | undefined): number => {
  const [one, other] = [read(a).nano, read(b).nano]
  return one < other ? -1 : one > other ? 1 : 0
}

/** The sum or difference, in the format of the first non-zero operand. */
const combined = (a: string | undefined, b: string | undefined, sign: bigint): string => {
  const [one, other] = [read(a), read(b)]
  return write({ nano: one.nano + sign * other.nano, form: one.nano === 0n ? other.form : one.form })
}
export const addQuantities = (a: string | undefined, b: string | undefined): string => combined(a, b, 1n)
export const subtractQuantities = (a: string | undefined, b: string | undefined): string => combined(a, b, -1n)
