/**
 * The committed history of real members. Plimsoll watches all keys on each, and the first to show a revision defines
 * it. Any other answer waits until the history has reached its revision, so that the properties can compare the two.
 */
import type { WatchEvent } from "#impl/ports/etcd.ts"
import { byRevision } from "#harness/run/etcd-relay/by-revision.ts"
import type { MemberOutput } from "#harness/generate/member-output.ts"

type Emit = (output: MemberOutput) => void

interface Held {
  readonly output: MemberOutput
  readonly revision: number
}

export class CommittedHistory {
  /** A new etcd is at revision 1. */
  revision = 1
  /** The answers of one member keep their order. */
  readonly #held = new Map<Emit, Array<Held>>()

  /** `emit` is that of the member whose watch has sent the events. */
  add(events: ReadonlyArray<WatchEvent>, emit: Emit): void {
    for (const { events: ofRevision, revision } of byRevision(events)) {
      if (revision <= this.revision) continue
      this.revision = revision
      const changes = ofRevision.map(({ kv: { key, value }, type }) => (type === "put" ? { key, value } : { key }))
      emit({ type: "committed", revision, changes })
    }
    for (const waiting of this.#held.keys()) this.#release(waiting)
  }

  emitAt(revision: number, output: MemberOutput, emit: Emit): void {
    this.#held.set(emit, [...(this.#held.get(emit) ?? []), { output, revision }])
    this.#release(emit)
  }

  /** Drops the answers that wait, as when their connection breaks. */
  forget(emit: Emit): void {
    this.#held.delete(emit)
  }

  #release(emit: Emit): void {
    const held = this.#held.get(emit)!
    while (held.length > 0 && held[0]!.revision <= this.revision) emit(held.shift()!.output)
  }
}
