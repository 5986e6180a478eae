/** What a controller has asked the API server for: an object that was absent, or the objects with some labels. */
import type { CallResult } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"

export interface Sought {
  /** The resource, or the kind if an error named the object. */
  readonly resource: string
  readonly namespace: string
  readonly name?: string
  readonly labelSelector?: string
}

export const soughtBy = (request: Request, result: CallResult): Sought | undefined => {
  const { namespace = "", resource } = request
  if (request.verb === "get") {
    const isAbsent = result.type === "status" && result.status.code === 404 && request.subresource === undefined
    return isAbsent ? { resource, namespace, name: request.name } : undefined
  }
  if (request.verb !== "list" && request.verb !== "watch") return undefined
  const name = /\bmetadata\.name==?([^,]+)/.exec(request.fieldSelector ?? "")?.[1]
  if (name !== undefined) return { resource, namespace, name }
  return request.labelSelector ? { resource, namespace, labelSelector: request.labelSelector } : undefined
}

/** A read from a cache sends no request. It shows only in apimachinery's error, in the log or in a status. */
export const soughtIn = (text: string, namespace: string): ReadonlyArray<Sought> =>
  [...text.matchAll(/\b(\w+)(?:\.[\w.-]+)? \\*"([a-z0-9.-]+)\\*" not found/g)].map(([, resource, name]) => ({
    resource: resource!,
    namespace,
    name: name!
  }))
