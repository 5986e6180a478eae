/**
 * kube-proxy/proxier: collects changes and writes the rules, at most once a second. Spec: model/kube-proxy.ts.
 *
 * Source: syncProxyRules and its callers in pkg/proxy/iptables/proxier.go, pkg/proxy/runner, pkg/proxy/healthcheck,
 * v1.36.
 * Deviates: Only kube-proxy writes a node's rules, so it has no canary that detects a flush. No property sees this,
 * because no fault flushes them.
 * Deviates: The first write of kube-proxy's rules counts toward the minimum sync period, and is retried if it fails. In
 * Kubernetes the second may follow at once, and only a change causes it. (row proxy-timing)
 * Deviates: The hourly sync of kube-proxy is a full one even with more than 1,000 endpoints. A change that arrives
 * during a sync counts toward the health timeout; Kubernetes forgets it when that sync succeeds. (row proxy-timing)
 */
import { Effect } from "effect"
import { type Slice, EndpointSlices } from "#impl/kube-proxy/endpoint-slices.ts"
import type { rulesOf } from "#impl/kube-proxy/rules.ts"
import { type Service, Services } from "#impl/kube-proxy/services.ts"
import { type Journal, journalOf, type StateOf } from "#impl/journal.ts"
import type { Cell, Process, Timer } from "#impl/ports.ts"
import type { NodeNetwork, ServiceRule } from "#impl/ports/node-network.ts"
import type { HealthCheck } from "#model/objects/service-rule.ts"
import type { EventOf } from "#model/events.ts"
import type { charts } from "#model/kube-proxy.ts"
import * as limits from "#model/limits/kube-proxy.ts"

export interface Dependencies {
  readonly node: string
  readonly process: Process["Service"]
  readonly network: NodeNetwork["Service"]
  readonly journal: Journal["Service"]
  readonly rulesOf: typeof rulesOf
  /** Makes the informers record their revisions in the journal, before the rules are written. */
  readonly tell: () => void
}
type State = StateOf<(typeof charts)["kube-proxy.proxier"]>

export class Proxier {
  readonly slices: EndpointSlices
  readonly services = new Services()
  readonly #on: Dependencies
  readonly #wrote: (event: EventOf<"proxier">, state: State) => void
  readonly #rules = new Map<string, ReadonlyArray<ServiceRule>>()
  #state: State["rules"] = "starting"
  #health: State["health"] = "healthy"
  /** A failed sync loses the changes that it checked out, so the next one is a full sync, as after a start. */
  #needsFull = true
  #fullAt_ms = 0
  #zone: string | undefined
  #hasNewZone = false
  #wake: Cell<void>
  #healthTimer: Timer | undefined

  constructor(dependencies: Dependencies) {
    this.#on = dependencies
    const { journal, node, process } = dependencies
    this.slices = new EndpointSlices(node)
    this.#wrote = journalOf(journal, "kube-proxy.proxier", node)
    this.#wake = process.cell<void>()
  }

  serviceChanged(key: string, service: Service | undefined): void {
    if (this.services.update(key, service)) this.#changed()
  }
  sliceChanged(before: Slice | undefined, slice: Slice | undefined): void {
    if (this.slices.update(before, slice)) this.#changed()
  }
  zoneChanged(zone: string | undefined): void {
    if (zone === this.#zone) return
    this.#zone = zone
    this.#hasNewZone = true
    this.#changed()
  }

  #changed(): void {
    if (this.#state === "starting") return
    this.#healthTimer ??= this.#startHealthTimer()
    if (this.#state === "syncing") this.#record({ type: "proxier.changed" }, "overtaken")
    else if (this.#state === "clean" || this.#state === "failed") this.#record({ type: "proxier.changed" }, "dirty")
    this.#wake.succeed(undefined)
  }

  #startHealthTimer(): Timer {
    return this.#on.process.after(limits.healthTimeout_ms, () => {
      this.#health = "unhealthy"
      this.#record({ type: "proxier.becameUnhealthy" }, this.#state)
    })
  }

  /** Call after the initial lists. Syncs forever: on a change, after a failure, and once an hour. */
  run(): Effect.Effect<never> {
    const { process } = this.#on
    return Effect.gen({ self: this }, function*() {
      this.#record({ type: "proxier.initialized" }, "dirty")
      for (;;) {
        const hasWritten = yield* this.#sync()
        yield* Effect.sleep(limits.minSyncPeriod_ms)
        if (this.#state === "dirty") continue
        const wake = this.#wake = process.cell<void>()
        const pause_ms = (hasWritten ? limits.fullSyncPeriod_ms : limits.syncPeriod_ms) - limits.minSyncPeriod_ms
        const timer = process.after(pause_ms, () => wake.succeed(undefined))
        yield* wake.await
        timer.cancel()
      }
    })
  }

  #sync(): Effect.Effect<boolean> {
    const { network, process, tell } = this.#on
    return Effect.gen({ self: this }, function*() {
      const now_ms = process.monotonic_ms()
      const full = this.#needsFull || now_ms - this.#fullAt_ms >= limits.fullSyncPeriod_ms
      tell()
      this.#record({ type: "proxier.syncBegan", full }, "syncing")
      this.#updateRules(full || this.#hasNewZone)
      this.#hasNewZone = false
      const rules = [...this.#rules.values()].flat()
      const failure = yield* Effect.match(network.writeRules(rules), {
        onSuccess: () => undefined, onFailure: ({ reason }) => reason
      })
      // Read the state again: a change may have arrived while the rules were being written.
      const isOvertaken = (this.#state as State["rules"]) === "overtaken"
      this.#needsFull = failure !== undefined
      if (failure !== undefined) {
        this.#record({ type: "proxier.syncFailed", reason: failure }, isOvertaken ? "dirty" : "failed")
        return false
      }
      if (full) this.#fullAt_ms = now_ms
      this.#health = "healthy"
      this.#healthTimer?.cancel()
      this.#healthTimer = isOvertaken ? this.#startHealthTimer() : undefined
      const checks = this.#serveHealthChecks()
      this.#record({ type: "proxier.synced", rules, ...(checks.length === 0 ? {} : { checks }) },
        isOvertaken ? "dirty" : "clean")
      return true
    })
  }

  /** Serves the load balancers' checks for local endpoints (pkg/proxy/healthcheck/service_health.go). */
  #serveHealthChecks(): ReadonlyArray<HealthCheck> {
    const checks = [...this.services.keys].flatMap((service) => {
      const port = this.services.portsOf(service)[0]?.checkPort
      if (port === undefined) return []
      const localEndpoints = [...this.slices.endpointsOf(service).values()].flat()
        .filter(({ isLocal, ready }) => isLocal && ready)
      return [{ service, port, endpoints: new Set(localEndpoints.map(({ ip }) => ip)).size }]
    })
    const counts = new Map(checks.map(({ endpoints, port }) => [port, endpoints]))
    this.#on.network.serve((port) => {
      const count = counts.get(port)
      return count === undefined ? undefined : count > 0 && this.#health === "healthy" ? 200 : 503
    })
    return checks
  }

  #updateRules(full: boolean): void {
    const changed = new Set([...this.services.checkout(), ...this.slices.checkout()])
    const topology = { node: this.#on.node, zone: this.#zone }
    if (full) this.#rules.clear()
    // A deleted Service keeps an empty list until the next full sync.
    for (const service of full ? this.services.keys : changed) {
      this.#rules.set(service,
        this.#on.rulesOf(service, this.services.portsOf(service), this.slices.endpointsOf(service), topology))
    }
  }

  #record(event: EventOf<"proxier">, state: State["rules"]): void {
    this.#state = state
    this.#wrote(event, { rules: state, health: this.#health })
  }
}
