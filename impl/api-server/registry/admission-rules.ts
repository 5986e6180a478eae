/**
 * The rules of admission policies, their bindings and webhook configurations, with the compilation of their CEL.
 *
 * Source: kubernetes apis/admissionregistration/validation, v1.36.
 */
import { Expressions, type Owner } from "#impl/api-server/cel/admission.ts"
import { mayBe } from "#model/objects/cel/static-types.ts"
import {
  type AdmissionPolicy,
  defaultPolicy,
  defaultPolicyBinding,
  validatePolicy,
  validatePolicyBinding
} from "#model/objects/admission-policy.ts"
import { type Causes, duplicate, each, invalidValue, required, tooMany } from "#model/objects/causes.ts"
import { qualifiedName } from "#model/objects/names.ts"
import type { Rules } from "#model/objects/stored.ts"
import { defaultWebhooks, validateWebhooks } from "#model/objects/stored/webhooks.ts"

const conditions_max = 64

const checkExpression = (owner: Owner, field: string, expression: string | undefined, type?: string): Causes => {
  if (!expression?.trim()) return [required(field, "expression is not specified")]
  const program = Expressions.of(owner).program(expression)
  if (typeof program === "string") return [invalidValue(field, expression, `compilation failed: ${program}`)]
  if (type === undefined || mayBe(program.type, type)) return []
  return [invalidValue(field, expression, `must evaluate to ${type} but got ${program.type.name}`)]
}

const checkConditions = ({ matchConditions = [], paramKind }: Owner, parent: string): Causes => {
  const field = `${parent}.matchConditions`
  if (matchConditions.length > conditions_max) return [tooMany(field, matchConditions.length, conditions_max)]
  const withoutVariables = { ...(paramKind && { paramKind }) }
  return matchConditions.flatMap(({ expression, name }, i) => [
    ...checkExpression(withoutVariables, `${field}[${i}].expression`, expression, "bool"),
    ...(name ? each(`${field}[${i}].name`, name, qualifiedName(name)) : [required(`${field}[${i}].name`)]),
    ...(matchConditions.findIndex((other) => other.name === name) < i ? [duplicate(`${field}[${i}].name`, name)] : [])
  ])
}

const checkPolicy = ({ spec }: AdmissionPolicy): Causes => {
  const { auditAnnotations = [], mutations = [], validations = [], variables = [] } = spec
  const check = (field: string, expression: string | undefined, type?: string): Causes =>
    checkExpression(spec, `spec.${field}`, expression, type)
  return [
    ...checkConditions(spec, "spec"),
    ...variables.flatMap(({ expression }, i) => check(`variables[${i}].expression`, expression)),
    ...validations.flatMap(({ expression, messageExpression }, i) => [
      ...check(`validations[${i}].expression`, expression, "bool"),
      ...(messageExpression ? check(`validations[${i}].messageExpression`, messageExpression, "string") : [])
    ]),
    ...auditAnnotations.flatMap(({ valueExpression }, i) =>
      check(`auditAnnotations[${i}].valueExpression`, valueExpression)
    ),
    ...mutations.flatMap(({ applyConfiguration: applied, jsonPatch }, i) => [
      ...(applied ? check(`mutations[${i}].applyConfiguration.expression`, applied.expression, "object") : []),
      ...(jsonPatch ? check(`mutations[${i}].jsonPatch.expression`, jsonPatch.expression, "list") : [])
    ])
  ]
}

const policy: Rules<AdmissionPolicy> = {
  defaulted: defaultPolicy,
  validate: (given) => [...validatePolicy(given), ...checkPolicy(given)]
}
const binding = { defaulted: defaultPolicyBinding, validate: validatePolicyBinding }
const webhooks: Rules<Parameters<typeof validateWebhooks>[0]> = {
  defaulted: defaultWebhooks,
  validate: (given) => [
    ...validateWebhooks(given),
    ...(given.webhooks ?? []).flatMap((webhook, i) => checkConditions(webhook, `webhooks[${i}]`))
  ]
}

export const admissionRules: Readonly<Record<string, Rules<never>>> = {
  MutatingAdmissionPolicy: policy,
  MutatingAdmissionPolicyBinding: binding,
  MutatingWebhookConfiguration: webhooks,
  ValidatingAdmissionPolicy: policy,
  ValidatingAdmissionPolicyBinding: binding,
  ValidatingWebhookConfiguration: webhooks
}
