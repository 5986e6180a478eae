/**
 * Applies one mutation of a MutatingAdmissionPolicy.
 *
 * Source: apiserver admission/plugin/policy/mutating/patch, v1.36.
 * Deviates: In a MutatingAdmissionPolicy, a type name such as `Object.spec` need not match its place.
 * (row lenient-validation)
 */
import { type Shape, shapeErrors, shapeOf } from "#impl/api-server/apply/shape.ts"
import { merge } from "#impl/api-server/apply/values.ts"
import { bodyOf, type Form } from "#impl/api-server/body.ts"
import type { Evaluate } from "#impl/api-server/cel/admission.ts"
import { attempt } from "#impl/api-server/cel/attempt.ts"
import { patchObject } from "#impl/api-server/patch.ts"
import { toJson } from "#model/objects/cel/json.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Mutation } from "#model/objects/admission-policy.ts"
import { isRecord } from "#model/objects/record.ts"

const atomicPaths = (shape: Shape, value: unknown, path = ""): ReadonlyArray<string> => {
  if (typeof value !== "object" || value === null || shape.type === undefined) return []
  if (!shape.isGranular) return [path]
  if (Array.isArray(value)) return value.flatMap((item, i) => atomicPaths(shape.item, item, `${path}[${i}]`))
  return Object.entries(value).flatMap(([name, field]) => atomicPaths(shape.field(name), field, `${path}.${name}`))
}

const withConfiguration = (form: Form, object: ApiObject, configuration: unknown): ApiObject | Error => {
  const failed = (reason: string): Error => new Error(`error applying patch: ${reason}`)
  const shape = shapeOf(form)
  const [misfit] = shapeErrors(shape, configuration)
  if (misfit !== undefined) return failed(`failed to convert patch object to typed object: ${misfit}`)
  const atomic = atomicPaths(shape, configuration).join(", ")
  if (atomic !== "")
    return failed(`invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${atomic}`)
  const body = bodyOf(form, merge(shape, object, configuration))
  return body.type === "refused" ? failed(body.status.message ?? "") : body.object
}

/** A failed `test` leaves the object as it is. */
const withPatch = (form: Form, object: ApiObject, operations: unknown): ApiObject | Error => {
  if (!Array.isArray(operations) || !operations.every(isRecord)) {
    return new Error("type mismatch: JSONPatchType.expression should evaluate to array of JSONPatch")
  }
  const result = patchObject(form, object, operations, "json", "Strict")
  if (result.type === "patched") return result.object
  const failed = operations.find(
    (_, i) => patchObject(form, object, operations.slice(0, i + 1), "json", "Strict").type === "refused"
  )
  if (failed?.["op"] === "test") return object
  return new Error(`JSON Patch: ${String(failed?.["op"])} operation does not apply: ${String(failed?.["path"])}`)
}

/** The result still needs its defaults. */
export const mutated = (form: Form, object: ApiObject, mutation: Mutation, evaluate: Evaluate): ApiObject | Error => {
  const value = evaluate((mutation.jsonPatch ?? mutation.applyConfiguration)?.expression ?? "")
  const json = value instanceof Error ? value : attempt(() => toJson(value))
  if (json instanceof Error) return json
  return mutation.patchType === "JSONPatch" ? withPatch(form, object, json) : withConfiguration(form, object, json)
}
