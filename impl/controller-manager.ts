/**
 * kube-controller-manager: joins the leader election and runs the given controllers while it leads. Spec:
 * model/controller-manager.ts.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { type RateLimit, runManager } from "#impl/controller/manager.ts"
import { type Informers, make as makeInformers } from "#impl/informer.ts"
import { Journal, type StateOf } from "#impl/journal.ts"
import type { Parts as ElectionParts } from "#impl/leader-election.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type Draws, type Network, Process } from "#impl/ports.ts"
import type { charts } from "#model/controller-manager.ts"
import type { EventOf } from "#model/events.ts"

export interface Config {
  /** In the order in which they start. */
  readonly controllers: ReadonlyArray<Controller>
  /** The rate limit of each controller's client: --kube-api-qps and --kube-api-burst. */
  readonly rateLimit?: RateLimit
  /** --leader-elect (default: true). */
  readonly leaderElect?: boolean
}

export interface Parts {
  readonly informers: Effect.Effect<Informers["Service"], never, Client | Process | Journal | Draws>
  readonly election: Partial<ElectionParts>
}

export const defaultParts: Parts = { informers: makeInformers(), election: {} }

export const program = (
  config: Config, parts?: Partial<Parts>
): Effect.Effect<never, never, Process | Network | Journal | Draws> =>
  Effect.gen(function*() {
    const process = yield* Process
    const journal = yield* Journal
    const { election, informers } = { ...defaultParts, ...parts }
    const write = (
      event: EventOf<"controllerManager">, state: StateOf<typeof charts["controller-manager.process"]>
    ): void => journal.wrote("controller-manager.process", "kube-controller-manager", event, state)
    write({ type: "controllerManager.started", incarnation: process.incarnation }, "standby")

    return yield* runManager({
      name: "kube-controller-manager", ...config, election, informers,
      onStartedLeading: () => write({ type: "controllerManager.led" }, "leading"),
      onControllerStarted: (controller) => write({ type: "controllerManager.controllerStarted", controller }, "leading")
    })
  })
