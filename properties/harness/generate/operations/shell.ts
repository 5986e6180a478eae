/** The shell in which users run commands: on their own machine, on a node, or in a container. */
import { Context, type Effect } from "effect"
import type { NetworkRequest, Response } from "#impl/ports/node-network.ts"
import type { Load } from "#impl/sim/metrics.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { Manifest } from "#model/objects/pod/static.ts"
import type { Service } from "#model/objects/service.ts"

export type { Load }
export type Place = Pick<OperationOf<"traffic.send">, "from" | "node">

/**
 * Deviates: A simulated user's client uses no DNS: it resolves a Service name from the currently stored objects. No
 * network lies between the user and that client.
 */
export class Shell extends Context.Service<Shell, {
  /** "<namespace>/<name>" */
  readonly resolve: (service: string) => Service | undefined
  /** Has no effect in a cluster that serves no HorizontalPodAutoscalers. */
  readonly setLoad: (load: Load) => void
  readonly addressOf: (node: string) => string
  /** Edits a node's static pod manifests, as over ssh. Returns false if the node's disk rejects the write. */
  readonly writeManifests: (node: string, change: (all: ReadonlyArray<Manifest>) => ReadonlyArray<Manifest>) => boolean
  /**
   * Sends a request, like curl. From a pod it uses the first sandbox on that node, or the node itself if there is none.
   */
  readonly request: (place: Place, question: Omit<NetworkRequest, "from">) => Effect.Effect<Response>
}>()("harness/Shell") {}
