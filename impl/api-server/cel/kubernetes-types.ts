/**
 * Kubernetes' CEL functions on quantities, URLs, IP addresses, CIDRs and named formats.
 *
 * Source: apiserver pkg/cel/library/{quantity,urls,ip,cidr,format}.go, v1.36.
 */
import { library } from "#impl/api-server/cel/library.ts"
import { asText, fail, type Functions, noOverload, Opaque } from "#impl/api-server/cel/values.ts"
import { type Address, isWithin, parseAddress, parseRange, type Range, showAddress, showRange }
  from "#model/objects/ip.ts"
import { asPrefix, dnsLabel, dnsSubdomain, labelValue, qualifiedName } from "#model/objects/names.ts"
import { addQuantities, canonical, compareQuantities, quantity, subtractQuantities } from "#model/objects/quantity.ts"
import { hasFormat } from "#model/objects/string-formats.ts"

const is = (type: Opaque["type"], value: unknown): value is Opaque => value instanceof Opaque && value.type === type
const textOf = (type: Opaque["type"], value: unknown): string => is(type, value) ? value.text : fail(noOverload)

const toQuantity = (text: unknown): Opaque => canonical(asText(text)) === undefined
  ? fail("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
  : new Opaque("quantity", asText(text), addQuantities("1n", asText(text)))
const operand = (value: unknown): string => typeof value === "bigint" ? String(value) : textOf("quantity", value)
const compare = (a: unknown, b: unknown): number => compareQuantities(operand(a), operand(b))
const amountOf = (value: unknown): number => quantity(textOf("quantity", value))
const isInteger = (value: unknown): boolean => Number.isInteger(amountOf(value)) && Math.abs(amountOf(value)) < 2 ** 63

const quantities: Functions = {
  "quantity/1": toQuantity,
  "isQuantity/1": (text) => canonical(asText(text)) !== undefined,
  "sign/1": (value) => BigInt(compare(value, 0n)),
  "isInteger/1": isInteger,
  "asInteger/1": (value) => isInteger(value) ? BigInt(amountOf(value)) : fail("cannot convert value to integer"),
  "asApproximateFloat/1": amountOf,
  "add/2": (a, b) => toQuantity(addQuantities(operand(a), operand(b))),
  "sub/2": (a, b) => toQuantity(subtractQuantities(operand(a), operand(b))),
  "compareTo/2": (a, b) => BigInt(compare(a, b)),
  "isGreaterThan/2": (a, b) => compare(a, b) > 0,
  "isLessThan/2": (a, b) => compare(a, b) < 0
}

/** An absolute URL or an absolute path, split as by Go's net/url, which normalizes less than JavaScript's URL. */
const urlPattern = new RegExp(String.raw`^(?:(?<scheme>[a-z][a-z\d+.-]*):|(?=/))`
  + String.raw`(?://(?:[^/?#]*@)?(?<host>(?<name>\[[^\]]*\]|[^/?#:\s\\^{|}]*)(?::(?<port>\d*))?)(?=[/?#]|$)|(?!//))`
  + String.raw`(?<path>[^?#]*)(?:\?(?<query>[^#]*))?`, "i")
const isUrl = (text: unknown): boolean =>
  urlPattern.test(asText(text)) && !/\p{Cc}|^[^?]*%(?![\da-f]{2})/iu.test(asText(text))
const urlPart = (url: unknown, part: string): string => urlPattern.exec(textOf("url", url))!.groups![part] ?? ""

const urls: Functions = {
  "url/1": (text) => isUrl(text) ? new Opaque("url", asText(text))
    : fail(`URL parse error during conversion from string: parse "${asText(text)}": invalid URI for request`),
  "isURL/1": isUrl,
  "getScheme/1": (url) => urlPart(url, "scheme").toLowerCase(),
  "getHost/1": (url) => urlPart(url, "host"),
  "getHostname/1": (url) => urlPart(url, "name").replace(/^\[|\]$/g, ""),
  "getPort/1": (url) => urlPart(url, "port"),
  "getEscapedPath/1": (url) => urlPart(url, "path").replace(/[^%]+/g, (part) => encodeURI(part)),
  "getQuery/1": (url) => {
    const query = new URLSearchParams(urlPart(url, "query"))
    return new Map([...query.keys()].map((key) => [key, query.getAll(key)]))
  }
}

/** Kubernetes rejects IPv4-mapped IPv6 addresses here. */
const strictAddress = (text: string): Address | undefined => {
  const address = parseAddress(text)
  return address?.family === "IPv6" && address.value >> 32n === 0xffffn ? undefined : address
}
const isCidr = (text: string): boolean =>
  parseRange(text) !== undefined && strictAddress(text.split("/")[0]!) !== undefined
const toIp = (text: string): Opaque => new Opaque("ip",
  showAddress(strictAddress(text) ?? fail(`IP Address "${text}" parse error during conversion from string`)))
const toCidr = (text: string): Opaque => !isCidr(text)
  ? fail(`network address parse error during conversion from string: "${text}"`)
  : new Opaque("cidr", text.replace(/^[^/]+/, (address) => toIp(address).text))
const addressOf = (value: unknown): Address =>
  parseAddress(textOf("ip", typeof value === "string" ? toIp(value) : value))!
const rangeOf = (value: unknown): Range =>
  parseRange(textOf("cidr", typeof value === "string" ? toCidr(value) : value))!
const within = (...ranges: ReadonlyArray<string>) => (ip: unknown): boolean =>
  ranges.some((range) => isWithin(parseRange(range)!, addressOf(ip)))
const [unspecified, loopback, linkLocal] =
  [["0.0.0.0/32", "::/128"], ["127.0.0.0/8", "::1/128"], ["169.254.0.0/16", "fe80::/10"]] as const

const addresses: Functions = {
  "ip/1": (value) => toIp(is("cidr", value) ? value.text.split("/")[0]! : asText(value)),
  "isIP/1": (text) => strictAddress(asText(text)) !== undefined,
  "ip.isCanonical/1": (text) => toIp(asText(text)).text === text,
  "family/1": (ip) => addressOf(ip).family === "IPv4" ? 4n : 6n,
  "isUnspecified/1": within(...unspecified),
  "isLoopback/1": within(...loopback),
  "isLinkLocalUnicast/1": within(...linkLocal),
  "isLinkLocalMulticast/1": (ip) => within("224.0.0.0/24")(ip) || /^ff.2:/.test(textOf("ip", ip)),
  "isGlobalUnicast/1": (ip) =>
    !within(...unspecified, ...loopback, ...linkLocal, "224.0.0.0/4", "ff00::/8", "255.255.255.255/32")(ip),
  "cidr/1": (text) => toCidr(asText(text)),
  "isCIDR/1": (text) => isCidr(asText(text)),
  "containsIP/2": (cidr, ip) => isWithin(rangeOf(cidr), addressOf(ip)),
  "containsCIDR/2": (cidr, other) => {
    const [outer, { family, first, prefix }] = [rangeOf(cidr), rangeOf(other)]
    return outer.prefix <= prefix && isWithin(outer, { family, value: first })
  },
  "masked/1": (cidr) => toCidr(showRange(rangeOf(cidr))),
  "prefixLength/1": (cidr) => BigInt(rangeOf(cidr).prefix)
}

type Check = (text: string) => ReadonlyArray<string>
const dns1035Label: Check = (text) =>
  /^\d/.test(text) ? ["a DNS-1035 label must start with an alphabetic character"] : dnsLabel(text)
const checks = new Map<string, Check>([
  ...Object.entries({ dns1123Label: dnsLabel, dns1123Subdomain: dnsSubdomain, dns1035Label })
    .flatMap(([name, check]) => [[name, check], [`${name}Prefix`, asPrefix(check)]] as const),
  ["qualifiedName", qualifiedName], ["labelValue", labelValue],
  ...["uri", "uuid", "byte", "date", "datetime"].map((name): [string, Check] =>
    [name, (text) => hasFormat(name, text) ? [] : [`invalid ${name}`]])
])
const formats: Functions = {
  ...Object.fromEntries([...checks.keys()].map((name) => [`format.${name}/0`, () => new Opaque("format", name)])),
  "format.named/1": (name) =>
    library().Optional.of(checks.has(asText(name)) ? new Opaque("format", asText(name)) : undefined),
  "validate/2": (format, text) => {
    const errors = checks.get(textOf("format", format))!(asText(text))
    return library().Optional.of(errors.length > 0 ? errors : undefined)
  }
}

export const kubernetesFunctions: Functions = { ...quantities, ...urls, ...addresses, ...formats }
