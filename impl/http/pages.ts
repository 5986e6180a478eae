/**
 * Splits a list into pages. A continue token holds the first page's resourceVersion and the next key, so the server
 * keeps no state: a later page is cut from an exact list at that version.
 *
 * Source: apiserver storage/{continue,interfaces}.go and storage/etcd3/errors.go, v1.36.
 * Deviates: The simulated API server reads the whole list for each page. With a selector, the last page never has a
 * token, while Kubernetes may end with an empty page. No property sees this, because it changes only a response to a
 * read.
 */
import { failure, invalidKind } from "#impl/api-server/status.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import { forbidden } from "#model/objects/causes.ts"
import type { Status } from "#model/objects/status.ts"

type List = Extract<Request, { readonly verb: "list" }>

export interface Page {
  readonly items: ReadonlyArray<ApiObject>
  readonly metadata:
    { readonly resourceVersion: string; readonly continue?: string; readonly remainingItemCount?: number }
}

interface Token {
  /** Negative for the latest version. */
  readonly rv: number
  /** The lowest key of the page. */
  readonly start: string
}

const tokenVersion = "meta.k8s.io/v1"
const encoded = (token: Token): string =>
  Buffer.from(JSON.stringify({ v: tokenVersion, ...token })).toString("base64url")

const decoded = (text: string): Token => {
  const invalid = (cause: string): Refusal =>
    invalidRequest(`invalid continue token: continue key is not valid: ${cause}`)
  let token: { readonly v?: unknown; readonly rv?: unknown; readonly start?: unknown } | null
  try {
    token = JSON.parse(Buffer.from(text, "base64url").toString()) as typeof token
  } catch {
    throw invalid("it is not JSON in base64")
  }
  const { rv, start, v } = token ?? {}
  if (v !== tokenVersion) throw invalid("server does not recognize this encoded version")
  if (!Number.isSafeInteger(rv) || rv === 0) throw invalid(`incorrect encoded start resourceVersion (version ${v})`)
  if (typeof start !== "string" || start === "") throw invalid(`encoded start key empty (version ${v})`)
  return { rv: rv as number, start }
}

const tooOld = "The provided continue parameter is too old to display a consistent list result. You can start a new "
  + "list without the continue parameter, or use the continue token in this response to retrieve the remainder of the "
  + "results. Continuing with the provided token results in an inconsistent list - objects that were created, "
  + "modified, or deleted between the time the first chunk was returned and now may show up in the list."

/** The query without the parameter that only this file reads. */
export const withoutToken = (query: URLSearchParams): URLSearchParams =>
  new URLSearchParams([...query].filter(([name]) => name !== "continue"))

/** Within one namespace, a token's key is the name alone. */
const keyOf = ({ metadata: { name, namespace } }: ApiObject, scope?: string): string =>
  scope || !namespace ? name : `${namespace}/${name}`

/** As etcd returns them. */
export const inKeyOrder = (items: ReadonlyArray<ApiObject>): ReadonlyArray<ApiObject> =>
  items.map((item) => ({ item, key: keyOf(item) })).sort((a, b) => a.key < b.key ? -1 : 1).map(({ item }) => item)

/** One request for a list, or for a page of it. */
export class Paging {
  /** What to ask the simulated API server. */
  readonly request: List
  readonly #limit: number
  readonly #token: Token | undefined

  /** Throws Refusal. */
  constructor(given: List, query: URLSearchParams) {
    const [limit, text] = [query.get("limit") || "0", query.get("continue")]
    if (!/^[-+]?\d{1,19}$/.test(limit)) throw invalidRequest(`limit: ${JSON.stringify(limit)} is not an integer`)
    const { resourceVersion = "", resourceVersionMatch } = given
    if (text && resourceVersionMatch !== undefined) {
      throw new Refusal(invalidKind("ListOptions", "meta.k8s.io", "",
        [forbidden("resourceVersionMatch", "resourceVersionMatch is forbidden when continue is provided")]))
    }
    const token = this.#token = text ? decoded(text) : undefined
    const hasVersion = resourceVersion !== "" && resourceVersion !== "0"
    if (token !== undefined && hasVersion) {
      throw invalidRequest("specifying resource version is not allowed when using continue")
    }
    // The watch cache serves resourceVersion 0, and ignores the limit then.
    this.#limit = Number(limit) <= 0 || (resourceVersion === "0" && token === undefined) ? Infinity : Number(limit)
    const { resourceVersion: _version, ...latest } = given
    this.request = token !== undefined
      ? token.rv < 0 ? latest : { ...latest, resourceVersion: String(token.rv), resourceVersionMatch: "Exact" }
      // With a limit, a version without a resourceVersionMatch is exact.
      : hasVersion && this.#limit < Infinity ? { ...given, resourceVersionMatch: resourceVersionMatch ?? "Exact" }
      : given
  }

  /** Cuts the page from the whole list. */
  page(all: ReadonlyArray<ApiObject>, resourceVersion: string): Page {
    const { fieldSelector, labelSelector, namespace: scope } = this.request
    const start = this.#token?.start ?? ""
    const left = inKeyOrder(all.filter((item) => keyOf(item, scope) >= start))
    const taken = left.slice(0, this.#limit)
    const remainingItemCount = left.length - taken.length
    return { items: taken, metadata: remainingItemCount === 0 ? { resourceVersion } : {
      resourceVersion, continue: encoded({ rv: Number(resourceVersion), start: `${keyOf(taken.at(-1)!, scope)}\0` }),
      ...fieldSelector || labelSelector ? {} : { remainingItemCount }
    } }
  }

  /** After a compaction the client gets a token with which it can go on at the latest version. */
  failure(status: Status): Status {
    return status.reason !== "Expired" || this.#token === undefined ? status
      : { ...failure(410, "Expired", tooOld), metadata: { continue: encoded({ ...this.#token, rv: -1 }) } }
  }
}
