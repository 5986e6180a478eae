/** The resources "balancers" and "routes" of outcomes: what the cloud has, under the name of its Service or Node. */
import type { Line } from "#model/events.ts"
import type { Service } from "#model/objects/service.ts"
import type { Facts, FactSource } from "#properties/outcome/facts.ts"

/** Source: DefaultLoadBalancerName in k8s.io/cloud-provider, v1.36. */
const nameFor = ({ metadata }: Service): string => `a${metadata.uid.replaceAll("-", "")}`.slice(0, 32)

const onEvent = ({ entity, event }: Line, facts: Facts): void => {
  if (event.type === "route.created")
    facts.put("routes", entity, { metadata: { name: event.node }, range: event.range })
  if (event.type === "route.deleted") facts.forget("routes", entity)
  if (event.type === "balancer.deleted") facts.forget("balancers", entity)
  if (event.type !== "balancer.ensured") return
  const service = [...facts.of<Service>("services").values()].find(({ fact }) => nameFor(fact) === entity)
  const metadata = service?.fact.metadata ?? { name: entity }
  facts.put("balancers", entity, { metadata, hosts: event.hosts, ports: event.ports, healthCheckPort: event.check })
}

export const cloudFacts: FactSource = {
  resources: ["balancers", "routes"],
  hears: ["balancer.", "route."],
  keepsOnlyPresent: true,
  onEvent
}
