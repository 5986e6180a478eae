/** Answers one HTTP request. Every failure is a Status. */
import type { Http2ServerRequest, Http2ServerResponse } from "node:http2"
import { stringify } from "yaml"
import { failure, internalError, methodNotAllowed, outcomeUnknown } from "#impl/api-server/status.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Access } from "#impl/http/access.ts"
import type { Backend } from "#impl/http/backend.ts"
import { decodeBody, mediaTypeOf, readBody } from "#impl/http/bodies.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { discoveryAt } from "#impl/http/discovery.ts"
import { logAt } from "#impl/http/logs.ts"
import { openApiAt } from "#impl/http/openapi.ts"
import { targetOf } from "#impl/http/paths.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import { requestOf } from "#impl/http/requests.ts"
import { type Accepted, eventIn, type Form, listIn, negotiate, objectIn } from "#impl/http/responses.ts"
import type { Request } from "#impl/ports/api.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Status } from "#model/objects/status.ts"
import { timeOf } from "#model/objects/time.ts"

/** A watch is ended when its client has left this much unread. The client then watches again. */
const unread_max_bytes = 32 * 1024 * 1024 // ASSUMED
const advance_max_s = 86_400
const healthPaths: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz"])
const aggregated = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

/** "kubectl/v1.36.3 (linux/amd64)" is "kubectl". */
const clientOf = (userAgent = ""): string => /^[\w.-]{1,63}/.exec(userAgent)?.[0] ?? "unknown"

class Exchange {
  readonly #backend: Backend
  readonly #request: Http2ServerRequest
  readonly #response: Http2ServerResponse
  #mediaType: Accepted["mediaType"] = "application/json"

  constructor(backend: Backend, request: Http2ServerRequest, response: Http2ServerResponse) {
    this.#backend = backend
    this.#request = request
    this.#response = response
  }

  async answer(access: Access): Promise<void> {
    const { headers, method, url } = this.#request
    const [, given = "", search = ""] = /^([^?]*)\??(.*)$/s.exec(url)!
    const [path, query] = [given.replace(/(?<=.)\/$/, ""), new URLSearchParams(search)]
    if (healthPaths.has(path)) return void this.#response.writeHead(200, { "content-type": "text/plain" }).end("ok")
    const [user, client] = [access.userOf(this.#request, path, this.#backend), clientOf(headers["user-agent"])]
    const closed = new AbortController()
    this.#response.on("close", () => closed.abort("closed"))
    const call: Call = { backend: this.#backend, user, client, method, path, query, signal: closed.signal,
      body: async () => decodeBody(await readBody(this.#request), mediaTypeOf(headers["content-type"])) }
    const reply = access.answer(call) ?? logAt(call)
    if (reply !== undefined) return this.#reply(await reply)
    // Deviates: The OpenAPI v2 document is empty. kubectl asks for it to validate a List, and fails without one.
    if (path === "/openapi/v2") {
      return void this.#response.writeHead(200, { "content-type": "application/octet-stream" }).end()
    }
    const { as, mediaType } = negotiate(headers.accept)
    this.#mediaType = mediaType
    if (path === "/plimsoll/advance") return this.#advance(query)
    const resources = this.#backend.resources()
    const isAggregated = as === "APIGroupDiscoveryList" && (path === "/api" || path === "/apis")
    const document = discoveryAt(path, resources, isAggregated) ?? openApiAt(path, resources)
    if (document !== undefined && method !== "GET") throw new Refusal(methodNotAllowed)
    if (document !== undefined) return this.#send(200, document, isAggregated ? aggregated : mediaType)
    const target = targetOf(path, resources)
    const body = await readBody(this.#request)
    const received = { method, query, body, client, mediaType: mediaTypeOf(headers["content-type"]) }
    const request = { ...requestOf(target, received), user }
    const form: Form = { resource: target.resource, as, includeObject: query.get("includeObject"),
      now_ms: () => this.#backend.now_ms() }
    if (request.verb === "watch") return this.#watch(client, request, form)
    this.#sendResult(await this.#backend.send(client, request).result, form, target.subresource === "scale")
  }

  fail(error: unknown): void {
    if (this.#response.headersSent) return void this.#response.destroy()
    this.#sendStatus(error instanceof Refusal ? error.status
      : internalError(error instanceof Error ? error.message : String(error)))
  }

  async #reply(reply: Reply): Promise<void> {
    if ("object" in reply) return this.#send(reply.code, reply.object)
    this.#response.writeHead(200, { "content-type": "text/plain" }).write("")
    for await (const text of reply.text) this.#response.write(text)
    this.#response.end()
  }

  async #advance(query: URLSearchParams): Promise<void> {
    if (this.#request.method !== "POST") throw new Refusal(methodNotAllowed)
    const seconds = Number(query.get("seconds"))
    if (!(seconds > 0 && seconds <= advance_max_s)) {
      throw invalidRequest(`seconds: expected a number above 0, and at most ${advance_max_s}`)
    }
    await this.#backend.advance(Math.ceil(seconds * 1000))
    this.#send(200, { now: timeOf(this.#backend.now_ms()) })
  }

  async #watch(client: string, request: Request, form: Form): Promise<void> {
    const response = this.#response
    const open = (): void => {
      // An empty write sends the headers, for which the client waits.
      if (!response.headersSent) response.writeHead(200, { "content-type": "application/json" }).write("")
    }
    const { cancel, result } = this.#backend.send(client, request, (mail) => {
      try {
        open()
        if (mail === "closed") return void response.end()
        response.write(`${JSON.stringify(eventIn(form, mail))}\n`)
        if (response.writableLength > unread_max_bytes) response.destroy()
      } catch (error) {
        this.fail(error)
      }
    })
    response.on("close", cancel)
    const first = await result
    if (first.type === "watching") open()
    else this.#sendResult(first, form, false)
  }

  #sendResult(result: CallResult, form: Form, isScale: boolean): void {
    switch (result.type) {
      case "object":
        for (const warning of result.warnings ?? []) {
          this.#response.appendHeader("warning", `299 - ${JSON.stringify(warning.replace(/[^ -~]/g, "?"))}`)
        }
        return this.#send(result.code, isScale ? result.object : objectIn(form, result.object as ApiObject))
      case "list":
        return this.#send(200, listIn(form, result.items, result.resourceVersion))
      case "status":
        return this.#sendStatus(result.status)
      case "unknown":
        return this.#sendStatus(outcomeUnknown(`the simulated API server did not answer: ${result.reason}`))
      default:
        return this.#sendStatus(failure(503, "ServiceUnavailable", "no simulated API server can be reached"))
    }
  }

  #sendStatus(status: Status): void {
    const retryAfter_s = status.details?.retryAfterSeconds
    if (retryAfter_s !== undefined) this.#response.setHeader("retry-after", retryAfter_s)
    this.#send(status.code, status)
  }

  #send(code: number, body: object, mediaType: string = this.#mediaType): void {
    const text = mediaType === "application/yaml" ? stringify(body, { version: "1.1", aliasDuplicateObjects: false })
      : `${JSON.stringify(body)}\n`
    this.#response.writeHead(code, { "content-type": mediaType }).end(text)
  }
}

export const handlerOf = (backend: Backend, access: Access) =>
  (request: Http2ServerRequest, response: Http2ServerResponse): void => {
    // A client may go away at any time.
    response.on("error", () => {})
    const exchange = new Exchange(backend, request, response)
    exchange.answer(access).catch((error: unknown) => exchange.fail(error))
  }
