/**
 * The network stack of one machine's kernel (impl/ports/node-network.ts): sandbox namespaces and their listeners, the
 * Service rules, and outgoing connections. It lives in the machine's memory, so it survives the death of any process.
 */
import { Effect, Exit, Scheduler } from "effect"
import {
  type Listener, type NodeNetwork, type NetworkRequest, type Response, RulesNotWritten, type ServiceRule
} from "#impl/ports/node-network.ts"
import { Exchange } from "#impl/sim/node-network/exchange.ts"
import type { Fabric } from "#impl/sim/node-network/fabric.ts"
import type { Namespace, NetworkHost, NetworkNode, Server } from "#impl/sim/node-network/node.ts"
import { whyUnmet } from "#impl/sim/node-network/reachability.ts"
import { Rules } from "#impl/sim/node-network/rules.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import { suspension } from "#impl/sim/suspension.ts"
import { anyPort } from "#model/objects/programs.ts"
import * as limits from "#model/limits/node-network.ts"

export class SimNodeNetwork implements NetworkNode {
  readonly machine: NetworkHost
  readonly ip: string
  readonly rules = new Rules()
  /** The number of times the machine lost its memory. */
  boots = 0
  /** The time until which a writer holds the rules lock. */
  #lockedUntil_us = 0
  /**
   * Deviates: Only one process per machine, kube-proxy, can listen on the host network beside the pods. No property
   * sees this, because no other simulated process listens there.
   */
  #server: Server | undefined
  readonly #fabric: Fabric
  readonly #namespaces = new Map<string, Namespace>()
  readonly #byIP = new Map<string, Namespace>()
  /**
   * The sandboxes with hostNetwork.
   * Deviates: Two pods with hostNetwork can listen on one port of a node. The older one gets the connections.
   * (row port-conflicts)
   */
  readonly #onHost = new Set<Namespace>()

  constructor(machine: NetworkHost, fabric: Fabric) {
    this.machine = machine
    this.#fabric = fabric
    this.ip = fabric.join(this)
  }

  /** The NodeNetwork port for one incarnation of a process. */
  port(owner: ProcessScheduler): NodeNetwork["Service"] {
    return {
      ip: this.ip,
      writeRules: (rules) => this.#writeRules(rules, owner),
      rules: () => this.rules.table,
      addNamespace: (sandbox, ip, podUid) => this.#addNamespace(sandbox, ip, podUid),
      hasNamespace: (sandbox) => this.#namespaces.has(sandbox),
      removeNamespace: (sandbox) => this.#removeNamespace(sandbox),
      listen: (sandbox, port, listener) => this.#listen(sandbox, port, listener),
      close: (sandbox, container) => this.#close(sandbox, container),
      serve: (answer) => {
        this.#server = { owner, answer }
      },
      whyUnmet: (id, need) => {
        const sandbox = this.#namespaces.get(id)
        return sandbox ? whyUnmet({ fabric: this.#fabric, node: this, sandbox }, need) : "its pod has no network"
      },
      journalNeeds: (container, event) => this.#fabric.world.lines.wrote(`network/${this.machine.name}`,
        this.machine.monotonic_ms, "run.needs", container, event, event.unmet === undefined ? "met" : "unmet"),
      request: (question) => this.request(question, owner)
    }
  }

  at(ip: string, port: number): Namespace | undefined {
    if (ip !== this.ip) return this.#byIP.get(ip)
    const listening = (own: number): Namespace | undefined =>
      [...this.#onHost].find(({ listeners }) => listeners.get(own)?.runs())
    return listening(port) ?? listening(anyPort)
  }
  ofPod(uid: string, ip: string): Namespace | undefined {
    const candidates = ip === this.ip ? [...this.#onHost] : [this.#byIP.get(ip)]
    return candidates.find((namespace) => namespace?.podUid === uid)
  }
  /** The process that listens at that port of the machine. */
  serverAt(port: number): Server | undefined {
    return this.#server?.owner.dead === false && this.#server.answer(port) !== undefined ? this.#server : undefined
  }
  /** The sandboxes that have a network namespace on this machine. */
  get sandboxes(): ReadonlyArray<string> {
    return [...this.#namespaces.keys()]
  }

  /** Sends a request from this machine on behalf of the calling process, which may run on another machine. */
  ask(question: NetworkRequest): Effect.Effect<Response> {
    return Effect.flatMap(Scheduler.Scheduler, (scheduler) => this.request(question, scheduler as ProcessScheduler))
  }
  request(question: NetworkRequest, owner: ProcessScheduler): Effect.Effect<Response> {
    const { from } = question
    return suspension<Response>((resume) => {
      const namespace = from.type === "sandbox" ? this.#namespaces.get(from.id) : undefined
      const done = (response: Response): void => owner.schedule(() => resume(Exit.succeed(response)))
      if (from.type === "sandbox" && namespace === undefined) {
        done({ type: "reset" })
        return () => {}
      }
      const exchange = new Exchange(this.#fabric, this, namespace, question, done)
      exchange.begin()
      return () => exchange.abandon()
    })
  }

  /** Clears the state when the machine loses its memory. If `quietly` is set, its kernel sends no resets. */
  forget(quietly: boolean): void {
    this.boots++
    this.#lockedUntil_us = 0
    for (const sandbox of this.sandboxes) {
      if (quietly) for (const exchange of [...this.#namespaces.get(sandbox)!.serving]) exchange.lost()
      this.#removeNamespace(sandbox)
    }
    this.rules.forget()
  }

  /** A separate program writes the rules, so the write survives the calling process but not the machine. */
  #writeRules(table: ReadonlyArray<ServiceRule>, owner: ProcessScheduler): Effect.Effect<void, RulesNotWritten> {
    const { chance, kernel } = this.#fabric.world
    return suspension<void, RulesNotWritten>((resume) => {
      const draws = chance.stream("node-network/rules", this.machine.name)
      const isLocked = draws.unit() < limits.rulesLocked && chance.causesFailures
      const time_us = draws.between(limits.writeRules_us_min, limits.writeRules_us_max)
      const { boots } = this
      // Writers queue for the lock, so an old table never overwrites a newer one.
      this.#lockedUntil_us = Math.max(kernel.now_us, this.#lockedUntil_us) + time_us
      kernel.at(this.#lockedUntil_us, () => {
        if (boots !== this.boots) return
        if (!isLocked) this.rules.write(table)
        const reason = "another app is currently holding the xtables lock"
        owner.schedule(() => resume(isLocked ? Exit.fail(new RulesNotWritten({ reason })) : Exit.void))
      })
      return () => {}
    })
  }

  #addNamespace(sandbox: string, ip: string, podUid: string): void {
    const namespace: Namespace = { ip, podUid, listeners: new Map(), serving: new Set(), outgoing: new Set() }
    this.#namespaces.set(sandbox, namespace)
    if (ip === this.ip) return void this.#onHost.add(namespace)
    this.#byIP.set(ip, namespace)
    this.#fabric.settle(ip, this)
  }

  #removeNamespace(sandbox: string): void {
    const namespace = this.#namespaces.get(sandbox)
    if (namespace === undefined) return
    this.#namespaces.delete(sandbox)
    this.#onHost.delete(namespace)
    if (this.#byIP.get(namespace.ip) === namespace) {
      this.#byIP.delete(namespace.ip)
      this.#fabric.leave(namespace.ip, this)
    }
    for (const exchange of [...namespace.serving]) exchange.dropped()
    for (const exchange of [...namespace.outgoing]) exchange.reset()
  }

  #listen(sandbox: string, port: number, listener: Listener): boolean {
    const listeners = this.#namespaces.get(sandbox)?.listeners
    if (listeners === undefined) return false
    if (listeners.get(port)?.runs() === true) return false
    listeners.set(port, listener)
    return true
  }

  #close(sandbox: string, container: string): void {
    const namespace = this.#namespaces.get(sandbox)
    if (namespace === undefined) return
    for (const [port, listener] of namespace.listeners) {
      if (listener.container === container) namespace.listeners.delete(port)
    }
    for (const exchange of [...namespace.serving]) if (exchange.isHeldBy(container)) exchange.dropped()
  }
}
