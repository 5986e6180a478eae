/**
 * The MutatingAdmissionPolicy and ValidatingAdmissionPolicy plugins, for one write.
 *
 * Source: apiserver admission/plugin/policy/{mutating,validating}/dispatcher.go, v1.36.
 */
import { Effect } from "effect"
import { cachedNamed } from "#impl/api-server/admission/cached.ts"
import { Expressions, type Inputs } from "#impl/api-server/cel/admission.ts"
import { authorizerOf } from "#impl/api-server/cel/authorizer.ts"
import type { Incoming, ServerContext } from "#impl/api-server/context.ts"
import { type Bound, paramsOf, policyVersion } from "#impl/api-server/policies/bindings.ts"
import { mutated } from "#impl/api-server/policies/mutations.ts"
import { type Failure, failuresOf } from "#impl/api-server/policies/validations.ts"
import { defaulted } from "#impl/api-server/registry.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import { admissionRequestOf, type Change, userOf } from "#impl/api-server/webhooks/admission-request.ts"
import type { Addressed } from "#impl/api-server/webhooks/matching.ts"
import { fromJson } from "#model/objects/cel/json.ts"
import type { ApiObject } from "#model/kinds.ts"
import { codesOfReasons } from "#model/objects/admission-policy.ts"
import type { Status } from "#model/objects/status.ts"

type Failing<A> = Effect.Effect<A, ApiFailed>
type Convert = (change: Change, version: string) => Failing<Change>

const titleOf = ({ binding, policy }: Bound): string =>
  `'${policy.metadata.name}' with binding '${binding.metadata.name}'`
const nameOf = ({ object, old }: Change): string => (object ?? old)!.metadata?.name ?? ""

export class Policies {
  readonly #context: ServerContext
  readonly #incoming: Incoming
  readonly #addressed: Addressed
  readonly #convert: Convert

  constructor(context: ServerContext, incoming: Incoming, addressed: Addressed, convert: Convert) {
    this.#context = context
    this.#incoming = incoming
    this.#addressed = addressed
    this.#convert = convert
  }

  /** The variables of an expression. */
  inputs(version: string, change: Change, params: ApiObject | null = null): Inputs {
    const { cachers, rbac } = this.#context
    const { group, namespace, plural: resource, subresource } = this.#addressed
    const action = { verb: "", group, resource, subresource, namespace, name: nameOf(change) }
    return {
      object: fromJson(change.object ?? null),
      oldObject: fromJson(change.old ?? null),
      params: fromJson(params),
      namespaceObject: fromJson(cachedNamed(cachers, "namespaces", namespace) ?? null),
      request: fromJson(admissionRequestOf(this.#incoming, this.#addressed, version, change)),
      ...authorizerOf({ policy: this.#incoming.request.user && rbac, user: userOf(this.#incoming, change), action })
    }
  }

  validate(bound: Bound, given: Change): Failing<void> {
    return Effect.gen({ self: this }, function* () {
      const version = policyVersion(this.#context.cachers, bound, this.#addressed, given)
      if (version === undefined) return
      const title = `ValidatingAdmissionPolicy ${titleOf(bound)}`
      const denial = ({ message, reason = "Invalid" }: Failure): Failing<never> =>
        this.#deny(given, `${title} denied request: ${message}`, { reason, code: codesOfReasons[reason] })
      const allParams = yield* this.#paramsOf(bound)
      if (allParams instanceof Error) return yield* denial(allParams)
      const change = yield* this.#convert(given, version)
      const actions = bound.binding.spec.validationActions ?? []
      for (const failure of allParams.flatMap((params) =>
        failuresOf(bound.policy, this.inputs(version, change, params))
      )) {
        if (failure.denies === true || actions.includes("Deny")) return yield* denial(failure)
        if (actions.includes("Warn")) this.#context.warn?.(`Validation failed for ${title}: ${failure.message}`)
      }
    })
  }

  /** Returns the object in the version in which the policy got it. */
  mutate(bound: Bound, given: Change): Failing<ApiObject> {
    return Effect.gen({ self: this }, function* () {
      const version = policyVersion(this.#context.cachers, bound, this.#addressed, given)
      if (version === undefined) return given.object!
      const denial = (error: Error, reason: string): Failing<never> => {
        const message = `policy ${titleOf(bound)} denied request: ${error.message}`
        return this.#deny(given, message, { message, reason })
      }
      const allParams = yield* this.#paramsOf(bound)
      if (allParams instanceof Error) return yield* denial(allParams, "Forbidden")
      let change = yield* this.#convert(given, version)
      for (const params of allParams) {
        const object = this.#mutated(bound, version, change, params)
        if (object instanceof Error) return yield* denial(object, "Invalid")
        change = { ...change, object }
      }
      return change.object!
    })
  }

  #mutated({ policy: { spec } }: Bound, version: string, change: Change, params: ApiObject | null): ApiObject | Error {
    let object = change.object!
    const served = this.#context.catalogue.of(this.#incoming.request.resource, object)
    const isStrict = spec.failurePolicy !== "Ignore"
    const matches = Expressions.of(spec).matches(this.inputs(version, change, params))
    if (matches !== true) return matches instanceof Error && isStrict ? matches : object
    for (const mutation of spec.mutations ?? []) {
      const evaluate = Expressions.of(spec).evaluator(this.inputs(version, { ...change, object }, params))
      const result = mutated(served.kind, object, mutation, evaluate)
      if (!(result instanceof Error)) object = defaulted(served, result)
      else if (isStrict) return result
    }
    return object
  }

  #paramsOf(bound: Bound): ReturnType<typeof paramsOf> {
    const found = paramsOf(this.#context, bound, this.#addressed.namespace, this.#incoming.deadline_ms)
    return Effect.map(found, (params) =>
      params instanceof Error && bound.policy.spec.failurePolicy === "Ignore" ? [] : params
    )
  }

  #deny(change: Change, message: string, fields: object): Failing<never> {
    const forbidden = forbiddenTo(this.#incoming.request.resource, nameOf(change), message)
    const status: Status = { ...forbidden, details: { ...forbidden.details, causes: [{ message }] }, ...fields }
    return Effect.fail(new ApiFailed({ status }))
  }
}
