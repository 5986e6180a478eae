/** Finds out whether the code of a user's property reads a stand-in of a Secret's value. */
import type { ApiObject } from "#model/kinds.ts"
import { isStandIn } from "#properties/framework/expectations/hidden-values.ts"
import { isInCallback } from "#harness/processes/stuck-callback.ts"

/** A copy that calls `onRead` when a user's callback reads one of its hidden values. */
export const withGetters = (values: object, isHidden: (value: unknown) => boolean, onRead: () => void): object => {
  const copy = Array.isArray(values) ? [...values] : { ...values }
  for (const [key, value] of Object.entries(values)) {
    const get = (): unknown => {
      // Plimsoll itself reads whole objects, for example to convert them for CEL.
      if (isInCallback()) onRead()
      return value
    }
    if (isHidden(value)) Object.defineProperty(copy, key, { get, enumerable: true })
  }
  return copy
}

/** A copy of the Secret that calls `onRead` when a user's callback reads a stand-in. Its keys can be read freely. */
export const watchedSecret = (secret: ApiObject, onRead: () => void): ApiObject => {
  const { data } = secret as { readonly data?: object }
  const { annotations } = secret.metadata
  return {
    ...secret,
    ...(data && { data: withGetters(data, isStandIn, onRead) }),
    metadata: { ...secret.metadata, ...(annotations && { annotations: withGetters(annotations, isStandIn, onRead) }) }
  } as ApiObject
}
