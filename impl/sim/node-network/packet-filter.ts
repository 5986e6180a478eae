/**
 * The network plugin's enforcement of NetworkPolicies. Spec: model/node-network/network-policy.ts.
 * Deviates: An ipBlock also matches pods, and a load balancer keeps its client's address; both depend on the plugin.
 * The address of the cluster's DNS is unknown, so every ipBlock is taken to contain it. (row pod-network)
 */
import type { Directory, Policy } from "#impl/sim/node-network/directory.ts"
import type { StandIn } from "#model/events/node-network.ts"
import { parseAddress, parseRange } from "#model/objects/ip.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"

/** An address, and the pod that has it. */
interface Host extends StandIn {
  readonly podUid?: string
}
interface Identity extends StandIn {
  /** By "<protocol>/<name>". */
  readonly namedPorts?: ReadonlyArray<readonly [string, number]>
  readonly isInEveryBlock?: boolean
}
interface Packet {
  readonly source: Identity
  readonly destination: Identity
  readonly protocol: "TCP" | "UDP"
  readonly port: number
}
export interface Denial {
  readonly direction: "Ingress" | "Egress"
  /** The policies that isolate the pod, as "<namespace>/<name>". */
  readonly policies: ReadonlyArray<string>
}

const dnsPort = 53

const contains = (cidr: string, ip = ""): boolean => {
  const [range, address] = [parseRange(cidr), parseAddress(ip)]
  if (range?.family !== "IPv4" || address === undefined) return false
  return (range.first ^ address.value) >> BigInt(32 - range.prefix) === 0n
}

const matchesPeer = (
  peer: Schemas["io.k8s.api.networking.v1.NetworkPolicyPeer"],
  home: string,
  remote: Identity
): boolean => {
  if (peer.ipBlock !== undefined) {
    if (remote.isInEveryBlock === true) return true
    for (const cidr of peer.ipBlock.except ?? []) if (contains(cidr, remote.ip)) return false
    return contains(peer.ipBlock.cidr, remote.ip)
  }
  const isInScope =
    peer.namespaceSelector === undefined
      ? remote.namespace === home
      : remote.namespaceLabels !== undefined && selects(peer.namespaceSelector, remote.namespaceLabels)
  return isInScope && selects(peer.podSelector ?? {}, remote.labels ?? {})
}

/** The ranges of port numbers that an entry opens for this packet's protocol and destination. */
const rangesOf = (
  entry: Schemas["io.k8s.api.networking.v1.NetworkPolicyPort"],
  { destination, protocol }: Packet
): ReadonlyArray<readonly [number, number]> => {
  if ((entry.protocol ?? "TCP") !== protocol) return []
  if (typeof entry.port !== "string") return [[entry.port ?? 0, entry.endPort ?? entry.port ?? Infinity]]
  return (destination.namedPorts ?? [])
    .filter(([key]) => key === `${protocol}/${entry.port}`)
    .map(([, port]) => [port, port])
}

const accepts = ({ metadata, spec }: Policy, direction: Denial["direction"], packet: Packet): boolean => {
  const remote = direction === "Ingress" ? packet.source : packet.destination
  const rules =
    direction === "Ingress"
      ? spec?.ingress?.map(({ from, ports }) => ({ peers: from, ports }))
      : spec?.egress?.map(({ ports, to }) => ({ peers: to, ports }))
  for (const { peers = [], ports = [] } of rules ?? []) {
    const ranges = ports.flatMap((entry) => rangesOf(entry, packet))
    if (ports.length > 0 && ranges.every(([first, last]) => packet.port < first || packet.port > last)) continue
    if (peers.length === 0 || peers.some((peer) => matchesPeer(peer, metadata!.namespace!, remote))) return true
  }
  return false
}

export class PacketFilter {
  readonly #directory: Directory

  constructor(directory: Directory) {
    this.#directory = directory
  }

  /** Undefined if the TCP connection may be opened. Only a sender that is a real pod has egress rules. */
  denial(from: Host, to: Host, port: number): Denial | undefined {
    if (!this.#directory.hasPolicies || from.podUid === to.podUid) return undefined
    const packet: Packet = { source: this.#identify(from), destination: this.#identify(to), protocol: "TCP", port }
    return (from.podUid === undefined ? undefined : this.#filter("Egress", packet)) ?? this.#filter("Ingress", packet)
  }

  /** Undefined if the pod may query the cluster's DNS. */
  dnsDenial(from: Host): Denial | undefined {
    const destination: Identity = {
      namespace: "kube-system",
      namespaceLabels: this.#directory.namespaceLabels("kube-system"),
      labels: { "k8s-app": "kube-dns" },
      namedPorts: [["UDP/dns", dnsPort]],
      isInEveryBlock: true
    }
    return this.#filter("Egress", { source: this.#identify(from), destination, protocol: "UDP", port: dnsPort })
  }

  #identify(host: Host): Identity {
    const pod = this.#directory.pod(host.podUid ?? "")
    if (pod === undefined || pod.spec.hostNetwork === true) return host
    const { labels = {}, namespace } = pod.metadata
    const namedPorts = lastingOf(pod.spec)
      .flatMap(({ ports = [] }) => ports)
      .map(({ containerPort, name = "", protocol = "TCP" }) => [`${protocol}/${name}`, containerPort] as const)
    return { ip: host.ip!, namespace, labels, namespaceLabels: this.#directory.namespaceLabels(namespace), namedPorts }
  }

  #filter(direction: Denial["direction"], packet: Packet): Denial | undefined {
    const { labels = {}, namespace } = direction === "Ingress" ? packet.destination : packet.source
    if (namespace === undefined) return undefined
    const policies: Array<string> = []
    for (const policy of this.#directory.policies(namespace)) {
      if (!policy.spec?.policyTypes?.includes(direction) || !selects(policy.spec.podSelector ?? {}, labels)) continue
      if (accepts(policy, direction, packet)) return undefined
      policies.push(`${namespace}/${policy.metadata!.name}`)
    }
    return policies.length === 0 ? undefined : { direction, policies }
  }
}
