/**
 * Lets a program choose each step of a script after it has seen the result of the one before.
 *
 * The run pauses between two steps, and no simulated time passes then. A replay has all the steps from the start, and
 * pauses at the same places, so that its tasks run in the same order.
 */
import { Effect, type Result } from "effect"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { Process } from "#impl/ports.ts"
import type { World } from "#impl/sim/world.ts"
import type { Script, StepOf } from "#model/events/steps.ts"

export type Response = Result.Result<unknown, ApiError>

/** With a user, a request counts as external, so a write to a part that a component owns is no violation. */
const user = { name: "system:admin", groups: ["system:masters"] }

export const send = ({ request }: StepOf<"request">): Effect.Effect<Response, never, Client> =>
  Client.use((client) => Effect.result(client.send({ ...request, user } as Parameters<typeof client.send>[0])))

export class Driver {
  /** The steps so far. If it has no further step when the run goes on, the script ends. */
  script: Script
  /** True between two steps. `Run.step` has then returned in the middle of its slice. */
  isPaused = false
  /** Of the last `request` step. */
  response: Response | undefined
  readonly #world: World

  constructor(world: World, script: Script) {
    this.#world = world
    this.script = script
  }

  /** The script, with the deadline that it had when this step was added. */
  scriptAt(number: number): Script {
    return { ...this.script, deadline_ms: this.script.deadlines_ms?.[number] ?? this.script.deadline_ms }
  }

  onResponse(response: Response): void {
    this.response = response
  }

  pause(): Effect.Effect<void, never, Process> {
    return Process.use((process) => {
      const mailbox = process.mailbox<void>()
      this.isPaused = true
      this.#world.kernel.interrupt()
      process.after(0, () => {
        this.isPaused = false
        mailbox.send()
      })
      return mailbox.take
    })
  }
}
