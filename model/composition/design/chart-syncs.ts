/**
 * Turns a step of a user's statechart into a step of the search. Reads, evictions and bindings depend on further
 * objects, which the API server takes from its store and never from the sender's caches.
 * Source: registry/core/pod/storage/eviction.go Create, canIgnorePDB, v1.36.
 */
import type { Cache } from "#model/caches.ts"
import type { ChartOutcome, ChartRequest, ChartResponse, ChartStep, Delay } from "#model/composition/chart-step.ts"
import type { Observed, Sync } from "#model/composition/mover.ts"
import { isCustomKind, type Request, type Stored, topologyLabelsOf } from "#model/composition/requests.ts"
import { evictionOf } from "#model/controllers/disruption/steps.ts"
import type { ChartMemory } from "#model/composition/design/chart-steps.ts"
import { mentionsVersion, withoutVersions } from "#model/composition/resource-versions.ts"
import { keyOf, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isActive } from "#model/pod/phase.ts"

type Write = Exclude<ChartRequest, { readonly type: "get" | "list" }>

/** The search answers a read of the resource "stored pods" with the stored pods, whatever the reader's lag. */
export const storedPrefix = "stored "

const storedIn = (objects: Observed): Observed =>
  new Proxy(objects, { get: (_, resource: string) => Reflect.get(objects, storedPrefix + resource) })

const cacheOf = (objects: Observed, resource: string): Cache<Stored> => Reflect.get(objects, resource)

const resourceOf = (object: Stored): string =>
  isCustomKind(object.kind) || object.kind === "Machine"
    ? object.kind
    : (resourceOfKind(object.apiVersion, object.kind) ?? object.kind)

/** The search counts the writes after each version that a controller remembers, but cannot change stored copies. */
const refuseStoredVersion = (written: object): void => {
  if (!mentionsVersion(withoutVersions(written))) return
  throw new Error("it writes a resourceVersion into an object; the search has one only in a context or a precondition")
}

/** An eviction that a PDB forbids has no request. */
const evictionIn = (stored: Observed, { preconditions, target }: Write & { type: "evict" }): ReadonlyArray<Request> => {
  const pod = stored.pods.named(keyOf(target))
  const requests = pod !== undefined && isActive(pod) ? evictionOf(stored, pod) : [{ verb: "delete", target } as const]
  return requests.map((request) =>
    request.verb === "delete" ? { ...request, isEviction: true, preconditions } : request
  )
}

const requestsFor = (stored: Observed, write: Write): ReadonlyArray<Request> => {
  if (write.type === "evict") return evictionIn(stored, write)
  if (write.type === "bind") {
    const { node, target } = write
    return [{ verb: "bind", target, node, labels: topologyLabelsOf(stored.nodes.named(node)) }]
  }
  if (write.type === "create") refuseStoredVersion(write.target)
  if (write.type === "update") refuseStoredVersion(write.object)
  if (write.type === "patch") refuseStoredVersion(write.parts)
  const { type, ...fields } = write
  const request = { ...fields, verb: type } as Request
  if (request.verb !== "patch") return [type === "create" ? withoutVersions(request) : request]
  // The version in the patch's own metadata is a precondition.
  const { metadata } = request.parts
  return [{ ...request, parts: { ...withoutVersions(request.parts), ...(metadata && { metadata }) } }]
}

const responseTo = (stored: Observed, read: Exclude<ChartRequest, Write>): ChartResponse => {
  if (read.type === "list") return { type: "listed", objects: cacheOf(stored, read.of).all() }
  return { type: "got", object: cacheOf(stored, resourceOf(read.target)).named(keyOf(read.target)) }
}

/** The search takes a field that is undefined for an absent one, but in a patch it removes something. */
const originOf = ({ event, request }: ChartStep): NonNullable<Sync["origin"]> => {
  if (request?.type !== "patch") return { event, request }
  return { event, request, patch: JSON.stringify(request.parts, (_, value: unknown) => value ?? null) }
}

const withDelays = (step: ChartStep, outcome: ChartOutcome): Pick<Sync, "delays" | "memory" | "says"> => {
  const { memory, says, started = [] } = outcome
  const { delay } = step
  if (delay === undefined) return { memory, says, ...(started.length > 0 && { delays: { started } }) }
  return { memory, says, delays: { started, due: delay.event, ...(!delay.hasCaughtUp && { stage: "early" }) } }
}

/** Undefined if the chart does not take the response to a read. */
const syncOf = (objects: Observed, step: ChartStep): Sync | undefined => {
  const { after, request, takesResponse } = step
  const origin = originOf(step)
  const stored = storedIn(objects)
  if (request === undefined) return { requests: [], origin, ...withDelays(step, after({ type: "accepted" })!) }
  if (request.type === "get" || request.type === "list") {
    const outcome = after(responseTo(stored, request))
    return outcome && { requests: [], origin, ...withDelays(step, outcome) }
  }
  const requests = requestsFor(stored, request)
  const ifRefused = after({ type: "refused" })
  const hasObject = ["create", "update", "patch"].includes(request.type)
  const ifAccepted: Sync["ifAccepted"] = (object) =>
    after({ type: "accepted", object: hasObject ? object : undefined })!
  return {
    requests,
    origin,
    ...withDelays(step, step.sent!),
    ...(takesResponse === true && { ifAccepted }),
    ...(ifRefused && { ifRefused }),
    ...(requests.length === 0 && { isRefused: true })
  }
}

/** The moment during the step's delay at which every cache is up to date. */
const catchUpOf = (delay: Delay, memory: ChartMemory): Sync => {
  const delays = memory.delays!.map((other) => (other.event === delay.event ? { ...other, hasCaughtUp: true } : other))
  return {
    requests: [],
    memory: { ...memory, delays },
    says: `every cache catches up during its delay of ${delay.duration_ms / 1_000} s`,
    delays: { started: [], due: delay.event, stage: "catch-up" }
  }
}

/** `memory` is the one before the step. The search chooses among the stages of a delay, by what the scope assumes. */
export const syncsOf = (objects: Observed, step: ChartStep, memory: object): ReadonlyArray<Sync> => {
  const sync = syncOf(objects, step)
  if (sync === undefined) return []
  // A delay that only begins again would keep the cluster from ever being quiescent.
  const hasEffect = sync.requests.length > 0 || sync.isRefused === true || !equal(sync.memory, memory)
  return sync.delays?.stage === "early" && hasEffect ? [sync, catchUpOf(step.delay!, memory as ChartMemory)] : [sync]
}
