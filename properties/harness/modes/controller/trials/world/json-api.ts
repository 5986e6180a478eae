/**
 * Translates between the documents of JSON:API 1.1 and the plain items of a collection.
 * Deviates: Filters, sparse fieldsets and included resources are ignored.
 */
import { isRecord } from "#model/objects/record.ts"
import type { Answer, OutgoingRequest } from "#harness/modes/controller/trials/world/protocols.ts"

export interface Asked {
  readonly path: string
  readonly query: URLSearchParams
  /** The name of the collection. */
  readonly type: string
}

const mediaType = "application/vnd.api+json"
/** The server chooses the size of a page. With the smallest one, two items show a client that reads one page only. */
const defaultPageSize = 1

export const isJsonApi = ({ headers }: OutgoingRequest): boolean =>
  [headers["accept"], headers["content-type"]].some((value) => String(value).includes(mediaType))

/** Undefined unless the document has a single resource. */
export const fromDocument = (document: unknown): object | undefined => {
  const resource = isRecord(document) ? document["data"] : undefined
  if (!isRecord(resource)) return undefined
  const { attributes, relationships } = resource
  return { ...(isRecord(attributes) && attributes), ...(isRecord(relationships) && { relationships }) }
}

const resourceOf = (item: unknown, type: string): object => {
  const { id = type, relationships, ...attributes } = isRecord(item) ? item : {}
  return { type, id: String(id), attributes, relationships }
}

const pageOf = (items: ReadonlyArray<unknown>, { path, query, type }: Asked): object => {
  const size = Number(query.get("page[size]")) || defaultPageSize
  const page = Number(query.get("page[number]")) || 1
  const pages = Math.max(1, Math.ceil(items.length / size))
  const next = page < pages ? page + 1 : null
  return {
    data: items.slice((page - 1) * size, page * size).map((item) => resourceOf(item, type)),
    links: { next: next && `${path}?page[number]=${next}&page[size]=${size}` },
    meta: { pagination: { "current-page": page, "next-page": next, "total-pages": pages, "total-count": items.length } }
  }
}

export const asDocument = (answer: Answer, asked: Asked): Answer => {
  const { body, status } = answer
  if (body === undefined) return answer
  const headers = { ...answer.headers, "content-type": mediaType }
  if (status >= 400) return { status, headers, body: { errors: [{ status: String(status) }] } }
  return { status, headers, body: Array.isArray(body) ? pageOf(body, asked) : { data: resourceOf(body, asked.type) } }
}
