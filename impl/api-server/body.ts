/**
 * Decodes a request body as an object of the requested kind, or rejects it. Spec: model/api-server.ts.
 *
 * Source: apiserver endpoints/handlers/{create,update}.go (transformDecodeError), runtime/serializer/json, v1.36.
 */
import { decodeBody } from "#impl/api-server/decode.ts"
import { badRequest } from "#impl/api-server/status.ts"
import type { FieldValidation } from "#impl/ports/api.ts"
import { apiVersionOf, type ApiObject, type Kind, resourceOfKind } from "#model/kinds.ts"
import type { Status } from "#model/objects/status.ts"

/** The kind and schema as which a body is decoded. */
export type Form = Pick<Kind, "group" | "version" | "kind" | "schema">
export type Body<O> =
  | { readonly type: "body"; readonly object: O; readonly warnings: ReadonlyArray<string> }
  | { readonly type: "refused"; readonly status: Status }

const refused = (status: Status): Body<never> => ({ type: "refused", status })

/** The error for a wrong apiVersion or kind, if any. */
const wrongType = (form: Form, given: object): string | undefined => {
  const { group, kind } = form
  const apiVersion = apiVersionOf(form)
  const declared = given as { readonly apiVersion?: unknown; readonly kind?: unknown }
  const [ownVersion, own] = [declared.apiVersion ?? apiVersion, declared.kind ?? kind]
  if (typeof ownVersion !== "string" || typeof own !== "string") {
    return "couldn't get version/kind; json parse error: apiVersion and kind must be strings"
  }
  if (own === kind && ownVersion === apiVersion) return undefined
  const version = ownVersion.split("/").at(-1)!
  const isOther = resourceOfKind(ownVersion, own) !== undefined
  return `${own} in version "${version}" cannot be handled as a ${kind}: ` + (isOther
    ? `converting (${version}.${own}) to (${group || "core"}.${kind}): unknown conversion`
    : `no kind "${own}" is registered for version "${ownVersion}" in scheme "pkg/runtime/scheme.go:111"`)
}

const unknownField = (path: string): string => `unknown field "${path}"`

/** Decodes the body. Unknown fields are ignored, warned about or rejected, according to fieldValidation. */
export const bodyOf = <O = ApiObject>(
  form: Form, given: unknown, validation: FieldValidation = "Warn"
): Body<O> => {
  const { kind, schema, version } = form
  if (typeof given !== "object" || given === null || Array.isArray(given)) {
    return refused(badRequest(`the object provided is unrecognized (must be of type ${kind}): couldn't get `
      + "version/kind; json parse error"))
  }
  const typeError = wrongType(form, given)
  if (typeError !== undefined) return refused(badRequest(typeError))
  const { object, unknown, wrong } = decodeBody(schema, given)
  const handled = `${kind} in version "${version}" cannot be handled as a ${kind}`
  if (wrong !== undefined) return refused(badRequest(`${handled}: ${wrong}`))
  if (unknown.length > 0 && validation === "Strict") {
    return refused(badRequest(`${handled}: strict decoding error: ${unknown.map(unknownField).join(", ")}`))
  }
  const named = { kind, apiVersion: apiVersionOf(form), ...(object as object) } as O
  return { type: "body", object: named, warnings: validation === "Warn" ? unknown.map(unknownField) : [] }
}
