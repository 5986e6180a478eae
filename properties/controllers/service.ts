/**
 * Properties of the service controller: each Service of type LoadBalancer has a load balancer, and none remains for a
 * Service that was deleted or changed its type.
 *
 * Exemption: cloud calls are not fenced, so a paused leader may make one after another has taken over (StaleCalls). A
 * call in flight when its sender exited is not exempt: it takes under a second, and a Lease lasts fifteen.
 */
import { balancerOf, isBalanced, isHost } from "#model/controllers/service.ts"
import { cleanupFinalizer } from "#model/limits/controllers/service.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { deposedLeader, staleCallEvents, StaleCalls } from "#properties/cloud-provider/stale-calls.ts"
import { needlessWorkEvents, noNeedlessWork } from "#properties/controller/needless-work.ts"
import { pastOfCloudCall } from "#properties/controller/past.ts"
import type { History } from "#properties/history.ts"
import type { Referent } from "#properties/object-ref.ts"
import {
  about, always, type CountExemption, eventually, type Property, sharing, sometimes, type Traits, type Violation
} from "#properties/property.ts"

const portsOf = (ports: ReadonlyArray<{ readonly port: number; readonly nodePort?: number }> = []): string =>
  ports.flatMap(({ nodePort, port }) => nodePort === undefined ? [] : `${port}:${nodePort}`).toSorted().join()

const balancersMatch = (history: History, _?: unknown, exempted?: CountExemption) => {
  const { now } = history
  const balancers = new Map<string, Extract<Line["event"], { readonly type: "balancer.ensured" }>>()
  const staleCalls = new StaleCalls(history)
  /** By the name of its load balancer, which may outlive it. */
  const services = new Map<string, Referent | undefined>()
  let hasCloud = false
  return {
    line: (line: Line): void => {
      const { entity, event } = line
      staleCalls.onEvent(line)
      if (event.type === "balancer.ensured" && !services.has(entity)) {
        services.set(entity, now.services.all().find((service) => balancerOf(service) === entity))
      }
      if (event.type === "run.started") hasCloud = event.cloud !== undefined
      else if (event.type === "balancer.ensured") balancers.set(entity, event)
      else if (event.type === "balancer.deleted") balancers.delete(entity)
    },
    holds: (): Violation | number => {
      if (!hasCloud) return 0
      const unmatchedBalancers = new Set(balancers.keys())
      const hosts = now.nodes.all().filter(isHost).map(({ metadata }) => metadata.name).toSorted()
      let count = 0
      for (const service of now.services.all()) {
        const [{ deletionTimestamp, finalizers }, name] = [service.metadata, `Service ${keyOf(service)}`]
        if (!isBalanced(service) || deletionTimestamp !== undefined) {
          if (finalizers?.includes(cleanupFinalizer) === true) return about([service],
            `${name} keeps the finalizer of a balancer`)
          continue
        }
        const balancer = balancers.get(balancerOf(service))
        unmatchedBalancers.delete(balancerOf(service))
        if (staleCalls.has(balancerOf(service))) {
          exempted?.(deposedLeader)
          continue
        }
        if (balancer === undefined) return about([service], `${name} has no balancer`)
        if (balancer.hosts.join() !== hosts.join()) {
          return about([service],
            `${name} has the load balancer hosts ${balancer.hosts.join()}, expected ${hosts.join()}`)
        }
        const check = service.spec.externalTrafficPolicy === "Local" ? service.spec.healthCheckNodePort : undefined
        if (balancer.check !== check) return about([service],
          `${name} has health check port ${balancer.check}, expected ${check}`)
        const [ports, expected] = [portsOf(balancer.ports), portsOf(service.spec.ports)]
        if (ports !== expected) return about([service],
          `${name} has the load balancer ports ${ports}, expected ${expected}`)
        if (service.status.loadBalancer.ingress?.[0]?.ip !== balancer.ip) return about([service],
          `${name} lacks the IP ${balancer.ip}`)
        count++
      }
      const leaked = [...unmatchedBalancers].find((name) => !staleCalls.has(name))
      return leaked === undefined ? count : about([services.get(leaked)],
        `${leaked} is a load balancer without a Service`)
    }
  }
}

/** A controller that has observed the Service terminating must not add a finalizer, which would always be rejected. */
const skipsFinalizedServices = noNeedlessWork("service_lb", "services", ({ metadata }) =>
  metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(cleanupFinalizer) !== true
    ? "is being deleted and has no balancer" : undefined)

/** At quiescence the load balancer would be back, but with another address and after an outage. */
const balancerKept = always({
  id: "service.needed-load-balancer-kept", says: "a load balancer is deleted only if its Service no longer needs it",
  each: "balancer.deleted", needs: ["services", "informers"],
  check: (_, { entity, history, now }) => {
    const service = now.services.all().find((one) => balancerOf(one) === entity)
    return service === undefined || pastOfCloudCall(history).versions("services", service.metadata.uid)
      .some((one) => !isBalanced(one) || one.metadata.deletionTimestamp !== undefined)
      || `deleted the load balancer of Service ${service.metadata.name}, which still has the type LoadBalancer`
  }
})

const traits: Traits = { releasedBy: ["services/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  eventually("service.load-balancers-converge",
    "at quiescence each Service of type LoadBalancer has its load balancer, and no other load balancer remains", [],
    balancersMatch, ["run.started", ...staleCallEvents], {
      trust: { taken: "that the leader changed: the new leader must have been committed as the Lease's holder" }
    }),
  balancerKept,
  always("service.no-sync-of-finalized-service",
    "the service controller does nothing for a terminating Service that has no load balancer", [22],
    skipsFinalizedServices, needlessWorkEvents, {
      trust: { unchecked: "that it works on the Service: a successful write must be reported, but a cloud call that "
        + "changes nothing emits no event" }
    }),
  sometimes({ id: "service.load-balancer-created", says: "a Service gets a load balancer", each: "balancer.ensured" }),
  sometimes({ id: "service.deletion-waited-for-load-balancer",
    says: "a terminating Service still has the load balancer cleanup finalizer", each: "services.updated",
    while: ({ metadata }) => metadata.deletionTimestamp !== undefined
      && metadata.finalizers?.includes(cleanupFinalizer) === true })
])
