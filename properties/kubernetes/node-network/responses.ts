/** Once faults have ended, a client that keeps calling a working Service gets a response. */
import { balancerOf } from "#model/controllers/service.ts"
import { checkInterval_ms, checkTimeout_ms, unhealthyThreshold } from "#model/limits/cloud-provider.ts"
import { retry_ms_max } from "#model/limits/controllers/service.ts"
import { minSyncPeriod_ms, syncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { Pod } from "#model/objects/pod.ts"
import { anyPort, portsOf } from "#model/objects/programs.ts"
import type { Service } from "#model/objects/service.ts"
import { isOver } from "#model/pod/phase.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { staleCallEvents, StaleCalls } from "#properties/kubernetes/cloud-provider/stale-calls.ts"
import type { History } from "#properties/framework/history.ts"
import { Endpoints, endpointEvents } from "#properties/kubernetes/node-network/endpoints.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { leadsTo, type Obligation, satisfied, sometimes } from "#properties/framework/property.ts"

/** How often a generated client sends a request, at the least. */
const requestPeriod_ms = 10_000 // ASSUMED
/** The rules converge, and the client then retries twice. */
const answered_ms = minSyncPeriod_ms + syncPeriod_ms + 3 * requestPeriod_ms

/** The service controller may have to wait for the cloud, and the load balancer then runs its health checks. */
const balanced_ms = retry_ms_max + unhealthyThreshold * (checkInterval_ms + checkTimeout_ms)

interface Failing {
  /** The client's node. */
  readonly node: string
  readonly service: string
  /** A node's address, or the Service's own. */
  readonly to: string
  readonly port: number
  readonly timeout_ms: number
  readonly since_ms: number
  readonly seq: number
}
/** "12" for "12.3", and "shop/web" for "shop/web#3": a client sends its requests one at a time. */
const clientOf = (entity: string): string => entity.replace(/[.#]\d+$/, "")

/** A recreated Node has another podCIDR, so its pods keep addresses that another node may assign again. */
const isShared = ({ pods }: History["now"], { metadata: { uid }, status: { podIP } }: Pod): boolean =>
  pods.all().some((other) => other.metadata.uid !== uid && other.status.podIP === podIP && !isOver(other))

const isBalanced = ({ services }: History["now"], { service, to }: Failing): boolean =>
  services.named(service)?.status.loadBalancer.ingress?.[0]?.ip === to

/** True if the address belongs to a Node whose machine exists. */
const isNodeAddress = ({ nodes }: History["now"], machines: CloudMachines, to: string): boolean =>
  nodes.all().some(({ metadata, status }) => machines.goneSince_ms(metadata.name) === undefined
    && status.addresses?.some(({ address }) => address === to))

const nodePortsOf = ({ spec: { ports = [] } }: Service): ReadonlyArray<number> =>
  ports.flatMap(({ nodePort }) => nodePort ?? [])
/** A Service that is stored minutes late may share its cluster IP or node port with another. Only one is served. */
const hasDuplicateAddress = ({ services }: History["now"], service: Service, to: string): boolean => {
  const ports = to === service.spec.clusterIP ? [] : nodePortsOf(service)
  return services.all().some((other) => other.metadata.uid !== service.metadata.uid
    && (other.spec.clusterIP === to || nodePortsOf(other).some((port) => ports.includes(port))))
}

/** True if the pod listens on that port and responds within the timeout for as long as it runs. */
const answers = ({ programs }: History, pod: Pod, port: number, timeout_ms: number): boolean =>
  pod.spec.containers.some((container) => {
    const program = programs.of(pod, container)
    return program !== undefined && program.kind !== "job" && program.kind !== "crasher" && !program.needs
      && program.hangAfter_ms === undefined && program.memory_mib === undefined && (program.answer_ms ?? 0) < timeout_ms
      && (program.start_ms ?? 0) <= requestPeriod_ms && portsOf(program).some((one) => one === port || one === anyPort)
  })

/** A script's clients, which have the names of their Services, stop before the next phase. */
const forgetScriptClients = (...maps: ReadonlyArray<Map<string, Failing>>): undefined => {
  for (const clients of maps) for (const name of clients.keys()) if (name.includes("/")) clients.delete(name)
}

/** A client that a NetworkPolicy keeps out is owed no response. network-policy.ts checks that the drop was right. */
const forgetDenied = (client: string, ...maps: ReadonlyArray<Map<string, Failing>>): undefined => {
  for (const clients of maps) clients.delete(client)
}

const areAnswered = (history: History) => {
  const { now } = history
  const machines = history.part(CloudMachines)
  const endpoints = new Endpoints()
  const staleCalls = new StaleCalls(history)
  const failing = new Map<string, Failing>()
  /** Each client's last request, until it gets a response. */
  const lastRequests = new Map<string, Failing>()

  /** Since when all endpoints of the Service would respond. Undefined if some would not. */
  const servedSince_ms = (client: Failing): number | undefined => {
    const { node, port, service, timeout_ms, to } = client
    const stored = now.services.named(service)
    const { clusterIP, externalTrafficPolicy, internalTrafficPolicy, ports = [] } = stored?.spec ?? {}
    const isBound = to === clusterIP ? internalTrafficPolicy === "Local" : externalTrafficPolicy === "Local"
    const [servicePort] = ports
    // The client's machine, or the machine that it addresses, may have been destroyed.
    if (machines.goneSince_ms(node) !== undefined) return undefined
    const isByBalancer = isBalanced(now, client)
    if (isByBalancer && staleCalls.has(balancerOf(stored!))) return undefined
    if (to !== clusterIP && !isByBalancer && !isNodeAddress(now, machines, to)) return undefined
    if (stored !== undefined && hasDuplicateAddress(now, stored, to)) return undefined
    if (isBound || typeof servicePort?.targetPort !== "number" || !endpoints.isManaged(service)) return undefined
    // The Service's port has changed, so the client's port is no longer served.
    if (port !== (to === clusterIP || isByBalancer ? servicePort.port : servicePort.nodePort)) return undefined
    const backends = endpoints.of(service)
    const { targetPort } = servicePort
    const doAnswer = backends.length > 0 && backends.every(({ isReady, uid }) => {
      const pod = now.pods.get(uid)
      return isReady && pod !== undefined && answers(history, pod, targetPort, timeout_ms) && !isShared(now, pod)
    })
    return doAnswer ? Math.max(...backends.map(({ since_ms }) => since_ms)) : undefined
  }

  return {
    line: (line: Parameters<Endpoints["onEvent"]>[0]): number | undefined => {
      const { at_ms, entity, event, seq } = line
      endpoints.onEvent(line)
      staleCalls.onEvent(line)
      const client = clientOf(entity)
      switch (event.type) {
        case "connection.sent": {
          const before = failing.get(client)
          const { node, port, service, timeout_ms, to } = event
          lastRequests.set(client, before?.to === to && before.port === port ? before
            : { node, service, to, port, timeout_ms, since_ms: at_ms, seq })
          return undefined
        }
        case "connection.answered":
          failing.delete(client)
          return lastRequests.delete(client) ? satisfied : undefined
        case "connection.refused": case "connection.reset": case "connection.timedOut": {
          const one = lastRequests.get(client)
          if (one !== undefined) failing.set(client, one)
          return undefined
        }
        case "packet.denied": return forgetDenied(client, failing, lastRequests)
        // The client gives up, for example when the name no longer resolves.
        case "operation.completed": return void failing.delete(entity)
        case "phase.began": return forgetScriptClients(failing, lastRequests)
        default: return undefined
      }
    },
    *open(): Generator<Obligation> {
      for (const [client, one] of failing) {
        const served_ms = servedSince_ms(one)
        if (served_ms === undefined) continue
        const within_ms = answered_ms + (isBalanced(now, one) ? balanced_ms : 0)
        yield { objects: [refOfKey("Service", one.service)],
          entity: `client ${client} of ${one.service}`, since_ms: Math.max(one.since_ms, served_ms), within_ms,
          detail: `its requests to ${one.to}:${one.port} fail, although every endpoint would respond`,
          ...one.since_ms >= served_ms ? { seq: one.seq } : {} }
      }
    }
  }
}

const ends = ["connection.answered", "connection.refused", "connection.reset", "connection.timedOut"]
const endings = ([
  ["node-network.request-answered", "a request to a Service is answered", "connection.answered"],
  ["node-network.connection-refused", "a connection to a Service is refused", "connection.refused"],
  ["node-network.connection-reset", "a connection to a Service is reset", "connection.reset"],
  ["node-network.connection-timed-out", "a connection to a Service times out", "connection.timedOut"]
] as const).map(([id, says, each]) => sometimes({ id, says, each }))

export const responses = [
  leadsTo("node-network.service-reachable",
    "a client that keeps calling a Service with working pods eventually gets a response", [], areAnswered,
    ["connection.sent", ...ends, "packet.denied", "operation.completed", "phase.began",
      ...endpointEvents, ...staleCallEvents],
    { afterRecovery: true, within: `${answered_ms} ms, and ${balanced_ms} ms more through a load balancer` }),
  ...endings
]
