/** Turns the API server's rejections and warnings into the data of a step's events. */
import { type ApiError, messageOf } from "#impl/client/errors.ts"
import { hidden, isSecret } from "#properties/framework/expectations/secrets.ts"

export interface Rejection {
  readonly message: string
  readonly field?: string
}

/** Kubernetes gives the field of a decoding error or warning only in its text. */
export const decodedField = (text: string): { readonly field?: string } => {
  const match = /unknown field "([^"]+)"|Go struct field (?:[A-Z]\w*)?\.?(\S+)|^((?:spec|metadata)\.\S+): /.exec(text)
  if (match !== null) return { field: match[1] ?? match[2] ?? match[3]! }
  const [, applied] = /typed patch object \([^)]*\): (?:errors:\s+)?\.(\S+): /.exec(text) ?? []
  return applied === undefined ? {} : { field: applied }
}

/** The rejection of a patch quotes the whole patched object, or a part of the patch. */
const withoutQuotedObject = (message: string): string => message.replace(/"?\{.*\}"?|map\[.*\]/s, hidden)

/** Kubernetes reports what all versions of a definition share as a field of its spec. */
const inFirstVersion = (field: string): string =>
  field
    .replace(/^spec\.validation\./, "spec.versions[0].schema.")
    .replace(/^spec\.(?=additionalPrinterColumns|selectableFields|subresources)/, "spec.versions[0].")

/** `kind` is that of the object that was written. */
export const rejectionOf = (error: ApiError, kind: string | undefined): Rejection => {
  const message = isSecret({ kind }) ? withoutQuotedObject(messageOf(error)) : messageOf(error)
  const field = "status" in error ? error.status.details?.causes?.[0]?.field : undefined
  if (field && kind === "CustomResourceDefinition") return { message, field: inFirstVersion(field) }
  return field && field !== "patch" ? { message, field } : { message, ...decodedField(message) }
}
