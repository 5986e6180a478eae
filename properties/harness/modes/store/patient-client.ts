/**
 * A client for the times without faults. It repeats a request until the store serves it, and waits for what the store
 * owes. A wait counts responses of the store instead of time, so a busy host only makes it longer.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { keyText, type Request, requestText, responseText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import type { EntryOf, KeyRange, Read, Write } from "#properties/kubernetes/etcd/store/history.ts"
import type { Client, PutOptions, ReadOptions } from "#harness/modes/store/client.ts"
import type { Journal } from "#harness/modes/store/journal.ts"
import type { Watch } from "#harness/modes/store/watch.ts"

/** As often as the API server requests progress. */
export const poll_ms = 100

type Wait = EntryOf<"wait">
type Attempt = Pick<Wait, "error" | "isMet" | "what">

export interface Lease {
  readonly id: string
  readonly name: string
  /** The earliest time at which it may expire. */
  readonly expires_ms: number
}

export class PatientClient {
  readonly client: Client
  readonly #journal: Journal
  readonly #attempts_max: number

  constructor(client: Client, journal: Journal, wait_s: number) {
    this.client = client
    this.#journal = journal
    this.#attempts_max = Math.ceil((wait_s * 1_000) / poll_ms)
  }

  /** Repeats a request until it has one of the outcomes. */
  async served<One extends Request>(
    send: () => Promise<One>,
    ...outcomes: ReadonlyArray<One["outcome"]>
  ): Promise<One> {
    let last!: One
    await this.#waitFor("response", async () => {
      last = await send()
      const isMet = outcomes.includes(last.outcome)
      return { isMet, what: `"${requestText(last)}"`, ...(!isMet && { error: responseText(last) }) }
    })
    return last
  }

  read(range: KeyRange, options?: ReadOptions): Promise<Read> {
    return this.served(() => this.client.read(range, options), "ok")
  }

  /** Creates or updates the key, and returns its new revision. */
  async put(key: string, options?: PutOptions): Promise<number> {
    const send = async (): Promise<Write> => this.client.put(key, await this.#revisionOf(key), options)
    return (await this.served(send, "ok")).revision
  }

  /** Deletes the key, after creating it if necessary. Returns the revision of the deletion. */
  async delete(key: string): Promise<number> {
    const send = async (): Promise<Write> =>
      this.client.delete(key, (await this.#revisionOf(key)) || (await this.put(key)))
    return (await this.served(send, "ok")).revision
  }

  async grant(ttl_s: number): Promise<Lease> {
    // A store may count in whole seconds.
    const expires_ms = this.#journal.now_ms() + (ttl_s - 1) * 1_000
    let id = ""
    await this.#waitFor("response", async () => {
      const { response, ...failure } = await this.client.connection.call<{ id: string }>("grant", { ttl: ttl_s })
      id = response?.id ?? ""
      return { isMet: response !== undefined, what: "a lease", ...failure }
    })
    return { id, name: this.#journal.name("lease "), expires_ms }
  }

  /** The lease's expiry is recorded as a deletion that may take effect from then on. */
  async putWithLease(key: string, { expires_ms, id, name }: Lease, options: PutOptions = {}): Promise<void> {
    const expected = await this.put(key, { ...options, lease: id })
    const deletion = { type: "write", key, expected, value: null, outcome: "unknown", revision: 0 } as const
    this.#journal.entries.push({ ...deletion, client: name, lease: name, began_ms: expires_ms, at_ms: expires_ms + 1 })
  }

  async compact(revision: number): Promise<void> {
    let version = 0
    const claim = async (): Promise<EntryOf<"claim">> => {
      const result = await this.client.claim(version, revision)
      version = result.version ?? version
      return result
    }
    await this.served(claim, "ok")
    await this.served(() => this.client.compact(revision), "ok")
  }

  /** With `mayEnd`, the store may end the watch instead. */
  awaitEvent(watch: Watch, revision: number, { mayEnd = false } = {}): Promise<void> {
    const isMet = (): boolean => watch.delivered >= revision || (mayEnd && watch.hasEnded)
    return this.#waitFor("event", () => this.#poll(watch, `the event of revision ${revision}`, isMet))
  }

  /** For a watch of compact_rev_key. */
  awaitClaim(watch: Watch, revision: number): Promise<void> {
    const isMet = (): boolean => watch.claimed === String(revision)
    return this.#waitFor("event", () => this.#poll(watch, `the value ${revision} of compact_rev_key`, isMet))
  }

  awaitOpening(watch: Watch): Promise<void> {
    return this.#waitFor("response", () => this.#poll(watch, "the creation", () => watch.state !== "opening"))
  }

  awaitProgress(watch: Watch, revision: number): Promise<void> {
    return this.#waitFor("progress", () => {
      watch.requestProgress()
      return this.#poll(watch, `progress to revision ${revision}`, () => watch.reached >= revision)
    })
  }

  awaitExpiry(key: string): Promise<void> {
    const what = `the expiry of ${keyText(key)}`
    return this.#waitFor("expiry", async () => ({ what, isMet: (await this.#revisionOf(key)) === 0 }))
  }

  async #revisionOf(key: string): Promise<number> {
    return (await this.read({ key })).items[0]?.revision ?? 0
  }

  /** The response to the request shows that the store gets to run. */
  async #poll(watch: Watch, subject: string, isMet: () => boolean): Promise<Attempt> {
    await this.client.connection.call("range", { key: "/registry/health" })
    return { isMet: isMet(), what: `${subject} on ${watch.name}, which is ${watch.state}` }
  }

  /** Throws RunEnded if the last attempt fails too. */
  async #waitFor(subject: Wait["for"], attempt: () => Promise<Attempt>): Promise<void> {
    const wait = { type: "wait", client: this.client.name, for: subject, began_ms: this.#journal.now_ms() } as const
    for (let attempts = 0; ; attempts++) {
      this.client.reconnect()
      const result = await attempt()
      if (result.isMet) return void this.#journal.add({ ...wait, ...result })
      this.#journal.ended.throwIfAborted()
      if (attempts === this.#attempts_max) {
        this.#journal.add({ ...wait, ...result })
        this.#journal.end()
      }
      await sleep(poll_ms)
    }
  }
}
