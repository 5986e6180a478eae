/**
 * cloud-controller-manager: hosts the cloud controllers and provides them with a client for the cloud API. Spec:
 * model/cloud-controller-manager.ts.
 * Deviates: The cloud controllers start in a fixed order, and their informers start at once. Kubernetes starts the
 * controllers in map order, then waits up to 10 s for a healthy API server before it starts the informers.
 * (row ideal-cloud)
 */
import { Effect } from "effect"
import { makeCloud } from "#impl/cloud-controller-manager/client.ts"
import { runManager } from "#impl/controller/manager.ts"
import { make as makeInformers } from "#impl/informer.ts"
import { Journal, journalOf } from "#impl/journal.ts"
import { Cloud } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import type { Draws, Network, Process } from "#impl/ports.ts"

export interface Config {
  readonly leaderElect?: boolean | undefined
  /** In the order in which they start. */
  readonly controllers: ReadonlyArray<CloudController>
  /** The address of the cloud API. */
  readonly endpoint: string
}

const name = "cloud-controller-manager"

export const program = (
  { controllers, endpoint, leaderElect = true }: Config
): Effect.Effect<never, never, Process | Network | Journal | Draws> => Effect.gen(function*() {
  const write = journalOf(yield* Journal, "cloud-controller-manager.process", name)
  const cloud = yield* makeCloud(endpoint)
  write({ type: "cloudManager.started" }, "standby")
  return yield* runManager({
    name, informers: makeInformers(), leaderElect,
    controllers: controllers.map((one) => ({ name: one.name, run: Effect.provideService(one.run, Cloud, cloud) })),
    onStartedLeading: () => write({ type: "cloudManager.led" }, "leading"),
    onControllerStarted: (controller) => write({ type: "cloudManager.controllerStarted", controller }, "leading")
  })
})
