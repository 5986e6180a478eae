/**
 * The defaults and validation of validating and mutating admission policies and their bindings, except for their CEL.
 *
 * Source: kubernetes apis/admissionregistration/{v1/defaults.go,validation}, v1.36.
 */
import {
  type Cause,
  type Causes,
  duplicate,
  each,
  forbidden,
  invalidValue,
  oneOf,
  required,
  unfit
} from "#model/objects/causes.ts"
import { validateLabelSelector } from "#model/objects/label-selector.ts"
import type { ObjectMeta, Schemas } from "#model/objects/metadata.ts"
import { dnsSubdomain } from "#model/objects/names.ts"
import { validateRule } from "#model/objects/stored/webhooks.ts"

interface WithSpec<Spec> {
  readonly kind: string
  readonly metadata: ObjectMeta
  readonly spec: Spec
}
export type AdmissionPolicy = WithSpec<
  Schemas["io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec"] &
    Schemas["io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec"]
>
export type PolicyBinding = WithSpec<
  Schemas["io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec"]
>
export type MatchResources = Schemas["io.k8s.api.admissionregistration.v1.MatchResources"]
export type Mutation = Schemas["io.k8s.api.admissionregistration.v1.Mutation"]

export const codesOfReasons: Readonly<Record<string, number>> = {
  Forbidden: 403,
  Invalid: 422,
  RequestEntityTooLarge: 413
}
const ruleLists = ["resourceRules", "excludeResourceRules"] as const
const isMutating = ({ kind }: WithSpec<unknown>): boolean => kind.startsWith("Mutating")

const defaultMatch = (match: MatchResources): MatchResources => ({
  matchPolicy: "Equivalent",
  namespaceSelector: {},
  objectSelector: {},
  ...match,
  ...Object.fromEntries(
    ruleLists
      .filter((list) => match[list] !== undefined)
      .map((list) => [list, match[list]!.map((rule) => ({ scope: "*", ...rule }))])
  )
})

export const defaultPolicy = ({ spec, ...policy }: AdmissionPolicy): AdmissionPolicy => ({
  ...policy,
  spec: {
    failurePolicy: "Fail",
    ...spec,
    ...(spec?.matchConstraints && { matchConstraints: defaultMatch(spec.matchConstraints) })
  }
})

export const defaultPolicyBinding = ({ spec, ...binding }: PolicyBinding): PolicyBinding => ({
  ...binding,
  spec: { ...spec, ...(spec?.matchResources && { matchResources: defaultMatch(spec.matchResources) }) }
})

const requiredOneOf = (field: string, value: string | undefined, supported: ReadonlyArray<string>): Causes =>
  value ? oneOf(field, value, supported) : [required(field)]

const validateMatch = (match: MatchResources, field: string, mayDelete: boolean): Causes => [
  ...oneOf(`${field}.matchPolicy`, match.matchPolicy, ["Equivalent", "Exact"]),
  ...validateLabelSelector(match.namespaceSelector, `${field}.namespaceSelector`),
  ...validateLabelSelector(match.objectSelector, `${field}.objectSelector`),
  ...ruleLists.flatMap((list) =>
    (match[list] ?? []).flatMap((rule, i) => validateRule(rule, `${field}.${list}[${i}]`))
  ),
  ...(mayDelete ? [] : (match.resourceRules ?? [])).flatMap(({ operations = [] }, i) =>
    operations.flatMap((operation, j) =>
      oneOf(`${field}.resourceRules[${i}].operations[${j}]`, operation, ["*", "CONNECT", "CREATE", "UPDATE"])
    )
  )
]

const validateValidations = ({ spec: { auditAnnotations = [], validations = [] } }: AdmissionPolicy): Causes => {
  if (validations.length + auditAnnotations.length === 0) {
    return ["spec.validations", "spec.auditAnnotations"].map((field) =>
      required(field, "validations or auditAnnotations must contain at least one item")
    )
  }
  return validations.flatMap(({ message = "", reason }, i) => [
    ...each(
      `spec.validations[${i}].message`,
      message,
      message.trim().includes("\n") ? ["must not contain line breaks"] : []
    ),
    ...oneOf(`spec.validations[${i}].reason`, reason, Object.keys(codesOfReasons))
  ])
}

const validateMutation = (mutation: Mutation, field: string): Causes => {
  const { patchType } = mutation
  const causes = [...requiredOneOf(`${field}.patchType`, patchType, ["ApplyConfiguration", "JSONPatch"])]
  if (causes.length > 0) return causes
  for (const part of ["jsonPatch", "applyConfiguration"] as const) {
    const isWanted = part.toLowerCase() === patchType.toLowerCase()
    const detail = `be specified when patchType is ${patchType}`
    if (isWanted && !mutation[part]) causes.push(required(`${field}.${part}`, `must ${detail}`))
    if (!isWanted && mutation[part]) causes.push(unfit(`${field}.${part}`, `must not ${detail}`))
  }
  return causes
}

const validateMutations = ({ spec: { mutations = [], reinvocationPolicy } }: AdmissionPolicy): Causes => [
  ...(mutations.length === 0 ? [required("spec.mutations", "mutations must contain at least one item")] : []),
  ...mutations.flatMap((mutation, i) => validateMutation(mutation, `spec.mutations[${i}]`)),
  ...requiredOneOf("spec.reinvocationPolicy", reinvocationPolicy, ["IfNeeded", "Never"])
]

export const validatePolicy = (policy: AdmissionPolicy): Causes => {
  const { failurePolicy, matchConstraints, paramKind, variables = [] } = policy.spec
  const causes = [...oneOf("spec.failurePolicy", failurePolicy, ["Fail", "Ignore"])]
  for (const part of ["apiVersion", "kind"] as const) {
    if (paramKind !== undefined && !paramKind[part]) causes.push(required(`spec.paramKind.${part}`))
  }
  causes.push(...validateMatch(matchConstraints ?? {}, "spec.matchConstraints", !isMutating(policy)))
  if (matchConstraints === undefined) causes.push(required("spec.matchConstraints"))
  else if (matchConstraints.resourceRules === undefined) causes.push(required("spec.matchConstraints.resourceRules"))
  for (const [i, { name }] of variables.entries()) {
    if (!/^[a-z_]\w*$/i.test(name))
      causes.push(invalidValue(`spec.variables[${i}].name`, name, "must be a valid CEL identifier"))
  }
  return [...causes, ...(isMutating(policy) ? validateMutations(policy) : validateValidations(policy))]
}

const validateParamRef = ({ spec: { paramRef } }: PolicyBinding): Causes => {
  if (paramRef === undefined) return []
  const { name, parameterNotFoundAction, selector } = paramRef
  const field = "spec.paramRef"
  const exclusive = (part: string): Cause => forbidden(`${field}.${part}`, "name and selector are mutually exclusive")
  return [
    ...(name && selector ? ["name", "selector"].map(exclusive) : []),
    ...(name || selector ? [] : [required(field, "one of name or selector must be specified")]),
    ...validateLabelSelector(selector, `${field}.selector`),
    ...requiredOneOf(`${field}.parameterNotFoundAction`, parameterNotFoundAction, ["Deny", "Allow"])
  ]
}

const validateActions = ({ spec: { validationActions: actions = [] } }: PolicyBinding): Causes => {
  const field = "spec.validationActions"
  if (actions.length === 0) return [required(field, "at least one validation action is required")]
  const causes = actions.flatMap((action, i) =>
    actions.indexOf(action) < i
      ? [duplicate(`${field}[${i}]`, action)]
      : oneOf(`${field}[${i}]`, action, ["Audit", "Deny", "Warn"])
  )
  if (!actions.includes("Deny") || !actions.includes("Warn")) return causes
  return [...causes, invalidValue(field, actions, "must not contain both Deny and Warn")]
}

export const validatePolicyBinding = (binding: PolicyBinding): Causes => {
  const { matchResources = {}, policyName } = binding.spec
  return [
    ...(policyName ? each("spec.policyName", policyName, dnsSubdomain(policyName)) : [required("spec.policyName")]),
    ...validateParamRef(binding),
    ...validateMatch(matchResources, "spec.matchResources", !isMutating(binding)),
    ...(isMutating(binding) ? [] : validateActions(binding))
  ]
}
