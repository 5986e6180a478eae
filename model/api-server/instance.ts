/**
 * api-server.instance: one server process.
 *
 * States: off, starting, ready, unready, draining, stopped (initial: off).
 * Time:   the server is ready when its caches are, however long etcd takes. It becomes unready after
 *         readinessFailures_max failed probes of etcd, readinessPeriod_ms apart.
 * Errors: a crash is the machine's process.crashed. A server also crashes when etcd does not respond for
 *         livenessFailing_ms.
 * Source: apiserver server/config.go (post-start hooks gate /readyz), kubeadm's probes, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { readinessFailures_max, readinessPeriod_ms } from "#model/limits/api-server.ts"
import { clockGrain_ms } from "#model/limits/client.ts"

const limits = { readinessFailures_max, readinessPeriod_ms }
export interface Context {
  readonly limits: typeof limits
  readonly readyAt_ms: number
}

export const instance = setup({
  types: {
    context: {} as Context,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as Judged<EventOf<"apiServer">>
  },
  guards: {
    isItself: described("event.entity equals event.actor.", ({ event }) => event.entity === event.actor),
    hasFailedOften: described(
      `Enough health checks can have failed: event.clock_ms + clockGrain_ms ≥ context.readyAt_ms +
        (context.limits.readinessFailures_max − 1) × context.limits.readinessPeriod_ms.`,
      ({ context, event }) => event.clock_ms + clockGrain_ms
        >= context.readyAt_ms + (context.limits.readinessFailures_max - 1) * context.limits.readinessPeriod_ms
    )
  },
  actions: {
    noteReady: assigning("Sets context.readyAt_ms to event.clock_ms.", { readyAt_ms: ({ event }) => event.clock_ms })
  }
}).createMachine({
  id: "instance",
  context: ({ input }) => ({ limits: { ...limits, ...input?.limits }, readyAt_ms: 0 }),
  initial: "off",
  states: {
    off: {
      description: "The server is not running.",
      on: { "apiServer.started": { guard: "isItself", target: "starting" } }
    },
    starting: {
      description: "The server connects to etcd and fills its watch caches. It accepts no connections.",
      on: { "apiServer.becameReady": { target: "ready", actions: "noteReady" } }
    },
    ready: {
      description: "The server accepts connections.",
      on: {
        "apiServer.becameUnready": { guard: "hasFailedOften", target: "unready" },
        "apiServer.draining": "draining"
      }
    },
    unready: {
      description: "The server cannot read from etcd. It keeps its open connections and accepts no new ones.",
      on: {
        "apiServer.becameReady": { target: "ready", actions: "noteReady" },
        "apiServer.draining": "draining"
      }
    },
    draining: {
      description: "The server is shutting down: it finishes in-flight requests and tells new ones to retry later.",
      on: { "apiServer.stopped": "stopped" }
    },
    stopped: { description: "The server has closed its watches and exits.", type: "final", tags: "gone" }
  }
})
