/**
 * Validates the names and the group of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/validation, pkg/apihelpers, v1.36.
 */
import { type Causes, each, invalidValue, required } from "#model/objects/causes.ts"
import type { ObjectMeta, Schemas } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

type Names = Schemas["io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames"]

const label = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/
const labelRule =
  "a DNS-1035 label must consist of at most 63 lower case alphanumeric characters or '-', " +
  "start with an alphabetic character, and end with an alphanumeric character"

export const checkLabel = (field: string, text: string): Causes =>
  label.test(text) ? [] : [invalidValue(field, text, labelRule)]

export const checkKind = (field: string, kind: string): Causes =>
  label.test(kind.toLowerCase())
    ? []
    : [invalidValue(field, kind, `may have mixed case, but should otherwise match: ${labelRule}`)]

export const validateNames = (names: Names): Causes => {
  const present = (key: "plural" | "singular" | "kind" | "listKind", check: typeof checkLabel): Causes =>
    names[key] ? check(`spec.names.${key}`, names[key]) : [required(`spec.names.${key}`)]
  const isAmbiguous = names.kind !== "" && names.kind === names.listKind
  return [
    ...present("plural", checkLabel),
    ...present("singular", checkLabel),
    ...present("kind", checkKind),
    ...present("listKind", checkKind),
    ...(isAmbiguous ? [invalidValue("spec.names.listKind", names.kind, "kind and listKind may not be the same")] : []),
    ...(["shortNames", "categories"] as const).flatMap((key) =>
      (names[key] ?? []).flatMap((name, i) => checkLabel(`spec.names.${key}[${i}]`, name))
    )
  ]
}

const approval = "api-approved.kubernetes.io"
const seeAlso = "see https://github.com/kubernetes/enhancements/pull/1111"

export const validateGroup = (group: string, { annotations }: ObjectMeta): Causes => {
  if (group === "") return [required("spec.group")]
  if (dnsSubdomain(group).length > 0) return each("spec.group", group, dnsSubdomain(group))
  if (!group.includes(".")) return [invalidValue("spec.group", group, "should be a domain with at least one dot")]
  const value = annotations?.[approval] ?? ""
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(group) || /^(unapproved|[a-zA-Z][\w+.-]*:\/\/[^/])/.test(value)) return []
  const field = `metadata.annotations[${approval}]`
  const rule = `protected groups must have approval annotation "${approval}"`
  if (value === "") return [required(field, `${rule}, ${seeAlso}`)]
  return [invalidValue(field, value, `${rule} with either a URL or a reason starting with "unapproved", ${seeAlso}`)]
}
