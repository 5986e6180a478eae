/** Turns the API server's rejections and warnings into the data of a step's events. */
import { type ApiError, messageOf } from "#impl/client/errors.ts"
import { hidden, isSecret } from "#properties/expectations/secrets.ts"

export interface Rejection {
  readonly message: string
  readonly field?: string
}

/** Kubernetes gives the field of a decoding error or warning only in its text. */
export const decodedField = (text: string): { readonly field?: string } => {
  const match = /unknown field "([^"]+)"|Go struct field \w*\.(\S+)/.exec(text)
  return match === null ? {} : { field: match[1] ?? match[2]! }
}

/** The rejection of a patch quotes the whole patched object, or a part of the patch. */
const withoutQuotedObject = (message: string): string => message.replace(/"?\{.*\}"?|map\[.*\]/s, hidden)

/** `kind` is that of the object that was written. */
export const rejectionOf = (error: ApiError, kind: string | undefined): Rejection => {
  const message = isSecret({ kind }) ? withoutQuotedObject(messageOf(error)) : messageOf(error)
  const field = "status" in error ? error.status.details?.causes?.[0]?.field : undefined
  return field && field !== "patch" ? { message, field } : { message, ...decodedField(message) }
}
