/** The resource "traffic" of outcomes: where each node's kernel sends a new connection to each port of a Service. */
import type { Line } from "#model/events.ts"
import type { HealthCheck, ServiceRule, Verdict } from "#model/objects/service-rule.ts"
import { machineOf } from "#properties/framework/faults.ts"
import type { Fact, Facts, FactSource } from "#properties/outcome/facts.ts"

/** The backends are "address:port". */
type Destination = "reject" | "drop" | ReadonlyArray<string>

/** Its metadata is that of its Service. The other fields mean the same as in a ServiceRule. */
interface TrafficFact extends Fact, Pick<ServiceRule, "affinity_s" | "clusterIP" | "nodePort" | "port"> {
  readonly node: string
  readonly internal: Destination
  readonly external: Destination
  readonly externalFromHere: Destination
  /** What the node answers to a load balancer's health check. */
  readonly healthyEndpoints: number | undefined
}

const resource = "traffic"

const destinationOf = (verdict: Verdict): Destination =>
  verdict.type === "backends" ? verdict.backends.map(({ ip, port }) => `${ip}:${port}`) : verdict.type

const factOf = (
  node: string,
  { service, ...rule }: ServiceRule,
  checks: ReadonlyArray<HealthCheck> = []
): TrafficFact => {
  const [namespace = "", name = ""] = service.split(/[/:]/)
  return {
    ...rule,
    metadata: { namespace, name },
    node,
    internal: destinationOf(rule.internal),
    external: destinationOf(rule.external),
    externalFromHere: destinationOf(rule.externalFromHere),
    healthyEndpoints: checks.find((check) => check.service === `${namespace}/${name}`)?.endpoints
  }
}

const onEvent = ({ actor, event }: Line, facts: Facts): void => {
  if (event.type !== "proxier.synced") return
  const node = machineOf(actor)
  const rules = new Map(event.rules.map((rule) => [`${node} ${rule.service} ${rule.clusterIP}`, rule]))
  for (const [key, { fact }] of facts.of<TrafficFact>(resource)) {
    if (fact.node === node && !rules.has(key)) facts.put(resource, key, fact, true)
  }
  for (const [key, rule] of rules) facts.put(resource, key, factOf(node, rule, event.checks))
}

export const trafficFacts: FactSource = { resources: [resource], hears: ["proxier.synced"], onEvent }
