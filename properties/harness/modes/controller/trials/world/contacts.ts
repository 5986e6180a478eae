/** Follows a controller's requests to servers and its commands in pods, and notes the answers that were made up. */
import type { Exec, ExecResult } from "#impl/http/backend.ts"
import { Calls, execVerb } from "#harness/modes/controller/trials/world/calls.ts"
import type { Clock } from "#harness/external/server/clock.ts"
import { type GivenExec, givenExec } from "#harness/manifests/world-settings.ts"

/** ASSUMED: a controller has used an answer by then, on virtual time and in real time. */
const use_ms = { virtual: 10, real: 100 }
const command_max = 120

export class Contacts {
  /** Those of the current step. */
  calls = new Calls()
  /** When the last request of this step came, if it got a default success. */
  lastGuess_ms: number | undefined
  readonly #clock: Clock
  /** When the last request came that got a default answer, whether a success or not. */
  #lastDefault_ms = -Infinity

  constructor(clock: Clock) {
    this.#clock = clock
  }

  beginStep(): void {
    this.calls = new Calls()
    this.lastGuess_ms = undefined
  }

  /** True if the controller has just got a default answer, which lacks most fields of a real one. */
  get hasJustGuessed(): boolean {
    return this.#clock.now_ms() - this.#lastDefault_ms <= use_ms[this.#clock.isVirtual ? "virtual" : "real"]
  }

  onGuess(request: string, isSuccess: boolean): void {
    this.calls.guessed.add(request)
    this.#lastDefault_ms = this.#clock.now_ms()
    if (isSuccess) this.lastGuess_ms = this.#lastDefault_ms
  }

  /** Without a given result, a command succeeds and prints nothing. `plain` removes what differs between trials. */
  onExec(exec: Exec, given: ReadonlyArray<GivenExec>, plain: (text: string) => string): ExecResult {
    const command = plain(exec.command.join(" ").replace(/\s+/g, " "))
    const shown = command.length > command_max ? `${command.slice(0, command_max)}…` : command
    const request = `${execVerb} ${plain(exec.pod)}.${exec.namespace}.pod ${shown}`
    const result = givenExec(given, exec)
    this.calls.count(request)
    this.lastGuess_ms = undefined
    if (result === undefined) this.onGuess(request, true)
    return result ?? {}
  }
}
