/**
 * kube-proxy caches a slice under the Service that its label names, and ignores the old version in an update. So the
 * Service that a slice has left keeps its endpoints, even after the slice is deleted.
 */
import { serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"
import type { History } from "#properties/history.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

/** The last version of each slice before it left a Service that exists now. */
const movedSlices = ({ now }: History): ReadonlyArray<EndpointSlice> => {
  const namespaces = new Set(now.services.all().map(({ metadata }) => metadata.namespace))
  const uids = [...namespaces].flatMap((namespace) => [...now.endpointslices.changedBy("namespace", namespace, 0)])
  return uids.flatMap((uid) => {
    const versions = now.endpointslices.versions(uid).flatMap(({ object }) => object ?? [])
    return versions.slice(0, -1).filter((slice, index) => {
      const service = serviceKeyOf(slice)
      return service !== serviceKeyOf(versions[index + 1]!) && now.services.named(service ?? "") !== undefined
    })
  })
}

const isRouted = (slice: EndpointSlice, rules: ReadonlyArray<ServiceRule>): boolean => {
  const addresses = new Set(slice.endpoints?.map(({ addresses }) => addresses[0]))
  return rules
    .filter(({ service }) => service.startsWith(`${serviceKeyOf(slice)}:`))
    .flatMap(({ external, externalFromHere, internal }) => [internal, external, externalFromHere])
    .some(
      (verdict) =>
        verdict.type === "drop" || (verdict.type === "backends" && verdict.backends.some(({ ip }) => addresses.has(ip)))
    )
}

const cause = ({ line }: Finding, history: History): boolean => {
  if (!history.views.isExternal("kube-proxy")) return false
  const rules = line?.event.type === "proxier.synced" ? line.event.rules : undefined
  return movedSlices(history).some(
    (slice) => (slice.endpoints?.length ?? 0) > 0 && (rules === undefined || isRouted(slice, rules))
  )
}

export const movedSliceProxied: KnownDefect = {
  name: "moved-slice-proxied",
  says: "kube-proxy sends a Service's traffic to the endpoints of a slice that has left it, until it restarts",
  requires: "A slice with endpoints has lost the label `service-name` of a Service that exists",
  source: "pkg/proxy/iptables/proxier.go OnEndpointSliceUpdate",
  scenario: "examples/known-defects/moved-slice-proxied.scenario.yaml",
  shownBy: { binaries: "Yes" },
  isSimulated: false,
  breaks: [
    "kube-proxy.rules-match-cache",
    "kube-proxy.rules-converge",
    "node-network.verdicts-follow-slices",
    "node-network.request-reaches-recent-endpoint"
  ],
  cause
}
