/** The default answers of one host: a plain success, and JSON collections that remember what was stored in them. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { isRecord } from "#model/objects/record.ts"
import { asDocument, fromDocument, isJsonApi } from "#harness/modes/controller/trials/world/json-api.ts"
import type { Answer, OutgoingRequest } from "#harness/modes/controller/trials/world/protocols.ts"
import type { Dialect } from "#harness/manifests/world-settings.ts"

type Json = Readonly<Record<string, unknown>>

export interface Item {
  /** "/users/17". */
  readonly path: string
  /** What the client sent. */
  readonly content: Json
  /** The fields that the server has filled in. */
  readonly generated: Json
}

export interface CollectionsOptions extends Dialect {
  readonly newId: () => string
  /** Called for the items of collections, but not for single settings such as /config. */
  readonly onChange: (item: Item, isDeleted: boolean) => void
}

const notPlural = /(ss|us|is|stats|metrics|settings|details|options|[^a-z]s)$/i
/** A POST to one of these is an action, and leaves nothing that a client would delete. */
const actionNames = [
  ...["events", "logs", "traces", "spans", "messages", "notifications", "alerts", "comments", "statuses"],
  ...["tokens", "sessions", "queries", "searches", "jobs", "tasks", "runs", "commands", "operations", "actions"],
  ...["requests", "reviews", "checks", "completions", "embeddings", "annotations"]
]

const segmentsOf = (path: string): ReadonlyArray<string> => path.split("/").filter(Boolean)
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf("/"))
const lastOf = (path: string): string => segmentsOf(path).at(-1) ?? ""
const isPlural = (path: string): boolean => lastOf(path).endsWith("s") && !notPlural.test(lastOf(path))

export const jsonIn = (body: Buffer): unknown => {
  try {
    return JSON.parse(body.toString())
  } catch {
    return undefined
  }
}

const singularOf = (collection: string): string => lastOf(collection).replace(/ies$/, "y").replace(/s$/, "")

const isId = (value: unknown): value is string | number => Boolean(value) && typeof value !== "object"

const notFound: Answer = { status: 404, body: { message: "not found" } }

/** The answer of an OAuth 2.0 token endpoint (RFC 6749, 5.1). */
const issuedToken: Answer = {
  status: 200,
  body: { access_token: "made-up-token", token_type: "Bearer", expires_in: 86_400 }
}

export class Collections {
  readonly #options: CollectionsOptions
  readonly #items = new Map<string, Item>()
  /** The paths that have had an item. */
  readonly #collections = new Set<string>()

  constructor(options: CollectionsOptions) {
    this.#options = options
  }

  answer(request: OutgoingRequest): Answer {
    const { body, headers, method, query } = request
    if (String(headers["content-type"]).startsWith("application/grpc")) {
      const emptyMessage = Buffer.alloc(5)
      return {
        status: 200,
        headers: { "content-type": "application/grpc" },
        body: emptyMessage,
        trailers: { "grpc-status": "0" }
      }
    }
    if (method === "POST" && /(^|[&"])grant_type[="]/.test(body.toString())) return issuedToken
    const path = this.#resolved(request.path.replace(/\/+$/, ""))
    if (!isJsonApi(request)) return this.#inDialect(this.#answerJson(method, path, query, jsonIn(body)), path)
    const plain = this.#answerJson(method, path, new URLSearchParams(), fromDocument(jsonIn(body)))
    return asDocument(plain, { path, query, type: lastOf(this.#isItemPath(path) ? parentOf(path) : path) })
  }

  /** Many APIs create an item below its owner, and then address it by its id alone. */
  #resolved(path: string): string {
    const segments = segmentsOf(path)
    const items = [...this.#items.values()]
    for (let index = segments.length - 1; index > 0; index--) {
      const item = items.find(({ generated }) => "id" in generated && String(generated["id"]) === segments[index])
      const isSameSort = item !== undefined && lastOf(parentOf(item.path)) === segments[index - 1]
      if (isSameSort) return [item.path, ...segments.slice(index + 1)].join("/")
    }
    return path
  }

  #answerJson(method: string, path: string, query: URLSearchParams, json: unknown): Answer {
    if (method === "GET" || method === "HEAD") return this.#read(path, query)
    if (method === "DELETE") return this.#delete(path)
    if (!isRecord(json)) return { status: 200, body: {} }
    if (method === "POST" && this.#find(path) === undefined && !this.#isItemPath(path)) return this.#create(path, json)
    return this.#write(path, json, method)
  }

  /** A name in the plural is a collection, and what is below it is an item. */
  #isCollection(path: string): boolean {
    return this.#collections.has(path) || (isPlural(path) && !this.#isItemPath(path))
  }

  #isItemPath(path: string): boolean {
    return path.includes("/") && this.#isCollection(parentOf(path))
  }

  #itemsOf(collection: string): ReadonlyArray<Item> {
    return [...this.#items.values()].filter(({ path }) => parentOf(path) === collection)
  }

  /** Many APIs take a name in place of an id. */
  #find(path: string): Item | undefined {
    const hasName = ({ content }: Item): boolean =>
      [content["name"], content[singularOf(parentOf(path))]].some(
        (name) => typeof name === "string" && encodeURIComponent(name) === lastOf(path)
      )
    return this.#items.get(path) ?? this.#itemsOf(parentOf(path)).find(hasName)
  }

  #store(item: Item): Json {
    this.#items.set(item.path, item)
    if (this.#isItemPath(item.path)) this.#options.onChange(item, false)
    return { ...item.generated, ...item.content }
  }

  #read(path: string, query: URLSearchParams): Answer {
    const item = this.#find(path)
    if (item !== undefined) return { status: 200, body: { ...item.generated, ...item.content } }
    if (!this.#isCollection(path)) return this.#isItemPath(path) ? notFound : { status: 200, body: {} }
    const matches = (json: Json): boolean =>
      [...query].every(([key, value]) => !(key in json) || String(json[key]) === value)
    const isLaterPage = Number(query.get("page")) > 1 || Number(query.get("offset")) > 0
    const all = this.#itemsOf(path).map(({ content, generated }) => ({ ...generated, ...content }))
    return { status: 200, body: isLaterPage ? [] : all.filter(matches) }
  }

  #inDialect(answer: Answer, path: string): Answer {
    const { body: items } = answer
    if (!this.#options.wrapsLists || !Array.isArray(items)) return answer
    return { ...answer, body: { items, data: items, results: items, [lastOf(path)]: items } }
  }

  #create(collection: string, content: Json): Answer {
    if (!this.#isCollection(collection) || actionNames.includes(lastOf(collection))) return { status: 200, body: {} }
    const { hasNumericIds, newId } = this.#options
    const singular = singularOf(collection)
    const fields = ["id", `${singular}_id`, `${singular}Id`]
    const chosen = fields.map((field) => content[field]).find(isId)
    const id = chosen ?? (hasNumericIds ? Number(newId()) : newId())
    const path = `${collection}/${encodeURIComponent(id)}`
    if (this.#items.has(path)) return { status: 409, body: { message: "already exists" } }
    this.#collections.add(collection)
    const ids = chosen === undefined ? Object.fromEntries(fields.map((field) => [field, id])) : {}
    // A server that registers clients issues their credentials (RFC 7591).
    const generated = { ...ids, [`${singular}_secret`]: newId() }
    const given = Object.fromEntries(Object.entries(content).filter(([field, value]) => value || !(field in generated)))
    return { status: 201, headers: { location: path }, body: this.#store({ path, content: given, generated }) }
  }

  #write(path: string, json: Json, method: string): Answer {
    const item = this.#find(path)
    if (item === undefined && method === "PATCH" && this.#isItemPath(path)) return notFound
    const content = method === "PATCH" ? (mergePatch(item?.content ?? {}, json) as Json) : json
    return { status: 200, body: this.#store({ path, generated: {}, ...item, content }) }
  }

  #delete(path: string): Answer {
    const item = this.#find(path)
    if (item === undefined && this.#isItemPath(path)) return notFound
    const root = item?.path ?? path
    for (const other of [...this.#items.values()].filter((candidate) => `${candidate.path}/`.startsWith(`${root}/`))) {
      this.#items.delete(other.path)
      this.#options.onChange(other, true)
    }
    return { status: 204 }
  }
}
