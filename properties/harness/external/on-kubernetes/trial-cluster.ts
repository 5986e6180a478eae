/** The real components in one trial of a user's controller. They follow their relays while the trial does its steps. */
import { Effect, type Scope } from "effect"
import type { Line } from "#model/events.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { commandsFor, type Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { boot_ms } from "#harness/external/on-kubernetes/input.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import type { Endpoint } from "#harness/external/server/private-server.ts"
import { RealComponents, type StartOptions } from "#harness/external/server/real-components.ts"

export class TrialCluster {
  readonly #components: RealComponents
  readonly #options: Omit<StartOptions, "cluster">

  constructor(kubernetes: Kubernetes, topology: Topology, endpoint: Endpoint, onFailure: (error: unknown) => void) {
    const commands = commandsFor(kubernetes, topology)
    this.#components = new RealComponents(topology)
    this.#options = { ...commands, endpoints: commands.commands.map(() => endpoint), arePeers: true, onFailure }
  }

  /** Must receive each event of the run, from the first. */
  onEvent(line: Line): void {
    this.#components.onEvent(line)
  }

  /** Ends when the cluster has booted. Abort the signal before the scope is closed, which kills the processes. */
  start(cluster: LiveCluster, signal: AbortSignal): Effect.Effect<void, BadInput, Scope.Scope> {
    const components = this.#components
    const follow = async (): Promise<void> => {
      while ((await cluster.clock.until(() => signal.aborted || components.isBehind)) && !signal.aborted) {
        await components.follow()
      }
    }
    const boot = async (): Promise<void> => {
      follow().catch(this.#options.onFailure)
      await cluster.clock.until(() => signal.aborted, 2 * boot_ms)
    }
    return Effect.andThen(components.open({ ...this.#options, cluster }), Effect.promise(boot))
  }
}
