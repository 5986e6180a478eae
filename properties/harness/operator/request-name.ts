/** The syntax in which a scenario names a controller's request: "create secrets default/db". */

export interface NamedRequest {
  readonly verb: string
  readonly resource: string
  readonly subresource: string | undefined
  /** "default/db". A generated name ends with "*". */
  readonly key: string
}

export const requestName = ({ key, resource, subresource, verb }: NamedRequest): string =>
  subresource ? `${verb} ${resource}/${subresource} ${key}` : `${verb} ${resource} ${key}`

export const namedRequest = (name: string): NamedRequest => {
  const [verb = "", path = "", ...key] = name.split(" ")
  const [resource = "", subresource] = path.split("/")
  return { verb, resource, subresource, key: key.join(" ") }
}
