/**
 * Lists one resource, then watches it from that resourceVersion. A watch that ends is resumed without loss. If the
 * resourceVersion has expired (410, as a response or as an event), the resource is listed again, which leaves a gap.
 * Every failure is written to the recording and retried with exponential backoff.
 *
 *   listing ──LIST──▶ opening ──OPENED──▶ watching ──CLOSED──▶ opening …
 *      ▲                  │ 410                │ ERROR 410
 *      └──────────────────┴────────────────────┘          403 on the first list: over
 */
import type { Readable } from "node:stream"
import { exponentialBackoff_ms } from "#properties/backoff.ts"
import type { Cluster } from "#properties/harness/read/record/cluster.ts"
import { because, statusOf } from "#properties/harness/read/record/errors.ts"
import type { Kind } from "#properties/harness/read/record/kinds.ts"
import { linesOf, textOf } from "#properties/harness/read/record/lines.ts"
import { membersOf, onOneLine, revisionOf, stringOf } from "#properties/harness/read/record/raw.ts"
import type { Redact } from "#properties/harness/read/record/redact.ts"
import { withTimeout } from "#properties/harness/read/record/transport.ts"
import type { Mark } from "#properties/harness/read/record/writer.ts"

const page = 500 // defaultPageSize; client-go tools/pager/pager.go, v0.37
const request_ms = 120_000 // ASSUMED: twice --request-timeout of the API server, per page
const watch_s = 300 // minWatchTimeout; client-go tools/cache/reflector.go, v0.37: a watch asks for 1 to 2 times this
const overdue_ms = 30_000 // ASSUMED: a watch that lasts longer than it asked for is dead
const backoff_ms = 500 // ASSUMED: below client-go's 800 ms, so that the recorder reconnects before the controllers
const backoff_max_ms = 30_000 // client-go tools/cache/reflector.go, v0.37

export interface Dependencies {
  /** Sends a GET for the collection with this query. */
  readonly get: Cluster["get"]
  readonly write: (mark: Mark, object?: ReadonlyArray<string>) => Promise<void> | undefined
  readonly redact: Redact
  /** Aborts when the recording ends. */
  readonly signal: AbortSignal
  readonly wait: (ms: number) => Promise<void>
  /** In [0, 1). Spreads the timeouts of the watches. */
  readonly random: () => number
}

/** Counts for one resource. `record --json` prints them. */
export interface Tally {
  lists: number
  changes: number
  bookmarks: number
  /** Watches that were resumed without loss. */
  resumed: number
  failures: number
  isOpen: boolean
  /** The latest failure, or undefined once a watch has been opened after it. */
  trouble: string | undefined
}

interface Watching {
  readonly type: "watching"
  readonly from: string
  readonly isResumed: boolean
  readonly body: Readable
}
type State = { readonly type: "listing" } | { readonly type: "opening"; readonly from: string } | Watching |
  { readonly type: "over" }

const listing: State = { type: "listing" }
const over: State = { type: "over" }

/** Joins the pages of a list. All members but `items` come from the first page, without the paging fields. */
const joined = (
  pages: ReadonlyArray<ReadonlyMap<string, string>>, redact: (objects: string) => string
): ReadonlyArray<string> => {
  const first = pages[0]!
  const metadata = [...membersOf(first.get("metadata") ?? "{}") ?? []]
    .filter(([name]) => name !== "continue" && name !== "remainingItemCount")
  const texts = [...first].filter(([name]) => name !== "items").map(([name, raw]) => {
    const text = name === "metadata" ? `{${metadata.map(([key, one]) => `"${key}":${one}`).join()}}` : raw
    return `${JSON.stringify(name)}:${text}`
  })
  const items = pages.map((one) => (one.get("items") ?? "null").replace(/^\[\s*|\s*\]$/g, ""))
    .filter((text) => text !== "" && text !== "null").map(redact)
  const pieces = items.flatMap((text, i) => i === 0 ? [onOneLine(text)] : [",", onOneLine(text)])
  return [`{${onOneLine(texts.join())},"items":[`, ...pieces, "]}"]
}

export class Watch {
  readonly tally: Tally = {
    lists: 0, changes: 0, bookmarks: 0, resumed: 0, failures: 0, isOpen: false,
    trouble: undefined
  }
  readonly kind: Kind
  readonly #using: Dependencies
  #failuresInARow = 0
  #isFirstSinceList = true

  constructor(kind: Kind, using: Dependencies) {
    this.kind = kind
    this.#using = using
  }

  /** Returns when the recording ends, or when the resource is forbidden. */
  async run(): Promise<void> {
    let state = listing
    while (state.type !== "over" && !this.#using.signal.aborted) {
      try {
        state = await this.#step(state)
      } catch (error) {
        // There are no credentials, or the connection failed before the response was complete.
        if (this.#using.signal.aborted) return
        await this.#failed({ why: because(error) })
      }
    }
  }

  #step(state: State): Promise<State> {
    switch (state.type) {
      case "listing": return this.#list()
      case "opening": return this.#open(state.from)
      case "watching": return this.#listen(state)
      case "over": return Promise.resolve(state)
    }
  }

  async #list(): Promise<State> {
    const pages: Array<ReadonlyMap<string, string>> = []
    for (let next: string | undefined = ""; next !== undefined;) {
      const more = next === "" ? "" : `&continue=${encodeURIComponent(next)}`
      const { body, code, wait_ms } = await this.#get(`limit=${page}${more}`, request_ms)
      const text = await textOf(body)
      const members = code === 200 ? membersOf(text) : undefined
      if (members === undefined) {
        // The list restarts at its first page, which also handles an expired continue token.
        const why = code === 200 ? "the list is truncated" : statusOf(code, text)
        const isGivenUp = code === 403 && this.tally.lists === 0
        await this.#failed({ why, code }, isGivenUp ? 0 : wait_ms)
        return isGivenUp ? over : listing
      }
      pages.push(members)
      next = stringOf(membersOf(members.get("metadata") ?? ""), "continue") || undefined
    }
    const from = stringOf(membersOf(pages[0]!.get("metadata") ?? ""), "resourceVersion")
    if (from === undefined) {
      await this.#failed({ why: "the list has no resourceVersion", code: 200 })
      return listing
    }
    this.tally.lists++
    this.#isFirstSinceList = true
    await this.#write({ type: "LIST" }, joined(pages, (objects) => this.#redact(objects)))
    return { type: "opening", from }
  }

  async #open(from: string): Promise<State> {
    const timeout_s = Math.round(watch_s * (1 + this.#using.random()))
    const query = `watch=true&allowWatchBookmarks=true&resourceVersion=${from}&timeoutSeconds=${timeout_s}`
    const { body, code, wait_ms } = await this.#get(query, timeout_s * 1_000 + overdue_ms)
    if (code === 200) {
      const isResumed = !this.#isFirstSinceList
      this.#isFirstSinceList = false
      this.tally.trouble = undefined
      await this.#write({ type: "OPENED", resourceVersion: from, code })
      this.tally.isOpen = true
      return { type: "watching", from, isResumed, body }
    }
    const why = statusOf(code, await textOf(body))
    if (code !== 410) {
      await this.#failed({ resourceVersion: from, why, code }, wait_ms)
      return { type: "opening", from }
    }
    await this.#failed({ resourceVersion: from, why, code }, 0)
    return this.#tooOld()
  }

  async #listen({ body, from: begin, isResumed }: Watching): Promise<State> {
    let from = begin
    let isTooOld = false
    let received = 0
    let why = "end"
    try {
      for await (const line of linesOf(body)) {
        if (line.trim() === "") continue
        const event = membersOf(line)
        const type = stringOf(event, "type")
        const object = event?.get("object")
        if (type === undefined || object === undefined) {
          // The line is not quoted: it may hold values that must be hashed.
          why = `the watch sent a line of ${line.length} characters that is not an event`
          break
        }
        await this.#write({ type }, [onOneLine(this.#redact(object))])
        if (type === "ERROR") {
          isTooOld = membersOf(object)?.get("code") === "410"
          why = isTooOld ? why : `error: ${statusOf(Number(membersOf(object)?.get("code")), object)}`
          break
        }
        from = revisionOf(object) ?? from
        this.#failuresInARow = 0
        received++
        if (type === "BOOKMARK") this.tally.bookmarks++
        else this.tally.changes++
      }
    } catch (error) {
      why = because(error)
    }
    body.destroy()
    this.tally.isOpen = false
    if (isResumed && !isTooOld) this.tally.resumed++
    if (this.#using.signal.aborted) return over
    await this.#write({ type: "CLOSED", resourceVersion: from, why })
    if (isTooOld) return this.#tooOld()
    // Backs off after an empty or broken watch, so as not to overload the server.
    if (received === 0 || why !== "end") await this.#pause(undefined)
    return { type: "opening", from }
  }

  #redact(objects: string): string {
    return this.#using.redact(this.kind.resource, objects)
  }

  #get(query: string, within_ms: number): ReturnType<Cluster["get"]> {
    return this.#using.get(query, withTimeout(this.#using.signal, within_ms))
  }

  async #write(mark: Mark, object?: ReadonlyArray<string>): Promise<void> {
    await this.#using.write({ resource: this.kind.resource, ...mark }, object)
  }

  /** `wait_ms` is the server's Retry-After; 0 means no backoff. */
  async #failed(mark: Mark & { readonly why: string }, wait_ms?: number): Promise<void> {
    this.tally.failures++
    this.tally.trouble = mark.why
    await this.#write({ type: "FAILED", ...mark })
    if (wait_ms !== 0) await this.#pause(wait_ms)
  }

  /** Lists again at once, but backs off if no event has arrived since the last 410. */
  async #tooOld(): Promise<State> {
    if (this.#failuresInARow === 0) this.#failuresInARow = 1
    else await this.#pause(undefined)
    return listing
  }

  async #pause(retryAfter_ms: number | undefined): Promise<void> {
    const own_ms = exponentialBackoff_ms(backoff_ms, backoff_max_ms, this.#failuresInARow++)
    await this.#using.wait(Math.max(own_ms, retryAfter_ms ?? 0))
  }
}
