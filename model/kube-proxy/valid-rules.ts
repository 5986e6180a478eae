/**
 * The rules that a node may have, given Services and EndpointSlices. This is a relation rather than a function, since
 * Kubernetes does not define which of two conflicting slices is right about an address.
 *
 * Source: kubernetes.io "Virtual IPs and Service Proxies" (traffic policies, "Traffic to terminating endpoints"),
 * "Service Internal Traffic Policy", "EndpointSlices" (conditions, duplicates); KEP-1669; KEP-3015;
 * "Create an External Load Balancer" (preserving the client source IP: health checks).
 */
import type { Objects } from "#model/kinds.ts"
import type { HealthCheck, ServiceRule, Verdict } from "#model/objects/service-rule.ts"

type Service = Objects["services"]
type Slice = Objects["endpointslices"]
type Port = NonNullable<Service["spec"]["ports"]>[number]

interface Entry {
  readonly isLocal: boolean
  readonly ready: boolean
  readonly terminating: boolean
  readonly serving: boolean
  /** Whether its hints name the node, and the node's zone. Undefined if it has no hints of that kind. */
  readonly isForNode: boolean | undefined
  readonly isForZone: boolean | undefined
}
/** Maps "<ip>:<port>" to the endpoint's state in each slice that lists it. */
type Addresses = ReadonlyMap<string, ReadonlyArray<Entry>>
type Condition = (entry: Entry) => boolean

/** True if the Service has a cluster IP and is not assigned to another proxy. */
const isProxied = ({ metadata, spec }: Service): boolean =>
  metadata.labels?.["service.kubernetes.io/service-proxy-name"] === undefined && spec.type !== "ExternalName"
  && (spec.clusterIP ?? "") !== "" && spec.clusterIP !== "None"

const belongsTo = ({ metadata }: Service, { addressType, metadata: { labels = {}, namespace } }: Slice): boolean =>
  addressType === "IPv4" && namespace === metadata.namespace && labels["kubernetes.io/service-name"] === metadata.name
  && labels["service.kubernetes.io/headless"] === undefined

const hintsName = (wanted: string | undefined, hints?: ReadonlyArray<{ readonly name: string }>): boolean | undefined =>
  hints === undefined || hints.length === 0 ? undefined : hints.some(({ name }) => name === wanted)

const addressesOf = (
  node: string, slices: ReadonlyArray<Slice>, { name = "" }: Pick<Port, "name">, zone?: string
): Addresses => {
  const found = new Map<string, ReadonlyArray<Entry>>()
  for (const { endpoints, ports } of slices) {
    const port = ports?.find((one) => one.name === name && (one.protocol ?? "TCP") === "TCP")?.port
    for (const { addresses, conditions, hints, nodeName } of port === undefined ? [] : endpoints ?? []) {
      const entry = { isLocal: nodeName === node, ready: conditions?.ready !== false,
        terminating: conditions?.terminating === true, serving: conditions?.serving !== false,
        isForNode: hintsName(node, hints?.forNodes), isForZone: hintsName(zone, hints?.forZones) }
      const address = `${addresses[0]!}:${port}`
      found.set(address, [...found.get(address) ?? [], entry])
    }
  }
  // An address may be reused by a new pod while the old one terminates; the new pod wins.
  for (const [address, entries] of found) {
    const staying = entries.filter(({ terminating }) => !terminating)
    if (staying.length > 0) found.set(address, staying)
  }
  return found
}

const isReady: Condition = ({ ready }) => ready
const isServingTerminating: Condition = ({ serving, terminating }) => serving && terminating
const isUsable: Condition = (entry) => isReady(entry) || isServingTerminating(entry)

/** True if all slices agree that some address satisfies `condition`. */
const isCertain = (addresses: Addresses, condition: Condition): boolean =>
  [...addresses.values()].some((entries) => entries.every(condition))
const isPossible = (addresses: Addresses, condition: Condition): boolean =>
  [...addresses.values()].some((entries) => entries.some(condition))

/** True if `chosen` has every address that certainly satisfies `condition`, and none that certainly does not. */
const isSetOf = (chosen: ReadonlySet<string>, addresses: Addresses, condition: Condition): boolean =>
  [...chosen].every((address) => addresses.get(address)?.some(condition) === true)
  && [...addresses].every(([address, entries]) => chosen.has(address) || !entries.every(condition))

/** The ready endpoints that the hints leave. If slices disagree about an address, several choices can be right. */
function* preferredIn(addresses: Addresses): Generator<Condition> {
  for (const kind of ["isForNode", "isForZone"] as const) {
    const isPreferred: Condition = (entry) => entry.ready && entry[kind] === true
    const lacksHints: Condition = (entry) => entry.ready && entry[kind] === undefined
    if (!isPossible(addresses, isPreferred) || isCertain(addresses, lacksHints)) continue
    yield isPreferred
    if (isCertain(addresses, isPreferred) && !isPossible(addresses, lacksHints)) return
  }
  yield isReady
}

/** Says why the verdict is invalid; undefined if it is valid. `isLocal`: the traffic policy is Local. */
const checkVerdict = (verdict: Verdict, addresses: Addresses, isLocal: boolean): string | undefined => {
  const within = (condition: Condition): Condition => isLocal ? (entry) => entry.isLocal && condition(entry) : condition
  switch (verdict.type) {
    case "reject":
      return isCertain(addresses, isUsable) ? "rejects although a usable endpoint exists" : undefined
    case "drop":
      return !isLocal ? "drops although the traffic policy is not Local"
        : isCertain(addresses, within(isUsable)) ? "drops although the node has a usable endpoint"
        : isPossible(addresses, isUsable) ? undefined : "drops although no node has a usable endpoint"
    case "backends": {
      const chosen = new Set(verdict.backends.map(({ ip, port }) => `${ip}:${port}`))
      const choices = isLocal ? [within(isReady)] : [...preferredIn(addresses)]
      const isAllReady = choices.some((condition) => isSetOf(chosen, addresses, condition))
      const isFallback = !isCertain(addresses, within(isReady))
        && isSetOf(chosen, addresses, within(isServingTerminating))
      return chosen.size > 0 && (isAllReady || isFallback) ? undefined : `sends to ${[...chosen].join(", ")}`
    }
    default:
      return `has the unknown verdict ${JSON.stringify(verdict)}`
  }
}

/** A way in which a node's rules are wrong. */
export interface Flaw {
  readonly part: "missing" | "extra" | "frontend" | "internal" | "external" | "externalFromHere"
  readonly detail: string
}

function* flawsOfRule(rule: ServiceRule, { spec }: Service, port: Port, addresses: Addresses): Generator<Flaw> {
  const ofRule = (part: Flaw["part"], problem: string): Flaw => ({ part, detail: `the rule for ${rule.service}
    ${problem}` })
  const affinity_s = spec.sessionAffinity === "ClientIP"
    ? spec.sessionAffinityConfig?.clientIP?.timeoutSeconds : undefined
  if (rule.clusterIP !== spec.clusterIP || rule.port !== port.port || (rule.nodePort ?? 0) !== (port.nodePort ?? 0)) {
    yield ofRule("frontend", `is at ${rule.clusterIP}:${rule.port} and node port ${rule.nodePort}`)
  }
  const isExternal = (spec.type === "NodePort" || spec.type === "LoadBalancer") && (port.nodePort ?? 0) !== 0
  const verdicts = isExternal ? [rule.internal, rule.external, rule.externalFromHere] : [rule.internal]
  if (rule.affinity_s !== affinity_s && verdicts.some(({ type }) => type === "backends")) {
    yield ofRule("frontend", `has a session affinity of ${rule.affinity_s} s`)
  }
  const internal = checkVerdict(rule.internal, addresses, spec.internalTrafficPolicy === "Local")
  if (internal !== undefined) yield ofRule("internal", `${internal}, from within`)
  if (!isExternal) return
  const external = checkVerdict(rule.external, addresses, spec.externalTrafficPolicy === "Local")
  if (external !== undefined) yield ofRule("external", `${external}, from outside`)
  const fromHere = checkVerdict(rule.externalFromHere, addresses, false)
  if (fromHere !== undefined) yield ofRule("externalFromHere", `${fromHere}, from the node to its own port`)
}

export function* flawsOf(
  node: string, services: ReadonlyArray<Service>, slices: ReadonlyArray<Slice>, rules: ReadonlyArray<ServiceRule>,
  zone?: string
): Generator<Flaw> {
  const unmatched = new Map(rules.map((rule) => [rule.service, rule]))
  for (const service of services) {
    if (!isProxied(service)) continue
    const serviceSlices = slices.filter((slice) => belongsTo(service, slice))
    for (const port of service.spec.ports ?? []) {
      if ((port.protocol ?? "TCP") !== "TCP") continue
      const name = `${service.metadata.namespace}/${service.metadata.name}:${port.name ?? ""}`
      const rule = unmatched.get(name)
      unmatched.delete(name)
      if (rule === undefined) yield { part: "missing", detail: `there is no rule for ${name}` }
      else yield* flawsOfRule(rule, service, port, addressesOf(node, serviceSlices, port, zone))
    }
  }
  for (const name of unmatched.keys()) {
    yield { part: "extra", detail: `there is a rule for ${name}, which is not a Service port` }
  }
}

/** Says what is wrong with a node's rules, given the objects in its informer caches; undefined if nothing is. */
export const wrongRules = (
  node: string, services: ReadonlyArray<Service>, slices: ReadonlyArray<Slice>, rules: ReadonlyArray<ServiceRule>,
  zone?: string
): string | undefined => {
  const [first] = flawsOf(node, services, slices, rules, zone)
  return first?.detail
}

/** Says what is wrong with a node's health check responses to load balancers; undefined if nothing is. */
export const wrongChecks = (
  node: string, services: ReadonlyArray<Service>, slices: ReadonlyArray<Slice>, checks: ReadonlyArray<HealthCheck>
): string | undefined => {
  const unmatched = new Map(checks.map((check) => [check.service, check]))
  const isLocalAndReady: Condition = ({ isLocal, ready }) => isLocal && ready
  for (const service of services) {
    const { externalTrafficPolicy, healthCheckNodePort, type } = service.spec
    if (type !== "LoadBalancer" || externalTrafficPolicy !== "Local" || !isProxied(service)) continue
    const name = `${service.metadata.namespace}/${service.metadata.name}`
    const check = unmatched.get(name)
    unmatched.delete(name)
    if (check?.port !== healthCheckNodePort) {
      return `the health check of ${name} is on port ${check?.port}; expected ${healthCheckNodePort}`
    }
    const serviceSlices = slices.filter((slice) => belongsTo(service, slice))
    // The endpoints of every port of the slices count, also of a port that the Service lacks.
    const names = new Set(serviceSlices.flatMap(({ ports }) => ports ?? []).flatMap(({ name }) => name ?? []))
    const all = [...names].flatMap((portName) => [...addressesOf(node, serviceSlices, { name: portName })])
    const count = (is: (entries: ReadonlyArray<Entry>) => boolean): number =>
      new Set(all.filter(([, entries]) => is(entries)).map(([address]) => address.slice(0, address.indexOf(":")))).size
    const endpoints_min = count((entries) => entries.every(isLocalAndReady))
    const { endpoints = 0 } = check ?? {}
    if (endpoints < endpoints_min || endpoints > count((entries) => entries.some(isLocalAndReady))) {
      return `the health check of ${name} reports ${endpoints} local endpoints; expected ${endpoints_min}`
    }
  }
  const [extra] = unmatched.keys()
  return extra === undefined ? undefined : `there is a check for ${extra}, which needs none`
}
