/**
 * cloud-provider: load balancers in front of machines, keyed by client-chosen names.
 *
 * The health check opens a connection to each machine's first node port or, if a health check port is set, asks there
 * whether the machine has endpoints. A machine that fails enough checks gets no connections, unless all fail.
 * Source: kubernetes.io, "Service: AWS load balancers"; Elastic Load Balancing, "Health checks for your target groups".
 *
 * A load balancer passes packets through, so the backend sees the client's address.
 */
import { Effect } from "effect"
import { journalOf } from "#impl/journal.ts"
import type { Journal } from "#impl/journal.ts"
import type { Balancer, Hosts } from "#impl/ports/cloud.ts"
import type { NodeNetwork } from "#impl/ports/node-network.ts"
import type { Process } from "#impl/ports.ts"
import * as limits from "#model/limits/cloud-provider.ts"

interface Dependencies {
  readonly process: Process["Service"]
  readonly journal: Journal["Service"]
  readonly network: NodeNetwork["Service"]
  readonly hosts: Hosts
}
interface Host {
  isInService: boolean
  /** The number of consecutive checks that contradict `isInService`. */
  contraryChecks: number
}
interface Entry {
  balancer: Balancer
  readonly hosts: Map<string, Host>
  /** The number of health check rounds so far. */
  rounds: number
}

export class Balancers {
  readonly #on: Dependencies
  readonly #all = new Map<string, Entry>()
  #createdCount = 0

  constructor(on: Dependencies) {
    this.#on = on
  }

  named(name: string): Balancer | undefined {
    return this.#all.get(name)?.balancer
  }

  /** Creates or updates the load balancer. */
  ensure({ check, hosts, name, ports }: Omit<Balancer, "ip">): Balancer {
    const before = this.#all.get(name)
    const ip = before?.balancer.ip ?? `203.0.113.${1 + this.#createdCount++ % 254}`
    const balancer = { name, ip, ports, hosts, check }
    const entry = before ?? { balancer, hosts: new Map<string, Host>(), rounds: 0 }
    entry.balancer = balancer
    this.#all.set(name, entry)
    journalOf(this.#on.journal, "cloud-provider.balancer", name)({ type: "balancer.ensured", ip, ports, hosts,
      ...(check === undefined ? {} : { check }) }, "there")
    for (const host of entry.hosts.keys()) if (!hosts.includes(host)) this.#deregister(entry, host)
    for (const host of hosts) {
      if (entry.hosts.has(host)) continue
      entry.hosts.set(host, { isInService: false, contraryChecks: 0 })
      this.#journalFor(entry, host)({ type: "balancerHost.registered" }, "outOfService")
    }
    this.#serve(entry)
    if (before === undefined) this.#round(entry)
    return balancer
  }

  /** Does nothing if the load balancer does not exist. */
  remove(name: string): void {
    const entry = this.#all.get(name)
    if (entry === undefined) return
    for (const host of [...entry.hosts.keys()]) this.#deregister(entry, host)
    this.#all.delete(name)
    this.#on.hosts.serve(entry.balancer.ip, undefined)
    journalOf(this.#on.journal, "cloud-provider.balancer", name)({ type: "balancer.deleted" }, "absent")
  }

  #deregister(entry: Entry, host: string): void {
    entry.hosts.delete(host)
    this.#journalFor(entry, host)({ type: "balancerHost.deregistered" }, "absent")
  }

  #round(entry: Entry): void {
    const { process } = this.#on
    if (this.#all.get(entry.balancer.name) !== entry) return
    entry.rounds++
    for (const [name, host] of entry.hosts) process.fork(this.#check(entry, name, host))
    process.after(limits.checkInterval_ms, () => this.#round(entry))
  }

  #check(entry: Entry, name: string, host: Host): Effect.Effect<void> {
    const { hosts, network } = this.#on
    const { balancer, rounds } = entry
    const to = hosts.addressOf(name)
    const port = balancer.check ?? balancer.ports[0]?.nodePort
    const path = balancer.check === undefined ? "" : "/healthz"
    const check = to === undefined || port === undefined ? Effect.succeed(false)
      : Effect.map(network.request({
        from: { type: "node" }, to, port, path, timeout_ms: limits.checkTimeout_ms,
        id: `${balancer.name}/${name}.${rounds}`
      }), (response) => response.type === "answered" && (path === "" || response.code === 200))
    return Effect.map(check, (passed) => {
      if (entry.hosts.get(name) === host) this.#recordCheck(entry, name, host, passed)
    })
  }

  #recordCheck(entry: Entry, name: string, host: Host, passed: boolean): void {
    host.contraryChecks = passed === host.isInService ? 0 : host.contraryChecks + 1
    const hasFlipped = host.contraryChecks >= (passed ? limits.healthyThreshold : limits.unhealthyThreshold)
    if (hasFlipped) {
      host.isInService = passed
      host.contraryChecks = 0
    }
    this.#journalFor(entry, name)({ type: "balancerHost.checked", passed },
      host.isInService ? "inService" : "outOfService")
    if (hasFlipped) this.#serve(entry)
  }

  /** Publishes the targets. If every machine is unhealthy, the load balancer fails open and uses all of them. */
  #serve({ balancer: { ip, name, ports }, hosts }: Entry): void {
    const healthy = [...hosts].filter(([, { isInService }]) => isInService)
    const to = (healthy.length === 0 ? [...hosts] : healthy).flatMap(([host]) => this.#on.hosts.addressOf(host) ?? [])
    this.#on.hosts.serve(ip, { name, ports, to })
  }

  #journalFor({ balancer }: Entry, host: string) {
    return journalOf(this.#on.journal, "cloud-provider.balancerHost", `${balancer.name}/${host}`)
  }
}
