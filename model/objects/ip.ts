/**
 * Parses, formats and validates IP addresses and CIDRs.
 * Source: apimachinery util/validation/ip.go, v1.36 (StrictIPCIDRValidation, on by default).
 */
import { type Causes, invalidValue } from "#model/objects/causes.ts"

export type Family = "IPv4" | "IPv6"
export interface Address {
  readonly family: Family
  readonly value: bigint
}
export interface Range {
  readonly family: Family
  readonly first: bigint
  readonly prefix: number
}

const bitsOf = { IPv4: 32, IPv6: 128 } as const

/**
 * Undefined for an invalid address. Leading zeros, as in "010.1.1.1", are invalid because programs disagree on them.
 */
const parseV4 = (text: string): bigint | undefined => {
  const parts = text.split(".")
  if (parts.length !== 4 || !parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256)) {
    return undefined
  }
  return parts.reduce((sum, part) => sum * 256n + BigInt(part), 0n)
}

const parseV6 = (text: string): bigint | undefined => {
  const last = text.slice(text.lastIndexOf(":") + 1)
  const embedded = last.includes(".") ? parseV4(last) : undefined
  if (last.includes(".") && embedded === undefined) return undefined
  const hexText = embedded === undefined ? text
    : `${text.slice(0, -last.length)}${(embedded >> 16n).toString(16)}:${(embedded & 0xffffn).toString(16)}`
  const halves = hexText.split("::")
  if (halves.length > 2) return undefined
  const [before = [], after = []] = halves.map((half) => half === "" ? [] : half.split(":"))
  const missing = 8 - before.length - after.length
  if (halves.length === 1 ? missing !== 0 : missing < 1) return undefined
  const groups = [...before, ...Array.from({ length: missing }, () => "0"), ...after]
  if (!groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group))) return undefined
  return groups.reduce((sum, group) => sum * 65_536n + BigInt(`0x${group}`), 0n)
}

export const parseAddress = (text: string): Address | undefined => {
  const family = text.includes(":") ? "IPv6" : "IPv4"
  const value = family === "IPv6" ? parseV6(text) : parseV4(text)
  return value === undefined ? undefined : { family, value }
}

const groupsOf = (value: bigint): ReadonlyArray<string> =>
  Array.from({ length: 8 }, (_, i) => ((value >> BigInt(16 * (7 - i))) & 0xffffn).toString(16))

/** Formats by RFC 5952: the longest run of zeros is omitted, the first one on a tie. */
const showV6 = (value: bigint): string => {
  const text = groupsOf(value).join(":")
  const runs = [...text.matchAll(/(?<![0-9a-f])0(:0)+(?![0-9a-f])/g)]
  const longest = runs.reduce((best, [run]) => run.length > best.length ? run : best, "")
  const at = runs.find(([run]) => run === longest)?.index
  return at === undefined ? text
    : `${text.slice(0, at).replace(/:$/, "")}::${text.slice(at + longest.length).replace(/^:/, "")}`
}

/** Formats an address canonically. */
export const showAddress = ({ family, value }: Address): string => family === "IPv6" ? showV6(value)
  : [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join(".")

export const parseRange = (text: string): Range | undefined => {
  const [base = "", length = "", more] = text.split("/")
  const address = parseAddress(base)
  const prefix = Number(length)
  if (address === undefined || more !== undefined || !/^(0|[1-9]\d*)$/.test(length)
    || prefix > bitsOf[address.family]) return undefined
  const host = BigInt(bitsOf[address.family] - prefix)
  return { family: address.family, first: (address.value >> host) << host, prefix }
}
export const showRange = ({ family, first, prefix }: Range): string =>
  `${showAddress({ family, value: first })}/${prefix}`
/** The number of addresses in the CIDR. */
export const sizeOf = ({ family, prefix }: Range): bigint => 1n << BigInt(bitsOf[family] - prefix)
export const isWithin = (range: Range, { family, value }: Address): boolean =>
  family === range.family && value >= range.first && value < range.first + sizeOf(range)

export const overlap = (a: Range, b: Range): boolean => a.family === b.family
  && a.first < b.first + sizeOf(b) && b.first < a.first + sizeOf(a)

/** True of an IPv4-mapped IPv6 address. */
const isMapped = ({ family, value }: Address): boolean => family === "IPv6" && value >> 32n === 0xffffn

const noAddress = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"
const hasZeros = (text: string): boolean => /(^|[.:/])0\d/.test(text) && text.includes(".")

/** Validates a legacy field, which does not require the canonical form. */
export const validateOldAddress = (text: string, field: string): Causes => {
  const address = parseAddress(text)
  if (address === undefined) {
    const isZeros = hasZeros(text) && parseAddress(text.replaceAll(/(^|\.)0+(?=\d)/g, "$1")) !== undefined
    return [invalidValue(field, text, isZeros ? "must not have leading 0s" : noAddress)]
  }
  return isMapped(address) ? [invalidValue(field, text, "must not be an IPv4-mapped IPv6 address")] : []
}
export const validateAddress = (text: string, field: string): Causes => {
  const causes = validateOldAddress(text, field)
  if (causes.length > 0) return causes
  const canonical = showAddress(parseAddress(text)!)
  return text === canonical ? [] : [invalidValue(field, text, `must be in canonical form ("${canonical}")`)]
}

/** Validates a legacy field, which does not require the canonical form. */
export const validateOldRange = (text: string, field: string): Causes => {
  const range = parseRange(text)
  if (range === undefined) {
    return [invalidValue(field, text, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")]
  }
  if (parseAddress(text.split("/")[0]!)!.value !== range.first) {
    return [invalidValue(field, text, "must not have bits set beyond the prefix length")]
  }
  return []
}
export const validateRange = (text: string, field: string): Causes => {
  const causes = validateOldRange(text, field)
  if (causes.length > 0) return causes
  const canonical = showRange(parseRange(text)!)
  return text === canonical ? [] : [invalidValue(field, text, `must be in canonical form ("${canonical}")`)]
}

const special: ReadonlyArray<readonly [ranges: ReadonlyArray<Range>, complaint: string]> = [
  [["127.0.0.0/8", "::1/128"], "may not be in the loopback range (127.0.0.0/8, ::1/128)"],
  [["169.254.0.0/16", "fe80::/10"], "may not be in the link-local range (169.254.0.0/16, fe80::/10)"],
  [["224.0.0.0/24", "ff02::/16"], "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"]
].map(([ranges, complaint]) => [(ranges as ReadonlyArray<string>).map((one) => parseRange(one)!), complaint as string])

/** An address that traffic can be sent to. Source: ValidateEndpointIP in apis/core/validation. */
export const validateEndpoint = (text: string, field: string): Causes => {
  const address = parseAddress(text)
  if (address === undefined) return [invalidValue(field, text, "must be a valid IP address")]
  return [
    ...(address.value === 0n ? [invalidValue(field, text, `may not be unspecified (${text})`)] : []),
    ...special.filter(([ranges]) => ranges.some((range) => isWithin(range, address)))
      .map(([, complaint]) => invalidValue(field, text, complaint))
  ]
}
