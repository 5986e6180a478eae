/** A run of a scenario that stops at each `kubectl` step, and then performs one action of that step at a time. */
import { setImmediate } from "node:timers/promises"
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import type { KubectlAction } from "#model/events/kubectl.ts"
import { epoch_ms } from "#model/limits.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { answerOf, type KubectlPlayer, waitSlice_ms } from "#harness/run/script/kubectl.ts"
import { CommittedObjects } from "#harness/manifests/helm/committed-objects.ts"

export class PausedRun {
  readonly objects = new CommittedObjects()
  readonly #run: Run
  readonly #player: KubectlPlayer
  readonly #epoch_ms: number
  #actions: Array<KubectlAction> = []
  #next: KubectlAction | undefined
  #result: CallResult = { type: "unsent" }
  #onMail: ((mail: WatchMail) => void) | undefined
  /** True once a step has failed, or the steps are over. */
  #hasEnded = false

  constructor(input: RunInput) {
    this.#epoch_ms = input.topology.epoch_ms ?? epoch_ms
    this.#run = new Run(input, {
      properties: [],
      listen: (line) => {
        const { event } = line
        this.objects.onEvent(line)
        if (event.type === "step.ended" && event.outcome === "failed") this.#hasEnded = true
        if (event.type === "phase.began" && event.phase !== "safety") this.#hasEnded = true
      }
    })
    this.#player = this.#run.kubectl!
    this.#player.live = {
      nextAction: () => this.#next,
      onResult: (result) => {
        this.#result = result
        return this.#onMail
      }
    }
  }

  /** The cluster's wall clock, as Unix time. */
  get now_ms(): number {
    return this.#epoch_ms + this.#run.world.now_ms
  }

  /** True if the run cannot go on. */
  get hasEnded(): boolean {
    return this.#hasEnded
  }

  /** Ends the current `kubectl` step. Returns the number of the next one, or undefined if the run ends before it. */
  async nextStep(signal: AbortSignal | undefined): Promise<number | undefined> {
    this.#next = undefined
    this.#actions = []
    while (signal?.aborted !== true && this.#runSlice()) await setImmediate()
    return this.#hasEnded || signal?.aborted === true ? undefined : this.#player.pausedStep
  }

  /** Those of the current step so far. */
  get actions(): ReadonlyArray<KubectlAction> {
    return this.#actions
  }

  /** Runs the cluster until it has answered. */
  send(request: Request, onMail?: (mail: WatchMail) => void): CallResult {
    this.#onMail = onMail
    this.#result = { type: "unsent" }
    this.#perform({ request })
    this.#actions.push({ request, answer: answerOf(this.#result) })
    return this.#result
  }

  /** Lets the shortest time pass that a step can wait. */
  wait(): void {
    this.#perform({ wait_ms: waitSlice_ms })
    const last = this.#actions.at(-1)
    if (last === undefined || "request" in last) this.#actions.push({ wait_ms: waitSlice_ms })
    else this.#actions.splice(-1, 1, { wait_ms: last.wait_ms + waitSlice_ms })
  }

  #perform(action: KubectlAction): void {
    this.#next = action
    while (this.#runSlice()) {
      /* The run does the work. */
    }
  }

  /** Returns false if the run waits for an action, or has ended. */
  #runSlice(): boolean {
    if (!this.#hasEnded && !this.#run.step()) this.#hasEnded = true
    return !this.#hasEnded && this.#player.pausedStep === undefined
  }
}
