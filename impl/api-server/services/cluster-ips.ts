/**
 * Allocates a cluster IP by creating the IPAddress object of that name. The name acts as a lock among all API servers.
 * Spec: model/api-server.ts, chart api-server.object.
 *
 * Deviates: Cluster IPs are IPv4 only. Releasing one deletes only the IPAddress object that existed when the Service
 * gave it up; Kubernetes deletes by name. (row service-addresses)
 * Source: kubernetes registry/core/service/ipallocator/{cidrallocator,ipallocator}.go, v1.36.
 */
import { Effect } from "effect"
import { keyFor, revisionOf } from "#impl/api-server/codec.ts"
import type { Base } from "#impl/api-server/base.ts"
import { withIdentity, prepareForCreate } from "#impl/api-server/registry.ts"
import { ApiFailed, internalError, invalid, notFound } from "#impl/api-server/status.ts"
import { invalidValue } from "#model/objects/causes.ts"
import { isWithin, parseAddress, parseRange, type Range, showAddress, showRange, sizeOf } from "#model/objects/ip.ts"
import type { Service } from "#model/objects/service.ts"
import type { ServiceCIDR } from "#model/objects/service-cidr.ts"
import type { Status } from "#model/objects/status.ts"
import { managedBy, managedByLabel } from "#model/objects/ip-address.ts"

const familyLabel = "ipaddress.kubernetes.io/ip-family"

/** An allocated address, with the revision of its IPAddress. */
export interface TakenAddress {
  readonly ip: string
  readonly revision: number
}

/**
 * The size of the lower band, which is preferably left for requested addresses. Source: calculateRangeOffset in
 * ipallocator.go.
 */
const staticBand = (size: number): number => size <= 16 ? 0 : Math.min(256, Math.max(16, Math.floor(size / 16)))

/** A ServiceCIDR without the condition counts as ready, so that allocation does not depend on its controller. */
const isReady = ({ metadata, status }: ServiceCIDR): boolean =>
  metadata.deletionTimestamp === undefined &&
  (status.conditions?.find(({ type }) => type === "Ready")?.status ?? "True") === "True"

const rangesOf = ({ cachers }: Base): ReadonlyArray<Range> =>
  cachers.servicecidrs.cache.list({ index: undefined, matches: () => true })
    .filter((one) => isReady(one as ServiceCIDR))
    .flatMap((one) => ((one as ServiceCIDR).spec.cidrs ?? []).map((text) => parseRange(text)!))
    .filter(({ family }) => family === "IPv4")

const addressOf = (ip: string, { metadata }: Service) => ({
  apiVersion: "networking.k8s.io/v1", kind: "IPAddress",
  metadata: { name: ip, labels: { [familyLabel]: parseAddress(ip)!.family, [managedByLabel]: managedBy } },
  spec: { parentRef: { resource: "services", namespace: metadata.namespace, name: metadata.name } }
}) as const

const invalidClusterIP = ({ metadata, spec }: Service, reason: string): ApiFailed => new ApiFailed({
  status: invalid("services", metadata.name, [invalidValue("spec.clusterIPs", spec.clusterIPs ?? [""], reason)])
})

type Outcome = TakenAddress | "taken"

/** Creates the IPAddress, unless it exists. */
export const createAddress = (
  context: Base, ip: string, service: Service, deadline_ms: number
): Effect.Effect<Outcome, ApiFailed> => Effect.suspend(() => {
  const now_ms = context.process.wall_ms()
  const prepared = prepareForCreate("ipaddresses",
    withIdentity("ipaddresses", "", addressOf(ip, service), now_ms, context.draws), now_ms)
  if (prepared.type === "refused") return Effect.fail(new ApiFailed({ status: prepared.status }))
  return context.storage.create("ipaddresses", prepared.object, deadline_ms).pipe(
    Effect.map(({ revision }): Outcome => ({ ip, revision })),
    Effect.catchTag("ApiFailed", (failure) => failure.status.reason === "AlreadyExists"
      ? Effect.succeed("taken" as const) : Effect.fail(failure)))
})

const describe = ({ message }: Status): string => `failed to allocate IP: ${message}`

/** Allocates the address that the client requested. */
export const takeAddress = (
  context: Base, ip: string, service: Service, deadline_ms: number, dryRun: boolean
): Effect.Effect<TakenAddress, ApiFailed> => {
  const address = parseAddress(ip)!
  const range = rangesOf(context).find((one) => isWithin(one, address))
  const fail = (reason: string) => Effect.fail(invalidClusterIP(service, `failed to allocate IP ${ip}: ${reason}`))
  if (range === undefined) return fail("the provided network does not match the current range")
  const offset = address.value - range.first
  if (offset === 0n || offset === sizeOf(range) - 1n) {
    return fail(`the provided IP (${ip}) is not in the valid range. The range of valid IPs is ${showRange(range)}`)
  }
  if (dryRun) return Effect.succeed({ ip, revision: 0 })
  return createAddress(context, ip, service, deadline_ms).pipe(Effect.flatMap((outcome) =>
    outcome === "taken" ? fail("provided IP is already allocated") : Effect.succeed(outcome)))
}

/** All addresses of the CIDR in the order of allocation: from a random one on, and the lower band last. */
const candidates = function* (context: Base, range: Range, identity: string): Generator<string> {
  // Excludes the network and the broadcast address.
  const count = Number(sizeOf(range)) - 2
  if (count <= 0) return
  const lowerBandSize = staticBand(count)
  for (const [first, size] of [[lowerBandSize, count - lowerBandSize], [0, lowerBandSize]] as const) {
    if (size === 0) continue
    const start = context.draws.below("api-server/clusterIP", identity, size)
    for (let i = 0; i < size; i += 1) {
      yield showAddress({ family: "IPv4", value: range.first + BigInt(1 + first + (start + i) % size) })
    }
  }
}

/** Allocates any free address. */
export const takeAnyAddress = (
  context: Base, service: Service, deadline_ms: number, dryRun: boolean
): Effect.Effect<TakenAddress, ApiFailed> => Effect.gen(function* () {
  const { name, namespace } = service.metadata
  // Kubernetes iterates over a Go map of the ranges.
  const ranges = rangesOf(context)
  const first = ranges.length > 1 ? context.draws.below("api-server/range", `${namespace}/${name}`, ranges.length) : 0
  for (const range of [...ranges.slice(first), ...ranges.slice(0, first)]) {
    if (dryRun) return { ip: showAddress({ family: range.family, value: range.first }), revision: 0 }
    for (const ip of candidates(context, range, `${namespace}/${name}`)) {
      if (context.cachers.ipaddresses.cache.get(keyFor("ipaddresses", "", ip)) !== undefined) continue
      const outcome = yield* createAddress(context, ip, service, deadline_ms).pipe(Effect.catchTag("ApiFailed",
        (failure) => Effect.fail(failure.status.reason === "Invalid"
          ? invalidClusterIP(service, describe(failure.status))
          : failure)))
      if (outcome !== "taken") return outcome
    }
  }
  return yield* new ApiFailed({
    status: internalError(`failed to allocate a serviceIP for Service "${name}": range is full`)
  })
})

/** Releases an address that was allocated by `revision`. A failure is left to the repair loop. */
export const freeAddress = (
  context: Base, ip: string, revision: number, deadline_ms: number
): Effect.Effect<void> => {
  const cached = context.cachers.ipaddresses.cache.get(keyFor("ipaddresses", "", ip))
  return context.storage.change("ipaddresses", "", ip, cached, (existing) =>
    existing === undefined ? { type: "refuse", status: notFound("ipaddresses", ip) }
    : revisionOf(existing) > revision ? { type: "keep" } : { type: "remove" },
  deadline_ms).pipe(Effect.ignore)
}
