/**
 * The defaults and validation of FlowSchemas.
 * Source: kubernetes apis/flowcontrol {v1/defaults.go,validation}, v1.36.
 * Deviates: The mandatory FlowSchemas "exempt" and "catch-all" may have any valid spec. (row lenient-validation)
 */
import { type Causes, each, invalidValue, notSupported, required } from "#model/objects/causes.ts"
import { eachItem, forbiddenIf, invalidIf, requiredIf, requiredText } from "#model/objects/field-rules.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"
import { dnsLabel, dnsSubdomain } from "#model/objects/names.ts"

type Texts = ReadonlyArray<string>
interface Subject {
  readonly kind?: string
  readonly serviceAccount?: { readonly name?: string; readonly namespace?: string }
  readonly user?: { readonly name?: string }
  readonly group?: { readonly name?: string }
}
interface ResourceRule {
  readonly verbs?: Texts
  readonly apiGroups?: Texts
  readonly resources?: Texts
  readonly namespaces?: Texts
  readonly clusterScope?: boolean
}
interface PathRule {
  readonly verbs?: Texts
  readonly nonResourceURLs?: Texts
}
interface Rule {
  readonly subjects?: ReadonlyArray<Subject>
  readonly resourceRules?: ReadonlyArray<ResourceRule>
  readonly nonResourceRules?: ReadonlyArray<PathRule>
}
interface FlowSchema {
  readonly metadata: ObjectMeta
  readonly spec?: {
    readonly matchingPrecedence?: number
    readonly distinguisherMethod?: { readonly type?: string }
    readonly priorityLevelConfiguration?: { readonly name?: string }
    readonly rules?: ReadonlyArray<Rule>
  }
}

const precedence_max = 10_000
const methods = ["ByNamespace", "ByUser"]
const knownVerbs = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"]
const subjectFields = [
  ["ServiceAccount", "serviceAccount"],
  ["User", "user"],
  ["Group", "group"]
] as const

export const defaultFlowSchema = (given: FlowSchema): FlowSchema => ({
  ...given,
  spec: { ...given.spec, matchingPrecedence: given.spec?.matchingPrecedence || 1000 }
})

const validateMember = (subject: Subject, key: (typeof subjectFields)[number][1], field: string): Causes => {
  if (subject[key] === undefined) return [required(field, `${key} is required when subject kind is '${subject.kind}'`)]
  if (key !== "serviceAccount") return requiredIf(!subject[key].name, `${field}.name`)
  const { name, namespace } = subject[key]
  return [
    ...(name === "*" ? [] : requiredText(`${field}.name`, name, dnsSubdomain)),
    ...requiredText(`${field}.namespace`, namespace, dnsLabel, "must specify namespace for service account")
  ]
}

const validateSubject = (subject: Subject, field: string): Causes => {
  const own = subjectFields.find(([kind]) => kind === subject.kind)?.[1]
  if (own === undefined) return [notSupported(`${field}.kind`, subject.kind ?? "", ["Group", "ServiceAccount", "User"])]
  return [
    ...validateMember(subject, own, `${field}.${own}`),
    ...subjectFields.flatMap(([kind, key]) =>
      forbiddenIf(
        key !== own && subject[key] !== undefined,
        `${field}.${key}`,
        `${key} is forbidden when subject kind is not '${kind}'`
      )
    )
  ]
}

/** A list is "*" alone, or has other items, for which `otherwise` gives the causes. */
const wildcardOr = (items: Texts, field: string, noun: string, otherwise: Causes = []): Causes =>
  items.includes("*")
    ? invalidIf(items.length > 1, field, items, `if '*' is present, must not specify other ${noun}`)
    : otherwise

const validateVerbs = (field: string, verbs: Texts = []): Causes => {
  if (verbs.length === 0) return [required(field, "verbs must contain at least one value")]
  const areKnown = verbs.every((verb) => knownVerbs.includes(verb))
  return wildcardOr(verbs, field, "verbs", areKnown ? [] : [notSupported(field, verbs, knownVerbs)])
}

const validateNamespace = (name: string, field: string): Causes =>
  each(
    field,
    name,
    dnsLabel(name).map((complaint) => `each member of this list must be '*' or a DNS-1123 label; ${complaint}`)
  )

const validateResourceRule = (rule: ResourceRule, field: string): Causes => {
  const { apiGroups = [], clusterScope = false, namespaces = [], resources = [] } = rule
  const at = `${field}.namespaces`
  return [
    ...validateVerbs(`${field}.verbs`, rule.verbs),
    ...requiredIf(apiGroups.length === 0, `${field}.apiGroups`, "resource rules must supply at least one api group"),
    ...wildcardOr(apiGroups, `${field}.apiGroups`, "api groups"),
    ...requiredIf(resources.length === 0, `${field}.resources`, "resource rules must supply at least one resource"),
    ...wildcardOr(resources, `${field}.resources`, "resources"),
    ...requiredIf(
      namespaces.length === 0 && !clusterScope,
      at,
      "resource rules that are not cluster scoped must supply at least one namespace"
    ),
    ...wildcardOr(namespaces, at, "namespaces", eachItem(namespaces, at, validateNamespace))
  ]
}

const validatePath = (path: string, field: string): Causes => {
  if (path === "") return [invalidValue(field, path, "must not be empty")]
  if (!path.startsWith("/")) return [invalidValue(field, path, "must start with slash")]
  if (path.includes(" ")) return [invalidValue(field, path, "must not contain white-space")]
  if (path.includes("//")) return [invalidValue(field, path, "must not contain double slash")]
  return invalidIf(path.replace(/\/\*$/, "").includes("*"), field, path, "wildcard can only do suffix matching")
}

const validatePathRule = ({ nonResourceURLs: paths = [], verbs }: PathRule, field: string): Causes => {
  const at = `${field}.nonResourceURLs`
  return [
    ...validateVerbs(`${field}.verbs`, verbs),
    ...requiredIf(paths.length === 0, at, "nonResourceURLs must contain at least one value"),
    ...wildcardOr(paths, at, "non-resource URLs", eachItem(paths, at, validatePath))
  ]
}

const validateRule = ({ nonResourceRules = [], resourceRules = [], subjects = [] }: Rule, field: string): Causes => [
  ...requiredIf(subjects.length === 0, `${field}.subjects`, "subjects must contain at least one value"),
  ...eachItem(subjects, `${field}.subjects`, validateSubject),
  ...requiredIf(
    resourceRules.length + nonResourceRules.length === 0,
    field,
    "at least one of resourceRules and nonResourceRules has to be non-empty"
  ),
  ...eachItem(resourceRules, `${field}.resourceRules`, validateResourceRule),
  ...eachItem(nonResourceRules, `${field}.nonResourceRules`, validatePathRule)
]

export const validateFlowSchema = ({ metadata, spec = {} }: FlowSchema): Causes => {
  const { distinguisherMethod: method, matchingPrecedence: precedence = 0 } = spec
  const at = "spec.matchingPrecedence"
  const isKnownMethod = method === undefined || methods.includes(method.type ?? "")
  return [
    ...invalidIf(precedence <= 0, at, precedence, "must be a positive value"),
    ...invalidIf(precedence > precedence_max, at, precedence, `must not be greater than ${precedence_max}`),
    ...invalidIf(
      precedence === 1 && metadata.name !== "exempt",
      at,
      precedence,
      "only the schema named 'exempt' may have matchingPrecedence 1"
    ),
    ...(isKnownMethod ? [] : [notSupported("spec.distinguisherMethod.type", method, methods)]),
    ...requiredText(
      "spec.priorityLevelConfiguration.name",
      spec.priorityLevelConfiguration?.name,
      dnsSubdomain,
      "must reference a priority level"
    ),
    ...eachItem(spec.rules, "spec.rules", validateRule)
  ]
}
