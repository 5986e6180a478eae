/**
 * A channel of a scope as a lazily filled table. Each content (a multiset or a sequence of messages) is numbered when
 * it first occurs, and the results of sending and receiving are cached. Content 0 is the empty channel.
 */
import type { Channel, EventValue } from "#model/cluster/scope.ts"
import { keyOf } from "#harness/model-check/explore/component-table.ts"

/** A message that can be delivered now, and the channel's content without it. */
export interface Deliverable {
  readonly message: number
  readonly rest: number
}

export class ChannelTable {
  readonly channel: Channel
  readonly name: string
  readonly messages: Array<EventValue> = []
  readonly #messageIds = new Map<string, number>()
  readonly #contents: Array<ReadonlyArray<number>> = [[]]
  readonly #contentIds = new Map<string, number>([["", 0]])
  readonly #puts: Array<Array<number | undefined>> = [[]]
  readonly #deliverable: Array<ReadonlyArray<Deliverable> | undefined> = [[]]
  readonly #capacity: number

  constructor(name: string, channel: Channel) {
    this.name = name
    this.channel = channel
    this.#capacity = channel.capacity ?? 2
  }

  get size(): number {
    return this.#contents.length
  }

  message(value: EventValue): number {
    const key = keyOf(value)
    let id = this.#messageIds.get(key)
    if (id === undefined) {
      id = this.messages.length
      this.#messageIds.set(key, id)
      this.messages.push(value)
    }
    return id
  }

  /** The content after sending the message; -1 if the channel is full. */
  put(content: number, message: number): number {
    const cached = this.#puts[content]![message]
    if (cached !== undefined) return cached
    const messages = this.#contents[content]!
    const isFull = messages.length >= this.#capacity
    const next = !isFull ? this.#intern([...messages, message]) : this.channel.full === "dropped" ? content : -1
    this.#puts[content]![message] = next
    return next
  }

  deliverable(content: number): ReadonlyArray<Deliverable> {
    let found = this.#deliverable[content]
    if (found === undefined) {
      const messages = this.#contents[content]!
      const at = this.channel.kind === "stream" ? [0]
        : messages.flatMap((message, i) => messages.indexOf(message) === i ? i : [])
      found = at.map((i) => ({ message: messages[i]!, rest: this.#intern(messages.filter((_, j) => j !== i)) }))
      this.#deliverable[content] = found
    }
    return found
  }

  #intern(messages: ReadonlyArray<number>): number {
    const ordered = this.channel.kind === "stream" ? messages : messages.toSorted((a, b) => a - b)
    const key = ordered.join()
    let id = this.#contentIds.get(key)
    if (id === undefined) {
      id = this.#contents.length
      this.#contentIds.set(key, id)
      this.#contents.push(ordered)
      this.#puts.push([])
      this.#deliverable.push(undefined)
    }
    return id
  }

  underWay(content: number): number {
    return this.#contents[content]!.length
  }
}
