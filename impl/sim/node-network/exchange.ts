/**
 * A connection with one request and one response. The client's kernel sends SYNs until it gets a reply. A node's rules
 * choose a backend once, and all later packets go there. Lost packets are retransmitted with doubling delays.
 * Deviates: A request to a pod travels with the first packet. A connection notices an unreported container exit only
 * when its response is due. (row pod-network)
 */
import type { Backend, Listener, NetworkRequest, Response, ServiceRule, Verdict } from "#impl/ports/node-network.ts"
import type { Serving } from "#impl/ports/cloud.ts"
import type { Stream } from "#impl/sim/draws.ts"
import type { Timer } from "#impl/sim/kernel.ts"
import type { Fabric, Route } from "#impl/sim/node-network/fabric.ts"
import type { Connection, Namespace, NetworkNode, Server } from "#impl/sim/node-network/node.ts"
import type { EventOf } from "#model/events.ts"
import * as limits from "#model/limits/hardware.ts"
import { nodePort_max, nodePort_min } from "#model/limits/node-network.ts"
import { anyPort } from "#model/objects/programs.ts"

type State = "sent" | "routed" | "arrived" | "answered" | "refused" | "reset" | "timedOut"
type Via = "clusterIP" | "nodePort"

const isLoopback = (ip: string): boolean => ip.startsWith("127.")

export class Exchange implements Connection {
  readonly #fabric: Fabric
  readonly #client: NetworkNode
  /** The client's network namespace, if the client is a container. */
  readonly #namespace: Namespace | undefined
  readonly #request: NetworkRequest
  readonly #done: (response: Response) => void
  readonly #draws: Stream
  #isOver = false
  #isSevered = false
  #synsSent = 0
  #retransmission: Timer | undefined
  #deadline: Timer | undefined
  #backend: Backend | undefined
  /** The other node whose node port was addressed. It forwards packets in both directions. */
  #relay: NetworkNode | undefined
  /** The machines from the client to the server, and the boot count of each. */
  #route: Route
  #boots: ReadonlyArray<number> = []
  #isAccepted = false
  #acceptedBy: { readonly namespace: Namespace; readonly listener: Listener } | undefined

  constructor(
    fabric: Fabric, client: NetworkNode, namespace: Namespace | undefined, request: NetworkRequest,
    done: (response: Response) => void
  ) {
    this.#fabric = fabric
    this.#client = client
    this.#namespace = namespace
    this.#request = request
    this.#done = done
    this.#draws = fabric.world.chance.identities("node-network/packet")(request.id)
    this.#route = [client]
  }

  begin(): void {
    const { port, route, service, standIn, timeout_ms, to } = this.#request
    this.#fabric.open.add(this)
    this.#namespace?.outgoing.add(this)
    if (service !== undefined) {
      const podUid = this.#namespace?.podUid
      this.#wrote({ type: "connection.sent", node: this.#client.machine.name, service, to, port, timeout_ms,
        ...(podUid === undefined ? {} : { podUid }), ...route && { route }, ...standIn && { standIn },
        ...this.#fabric.directory.hasPolicies && { from: (this.#namespace ?? this.#client).ip } }, "sent")
    }
    const { firmware } = this.#client.machine
    this.#deadline = firmware.after(timeout_ms, () => this.#end({ type: "timedOut" }, { type: "connection.timedOut" }))
    this.#send()
  }

  /** Called when the client stops waiting. */
  abandon(): void {
    this.#isOver = true
    this.#forget()
  }

  passes(a: string, b: string): boolean {
    return this.#route.some(({ machine: { name } }, i) => {
      const next = this.#route[i + 1]?.machine.name
      return (name === a && next === b) || (name === b && next === a)
    })
  }
  /** Resets both ends immediately, regardless of the state of the links. */
  reset(): void {
    this.#end({ type: "reset" }, { type: "connection.reset" })
  }
  /** Silently drops all further packets of this connection. */
  sever(): void {
    this.#isSevered = true
  }
  isHeldBy(container: string): boolean {
    return this.#acceptedBy?.listener.container === container
  }
  /** The program that was handling the request has exited. Its kernel sends one reset. */
  dropped(): void {
    if (this.#acceptedBy === undefined) return
    this.#leave()
    this.#carryBack(() => this.reset())
  }
  /** The server's whole machine is down, so no reset is sent. */
  lost(): void {
    this.#acceptedBy = undefined
    this.#isSevered = true
  }

  // Towards a container.

  #send(): void {
    if (this.#isOver || this.#isSevered || this.#isAccepted) return
    const retry_ms = limits.synRetries_ms[this.#synsSent]
    if (retry_ms !== undefined) {
      const wait_ms = retry_ms - (limits.synRetries_ms[this.#synsSent - 1] ?? 0)
      this.#retransmission = this.#client.machine.firmware.after(wait_ms, () => this.#send())
    }
    this.#synsSent++
    const { port, to } = this.#request
    const client = this.#client
    if (this.#backend !== undefined) return this.#sendToBackend(this.#backend)
    if (isLoopback(to)) return this.#arrive(client, this.#namespace ?? client.at(client.ip, port), port)
    const rule = client.rules.ofClusterIP(to, port)
    if (rule !== undefined) return this.#applyRule(client, rule, rule.internal, "clusterIP")
    const balancer = this.#fabric.world.cloud.serving.get(to)
    if (balancer !== undefined) return this.#balance(balancer)
    const node = this.#fabric.node(to)
    if (node === undefined) return this.#sendToBackend({ ip: to, port })
    this.#sendToNode(node, port)
  }

  #sendToNode(node: NetworkNode, port: number): void {
    this.#relay = node === this.#client ? undefined : node
    this.#route = this.#routeToRelay()
    this.#carry(this.#route, () => this.#arriveAtNode(node, port))
  }

  /** Picks the same machine for every retransmission, as long as the load balancer's targets do not change. */
  #balance({ name, ports, to }: Serving): void {
    const frontend = ports.find(({ port }) => port === this.#request.port)
    const draw = this.#fabric.world.chance.identities("cloud/balancer")(this.#request.id).unit()
    const node = this.#fabric.node(to[Math.floor(draw * to.length)] ?? "")
    if (frontend === undefined || node === undefined) return
    this.#wrote({ type: "connection.balanced", balancer: name, node: node.machine.name }, "sent")
    this.#sendToNode(node, frontend.nodePort)
  }

  /** Handles a packet to a node's own address: a node port, a host network process, or a refusal. */
  #arriveAtNode(node: NetworkNode, port: number): void {
    const rule = node.rules.ofNodePort(port)
    const server = rule === undefined ? node.serverAt(port) : undefined
    if (server !== undefined) return this.#deliverToHostServer(server, port)
    // A pod with hostNetwork may listen on every port, but must not answer in place of a missing rule or kube-proxy.
    const isProbe = node === this.#client && this.#request.service === undefined
    const isForProxy = !isProbe && port >= nodePort_min && port <= nodePort_max
    const target = rule === undefined && !isForProxy ? node.at(node.ip, port) : undefined
    if (target !== undefined) return this.#arrive(node, target, port)
    if (rule === undefined) return this.#refused(node, "machine")
    this.#applyRule(node, rule, node === this.#client ? rule.externalFromHere : rule.external, "nodePort")
  }

  /**
   * The kernel accepts the connection; the process responds when it next runs.
   * Deviates: A process on the host network that dies after the kernel accepted a connection sends no reset.
   * (row pod-network)
   */
  #deliverToHostServer({ answer, owner }: Server, port: number): void {
    if (this.#isAccepted) return
    this.#retransmission?.cancel()
    this.#isAccepted = true
    this.#boots = this.#route.map(({ boots }) => boots)
    owner.schedule(() => {
      const code = answer(port)
      if (code !== undefined) this.#sendResponse({ type: "answered", code, by: "machine" }, limits.retransmission_ms)
    })
  }

  /**
   * Deviates: A client in a pod keeps its source address on the way to another node, as an external client does.
   * (row pod-network)
   */
  #applyRule(node: NetworkNode, rule: ServiceRule, verdict: Verdict, via: Via): void {
    // A retransmission on a slow link goes to the same backend as the first packet.
    if (this.#backend !== undefined) return this.#sendToBackend(this.#backend)
    if (verdict.type === "reject") return this.#refused(node, "rule")
    const from = this.#namespace?.ip ?? this.#client.ip
    const { chance, kernel } = this.#fabric.world
    const backend = verdict.type === "drop" ? undefined : node.rules.choose(rule, verdict.backends, from,
      kernel.now_us, () => chance.identities("node-network/backend")(this.#request.id).unit())
    const at = { node: node.machine.name, rule: rule.service }
    if (backend === undefined) return this.#wrote({ type: "connection.dropped", ...at }, "sent")
    this.#backend = backend
    this.#wrote({ type: "connection.routed", ...at, via, from, local: node === this.#client, ...backend }, "routed")
    this.#sendToBackend(backend)
  }

  #routeToRelay(): Route {
    return this.#relay === undefined ? [this.#client] : [this.#client, this.#relay]
  }
  #sendToBackend(backend: Backend): void {
    const routeToRelay = this.#routeToRelay()
    const last = routeToRelay.at(-1)!
    // Local pods take precedence: if the Node was re-created, its podCIDR may have been assigned to another node.
    const targetNode = last.at(backend.ip, backend.port) === undefined ? this.#fabric.homeOf(backend.ip) : last
    // No pod has that IP now, so the packet is lost.
    if (targetNode === undefined) return
    this.#route = last === targetNode ? routeToRelay : [...routeToRelay, targetNode]
    this.#carry(this.#route, () => this.#arrive(targetNode, targetNode.at(backend.ip, backend.port), backend.port))
  }

  #arrive(targetNode: NetworkNode, namespace: Namespace | undefined, port: number): void {
    if (this.#isAccepted) return
    const listener = namespace?.listeners.get(port) ?? namespace?.listeners.get(anyPort)
    // A released pod IP does not respond; the node's own addresses do.
    if (namespace === undefined && !isLoopback(this.#request.to) && this.#backend?.ip !== targetNode.ip) return
    if (namespace !== undefined && this.#isDenied(targetNode, namespace, port)) return
    if (namespace === undefined || listener?.accepts() !== true) return this.#refused(targetNode, "machine")
    this.#retransmission?.cancel()
    this.#isAccepted = true
    this.#acceptedBy = { namespace, listener }
    namespace.serving.add(this)
    this.#boots = this.#route.map(({ boots }) => boots)
    const { container } = listener
    this.#wrote({ type: "connection.arrived", node: targetNode.machine.name, podUid: namespace.podUid, container,
      ip: namespace.ip, port }, "arrived")
    const { path } = this.#request
    if (path === "" && listener.failsTcpChecks?.() === true) return
    const reply = path === "" ? { code: 0, after_ms: 0 } : listener.serve(path)
    if (reply === undefined) return
    const answer = (): void => {
      if (this.#acceptedBy === undefined) return
      if (!listener.runs()) return this.dropped()
      this.#leave()
      this.#sendResponse({ type: "answered", code: reply.code, by: container }, limits.retransmission_ms)
    }
    if (reply.after_ms === 0) answer()
    else targetNode.machine.firmware.after(reply.after_ms, answer)
  }

  /** A node always reaches its own pods, so that probes work. */
  #isDenied(node: NetworkNode, target: Namespace, port: number): boolean {
    if (this.#namespace === undefined && node === this.#client) return false
    const from = this.#namespace ?? this.#request.standIn ?? { ip: this.#client.ip }
    const denial = this.#fabric.filter.denial(from, target, port)
    if (denial === undefined) return false
    const place = { node: node.machine.name, podUid: target.podUid, ip: target.ip, port }
    this.#wrote({ type: "packet.denied", ...place, ...denial }, "denied", "run.packet-filter")
    return true
  }

  // Back to the client.

  #sendResponse(response: Extract<Response, { type: "answered" }>, retransmit_ms: number): void {
    if (this.#isOver || this.#isSevered) return
    this.#carryBack(() => this.#end(response, { type: "connection.answered", code: response.code }))
    this.#retransmission = this.#route.at(-1)!.machine.firmware.after(retransmit_ms,
      () => this.#sendResponse(response, 2 * retransmit_ms))
  }

  #refused(node: NetworkNode, by: "rule" | "machine"): void {
    const end = (): void => this.#end({ type: "refused" },
      { type: "connection.refused", node: node.machine.name, by })
    this.#carry(this.#route.toReversed(), end)
  }

  /** Carries a packet back to the client. A node that has rebooted since the accept resets the connection. */
  #carryBack(arrive: () => void): void {
    this.#carry(this.#route.toReversed(), () => {
      if (this.#boots.some((boots, i) => boots !== this.#route[i]!.boots)) this.reset()
      else arrive()
    })
  }

  #carry(route: Route, arrive: () => void): void {
    this.#fabric.carry(route, this.#draws, () => {
      if (!this.#isOver && !this.#isSevered) arrive()
    })
  }

  #end(response: Response, event: EventOf<"connection">): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#forget()
    this.#wrote(event, response.type)
    this.#done(response)
  }

  #leave(): void {
    this.#acceptedBy?.namespace.serving.delete(this)
    this.#acceptedBy = undefined
  }
  #forget(): void {
    this.#retransmission?.cancel()
    this.#deadline?.cancel()
    this.#leave()
    this.#fabric.open.delete(this)
    this.#namespace?.outgoing.delete(this)
  }

  #wrote(event: EventOf<"connection" | "packet">, state: State | "denied", chart = "node-network.connection"): void {
    if (this.#request.service === undefined) return
    const { machine } = this.#client
    this.#fabric.world.lines.wrote(`network/${machine.name}`, machine.monotonic_ms, chart,
      this.#request.id, event, state)
  }
}
