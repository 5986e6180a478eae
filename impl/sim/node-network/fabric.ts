/**
 * Connects the kernels of all machines: maps IPs to machines and carries packets over the simulated links. It is
 * independent of processes: its traffic depends only on machines and their containers.
 */
import type { Stream } from "#impl/sim/draws.ts"
import { Directory } from "#impl/sim/node-network/directory.ts"
import { PacketFilter } from "#impl/sim/node-network/packet-filter.ts"
import type { Connection, NetworkNode } from "#impl/sim/node-network/node.ts"
import type { CoreServices } from "#impl/sim/core-services.ts"

/** The machines that a packet passes through, starting with the sender. */
export type Route = ReadonlyArray<NetworkNode>

const none: ReadonlyArray<NetworkNode> = []

export class Fabric {
  readonly world: CoreServices
  readonly directory = new Directory()
  readonly filter = new PacketFilter(this.directory)
  /** All open connections. */
  readonly open = new Set<Connection>()
  readonly #nodes = new Map<string, NetworkNode>()
  /**
   * The nodes that have a pod with the IP, most recent last. There can be two if a Node was re-created and its podCIDR
   * was assigned to another node. Lookups return the most recent.
   */
  readonly #pods = new Map<string, ReadonlyArray<NetworkNode>>()

  constructor(world: CoreServices) {
    this.world = world
    world.lines.onCommit.push((change) => this.directory.committed(change))
  }

  /** Registers a machine and returns its IP, which is outside the pod and Service CIDRs. */
  join(node: NetworkNode): string {
    const n = this.#nodes.size + 1
    const ip = `192.168.${n >> 8}.${n & 255}`
    this.#nodes.set(ip, node)
    return ip
  }

  node(ip: string): NetworkNode | undefined {
    return this.#nodes.get(ip)
  }
  /** The node that has this IP, or a pod with it. */
  homeOf(ip: string): NetworkNode | undefined {
    return this.#pods.get(ip)?.at(-1) ?? this.#nodes.get(ip)
  }
  settle(ip: string, node: NetworkNode): void {
    this.#pods.set(ip, [...this.#others(ip, node), node])
  }
  leave(ip: string, node: NetworkNode): void {
    const others = this.#others(ip, node)
    if (others.length === 0) this.#pods.delete(ip)
    else this.#pods.set(ip, others)
  }
  #others(ip: string, node: NetworkNode): ReadonlyArray<NetworkNode> {
    return (this.#pods.get(ip) ?? none).filter((one) => one !== node)
  }

  /** True if packets pass between the machines in both directions. */
  connects({ machine: a }: NetworkNode, { machine: b }: NetworkNode): boolean {
    const { network } = this.world
    return a.isOnline && b.isOnline && !network.link(a.name, b.name).blocked && !network.link(b.name, a.name).blocked
  }

  /** Carries one packet along the route. `arrive` is not called if the packet is lost. */
  carry(route: Route, draws: Stream, arrive: () => void): void {
    const { kernel, network } = this.world
    const links = route.slice(1).map((to, i) => network.link(route[i]!.machine.name, to.machine.name))
    if (links.length === 0) links.push(network.link(route[0]!.machine.name, route[0]!.machine.name))
    let latency_us = 0
    for (const link of links) {
      if (link.blocked) return
      latency_us += link.latency_us(draws)
      if (!link.loopback && draws.second / 4_294_967_296 < link.loss) return
    }
    kernel.at(kernel.now_us + latency_us, () => {
      if (links.every((link) => !link.blocked) && route.every(({ machine }) => machine.isOnline)) arrive()
    })
  }

  /** Resets, or silently severs, every connection between two machines. */
  breakConnections(a: string, b: string, how: "reset" | "sever"): void {
    for (const exchange of [...this.open]) if (exchange.passes(a, b)) exchange[how]()
  }
}
