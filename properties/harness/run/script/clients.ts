/**
 * Clients that call the first TCP port of every Service, from a machine that no fault step hits.
 *
 * A client calls once a second while anything may be wrong, 50 times a second just after one of the Service's pods has
 * changed, because requests are lost within such short windows, and once in ten seconds while nothing happens.
 * Deviates: There is no DNS. For a headless Service the client picks a ready endpoint from the stored EndpointSlices.
 */
import { Effect } from "effect"
import type { Process } from "#impl/ports.ts"
import type { Line } from "#model/events.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import type { Service } from "#model/objects/service.ts"
import { backendsOf, slicesOf } from "#properties/application/problems.ts"
import type { Stage } from "#properties/harness/run/script/stage.ts"

const rates = { burst_ms: 20, alert_ms: 1_000, idle_ms: 10_000 }
/** kube-proxy writes its rules at most once a second. */
const burstFor_ms = 1_500
const alertFor_ms = 20_000 // ASSUMED
const timeout_ms = 2_000 // ASSUMED: allows one retransmitted SYN.
/** An address that never answers. */
const nowhere = "192.0.2.1"

interface Caller {
  readonly name: string
  readonly namespace: string
  sent: number
  burstUntil_ms: number
  alertUntil_ms: number
  /** Identifies the timer that counts; an earlier one does nothing. */
  timer: number
}
const isServing = (pod: Pod): boolean => isActive(pod) && isReady(pod)

export class Clients {
  readonly #stage: Omit<Stage, "wrote">
  readonly #machine: string
  readonly #callers = new Map<string, Caller>()
  #process: Process["Service"] | undefined

  constructor(stage: Omit<Stage, "wrote">, machine: string) {
    this.#stage = stage
    this.#machine = machine
  }

  /** Starts a client for each Service that has an endpoint and no client yet. */
  start(process: Process["Service"]): void {
    this.#process = process
    const { script: { uncheckedServices = [] }, state, world } = this.#stage
    for (const service of state.all("services")) {
      const { name, namespace } = service.metadata
      const isCallable = service.spec.internalTrafficPolicy !== "Local" && this.#endpointsOf(service).length > 0
        && backendsOf(service, { state, at_ms: world.now_ms, uncheckedServices }) !== undefined
      if (!isCallable || this.#callers.has(`${namespace}/${name}`)) continue
      const caller = { name, namespace, sent: 0, burstUntil_ms: 0, alertUntil_ms: 0, timer: 0 }
      this.#callers.set(`${namespace}/${name}`, caller)
      this.#arm(caller, rates.alert_ms)
    }
  }
  stop(): void {
    this.#process = undefined
  }

  onEvent({ at_ms, event }: Line): void {
    if (this.#process === undefined) return
    if (event.type === "fault.injected" || event.type === "fault.ended") {
      for (const caller of this.#callers.values()) this.#alert(caller, at_ms, 0)
    }
    if (event.type !== "object.updated" || event.resource !== "pods") return
    const [before, pod] = [event.previous as Pod, event.object as Pod]
    if (isServing(before) !== isServing(pod)) this.#burstFor(pod, at_ms)
  }

  #burstFor({ metadata: { labels = {}, namespace } }: Pod, at_ms: number): void {
    for (const caller of this.#callers.values()) {
      const matchLabels = this.#serviceOf(caller)?.spec.selector
      if (caller.namespace !== namespace || matchLabels === undefined || !selects({ matchLabels }, labels)) continue
      this.#alert(caller, at_ms, burstFor_ms)
    }
  }
  #alert(caller: Caller, at_ms: number, burst_ms: number): void {
    const isBursting = caller.burstUntil_ms > at_ms
    caller.alertUntil_ms = at_ms + alertFor_ms
    caller.burstUntil_ms = Math.max(caller.burstUntil_ms, at_ms + burst_ms)
    if (!isBursting) this.#arm(caller, rates.burst_ms / 2)
  }

  #arm(caller: Caller, after_ms: number): void {
    const { world } = this.#stage
    const timer = ++caller.timer
    world.at(world.now_ms + after_ms, () => {
      if (timer !== caller.timer || this.#process === undefined) return
      this.#call(caller)
      const { now_ms } = world
      this.#arm(caller, now_ms < caller.burstUntil_ms ? rates.burst_ms
        : now_ms < caller.alertUntil_ms ? rates.alert_ms : rates.idle_ms)
    })
  }

  #serviceOf({ name, namespace }: Caller): Service | undefined {
    return this.#stage.state.get("services", namespace, name)
  }
  #portOf({ spec }: Service) {
    return spec.ports?.find(({ protocol }) => protocol === "TCP")
  }
  #endpointsOf(service: Service): ReadonlyArray<{ readonly to: string; readonly port: number }> {
    const named = this.#portOf(service)
    return slicesOf(service, this.#stage.state).flatMap(({ endpoints, ports }) => {
      const port = named && ports?.find(({ name = "" }) => name === (named.name ?? ""))?.port
      return port === undefined ? [] : (endpoints ?? []).filter(({ conditions }) => conditions?.ready === true)
        .map(({ addresses }) => ({ to: addresses[0]!, port }))
    })
  }

  #call(caller: Caller): void {
    const { world } = this.#stage
    const service = this.#serviceOf(caller)
    const port = service && this.#portOf(service)?.port
    if (service === undefined || port === undefined) return
    const { clusterIP = "None" } = service.spec
    const endpoints = clusterIP === "None" ? this.#endpointsOf(service) : [{ to: clusterIP, port }]
    const name = `${caller.namespace}/${caller.name}`
    const request = { ...endpoints[caller.sent % endpoints.length] ?? { to: nowhere, port },
      from: { type: "node" } as const, path: "/", timeout_ms, service: name, id: `${name}#${caller.sent++}` }
    this.#process!.fork(Effect.map(world.machines.get(this.#machine)!.nodeNetwork.ask(request), (response) => {
      if (response.type === "answered" && response.code < 500) return
      caller.alertUntil_ms = Math.max(caller.alertUntil_ms, world.now_ms + alertFor_ms)
    }))
  }
}
