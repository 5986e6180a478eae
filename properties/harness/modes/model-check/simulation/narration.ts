/** Tells a run in words: its changes, its faults, and the steps of the user's controllers with what they wrote. */
import { waitEvent } from "#model/composition/design/declared-watches.ts"
import { fieldsText } from "#harness/model-check/explore/composition/turns.ts"
import type { Commit } from "#harness/model-check/explore/composition/tables.ts"
import type { Offer, Taken } from "#harness/modes/model-check/simulation/controllers.ts"

export interface NarratedStep {
  readonly says: string
  /** For the step of a controller: what each of its caches had. */
  readonly seen: ReadonlyArray<string>
}

export class Narration {
  readonly steps: Array<NarratedStep> = []
  /** The steps whose requests have neither a commit nor a response yet, oldest first. */
  readonly #sent = new Map<Offer["step"], { readonly name: string; readonly seen: NarratedStep["seen"] }>()

  add(at_ms: number, text: string, seen: NarratedStep["seen"] = []): void {
    this.steps.push({ says: `${(at_ms / 1_000).toFixed(3)} s  ${text}`, seen })
  }

  onSend(offer: Offer, seen: NarratedStep["seen"]): void {
    this.#sent.set(offer.step, { name: offer.mover.name, seen })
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
    const { name, seen } = this.#sent.get(step)!
    this.#sent.delete(step)
    const { says } = step.sent!
    const isEviction = step.request!.type === "evict"
    const effect = isEviction ? `Pod ${metadata.name} is evicted` : fieldsText({ ...commit, label: metadata.name })
    this.add(at_ms, `${name}: ${says}; ${effect}`, seen)
  }

  onStep(at_ms: number, { changesMemory, mover, outcome, response, step, subject }: Taken): void {
    const seen = this.#sent.get(step)?.seen
    const isTold = !this.#sent.delete(step)
    if (response.type === "failed") {
      this.add(at_ms, `${mover.name}: ${step.event} for ${subject.metadata.name}, whose ${step.request!.type} fails`)
    } else if ((changesMemory || step.event === waitEvent) && !isTold) {
      this.add(at_ms, `${mover.name}: ${outcome!.says}`, seen)
    }
  }
}
