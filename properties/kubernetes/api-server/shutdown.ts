/**
 * After SIGTERM an API server finishes the requests that it has accepted, and refuses all others.
 * Source: WithWaitGroup in k8s.io/apiserver/pkg/server/filters/waitgroup.go, v1.36.
 *
 * No event shows the acceptance. A write may begin later, because it waits for its authorization or for the definition
 * of its custom resource. So a write counts as accepted if a client had sent it before the signal.
 */
import type { Line } from "#model/events.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { always, type Exemption, type Property, satisfied } from "#properties/framework/property.ts"

interface Shutdown {
  readonly since_ms: number
  /** The verb and key of each write that had no response at that time. */
  readonly unanswered: ReadonlySet<string>
}

const unknownArrival: Exemption = {
  name: "unknown-arrival",
  reason: "A list of a custom resource may have waited for its definition, and no event shows when it was sent."
}

/** A request in the same instant was already accepted. */
const mayBeAccepted = ({ at_ms, event }: Line, { since_ms, unanswered }: Shutdown): boolean =>
  at_ms <= since_ms || (event.type === "write.requested" && unanswered.has(`${event.verb} ${event.key}`))

export const noRequestsAfterShutdown: Property = always(
  "api-server.no-requests-after-shutdown",
  "an API server that received SIGTERM begins no new read or write",
  [],
  () => {
    const shutdowns = new Map<string, Shutdown>()
    const unanswered = new Map<string, string>()
    const shutDown = (server: string, since_ms: number): undefined => {
      if (!shutdowns.has(server)) shutdowns.set(server, { since_ms, unanswered: new Set(unanswered.values()) })
    }
    return (line) => {
      const { actor, at_ms, entity, event } = line
      switch (event.type) {
        case "request.sent":
          return void unanswered.set(`${actor} ${entity}`, `${event.verb} /registry/${event.resource}/${event.key}`)
        case "request.answered":
        case "request.unreached":
          return void unanswered.delete(`${actor} ${entity}`)
        // The machine reports the signal, whatever the server does.
        case "process.terminating":
          return shutDown(event.process, at_ms)
        case "apiServer.draining":
          return shutDown(actor, at_ms)
        case "apiServer.started":
          return void shutdowns.delete(actor)
        default: {
          const shutdown = shutdowns.get(actor)
          if (shutdown === undefined || mayBeAccepted(line, shutdown)) return satisfied
          if (event.type === "read.requested" && isCustom(event.resource)) return unknownArrival
          return `${actor} began ${event.type} ${entity} after SIGTERM`
        }
      }
    }
  },
  [
    "process.terminating",
    "apiServer.started",
    "apiServer.draining",
    "read.requested",
    "write.requested",
    "request.sent",
    "request.answered",
    "request.unreached"
  ],
  { trust: "stated" }
)
