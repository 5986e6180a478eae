/**
 * service: manages cloud load balancers for Services of type LoadBalancer. Spec: model/controllers/service.ts.
 *
 * Deviates: Only the finalizer causes a load balancer to be deleted, and it is patched with a resourceVersion
 * precondition. Kubernetes also deletes the load balancer of a Service that it sees removed without the finalizer.
 * (row balancer-without-finalizer)
 * Source: staging/src/k8s.io/cloud-provider/controllers/service/controller.go syncLoadBalancerIfNeeded, v0.36.
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { Cloud, type CloudFailed } from "#impl/ports/cloud.ts"
import type { CloudController } from "#impl/ports/controllers.ts"
import { keyOf } from "#model/kinds.ts"
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import * as limits from "#model/limits/controllers/service.ts"
import type { Node } from "#model/objects/node.ts"
import type { Service } from "#model/objects/service.ts"

type Step<E = ApiError | NotYet> = Effect.Effect<unknown, E>
export interface Parts {
  /** Adds the finalizer, before the load balancer is created. */
  readonly hold: (holding: Effect.Effect<Service, ApiError>, service: Service, on: Services, remove: Step<NotYet>) =>
    Effect.Effect<Service, ApiError>
  /** Deletes the load balancer and then removes the finalizer. */
  readonly release: (remove: Step<NotYet>, releasing: Step<ApiError>, on: Services) => Step
  /** Whether the Service may have a load balancer. By default, unless it is terminating. */
  readonly mayHaveBalancer: (service: Service) => boolean
}
export const defaultParts: Parts = {
  hold: (holding) => holding,
  release: (remove, releasing) => Effect.andThen(remove, releasing),
  mayHaveBalancer: ({ metadata }) => metadata.deletionTimestamp === undefined
}

const needsLoadBalancer = ({ spec }: Service): boolean =>
  spec.type === "LoadBalancer" && spec.loadBalancerClass === undefined
const hasFinalizer = ({ metadata }: Service): boolean => metadata.finalizers?.includes(limits.cleanupFinalizer) === true
const nameOf = ({ metadata }: Service): string => `a${metadata.uid.split("-").join("")}`.slice(0, limits.name_max)
const isIncluded = ({ metadata }: Node): boolean =>
  /^(0|f|F|false|False|FALSE)$/.test(metadata.labels?.[limits.excludeLabel] ?? "false")
const isHost = (node: Node): boolean => node.metadata.deletionTimestamp === undefined && isIncluded(node)
  && node.spec.taints?.some(({ key }) => key === toBeDeletedTaint) !== true
/** A taint or a deletion changes the hosts only with the next sync. Source: shouldSyncUpdatedNode. */
const causesSync = (before: Node, node: Node): boolean =>
  isIncluded(before) !== isIncluded(node) || before.spec.providerID !== node.spec.providerID

const cloudCall = <A>(call: Effect.Effect<A, CloudFailed>): Effect.Effect<A, NotYet> =>
  Effect.mapError(call, ({ reason }) => new NotYet(`the cloud: ${reason}`))

/** The last applied load balancer configuration by Service UID, which avoids repeating a request. */
type Memory = Map<string, string>

const syncService = (cloud: Cloud["Service"]) => (
  sync: Sync<"services">, { memory, object, parts, view }: Seen<"services", never, Parts, Memory>, on: Services
): Effect.Effect<undefined, ApiError | NotYet> => Effect.gen(function*() {
  const { name, namespace, resourceVersion, uid } = object.metadata
  const others = (object.metadata.finalizers ?? []).filter((one) => one !== limits.cleanupFinalizer)
  const setFinalizers = (finalizers: ReadonlyArray<string>) => sync.write({ verb: "patch", resource: "services", uid },
    Effect.suspend(() => on.client.patch("services", namespace, name, { metadata: { resourceVersion, finalizers } })))
  const remove = cloudCall(cloud.unbalance(nameOf(object)))
  if (!needsLoadBalancer(object) || !parts.mayHaveBalancer(object)) {
    if (!hasFinalizer(object)) return undefined
    sync.plan([], false, true)
    memory.delete(uid)
    // A terminating Service that other finalizers keep must not advertise the deleted load balancer.
    const clearStatus = (released: Service): Step<ApiError> =>
      others.length === 0 || released.status.loadBalancer.ingress === undefined ? Effect.void
        : sync.put({ ...released.status, loadBalancer: {} }, released)
    yield* parts.release(remove, Effect.flatMap(setFinalizers(others), clearStatus), on)
    return undefined
  }
  const hosts = [...view.of("nodes").values()].filter(isHost).map(({ metadata }) => metadata.name).toSorted()
  const ports = (object.spec.ports ?? []).flatMap(({ nodePort, port }) =>
    nodePort === undefined ? [] : [{ port, nodePort }])
  const check = object.spec.externalTrafficPolicy === "Local" ? object.spec.healthCheckNodePort : undefined
  const desired = JSON.stringify([hosts, ports, check])
  if (memory.get(uid) === desired && object.status.loadBalancer.ingress !== undefined) return undefined
  sync.plan([], false, true)
  // A call that fails may have taken effect all the same.
  memory.delete(uid)
  const withFinalizer = hasFinalizer(object) ? object
    : yield* parts.hold(setFinalizers([...others, limits.cleanupFinalizer]), object, on, remove)
  const ip = yield* cloudCall(cloud.balance({ name: nameOf(object), ports, hosts, check }))
  if (object.status.loadBalancer.ingress?.[0]?.ip !== ip) {
    yield* sync.put({ ...withFinalizer.status, loadBalancer: { ingress: [{ ip, ipMode: "VIP" }] } }, withFinalizer)
  }
  memory.set(uid, desired)
  return undefined
})

const name = "service-lb-controller"

export const controller = (replaced: Partial<Parts> = {}): CloudController => ({
  name,
  run: Effect.flatMap(Cloud, (cloud) => make<"services", never, Parts, Memory>(name, {
    queue: "service_lb", of: "services", workers: limits.workers, parts: defaultParts, memory: () => new Map(),
    limiter: { first_ms: limits.retry_ms, max_ms: limits.retry_ms_max },
    wakes: (service) => needsLoadBalancer(service) || hasFinalizer(service),
    also: {
      nodes: (node, view, change, before) => change === "updated" && !causesSync(before!, node) ? []
        : [...view.of("services").values()].filter(needsLoadBalancer).map(keyOf)
    },
    act: syncService(cloud)
  })(replaced).run)
})
