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

/** The request with a "?" for each character of the last part of its name, which a controller may choose at random. */
export const withRandomSuffix = (name: string): string =>
  name.replace(/(?<=-)[a-z0-9]+$/, (end) => "?".repeat(end.length))
