/**
 * Kubernetes' CEL functions on URLs, IP addresses, CIDRs and named formats.
 *
 * Source: apiserver pkg/cel/library/{urls,ip,cidr,format}.go, v1.36.
 */
import type { Functions } from "#model/objects/cel/library.ts"
import { fail, Optional, Typed } from "#model/objects/cel/values.ts"
import {
  type Address,
  isWithin,
  parseAddress,
  parseRange,
  type Range,
  showAddress,
  showRange
} from "#model/objects/ip.ts"
import { asPrefix, dnsLabel, dnsSubdomain, labelValue, qualifiedName } from "#model/objects/names.ts"
import { hasFormat } from "#model/objects/string-formats.ts"

type Text = Typed<string>

/** An absolute URL or an absolute path, split as by Go's net/url, which normalizes less than JavaScript's URL. */
const urlPattern = new RegExp(
  String.raw`^(?:(?<scheme>[a-z][a-z\d+.-]*):|(?=/))` +
    String.raw`(?://(?:[^/?#]*@)?(?<host>(?<name>\[[^\]]*\]|[^/?#:\s\\^{|}]*)(?::(?<port>\d*))?)(?=[/?#]|$)|(?!//))` +
    String.raw`(?<path>[^?#]*)(?:\?(?<query>[^#]*))?`,
  "i"
)
const isUrl = (text: string): boolean => urlPattern.test(text) && !/\p{Cc}|^[^?]*%(?![\da-f]{2})/iu.test(text)
const urlPart = (url: Text, part: string): string => urlPattern.exec(url.value)!.groups![part] ?? ""

const urls: Functions = {
  "url(string): url": (text) =>
    isUrl(text)
      ? new Typed("url", text)
      : fail(`URL parse error during conversion from string: parse "${text}": invalid URI for request`),
  "isURL(string): bool": isUrl,
  ".getScheme(url): string": (url) => urlPart(url, "scheme").toLowerCase(),
  ".getHost(url): string": (url) => urlPart(url, "host"),
  ".getHostname(url): string": (url) => urlPart(url, "name").replace(/^\[|\]$/g, ""),
  ".getPort(url): string": (url) => urlPart(url, "port"),
  ".getEscapedPath(url): string": (url) => urlPart(url, "path").replace(/[^%]+/g, (part) => encodeURI(part)),
  ".getQuery(url): map<list<string>>": (url) => {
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
const toIp = (text: string): Text =>
  new Typed(
    "ip",
    showAddress(strictAddress(text) ?? fail(`IP Address "${text}" parse error during conversion from string`))
  )
const toCidr = (text: string): Text =>
  !isCidr(text)
    ? fail(`network address parse error during conversion from string: "${text}"`)
    : new Typed(
        "cidr",
        text.replace(/^[^/]+/, (address) => toIp(address).value)
      )
const addressOf = (value: Text | string): Address =>
  parseAddress((typeof value === "string" ? toIp(value) : value).value)!
const rangeOf = (value: Text | string): Range => parseRange((typeof value === "string" ? toCidr(value) : value).value)!
const within =
  (...ranges: ReadonlyArray<string>) =>
  (ip: Text): boolean =>
    ranges.some((range) => isWithin(parseRange(range)!, addressOf(ip)))
const [unspecified, loopback, linkLocal] = [
  ["0.0.0.0/32", "::/128"],
  ["127.0.0.0/8", "::1/128"],
  ["169.254.0.0/16", "fe80::/10"]
] as const

const addresses: Functions = {
  "ip(string): ip": toIp,
  ".ip(cidr): ip": ({ value }: Text) => toIp(value.split("/")[0]!),
  "isIP(string): bool": (text) => strictAddress(text) !== undefined,
  "ip.isCanonical(string): bool": (text) => toIp(text).value === text,
  ".family(ip): int": (ip) => (addressOf(ip).family === "IPv4" ? 4n : 6n),
  ".isUnspecified(ip): bool": within(...unspecified),
  ".isLoopback(ip): bool": within(...loopback),
  ".isLinkLocalUnicast(ip): bool": within(...linkLocal),
  ".isLinkLocalMulticast(ip): bool": (ip: Text) => within("224.0.0.0/24")(ip) || /^ff.2:/.test(ip.value),
  ".isGlobalUnicast(ip): bool": (ip) =>
    !within(...unspecified, ...loopback, ...linkLocal, "224.0.0.0/4", "ff00::/8", "255.255.255.255/32")(ip),
  "cidr(string): cidr": toCidr,
  "isCIDR(string): bool": isCidr,
  ".containsIP(cidr, ip|string): bool": (cidr, ip) => isWithin(rangeOf(cidr), addressOf(ip)),
  ".containsCIDR(cidr, cidr|string): bool": (cidr, other) => {
    const [outer, { family, first, prefix }] = [rangeOf(cidr), rangeOf(other)]
    return outer.prefix <= prefix && isWithin(outer, { family, value: first })
  },
  ".masked(cidr): cidr": (cidr) => toCidr(showRange(rangeOf(cidr))),
  ".prefixLength(cidr): int": (cidr) => BigInt(rangeOf(cidr).prefix)
}

type Check = (text: string) => ReadonlyArray<string>
const dns1035Label: Check = (text) =>
  /^\d/.test(text) ? ["a DNS-1035 label must start with an alphabetic character"] : dnsLabel(text)
const checks = new Map<string, Check>([
  ...Object.entries({ dns1123Label: dnsLabel, dns1123Subdomain: dnsSubdomain, dns1035Label }).flatMap(
    ([name, check]) =>
      [
        [name, check],
        [`${name}Prefix`, asPrefix(check)]
      ] as const
  ),
  ["qualifiedName", qualifiedName],
  ["labelValue", labelValue],
  ...["uri", "uuid", "byte", "date", "datetime"].map((name): [string, Check] => [
    name,
    (text) => (hasFormat(name, text) ? [] : [`invalid ${name}`])
  ])
])
const formats: Functions = {
  ...Object.fromEntries(
    [...checks.keys()].map((name) => [`format.${name}(): format`, () => new Typed("format", name)])
  ),
  "format.named(string): optional_type<format>": (name) =>
    new Optional(checks.has(name) ? new Typed("format", name) : undefined),
  ".validate(format, string): optional_type<list<string>>": (format: Text, text) => {
    const errors = checks.get(format.value)!(text)
    return new Optional(errors.length > 0 ? errors : undefined)
  }
}

export const network: Functions = { ...urls, ...addresses, ...formats }
