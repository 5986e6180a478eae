/**
 * controller/manager: the main loop of a process that hosts controllers. It joins the leader election and runs the
 * controllers while it is the leader.
 * Source: staging/src/k8s.io/controller-manager, the basis of both Kubernetes controller managers, v1.36.
 * Deviates: All controllers have one rate limit. Kubernetes gives the namespace controller 20 times that rate and 100
 * times that burst, and the garbage collector twice that rate. So namespaces are deleted more slowly here.
 * (row namespace-deletion-pace)
 */
import { Effect } from "effect"
import { Client, make as makeClient } from "#impl/client.ts"
import { withRateLimit } from "#impl/client/rate-limit.ts"
import { Informers } from "#impl/informer.ts"
import type { Journal } from "#impl/journal.ts"
import { type Parts as ElectionParts, run as runElected } from "#impl/leader-election.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type Draws, type Network, Process } from "#impl/ports.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"

/** The rate limit of each controller's client. */
export interface RateLimit {
  readonly rate_per_s: number
  readonly burst: number
}
const defaultRateLimit: RateLimit = { rate_per_s: controllerRate_per_s, burst: controllerBurst }

export interface Manager {
  /** The name of the program and of its Lease. */
  readonly name: string
  /** In the order in which they start. */
  readonly controllers: ReadonlyArray<Controller>
  readonly rateLimit?: RateLimit
  /** If false, the controllers start at once and no Lease is used. */
  readonly leaderElect?: boolean
  readonly election?: Partial<ElectionParts>
  readonly informers: Effect.Effect<Informers["Service"], never, Client | Process | Journal | Draws>
  readonly onStartedLeading: () => void
  readonly onControllerStarted: (controller: string) => void
}

export const runManager = ({
  controllers, election, informers, leaderElect = true, onStartedLeading, name, rateLimit = defaultRateLimit,
  onControllerStarted
}: Manager): Effect.Effect<never, never, Process | Network | Journal | Draws> => Effect.gen(function*() {
  const process = yield* Process
  const lead = Effect.gen(function*() {
    const client = yield* Client
    const { runOf } = yield* SharedParts
    onStartedLeading()
    // The controllers run as one effect, so a defect in any of them crashes the process.
    const all = Effect.forEach(controllers, (controller) => {
      onControllerStarted(controller.name)
      const run = runOf?.(controller.name, controller.run) ?? controller.run
      // Each controller has its own rate limit, as in kube-controller-manager. Only this limit slows a ReplicaSet whose
      // pods are all rejected. The informers and the leader elector use separate clients. The scheduler and the kubelet
      // have no such limit.
      return Effect.provideService(run, Client,
        withRateLimit(client, process, rateLimit.rate_per_s, rateLimit.burst))
    }, { concurrency: "unbounded", discard: true })
    yield* Effect.provideService(all, Informers, yield* informers)
    return yield* Effect.never
  })
  const main = leaderElect ? runElected(name, lead, false, election) : lead
  return yield* Effect.provideService(main, Client, yield* makeClient(name))
})
