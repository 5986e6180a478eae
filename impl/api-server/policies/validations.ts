/**
 * Evaluates the validations of a ValidatingAdmissionPolicy.
 *
 * Source: apiserver admission/plugin/policy/validating/validator.go, v1.36.
 * Deviates: The action Audit and the auditAnnotations of a ValidatingAdmissionPolicy write no audit log. No property
 * sees this, because neither changes an object or a response.
 */
import { Expressions, type Inputs } from "#impl/api-server/cel/admission.ts"
import { asMessage } from "#impl/api-server/cel/attempt.ts"
import type { AdmissionPolicy } from "#model/objects/admission-policy.ts"

export interface Failure {
  readonly message: string
  readonly reason?: string | undefined
  /** True if the failure denies the request, whatever the actions of the binding are. */
  readonly denies?: boolean
}

export const failuresOf = ({ spec }: AdmissionPolicy, inputs: Inputs): ReadonlyArray<Failure> => {
  const unlessIgnored = (error: Error): ReadonlyArray<Failure> => (spec.failurePolicy === "Ignore" ? [] : [error])
  const matches = Expressions.of(spec).matches(inputs)
  if (matches instanceof Error) return unlessIgnored(matches)
  if (!matches) return []
  const evaluate = Expressions.of(spec).evaluator(inputs)
  const ofValidations = (spec.validations ?? []).flatMap(({ expression, message, messageExpression, reason }) => {
    const result = evaluate(expression)
    if (result === true) return []
    if (result instanceof Error) return unlessIgnored(result)
    const computed = asMessage(messageExpression && evaluate(messageExpression))
    return [{ reason, message: computed ?? (message?.trim() || `failed expression: ${expression.trim()}`) }]
  })
  const ofAnnotations = (spec.auditAnnotations ?? []).flatMap(({ valueExpression }) => {
    const result = evaluate(valueExpression)
    return result instanceof Error ? unlessIgnored(result) : []
  })
  return [...ofValidations, ...ofAnnotations.map(({ message }) => ({ message, denies: true }))]
}
