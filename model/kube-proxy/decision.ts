/**
 * Which rules kube-proxy writes into its node's kernel, for the Services and EndpointSlices that it has observed.
 *
 * States: idle, starting, proxying (initial: idle). The chart kube-proxy.proxier has the steps of a sync.
 * Time:   a change is written at once, but at most one sync a second.
 * Errors: the kernel applies the whole table or nothing. A failed sync is repeated after 30 s, or with the next change.
 * Source: pkg/proxy/iptables/proxier.go, pkg/proxy/topology.go CategorizeEndpoints, pkg/proxy/endpointslicecache.go,
 *         v1.36.
 * Deviates: The rules cover TCP over IPv4, and not loadBalancerSourceRanges. No verdict rests on this, because the
 * table of fields has those gaps.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import type { Objects } from "#model/kinds.ts"
import { type Flaw, flawsOf, wrongChecks, wrongRules } from "#model/kube-proxy/valid-rules.ts"
import { minSyncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { HealthCheck, ServiceRule } from "#model/objects/service-rule.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly node: string
  readonly zone?: string | undefined
  readonly hasListed: boolean
  readonly services: ReadonlyArray<Objects["services"]>
  readonly slices: ReadonlyArray<Objects["endpointslices"]>
  readonly rules: ReadonlyArray<ServiceRule>
  readonly sinceLastSync_ms?: number | undefined
}
export interface Write {
  readonly type: "rules.written"
  readonly rules: ReadonlyArray<ServiceRule>
  readonly checks: ReadonlyArray<HealthCheck>
}

/** Six conditions read the flaws of one write. */
const known = new WeakMap<Write, { readonly view: View; readonly flaws: ReadonlyArray<Flaw> }>()

const without = (part: Flaw["part"], requires: string): Condition<View, Write> => ({
  requires,
  holds: (view, write) => {
    if (known.get(write)?.view !== view) {
      known.set(write, { view, flaws: [...flawsOf(view.node, view.services, view.slices, write.rules, view.zone)] })
    }
    return known.get(write)!.flaws.every((flaw) => flaw.part !== part)
  }
})

const followsEndpoints: Rule<View, Write> = {
  coversEachPort: without("missing", "event.rules has a rule for each TCP port of each proxied Service"),
  hasNoOtherRule: without("extra", "event.rules has no other rule"),
  matchesFrontend: without(
    "frontend",
    `each rule has its Service's clusterIP, and its port's port and nodePort; one with backends has as affinity_s the
      timeoutSeconds of the session affinity ClientIP, if the Service has that`
  ),
  routesInternalTraffic: without(
    "internal",
    "each rule's internal is the verdict for the local endpoints if internalTrafficPolicy is Local, or else for all"
  ),
  routesExternalTraffic: without(
    "external",
    `for a port with a nodePort, each rule's external is the verdict for the local endpoints if externalTrafficPolicy is
      Local, and otherwise for all`
  ),
  routesOwnTraffic: without(
    "externalFromHere",
    "for a port with a nodePort, each rule's externalFromHere is the verdict for all endpoints"
  ),
  reportsLocalEndpoints: {
    requires: `event.checks has exactly one entry for each proxied Service of type LoadBalancer whose
      externalTrafficPolicy is Local, with its healthCheckNodePort and the number of distinct addresses of its ready
      local endpoints`,
    holds: ({ node, services, slices }, { checks }) => wrongChecks(node, services, slices, checks) === undefined
  },
  respectsMinSyncPeriod: {
    requires: "sinceLastSync_ms is absent, or at least 1,000",
    holds: ({ sinceLastSync_ms = Infinity }) => sinceLastSync_ms >= minSyncPeriod_ms
  }
}

const due = ({ hasListed, node, rules, services, slices, zone }: View): ReadonlyArray<Work<Write>> => {
  const detail = hasListed ? wrongRules(node, services, slices, rules, zone) : undefined
  return detail === undefined ? [] : [{ name: "sync", write: "rules.written", detail }]
}

const chart = decisionChart<View, Write>({
  view: {
    node: "The name of its node.",
    zone: "The label topology.kubernetes.io/zone in the last version of its Node that it has observed, if any.",
    hasListed: "True once the process has listed both Services and EndpointSlices.",
    services: "The Services in the informer cache when the sync began.",
    slices: "The EndpointSlices in the informer cache when the sync began.",
    rules: "The rules in the kernel. They outlast kube-proxy, and are lost with the machine's memory.",
    sinceLastSync_ms: `The time since the process last wrote rules, on its clock. Absent for a forced sync, and until a
      sync other than the first and the forced ones has written rules.`
  },
  writes: {
    "rules.written": `Replaces the kernel's rules with event.rules, and from then on answers the load balancers' health
      checks with event.checks. A rule's service is "NAMESPACE/NAME:PORT NAME".`
  },
  work: { sync: "While hasListed is true, and rules does not meet the conditions for event.rules." },
  terms: {
    proxied: `A Service that has a clusterIP other than None, is not of type ExternalName, and lacks the label
      service.kubernetes.io/service-proxy-name.`,
    endpoints: `Those of the IPv4 EndpointSlices in the Service's namespace that have its name in the label
      kubernetes.io/service-name, lack the label service.kubernetes.io/headless, and have a TCP port with the port's
      name. An endpoint is its first address with that port's number. An unset ready or serving counts as true, and an
      unset terminating as false. If an endpoint is listed twice, an entry that is not terminating wins, and otherwise
      any.`,
    local: "An endpoint whose nodeName is node.",
    usable: "An endpoint that is ready, or both serving and terminating.",
    verdict: `reject if the port has no usable endpoint on any node. Otherwise backends, with the ready ones among the
      endpoints in question or, if there is none, with those that are serving and terminating. drop if that leaves
      none. In the verdict for all endpoints, only the preferred ones count as ready.`,
    preferred: `The first of these that applies:
      - The ready endpoints with node in hints.forNodes, if there is one and every ready endpoint has forNodes.
      - The ready endpoints with zone in hints.forZones, if there is one and every ready endpoint has forZones.
      - All ready endpoints.`
  },
  states: {
    proxying: {
      when: { requires: "hasListed is true", holds: ({ hasListed }) => hasListed },
      description: "kube-proxy writes the whole table after each change of a Service or its endpoints.",
      allows: { "rules.written": { followsEndpoints } }
    },
    starting: { description: "A cache is still empty. The kernel keeps its old rules, and kube-proxy writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
