/**
 * Integers within int64 that a JavaScript number would round. In an object such an integer is a string of its digits
 * after a lone surrogate, so that patches, comparisons and traces treat it as any other scalar. No string of Kubernetes
 * has a lone surrogate, because Go replaces it on reading.
 */
const mark = "\ud800"
const markedPattern = /^\ud800-?\d+$/

export type LargeInteger = `\ud800${bigint}`

export const isLargeInteger = (value: unknown): value is LargeInteger =>
  typeof value === "string" && value.startsWith(mark) && markedPattern.test(value)

export const bigintOf = (value: LargeInteger): bigint => BigInt(value.slice(1))

/** The integer as an object holds it. Beyond int64 it is a float, as in Go. */
export const integerValue = (integer: bigint): number | LargeInteger =>
  Number.isSafeInteger(Number(integer)) || BigInt.asIntN(64, integer) !== integer
    ? Number(integer)
    : `${mark}${integer}`

/** A large integer as the nearest number. Any other value is returned unchanged. */
export const approximated = (value: unknown): unknown => (isLargeInteger(value) ? Number(bigintOf(value)) : value)

const stringsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"|[-\d][-+.\deE]*/g

const markedToken = (token: string): string => {
  if (/^-?\d{16,19}$/.test(token)) return JSON.stringify(integerValue(BigInt(token)))
  return token.replace(/^"\\ud800(?!\\ud[c-f])/i, '"\ufffd')
}

/** JSON.parse that keeps large integers. */
export const parseExactJson = (text: string): unknown => {
  const value: unknown = JSON.parse(text)
  return /\d{16}|\\ud800/i.test(text) ? JSON.parse(text.replace(stringsAndNumbers, markedToken)) : value
}

/** JSON.stringify that writes large integers as numbers. */
export const exactJson = (value: unknown, replacer?: (key: string, value: unknown) => unknown): string => {
  const text = JSON.stringify(value, replacer)
  return text.includes("\\ud800") ? text.replace(/(?<!\\)"\\ud800(-?\d+)"/g, "$1") : text
}
