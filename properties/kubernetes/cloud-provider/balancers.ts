/** cloud-provider/balancers: a load balancer chooses its targets by its own health checks. */
import type { Line } from "#model/events.ts"
import { checkTimeout_ms } from "#model/limits/cloud-provider.ts"
import type { HealthCheck } from "#model/objects/service-rule.ts"
import { always, satisfied, type Property, sometimes } from "#properties/framework/property.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"

/** "<balancer>/<machine>" */
const balancerOf = (entity: string): string => entity.slice(0, entity.indexOf("/"))

const usesHealthyTargets = () => {
  /** By balancer: whether each machine is in service. */
  const balancers = new Map<string, Map<string, boolean>>()
  return ({ entity, event, state }: Line): string | number | undefined => {
    if (event.type === "connection.balanced") {
      const hosts = balancers.get(event.balancer)
      const isInService = hosts?.get(event.node)
      if (isInService === undefined) {
        return `load balancer ${event.balancer} sent ${entity} to ${event.node}, which is not one of its targets`
      }
      return isInService || ![...hosts!.values()].includes(true) ? satisfied
        : `load balancer ${event.balancer} sent ${entity} to unhealthy ${event.node} although healthy targets exist`
    }
    const name = balancerOf(entity)
    const hosts = balancers.get(name) ?? new Map<string, boolean>()
    balancers.set(name, hosts)
    if (event.type === "balancerHost.deregistered") hosts.delete(entity.slice(name.length + 1))
    else hosts.set(entity.slice(name.length + 1), state === "inService")
    return undefined
  }
}

interface Report {
  readonly at_ms: number
  readonly checks: ReadonlyArray<HealthCheck>
}
/** From a kube-proxy's health check response to the provider's event for it. */
const response_ms = checkTimeout_ms + request_ms

/** With externalTrafficPolicy Local, a machine without endpoints would drop its connections. */
const passesWithEndpoints = () => {
  /** By balancer: the health check port. */
  const ports = new Map<string, number | undefined>()
  /** By machine: its kube-proxy's recent health check values, oldest first. */
  const reports = new Map<string, ReadonlyArray<Report>>()
  return ({ at_ms, entity, event }: Line): string | number | undefined => {
    if (event.type === "balancer.ensured") ports.set(entity, event.check)
    else if (event.type === "proxier.synced") {
      const before = reports.get(entity) ?? []
      const since = before.findLastIndex((one) => at_ms - one.at_ms > response_ms)
      reports.set(entity, [...before.slice(Math.max(0, since)), { at_ms, checks: event.checks ?? [] }])
    }
    const port = ports.get(balancerOf(entity))
    if (event.type !== "balancerHost.checked" || !event.passed || port === undefined) return undefined
    const machine = entity.slice(entity.indexOf("/") + 1)
    const all = reports.get(machine) ?? []
    return all.some((one, i) => (i === all.length - 1 || at_ms - all[i + 1]!.at_ms <= response_ms)
      && one.checks.some((check) => check.port === port && check.endpoints > 0)) ? satisfied
      : `${machine} passed the health check of ${balancerOf(entity)} but reported no local endpoint`
  }
}

export const balancers: ReadonlyArray<Property> = [
  always("cloud-provider.health-check-needs-local-endpoint",
    "a machine passes the health check of a Service with externalTrafficPolicy Local only if it has a local endpoint",
    [], passesWithEndpoints, ["balancer.ensured", "balancerHost.checked", "proxier.synced"]),
  always("cloud-provider.balancer-uses-healthy-targets",
    "a load balancer sends connections only to machines that pass its health check, if any does", [],
    usesHealthyTargets, ["balancerHost.", "connection.balanced"]),
  sometimes({ id: "cloud-provider.balancer-target-removed", says: "a load balancer takes a machine out of service",
    each: "balancerHost.checked", recalls: ["balancerHost.checked"],
    while: (_, { last, line }) =>
      line.state === "outOfService" && last("balancerHost.checked")?.state === "inService" }),
  sometimes({ id: "cloud-provider.local-endpoint-reported",
    says: "a machine reports a local endpoint for a Service with externalTrafficPolicy Local",
    each: "proxier.synced", while: ({ checks = [] }) => checks.some(({ endpoints }) => endpoints > 0) }),
  sometimes("cloud-provider.external-request-answered", "an external client gets a response through a load balancer",
    () => {
      const balanced = new Set<string>()
      return ({ entity, event }) => {
        if (event.type === "connection.balanced") balanced.add(entity)
        return event.type === "connection.answered" && balanced.has(entity)
      }
    }, ["connection.balanced", "connection.answered"])
]
