/**
 * Properties of the service controller: each Service of type LoadBalancer has a load balancer, and none remains for a
 * Service that was deleted or changed its type.
 *
 * Exemption: cloud calls are not fenced, so a paused leader may make one after another has taken over (StaleCalls). A
 * call in flight when its sender exited is not exempt: it takes under a second, and a Lease lasts fifteen.
 */
import { exponentialBackoff_ms } from "#model/backoff.ts"
import {
  balancerOf,
  hasFinalizer,
  ipsOf,
  isBalanced,
  isHost,
  specification,
  type View,
  type Write
} from "#model/controllers/service.ts"
import type { Line } from "#model/events.ts"
import { cleanupFinalizer, excludeLabel, retry_ms, retry_ms_max } from "#model/limits/controllers/service.ts"
import type { Balancer } from "#model/objects/cloud.ts"
import type { Node } from "#model/objects/node.ts"
import type { Service } from "#model/objects/service.ts"
import type { CloudCalls } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import {
  cloudComponent,
  type CloudObserver,
  decided,
  syncIn
} from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { deposedLeader, staleCallEvents, StaleCalls } from "#properties/kubernetes/cloud-provider/stale-calls.ts"
import { ExternalServiceController } from "#properties/kubernetes/controllers/service/external.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { type Exemption, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

const queue = "service_lb"

/**
 * A patch that adds the finalizer counts when it is sent, because the API server refuses one for a terminating Service.
 */
const writeAt = (line: Line, cached: Service): Write | undefined => {
  const { event } = line
  if (event.type === "cloudCall.sent") {
    if (event.call.verb === "deleteBalancer") return { type: "balancer.deleted", name: event.call.name }
    if (event.call.verb !== "ensureBalancer") return undefined
    const { verb: _, ...balancer } = event.call
    return { type: "balancer.ensured", balancer }
  }
  if (event.type === "request.sent") {
    return event.subresource === undefined && !hasFinalizer(cached) ? { type: "finalizer.added" } : undefined
  }
  const change = committed(line, "services")
  if (change?.type !== "object.updated") return change && { type: "finalizer.removed" }
  const { object, previous } = change
  if (hasFinalizer(object) === hasFinalizer(previous)) return { type: "status.written", ips: ipsOf(object) }
  return hasFinalizer(object) ? undefined : { type: "finalizer.removed" }
}

const hostsUnannounced: Exemption = {
  name: "hosts-unannounced",
  reason: "Kubernetes applies a change of a Node's taints or deletionTimestamp only with the next change of the hosts."
}

/** Source: shouldSyncUpdatedNode in cloud-provider controllers/service/controller.go, v0.36. */
const triggersSync = (before: Node, after: Node): boolean =>
  before.spec.providerID !== after.spec.providerID ||
  before.metadata.labels?.[excludeLabel] !== after.metadata.labels?.[excludeLabel]

const observer = (history: History, calls: CloudCalls): CloudObserver<View, Write> => {
  const { now } = history
  const balancers = new Map<string, Balancer>()
  /** By the name of a load balancer: the uid of its Service, which it may outlive. */
  const owners = new Map<string, string>()
  const staleCalls = new StaleCalls(history)
  const external = new ExternalServiceController(history, calls)
  /** The Nodes that have joined or left the hosts since the last change that makes Kubernetes update load balancers. */
  const unannounced = new Set<string>()
  return {
    decisionAt: (line) => {
      const sync = syncIn(history, line, queue)
      if (sync === undefined) return external.decisionAt(line, balancers, owners)
      const caches = history.views.cachesOf(sync)
      const cached = caches.services.named(sync.key)
      const write = cached && writeAt(line, cached)
      if (cached === undefined || write === undefined) return undefined
      const patch = write.type === "balancer.ensured" ? sync.requests[0]?.response?.revision : undefined
      const service = (patch !== undefined && now.services.written(cached.metadata.uid, patch)?.object) || cached
      const response = calls.of(sync).calls.at(-1)?.response
      const ensured = response?.type === "balancer" ? response.balancer : undefined
      const balancer = response?.type === "done" ? "deleted" : ensured
      return decided<View, Write>(write, cached, { service, isRemoved: false, nodes: caches.nodes.all(), balancer })
    },
    subjectsAt: (line) => {
      const { entity, event } = line
      const service = committed(line, "services")?.object
      if (service !== undefined && isBalanced(service)) owners.set(balancerOf(service), entity)
      if (service !== undefined) return [entity]
      const node = committed(line, "nodes")
      if (node !== undefined) {
        const isSame = node.type === "object.updated" && isHost(node.object) === isHost(node.previous)
        const isAnnounced = node.type !== "object.updated" || triggersSync(node.previous, node.object)
        if (isAnnounced) unannounced.clear()
        else if (!isSame) unannounced.add(node.object.metadata.name)
        return isSame ? [] : owners.values()
      }
      staleCalls.onEvent(line)
      if (event.type === "balancer.ensured") balancers.set(entity, { ...event, name: entity, check: event.check })
      else if (event.type === "balancer.deleted") balancers.delete(entity)
      else return []
      return [owners.get(entity) ?? []].flat()
    },
    subjectOf: ({ services }, uid) => services.known(uid),
    viewOf: ({ nodes, services }, subject) => ({
      service: subject as Service,
      isRemoved: services.get(subject.metadata.uid) === undefined,
      nodes: nodes.all(),
      balancer: balancers.get(balancerOf(subject as Service))
    }),
    waits: (subject, { name }) => {
      const balancer = balancers.get(balancerOf(subject as Service))
      if (staleCalls.has(balancerOf(subject as Service))) return [{ exemption: deposedLeader, until_ms: Infinity }]
      if (name !== "provision" || unannounced.size === 0) return []
      const expected = now.nodes.all().flatMap((node) => (isHost(node) ? node.metadata.name : []))
      const hosts = [
        ...expected.filter((host) => unannounced.has(host)),
        ...(balancer?.hosts ?? []).filter((host) => !unannounced.has(host))
      ]
      const view = {
        service: subject as Service,
        isRemoved: false,
        nodes: now.nodes.all(),
        balancer: balancer && { ...balancer, hosts }
      }
      const lacksOnlyHosts = [...specification.due(view)].every((work) => work.name !== name)
      return lacksOnlyHosts ? [{ exemption: hostsUnannounced, until_ms: Infinity }] : []
    }
  }
}

const serviceController = cloudComponent<View, Write>({
  name: "the service controller",
  part: "cloud-controller-manager",
  queues: [queue],
  of: "services",
  reads: ["services", "nodes"],
  events: ["cloudCall.sent", "request.sent", ...staleCallEvents],
  outputs: ["services.", "cloudCall.sent", "request.sent"],
  specification,
  reaction_ms: 0,
  backoff_ms: (failures) => exponentialBackoff_ms(retry_ms, retry_ms_max, failures - 1),
  observer
})

const traits: Traits = { releasedBy: ["services/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  allowed(serviceController, {
    id: "service.needed-load-balancer-kept",
    aliases: ["service.no-sync-of-finalized-service"],
    invariants: [22],
    says: "a load balancer is ensured, published and deleted only as its Service requires, under its finalizer",
    conditions: {
      "finalizer.added": "all",
      "balancer.ensured": "all",
      "status.written": "all",
      "balancer.deleted": "all",
      "finalizer.removed": "all"
    }
  }),
  prompt(serviceController, {
    id: "service.load-balancers-follow-services",
    says: "a load balancer and its Service's status and finalizer follow the Service and the Nodes within seconds",
    work: {
      provision: "balancer.ensured",
      status: "status.written",
      deletion: "balancer.deleted",
      release: "finalizer.removed"
    }
  }),
  settled(serviceController, {
    id: "service.load-balancers-converge",
    says: "at quiescence each Service of type LoadBalancer has its load balancer, and no other load balancer remains"
  }),
  sometimes({ id: "service.load-balancer-created", says: "a Service gets a load balancer", each: "balancer.ensured" }),
  sometimes({
    id: "service.deletion-waited-for-load-balancer",
    says: "a terminating Service still has the load balancer cleanup finalizer",
    each: "services.updated",
    while: ({ metadata }) =>
      metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(cleanupFinalizer) === true
  })
])
