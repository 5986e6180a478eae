/**
 * kube-proxy caches a slice under the Service that its label names, and ignores the old version in an update. So the
 * Service that a slice has left keeps its endpoints, even after the slice is deleted.
 */
import { serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import { wrongChecks, wrongRules } from "#model/kube-proxy/valid-rules.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"
import type { Service } from "#model/objects/service.ts"
import type { History } from "#properties/framework/history.ts"
import { observedAt } from "#properties/kubernetes/kube-proxy/component.ts"
import { ProxyTables, type Table } from "#properties/kubernetes/kube-proxy/tables.ts"
import { serviceOfRule } from "#properties/kubernetes/node-network/endpoints.ts"
import type { Obligation } from "#properties/framework/property.ts"
import { deadlineOf } from "#properties/framework/property/deadline.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

/** The uids of the objects that have ever existed in a namespace that has a Service. */
const uidsOf = ({ now }: History, resource: "endpointslices" | "services"): ReadonlyArray<string> => {
  const namespaces = new Set(now.services.all().map(({ metadata }) => metadata.namespace))
  return [...namespaces].flatMap((namespace) => [...now[resource].changedBy("namespace", namespace, 0)])
}

/** The last version of each slice before it left a Service. */
const movedSlices = (history: History): ReadonlyArray<EndpointSlice> =>
  uidsOf(history, "endpointslices").flatMap((uid) => {
    const versions = history.now.endpointslices.versions(uid).flatMap(({ object }) => object ?? [])
    return versions.slice(0, -1).filter((slice, index) => serviceKeyOf(slice) !== serviceKeyOf(versions[index + 1]!))
  })

const lastChange_ms = (history: History): number =>
  Math.max(
    ...(["endpointslices", "services"] as const).flatMap((resource) =>
      uidsOf(history, resource).map((uid) => history.now[resource].versions(uid).at(-1)?.at_ms ?? 0)
    )
  )

const hasAddress = ({ endpoints }: EndpointSlice, ip: string): boolean =>
  endpoints?.some(({ addresses }) => addresses[0] === ip) === true

/** A Service whose only endpoints are on other nodes has the verdict "drop" under a local traffic policy. */
const isRouted = (slice: EndpointSlice, rules: ReadonlyArray<ServiceRule>): boolean =>
  rules
    .filter(({ service }) => serviceOfRule(service) === serviceKeyOf(slice))
    .flatMap(({ external, externalFromHere, internal }) => [internal, external, externalFromHere])
    .some((verdict) =>
      verdict.type === "backends"
        ? verdict.backends.some(({ ip }) => hasAddress(slice, ip))
        : verdict.type === "drop" && (slice.endpoints?.length ?? 0) > 0
    )

/** True if the deadline has passed even when it is counted from the last change of any Service or slice. */
const isLateForAll = (obligation: Obligation, history: History): boolean => {
  const since_ms = Math.max(obligation.since_ms, lastChange_ms(history))
  return deadlineOf(history, { ...obligation, since_ms }, 0, history.at_ms).state === "overdue"
}

/** True if the table uses a moved slice, and is wrong only for the Services that such slices have left. */
const explainsTable = ({ obligation }: Finding, history: History, node: string, table: Table): boolean => {
  const routed = movedSlices(history).filter((slice) => isRouted(slice, table.rules))
  const affected = new Set(routed.map(serviceKeyOf))
  if (affected.size === 0) return false
  const rules = table.rules.filter(({ service }) => !affected.has(serviceOfRule(service)))
  const isOther = (service: Service): boolean => !affected.has(keyOf(service))
  const observed = observedAt(history, `kube-proxy/${node}`, table.began)

  if (obligation !== undefined) {
    const { endpointslices, services } = history.now
    const flaw = wrongRules(node, services.all().filter(isOther), endpointslices.all(), rules, observed.zone)
    return flaw === undefined || !isLateForAll(obligation, history)
  }
  const { services, slices, zone } = observed
  const others = services.filter(isOther)
  const checks = table.checks.filter(({ service }) => !affected.has(service))
  return (wrongRules(node, others, slices, rules, zone) ?? wrongChecks(node, others, slices, checks)) === undefined
}

const cause = (finding: Finding, history: History): boolean => {
  if (!history.views.isExternal("kube-proxy")) return false
  const event = finding.line?.event
  if (event?.type === "connection.arrived") return movedSlices(history).some((slice) => hasAddress(slice, event.ip))
  if (event?.type === "connection.routed") {
    const service = serviceOfRule(event.rule)
    return movedSlices(history).some((slice) => serviceKeyOf(slice) === service && hasAddress(slice, event.ip))
  }
  if (!finding.id.startsWith("kube-proxy.")) return false
  const node = finding.objects[0]?.name ?? ""
  const table = history.part(ProxyTables).of(`kube-proxy/${node}`)
  return table !== undefined && explainsTable(finding, history, node, table)
}

export const movedSliceProxied: KnownDefect = {
  name: "moved-slice-proxied",
  says: "kube-proxy sends a Service's traffic to the endpoints of a slice that has left it, until it restarts",
  requires: "The Service's rule uses a slice that has lost its label `service-name`, and the other rules are right",
  source: "pkg/proxy/iptables/proxier.go OnEndpointSliceUpdate",
  scenario: "examples/known-defects/moved-slice-proxied.scenario.yaml",
  isSimulated: false,
  components: ["kube-proxy"],
  breaks: [
    "kube-proxy.rules-match-cache",
    "kube-proxy.rules-converge",
    "node-network.verdicts-follow-slices",
    "node-network.request-reaches-recent-endpoint"
  ],
  uses: [ProxyTables],
  cause
}
