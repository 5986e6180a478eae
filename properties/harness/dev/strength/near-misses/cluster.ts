/** Near misses of the checks that all components share. */
import { Effect } from "effect"
import { defaultParts, type Parts } from "#impl/api-server/parts.ts"
import * as informer from "#impl/informer.ts"
import { consistentList, type InitialList } from "#impl/informer/initial-list.ts"
import { type Connection, Network } from "#impl/ports.ts"
import type { ClientFrame, Request } from "#impl/ports/api.ts"
import { type NearMiss, shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"
import { withGenericDelay } from "#harness/bugs/generic-delays.ts"

const containers = [{ name: "main", image: "web:1" }]

/** Changes each request that the component sends to an API server. */
const changingRequests = (component: string, change: (request: Request) => Request): NearMiss["parts"] => {
  const changing = (connection: Connection): Connection => ({
    peer: connection.peer,
    get isOpen() {
      return connection.isOpen
    },
    handle: (handler) => connection.handle(handler),
    send: (given, kind) => {
      const frame = given as ClientFrame
      connection.send(frame.type === "request" ? { ...frame, request: change(frame.request) } : frame, kind)
    },
    close: () => connection.close()
  })
  const withNetwork = (network: Network["Service"]): Network["Service"] => ({
    ...network,
    dial: (address, over) => Effect.map(network.dial(address, over), changing)
  })
  return {
    program: (name, program) =>
      name.startsWith(`${component}/`) ? Effect.updateService(program, Network, withNetwork) : program
  }
}

/** The Job controller removes its finalizer from a pod with a patch that has no precondition. */
const withLabelInPodPatch = (request: Request): Request => {
  if (request.verb !== "patch" || request.resource !== "pods") return request
  const { metadata } = request.patch as { readonly metadata?: object }
  return { ...request, patch: { ...request.patch, metadata: { ...metadata, labels: { counted: "true" } } } }
}

const listWithoutFirstPod: InitialList = (client, resource, ...options) =>
  Effect.map(consistentList(client, resource, ...options), (listing) =>
    resource === "pods" ? { ...listing, items: listing.items.slice(1) } : listing
  )

const missingNamespaceDeletions: Parts["applyEvent"] = (cache, event) => {
  const isMissed = event.object?.kind === "Namespace" && event.object.metadata.deletionTimestamp !== undefined
  return !isMissed && defaultParts.applyEvent(cache, event)
}

const pause = (process: string, at_ms: number): object => ({
  at_ms,
  type: "process.pause",
  process,
  duration_ms: 3_000
})

export const nearMisses: ReadonlyArray<NearMiss> = [
  {
    allowance: "unconditional-by-design",
    behaviour: "the patch that removes a Job's finalizer from a pod also sets a label",
    violates: "cluster.writes-use-observed-version",
    input: shortInput({
      operations: [
        {
          at_ms: 5_000,
          type: "job.create",
          name: "once",
          spec: { template: { spec: { containers: [{ name: "main", image: "job:1" }], restartPolicy: "Never" } } }
        }
      ],
      safety_ms: 30_000
    }),
    parts: changingRequests("controller-manager", withLabelInPodPatch)
  },
  {
    allowance: "untracked-selector",
    behaviour: "the list of a restarted kubelet, which selects its own node's pods, lacks a pod",
    violates: "informer.cache-matches-revision",
    input: shortInput({
      operations: [{ at_ms: 5_000, type: "pod.create", name: "web", spec: { containers } }],
      faults: [{ at_ms: 15_000, type: "process.crash", process: "kubelet/worker-1", restart_ms: 1_000 }],
      safety_ms: 30_000
    }),
    parts: { kubelet: { informers: informer.make({ initialList: listWithoutFirstPod }) } }
  },
  {
    allowance: "recent-fault",
    behaviour: "an API server admits an object to a terminating namespace, five minutes after its own fault",
    violates: "api-server.no-create-in-terminating-namespace",
    input: shortInput({
      operations: [
        { at_ms: 5_000, type: "any.create", resource: "namespaces", object: { metadata: { name: "shop" } } },
        { at_ms: 260_000, type: "namespace.delete", name: "shop" },
        {
          at_ms: 320_000,
          type: "any.create",
          resource: "configmaps",
          object: { metadata: { name: "late", namespace: "shop" } }
        }
      ],
      faults: [pause("api-server/0", 15_000)],
      safety_ms: 325_000
    }),
    parts: { apiServer: { applyEvent: missingNamespaceDeletions } }
  },
  {
    allowance: "clock-stopped",
    behaviour: "the ReplicaSet controller waits for 90 s, of which it is paused for 3 s",
    violates: "replica-set.converges-promptly",
    input: shortInput({
      operations: [{ at_ms: 15_000, type: "replicaSet.create", name: "web", replicas: 1, template: { containers } }],
      faults: [pause("controller-manager/0", 15_200)],
      safety_ms: 110_000
    }),
    parts: withGenericDelay(
      "sleeping sync",
      { process: "controller-manager", controller: undefined, queues: ["replicaset"] },
      { from_ms: 15_000, to_ms: 105_000 }
    )
  }
]
