/**
 * The formats of strings in the schema of a custom resource.
 * Source: kube-openapi pkg/validation/strfmt, v1.36.
 * Deviates: In a custom resource, the formats isbn and creditcard accept every string, and email and hostname some
 * that Kubernetes rejects. (row lenient-validation)
 */
import { parseAddress, parseRange } from "#model/objects/ip.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { dateOf, millisOf } from "#model/objects/time.ts"
import { parseSchemaDuration } from "#model/objects/duration.ts"

const isDate = (text: string): boolean =>
  /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/.test(text) &&
  dateOf(millisOf(`${text}T00:00:00Z`))
    .toISOString()
    .startsWith(text)

/** `version` matches from the third group on. */
const isUuid = (text: string, version: RegExp): boolean =>
  hasFormat("uuid", text) && version.test(text.replaceAll("-", "").slice(12))

/** By name without dashes, as Kubernetes looks them up. */
const formats: Readonly<Record<string, (text: string) => boolean>> = {
  byte: (text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text),
  cidr: (text) => parseRange(text) !== undefined,
  date: isDate,
  datetime: (text) =>
    isDate(text.slice(0, 10)) && /^t([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d+)?(z|[+-]\d\d:\d\d)$/i.test(text.slice(10)),
  duration: (text) => parseSchemaDuration(text) !== undefined,
  email: (text) => /^([^<>]*<[^\s@]+@[^\s@>]+>|("[^"]*"|[^\s@]+)@[^\s@]+( \(.*\))?)$/.test(text.trim()),
  hostname: (text) =>
    text.length <= 255 && text.split(".").every((label) => /^(?!-)[-\d\p{L}\p{S}]{1,63}$/u.test(label)),
  bsonobjectid: (text) => /^[\da-f]{24}$/i.test(text),
  hexcolor: (text) => /^#?([\da-f]{3}){1,2}$/i.test(text),
  rgbcolor: (text) =>
    /^rgb\((\s*\d+\s*,){2}\s*\d+\s*\)$/.test(text) && text.match(/\d+/g)!.every((part) => Number(part) < 256),
  ssn: (text) => /^\d{3}[- ]\d{2}[- ]\d{4}$/.test(text),
  uuid3: (text) => isUuid(text, /^3/),
  uuid4: (text) => isUuid(text, /^4...[89ab]/i),
  uuid5: (text) => isUuid(text, /^5...[89ab]/i),
  ipv4: (text) => parseAddress(text) !== undefined && text.includes("."),
  ipv6: (text) => parseAddress(text) !== undefined && text.includes(":"),
  mac: (text) => /^[\da-f]{2}([:-][\da-f]{2}){5,}$|^[\da-f]{4}(\.[\da-f]{4}){2,}$/i.test(text),
  uri: (text) => /^(\/|[a-z][a-z\d+.-]*:)/i.test(text),
  uuid: (text) => /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i.test(text),
  k8sshortname: (text) => dnsLabel(text).length === 0,
  k8slongname: (text) => dnsSubdomain(text).length === 0
}

export const hasFormat = (format: string, text: string): boolean =>
  ownValue(formats, format.replaceAll("-", ""))?.(text) ?? true
