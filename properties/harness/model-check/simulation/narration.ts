/** Tells a run in words: its changes, its faults, and the steps of the user's controllers with what they wrote. */
import { fieldsText } from "#properties/harness/engine/search/composition/turns.ts"
import type { Commit } from "#properties/harness/engine/search/composition/tables.ts"
import type { Offer, Taken } from "#properties/harness/model-check/simulation/controllers.ts"

export class Narration {
  readonly lines: Array<string> = []
  /** The steps whose requests have neither a commit nor a response yet, oldest first. */
  readonly #sent = new Map<Offer["step"], Offer["mover"]>()

  add(at_ms: number, text: string): void {
    this.lines.push(`${(at_ms / 1_000).toFixed(3)} s  ${text}`)
  }

  onSend(offer: Offer): void {
    this.#sent.set(offer.step, offer.mover)
  }

  /** For a commit of a user's controller. The run may end before the response arrives. */
  onCommit(at_ms: number, commit: Commit): void {
    const { kind, metadata } = (commit.after ?? commit.before)!
    const isWriter = ({ request }: Offer["step"]): boolean =>
      request !== undefined &&
      "target" in request &&
      request.type !== "get" &&
      request.target.kind === kind &&
      metadata.name.startsWith(request.target.metadata.name)
    const step = [...this.#sent.keys()].findLast(isWriter)
    if (step === undefined) return
    const { name } = this.#sent.get(step)!
    this.#sent.delete(step)
    const { says } = step.after({ type: "accepted" })!
    const isEviction = step.request!.type === "evict"
    const effect = isEviction ? `Pod ${metadata.name} is evicted` : fieldsText({ ...commit, label: metadata.name })
    this.add(at_ms, `${name}: ${says}; ${effect}`)
  }

  onStep(at_ms: number, { changesMemory, mover, outcome, response, step, subject }: Taken): void {
    const isTold = !this.#sent.delete(step)
    if (response.type === "failed") {
      this.add(at_ms, `${mover.name}: ${step.event} for ${subject.metadata.name}, whose ${step.request!.type} fails`)
    } else if (changesMemory && !isTold) this.add(at_ms, `${mover.name}: ${outcome!.says}`)
  }
}
