/**
 * The formats of strings in the schema of a custom resource.
 * Source: kube-openapi pkg/validation/strfmt, v1.36.
 * Deviates: A custom resource's schema is checked for the formats byte, cidr, date, date-time, ipv4, ipv6, mac, uri,
 * uuid, k8s-short-name and k8s-long-name. Other formats accept every string.
 */
import { parseAddress, parseRange } from "#model/objects/ip.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import { dateOf, millisOf } from "#model/objects/time.ts"

const isDate = (text: string): boolean => /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/.test(text)
  && dateOf(millisOf(`${text}T00:00:00Z`)).toISOString().startsWith(text)

/** By name without dashes, as Kubernetes looks them up. */
const formats: Readonly<Record<string, (text: string) => boolean>> = {
  byte: (text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text),
  cidr: (text) => parseRange(text) !== undefined,
  date: isDate,
  datetime: (text) => isDate(text.slice(0, 10))
    && /^t([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d+)?(z|[+-]\d\d:\d\d)$/i.test(text.slice(10)),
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
