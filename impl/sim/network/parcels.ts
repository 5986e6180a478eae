/** What a connection carries, and the queues in which it waits. */
export type Reason = "reset" | "closed" | "timeout"

/** What is under way or waits in the inbox: a frame, or how the stream ended. */
export interface Parcel {
  readonly frame: object | undefined
  readonly end: Reason | undefined
  readonly kind: string
  arrive_us: number
  readonly cause: number
  /** Behind it in its queue. */
  next: Parcel | undefined
}

/** First in, first out. Linked: it is emptied by nearly every frame, and an array would be made anew each time. */
export class Parcels {
  first: Parcel | undefined
  #last: Parcel | undefined

  push(parcel: Parcel): void {
    if (this.#last === undefined) this.first = parcel
    else this.#last.next = parcel
    this.#last = parcel
  }
  shift(): Parcel | undefined {
    const parcel = this.first
    if (parcel === undefined) return undefined
    this.first = parcel.next
    parcel.next = undefined
    if (this.first === undefined) this.#last = undefined
    return parcel
  }
  clear(): void {
    this.first = this.#last = undefined
  }
}
