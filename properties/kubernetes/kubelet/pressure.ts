/**
 * How a kubelet detects and reports resource pressure. In a run whose only faults are resource pressure, it detects the
 * pressure within 10 s, removes unused images, and evicts one pod after another until the pressure ends.
 * Source: pkg/kubelet/eviction/eviction_manager.go Start, synchronize, reclaimNodeLevelResources; DeleteUnusedImages in
 * images/image_gc_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import {
  evictionCleanup_ms_max, evictionPeriod_ms, evictionSoft_bytes, imageDetectionPeriod_ms, imageMinimumGcAge_ms,
  nodeStatusUpdateFrequency_ms, pressureTransitionPeriod_ms, runtimeRequestTimeout_ms, softEvictionGrace_ms,
  volumeUsageAge_ms_max
} from "#model/limits/kubelet.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History, type Part } from "#properties/framework/history.ts"
import { retried_ms, slow, sync_ms, request_ms } from "#properties/framework/history/bounds.ts"
import { Directories } from "#properties/kubernetes/kubelet/directories.ts"
import { evictable } from "#properties/kubernetes/kubelet/eviction-views.ts"
import { machineOf, memoryCapacity, prompt_ms, using, wasPaused } from "#properties/kubernetes/kubelet/facts.ts"
import { pressures } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets, type Resource, resourceOf } from "#properties/kubernetes/kubelet/kubelets.ts"
import { type Level, levelOf, NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import {
  about, always, type Context, type Exemption, leadsTo, needing, type Property, satisfied, sometimes, type Violation
} from "#properties/framework/property.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { evictionOverride_s, killTimeout_ms } from "#model/kubelet/stops/grace-period.ts"

const staleUsage: Exemption = {
  name: "stale-usage",
  reason: "The eviction manager reads the usage before it calls the runtime, so a slow runtime makes that usage old."
}

/** True if a fault can have delayed the call of the runtime that follows a measurement. */
const wasCallDelayed = (history: History, machine: string, at_ms: number): boolean =>
  history.part(NodeFaults).latency_ms(machine, at_ms - runtimeRequestTimeout_ms) > 0
  || ["kubelet", "container-runtime"].some((process) => wasPaused(history, `${process}/${machine}`, at_ms - prompt_ms))

const onlyUnderPressure = always({
  id: "kubelet.eviction-needs-pressure", invariants: [57], ...using(NodeFaults, Runs),
  says: "a kubelet reports resource pressure, and evicts pods for it, only while the resource is low",
  trust: { taken: "that a pod is evicted for one of its own directories: that directory must exceed its limit" },
  each: ["shortage.evicted", "shortage.observed"], while: (event) => !("volume" in event),
  unless: [{ ...staleUsage, when: (_, { actor, at_ms, history }) =>
    wasCallDelayed(history, machineOf(actor), at_ms) }],
  check: ({ type }, { actor, entity, history, line }) => {
    const [machine, resource] = [machineOf(actor), resourceOf(entity)]
    // A container may exit during the call of the runtime that follows the measurement.
    const exits_ms = history.part(Runs).memoryUsers(machine).flatMap(({ exits }) => exits[0]?.event.finished_ms ?? [])
    const wasLow = (clock_ms: number): boolean =>
      resource === "memory" && levelOf(history, machine, resource, clock_ms) !== "none"
    if (history.part(NodeFaults).pressure(machine, resource) !== undefined || wasLow(line.clock_ms)) return true
    return exits_ms.some((exit_ms) => exit_ms >= line.clock_ms - request_ms && wasLow(exit_ms)) ? staleUsage
      : `emitted ${type} for ${entity} although that resource is not low`
  }
})

const staleConditions = ({ metadata: { name }, status }: Node, { history }: Context): ReadonlyArray<string> =>
  pressures.flatMap(([resource, type]) =>
    hasCondition(status, type) && history.part(NodeFaults).pressure(name, resource) === undefined ? type : [])
const nodeOfActor = (_: unknown, { actor, now }: Context & { readonly actor: string }) =>
  [now.nodes.named(machineOf(actor))]

const conditionClears = leadsTo({
  id: "kubelet.pressure-condition-cleared", ...using(NodeFaults, Runs),
  says: "a Node's pressure condition is eventually cleared once the pressure has ended",
  each: "nodes", while: (node, context) => staleConditions(node, context).length > 0,
  related: {
    "machine.pressureChanged": nodeOfActor, "container.started": nodeOfActor, "container.exited": nodeOfActor
  },
  // No event marks the time at which a leak crosses the threshold, so a leaking container always counts.
  unless: [{ name: "memory-in-use", reason: "The node's containers use enough memory to keep it under pressure.",
    when: ({ metadata: { name } }, { history }) =>
    history.part(Runs).memoryUsers(name).reduce((sum, { exits, program: { leaks_mib = 0, memory_mib = 0 } }) =>
      exits.length > 0 ? sum : leaks_mib > 0 ? Infinity : sum + memory_mib * 2 ** 20, 0)
      > (memoryCapacity(history, name) ?? 0) - evictionSoft_bytes }],
  by: ({ metadata }) => `kubelet/${metadata.name}`,
  within_ms: slow(pressureTransitionPeriod_ms + evictionPeriod_ms + evictionCleanup_ms_max
    + nodeStatusUpdateFrequency_ms) + sync_ms,
  detail: (node, context) => `${staleConditions(node, context).join(" and ")} is True; expected False`
})

/** Until the next eviction pass, including the disk reclaim before it. */
const pass_ms = evictionPeriod_ms + prompt_ms

/** True if the state of the chart kubelet.shortage fits a level that the kubelet must have observed `seen_ms` ago. */
const fits = (state: Line["state"], level: Level, seen_ms: number): boolean => {
  if (level === "hard") return state === "short"
  if (level === "soft") return state === "short" || (state === "scarce" && seen_ms <= softEvictionGrace_ms)
  return state === "enough" || (state === "lately" && seen_ms <= pressureTransitionPeriod_ms)
}

/** Checks one kubelet's response to the pressure on its machine. */
class Response {
  readonly #history: History
  readonly #kubelet: string
  /** By resource: the actual level and the kubelet's state, each with the time of its last change. */
  readonly #signals = new Map<Resource, { level?: Level | undefined; level_ms: number; state_ms: number }>()
  /** Evicted pods that have not finished terminating, with the time of the eviction. */
  readonly #victims = new Map<string, number>()
  /** The kubelet runs no pass while it waits for them. */
  #waitsUntil_ms = 0
  #freeSince_ms: number
  #needSince_ms = Infinity
  #wasShort = false

  constructor(history: History, kubelet: string) {
    this.#history = history
    this.#kubelet = kubelet
    const at_ms = this.#freeSince_ms = history.at_ms
    for (const [resource] of pressures) this.#signals.set(resource, { level_ms: at_ms, state_ms: at_ms })
  }

  onEvent({ at_ms, entity, event }: Line): void {
    if (event.type === "podWorker.finished" && this.#victims.delete(entity)) this.#freeSince_ms = at_ms
    else if (event.type === "shortage.evicted") {
      this.#victims.set(event.podUid, at_ms)
      // The kubelet first waits for a victim whose worker is blocked, and only then for its cleanup.
      const pod = this.#history.now.pods.known(event.podUid)
      const blocked_ms = endOf_ms(pod === undefined ? [] : this.#history.part(Waits).beforeTermination(pod)) - at_ms
      const killed_ms = blocked_ms > 0 ? killTimeout_ms(evictionOverride_s.soft) : 0
      this.#waitsUntil_ms = at_ms + killed_ms + this.#victims.size * evictionCleanup_ms_max
    } else if (event.type.startsWith("shortage.")) this.#signals.get(resourceOf(entity))!.state_ms = at_ms
  }

  /** Describes an action or report that is overdue, if any. */
  overdue(): Violation | undefined {
    const [history, kubelet] = [this.#history, this.#kubelet]
    const { at_ms } = history
    const { shortages, workers } = history.part(Kubelets).get(kubelet)
    for (const [uid, since_ms] of this.#victims) {
      if (workers.get(uid)?.terminations.length !== 0) continue
      const pod = history.now.pods.known(uid)
      const blocked_ms = endOf_ms(pod === undefined ? [] : history.part(Waits).beforeTermination(pod))
      if (at_ms - Math.max(since_ms, blocked_ms) > prompt_ms) {
        return about([pod], `pod ${uid} was evicted at ${since_ms} ms but has not begun terminating`)
      }
    }
    if (this.#victims.size > 0) this.#freeSince_ms = Math.min(at_ms, this.#waitsUntil_ms)
    if (at_ms >= this.#waitsUntil_ms) this.#victims.clear()
    for (const [resource, type] of pressures) {
      const wrong = this.#undetected(resource, type, shortages[resource]?.state ?? "enough")
      if (wrong !== undefined) return wrong
    }
    const isShort = Object.values(shortages).some((line) => line?.state === "short")
    const directories = history.part(Directories)
    const isInNeed = (isShort || !directories.areUnused)
      && evictable(history, kubelet).some((pod) => isShort || directories.overLimit(pod))
    if (isShort !== this.#wasShort) this.#needSince_ms = Infinity
    this.#wasShort = isShort
    this.#needSince_ms = isInNeed ? Math.min(this.#needSince_ms, at_ms) : Infinity
    // The kubelet runs another pass as soon as an evicted pod has terminated.
    const within_ms = !isShort ? volumeUsageAge_ms_max + pass_ms
      : this.#needSince_ms < this.#freeSince_ms ? prompt_ms : pass_ms
    return at_ms - Math.max(this.#needSince_ms, this.#freeSince_ms) <= within_ms ? undefined
      : about([refOfKey("Node", machineOf(kubelet))],
        `${kubelet} has needed an eviction since ${this.#needSince_ms} ms; expected one within ${within_ms} ms`)
  }
  #undetected(resource: Resource, type: string, state: Line["state"]): Violation | undefined {
    const { at_ms, now } = this.#history
    const machine = machineOf(this.#kubelet)
    const signal = this.#signals.get(resource)!
    // A container still counts in the instant of its exit, and this level must hold until the next event.
    const level = levelOf(this.#history, machine, resource, at_ms + 1)
    if (level !== signal.level) Object.assign(signal, { level, level_ms: at_ms })
    const seen_ms = at_ms - Math.max(signal.level_ms, this.#freeSince_ms) - pass_ms
    if (level !== undefined && seen_ms > 0 && !fits(state, level, seen_ms)) {
      return about([refOfKey("Node", machine)],
        `${machine} has ${resource} pressure level "${level}", but its kubelet is in state "${String(state)}"`)
    }
    const status = now.nodes.named(machine)?.status.conditions?.find((one) => one.type === type)?.status
    return status === undefined || (status === "True") === (state !== "enough") || at_ms - signal.state_ms <= retried_ms
      ? undefined : about([refOfKey("Node", machine)],
        `Node ${machine} has ${type}=${status}, but its kubelet is in state "${String(state)}"`)
  }
}

/**
 * Up to this number of kubelets, every event is a clock tick for all of them. In a larger cluster each is checked at
 * the faults and at its own machine's events, which include its Lease's renewals, as in a cluster of one node.
 */
const sharedTicks_kubelets = 16 // ASSUMED: generated runs have at most ten workers before they grow.

const concerned = (responses: ReadonlyMap<string, Response>, line: Line): Iterable<Response> => {
  if (responses.size <= sharedTicks_kubelets || line.event.type.startsWith("fault.")) return responses.values()
  const own = responses.get(`kubelet/${committed(line, "leases")?.object.metadata.name ?? machineOf(line.actor)}`)
  return own === undefined ? [] : [own]
}

const relievesPressure = always("kubelet.pressure-relieved",
  "if pressure is the only fault, a kubelet detects and reports it, and evicts pods until it ends", [57], (history) => {
    const faults = history.part(NodeFaults)
    for (const part of [Kubelets, Runs, Directories, Waits]) history.part<Part>(part)
    const responses = new Map<string, Response>()
    return (line) => {
      const { actor, event } = line
      if (!faults.areOnly("machine.pressure")) return undefined
      if (event.type === "kubelet.synced") responses.set(actor, new Response(history, actor))
      responses.get(actor)?.onEvent(line)
      for (const response of concerned(responses, line)) {
        const wrong = response.overdue()
        if (wrong !== undefined) return wrong
      }
      return event.type === "shortage.evicted" ? satisfied : undefined
    }
  }, ["kubelet.synced", "shortage.", "podWorker.", "leases.", "fault.", "container.started", "container.exited"], {
    trust: { taken: "that it has its pod list: its informer must have listed them, and it must have reported that "
      + "by quiescence; which pods it works on: no other pod gets a sandbox, and its reason for terminating one "
      + "must be true; that it evicted a pod, which allows 30 s: it must begin terminating that pod at once" }
  })

/** container-runtime/images.ts checks that no other image is removed. */
const collectsUnusedImages = always("kubelet.unused-images-collected",
  "if pressure is the only fault, a machine that is short of disk but not of memory soon removes unused images", [],
  (history) => {
    const [faults, kubelets, runs] = [history.part(NodeFaults), history.part(Kubelets), history.part(Runs)]
    /** By machine and image: the containers that use it, and since when it may be collected if there are none. */
    const images = new ByActor<{ readonly users: Set<string>; idleSince_ms: number }>()
    return ({ actor, at_ms, entity, event }) => {
      if (!faults.areOnly("machine.pressure")) return undefined
      const image = images.get(machineOf(actor), runs.get(entity)?.created.event.image ?? entity)
      if (event.type === "image.pulled") {
        images.set(machineOf(actor), entity,
          { users: image?.users ?? new Set(), idleSince_ms: at_ms + imageDetectionPeriod_ms + imageMinimumGcAge_ms })
      } else if (event.type === "container.created") image?.users.add(entity)
      else if (image?.users.delete(entity) === true) image.idleSince_ms = Math.max(image.idleSince_ms, at_ms)
      // Without an injected fault no disk is short, which `onlyUnderPressure` checks.
      for (const [machine, name, { idleSince_ms, users }] of faults.areOnly() ? [] : images) {
        // The kubelet handles memory pressure first, and its pass may wait for an evicted pod to terminate.
        const { disk, memory } = kubelets.get(machine).shortages
        if (users.size > 0 || disk?.state !== "short" || memory?.state === "short") continue
        if (at_ms - Math.max(idleSince_ms, disk.at_ms, memory?.at_ms ?? 0) > pass_ms + evictionCleanup_ms_max) {
          return about([refOfKey("Node", machine)],
            `${machine} has had disk pressure since ${disk.at_ms} ms but still has unused image ${name}`)
        }
      }
      return event.type === "image.removed" ? images.take(machineOf(actor), entity) && satisfied : undefined
    }
  }, ["image.pulled", "image.removed", "container.created", "container.removed", "leases."], {
    renewals: "ticks",
    trust: { taken: "that it has disk pressure and no memory pressure: in the same runs that is compared with its "
      + "machine" }
  })

export const pressure: ReadonlyArray<Property> = [
  onlyUnderPressure, conditionClears,
  ...[relievesPressure, collectsUnusedImages].map((property) =>
    needing(["leases", ...using(Kubelets, Runs, Directories, NodeFaults).needs!], property)),
  sometimes({ id: "kubelet.soft-threshold-exceeded", each: "shortage.lasted",
    says: "a soft eviction threshold is exceeded for longer than its grace period" })
]
