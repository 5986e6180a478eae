/** Plays one case of the API server's suite, and stops at the first response that breaks a requirement. */
import { text as textOf } from "node:stream/consumers"
import type { Difference } from "#model/difference.ts"
import { checkLabel } from "#harness/modes/component/whole-cluster/names.ts"
import { plural } from "#harness/counts.ts"
import { caseId } from "#properties/cases/case.ts"
import {
  type Demands,
  type Exchange,
  type HttpCall,
  isWatch,
  type ProtocolCase,
  type Reading
} from "#properties/cases/protocol/case.ts"
import { differenceFrom } from "#properties/cases/protocol/pattern.ts"
import { named, post } from "#properties/cases/protocol/requests.ts"
import { type Cluster, type Response, withRetries } from "#harness/modes/judge/record/cluster.ts"
import { describeError, statusOf } from "#harness/modes/judge/record/errors.ts"
import { linesOf } from "#harness/modes/judge/record/lines.ts"

export interface BrokenRequirement {
  readonly status: "failed"
  readonly requirement: string
  /** "GET /api/v1/…", or the watch whose events were read. */
  readonly request: string
  readonly expected: string
  readonly found: string
  /** What the server said about an error that the case did not expect. */
  readonly error?: string
}

export type ProtocolResult =
  | { readonly status: "passed" }
  | { readonly status: "undecided"; readonly reason: string }
  | BrokenRequirement

/** ASSUMED: for a response, and for the events of a watch. */
const timeout_ms = 30_000
/** With these codes the cluster refuses the user or the load. They say nothing about a requirement. */
const refusalsOfCluster: ReadonlyArray<number> = [401, 403, 429, 503]

interface Watch {
  readonly request: string
  readonly response: Response
  readonly lines: AsyncGenerator<string>
}

/** Text that is not JSON stays text, and so matches no pattern of an object. */
const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

const undecided = (reason: string): ProtocolResult => ({ status: "undecided", reason })

/** A server may end a watch at any time. */
const endedEarly = (lastEvent: unknown): ProtocolResult => {
  const { object, type } = (lastEvent ?? {}) as { readonly type?: string; readonly object?: { message?: string } }
  const cause = type === "ERROR" ? `: ${object?.message}` : ""
  return undecided(`the server ended a watch before the case had its events${cause}`)
}

const brokenBy = (requirement: string, request: string, { expected, field, found }: Difference): BrokenRequirement => ({
  status: "failed",
  requirement,
  request,
  expected: `${field} to be ${expected}`,
  found: `${field} is ${found}`
})

export class ProtocolPlayer {
  readonly #cluster: Pick<Cluster, "send">
  readonly #namespace: string
  readonly #kept: Record<string, unknown> = {}
  readonly #watches = new Map<string, Watch>()

  constructor(cluster: Pick<Cluster, "send">, namespace: string) {
    this.#cluster = cluster
    this.#namespace = namespace
  }

  /** `prefix` is that of the check. Never rejects. */
  async play({ checks }: ProtocolCase, prefix: string, signal: AbortSignal): Promise<ProtocolResult | undefined> {
    try {
      const unprepared = await this.#prepare(prefix)
      if (unprepared !== undefined) return unprepared
      for (const check of checks) {
        if (signal.aborted) return undefined
        const ending = await ("request" in check ? this.#exchange(check) : this.#read(check))
        if (ending !== undefined) return ending
      }
      return { status: "passed" }
    } catch (error) {
      return undecided(`a request of the case got no response: ${describeError(error)}`)
    } finally {
      for (const { response } of this.#watches.values()) response.body.destroy()
    }
  }

  /** A pod needs the ServiceAccount, which a controller may or may not create. */
  async #prepare(prefix: string): Promise<ProtocolResult | undefined> {
    const labels = { [checkLabel]: prefix }
    for (const request of [
      post("/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", ...named(caseId, { labels }) }),
      post(`/api/v1/namespaces/${caseId}/serviceaccounts`, {
        apiVersion: "v1",
        kind: "ServiceAccount",
        ...named("default")
      })
    ]) {
      const { body, code } = await this.#send(this.#filled(request), 201)
      const text = await textOf(body)
      if (code >= 300 && code !== 409) return undecided(`the case's namespace was not set up: ${statusOf(code, text)}`)
    }
    return undefined
  }

  #filled<T>(template: T, escaped = (text: string): string => text): T {
    const partAt = (_: string, path: string): string => {
      const part = path
        .split(".")
        .reduce<unknown>((value, key) => (value as Record<string, unknown> | undefined)?.[key], this.#kept)
      return escaped(String(part))
    }
    return JSON.parse(JSON.stringify(template), (_, value: unknown) =>
      typeof value === "string"
        ? value.replaceAll(caseId, this.#namespace).replaceAll(/\{\{([\w.-]+)\}\}/g, partAt)
        : value
    ) as T
  }

  /** A request is not aborted by Ctrl-C. Otherwise a creation could arrive after the clean-up. */
  #send({ body, contentType = "", method, path }: HttpCall, expectedCode: number): Promise<Response> {
    const content = { method, type: contentType, body: body === undefined ? undefined : JSON.stringify(body) }
    return withRetries(async () => {
      const late = new AbortController()
      const timer = setTimeout(() => late.abort(), timeout_ms).unref()
      const response = await this.#cluster.send(path, late.signal, content)
      // A watch stays open, and `#read` limits the wait for its events.
      if (response.code === 200 && isWatch({ method, path })) clearTimeout(timer)
      return response.code === expectedCode ? { ...response, wait_ms: undefined } : response
    })
  }

  #unmet(has: Demands, value: unknown, field: string, request: string): BrokenRequirement | undefined {
    for (const [requirement, pattern] of Object.entries(this.#filled(has))) {
      const difference = differenceFrom(pattern, value, field)
      if (difference !== undefined) return brokenBy(requirement, request, difference)
    }
    return undefined
  }

  async #exchange({ code, has, request: template, requirement }: Exchange): Promise<ProtocolResult | undefined> {
    const call = { ...this.#filled(template), path: this.#filled(template.path, encodeURIComponent) }
    const request = `${call.method} ${call.path}`
    const response = await this.#send(call, code)
    if (response.code === code && isWatch(call)) {
      this.#watches.set(call.keep!, { request, response, lines: linesOf(response.body) })
      return undefined
    }
    const text = await textOf(response.body)
    if (response.code !== code) {
      const error = statusOf(response.code, text)
      if (refusalsOfCluster.includes(response.code)) return undecided(`the cluster rejected a request: ${error}`)
      const broken = brokenBy(requirement, request, {
        field: "the code",
        expected: `${code}`,
        found: `${response.code}`
      })
      return response.code < 300 ? broken : { ...broken, error }
    }
    const body = parsed(text)
    if (call.keep !== undefined) this.#kept[call.keep] = body
    return this.#unmet(has, body, "body", request)
  }

  async #read({ count, has, requirement, watch }: Reading): Promise<ProtocolResult | undefined> {
    const { lines, request } = this.#watches.get(watch)!
    const events: Array<unknown> = []
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<"late">((resolve) => (timer = setTimeout(resolve, timeout_ms, "late")))
    try {
      while (events.length < count) {
        const next = await Promise.race([lines.next(), late])
        if (next === "late") {
          const found = `it sent ${events.length}`
          return {
            status: "failed",
            requirement,
            request,
            expected: `${plural(count, "event")} within ${timeout_ms / 1_000} s`,
            found
          }
        }
        if (next.done === true) return endedEarly(events.at(-1))
        events.push(parsed(next.value))
      }
    } finally {
      clearTimeout(timer)
    }
    return this.#unmet(has, events, "events", request)
  }
}
