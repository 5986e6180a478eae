/**
 * kubelet/evictions: a kubelet under resource pressure evicts pods one at a time and only when necessary, starting with
 * pods that exceed their requests and have the lowest priority. Memory usage is computed from the programs'
 * definitions.
 * Source: pkg/kubelet/eviction/eviction_manager.go, helpers.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { evictionCleanup_ms_max, evictionSoft_bytes, pressureTransitionPeriod_ms } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { memoryPressureKey, toleratesTaint } from "#model/objects/taints.ts"
import { quantity } from "#model/objects/quantity.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { ByActor } from "#properties/by-actor.ts"
import { Holders } from "#properties/container-runtime/memory.ts"
import { committed, type History } from "#properties/history.ts"
import { haveSucceeded, machineOf, postedPod, memoryLost } from "#properties/kubelet/facts.ts"
import { Working } from "#properties/kubelet/shutdown.ts"
import { Statics } from "#properties/kubelet/static-pods.ts"
import { always, kept, leadsTo, type Obligation, type Property, sometimes } from "#properties/property.ts"
import { isOver } from "#model/pod/phase.ts"

/** The resource pressure on each machine, from machine events. */
class Pressures {
  readonly hears = ["machine.pressureChanged"]
  readonly #all = new Set<string>()
  hear({ entity, event }: Line): void {
    if (event.type !== "machine.pressureChanged") return
    if (event.present) this.#all.add(`${entity}/${event.resource}`)
    else this.#all.delete(`${entity}/${event.resource}`)
  }
  /** "worker-1/memory" */
  has(what: string): boolean {
    return this.#all.has(what)
  }
}

const heldMemory = ["container.created", "container.started", "container.exited", "container.removed", ...memoryLost]

const onlyUnderPressure = always("kubelet.eviction-needs-pressure",
  "a kubelet reports resource pressure, and evicts pods for it, only while the resource is low", [57], ({ now }) => {
    const pressures = new Pressures()
    const holders = new Holders()
    return (line) => {
      pressures.hear(line)
      holders.hear(line)
      const { actor, clock_ms, entity, event } = line
      if (event.type !== "shortage.evicted" && event.type !== "shortage.observed") return undefined
      if (event.type === "shortage.evicted" && event.volume !== undefined) return undefined
      if (pressures.has(entity)) return kept
      const { memory } = now.nodes.named(machineOf(actor))?.status.capacity ?? {}
      const held_bytes = holders.together(machineOf(actor), clock_ms)
      if (entity.endsWith("/memory") && (memory === undefined || held_bytes > quantity(memory) - evictionSoft_bytes)) {
        return kept
      }
      return `${actor} emitted ${event.type} for ${entity} although that resource is not low`
    }
  }, ["shortage.evicted", "shortage.observed", "machine.pressureChanged", ...heldMemory])

/** The resources for which each kubelet reports pressure, including the transition period after it. */
export class Shortages {
  readonly #byKubelet = new ByActor<true>()
  hear({ actor, entity, event, state }: Line): void {
    if (event.type === "process.started") this.#byKubelet.forget(event.process)
    else if (!event.type.startsWith("shortage.")) return
    else if (state === "enough") this.#byKubelet.take(actor, resourceOf(entity))
    else this.#byKubelet.set(actor, resourceOf(entity), true)
  }
  /**
   * True if admission must reject the pod. Critical pods are always admitted. Under memory pressure alone, so are pods
   * that are not BestEffort or that tolerate the taint.
   */
  refuses(kubelet: string, { spec, status }: Pod): boolean {
    const all = Array.from(this.#byKubelet.of(kubelet), ([resource]) => resource)
    if (all.length === 0 || (spec.priority ?? 0) >= 2_000_000_000) return false
    return all.some((resource) => resource !== "memory") || (status.qosClass === "BestEffort"
      && spec.tolerations?.some((toleration) => toleratesTaint(toleration, shortOfMemory)) !== true)
  }
}
const shortOfMemory = { key: memoryPressureKey, effect: "NoSchedule" } as const
const resourceOf = (entity: string): string => entity.slice(entity.indexOf("/") + 1)

const inOrder = always("kubelet.memory-eviction-order",
  "memory eviction takes pods that exceed their requests first, then pods with the lowest priority", [57],
  (history) => {
    const holders = new Holders()
    const statics = history.part(Statics)
    const pods = new Working()
    const isAbove = ({ metadata: { uid }, spec }: Pod, clock_ms: number): boolean =>
      holders.ofPod(uid, clock_ms) > (requestsOf(spec)["memory"] ?? 0)
    return (line) => {
      holders.hear(line)
      pods.hear(line)
      const { actor, clock_ms, entity, event } = line
      if (event.type !== "shortage.evicted" || !entity.endsWith("/memory")) return undefined
      const victim = history.now.pods.known(event.podUid)
      if (victim === undefined) return `${actor} evicted pod ${event.pod} although it was never committed to the API`
      const rank = (pod: Pod, doesExceed = isAbove(pod, clock_ms)): number =>
        (doesExceed ? 0 : 1e10) + (pod.spec.priority ?? 0)
      // While the runtime is paused or down, a container may have exited and freed its memory without an event.
      const doEndsShow = history.processes.get(`container-runtime/${machineOf(actor)}`)?.state === "running"
      for (const uid of pods.of(actor)) {
        const other = history.now.pods.known(uid)
        if (other === undefined || isSpared(statics, other) || rank(other) >= rank(victim)) continue
        if (!doEndsShow && rank(other, false) >= rank(victim)) continue
        return `${actor} evicted pod ${event.pod} for ${entity} pressure; expected ${other.metadata.name} first`
      }
      return kept
    }
  }, ["shortage.evicted", "podWorker.", "process.started", ...heldMemory])

/** Static and critical pods are never evicted. */
export const isSpared = (statics: Statics, pod: Pod): boolean => statics.has(pod.metadata.uid) || isCritical(pod)

const oneByOne = always("kubelet.one-eviction-at-a-time", "a kubelet under resource pressure evicts one pod at a time",
  [57], () => {
    /** By kubelet: the last evicted pod and the time of its eviction. */
    const last = new Map<string, { readonly uid: string; readonly at_ms: number }>()
    return ({ actor, clock_ms, entity, event }) => {
      if (event.type === "process.started") last.delete(event.process)
      else if (event.type === "podWorker.finished" && last.get(actor)?.uid === entity) last.delete(actor)
      else if (event.type === "shortage.evicted" && event.volume === undefined) {
        const before = last.get(actor)
        last.set(actor, { uid: event.podUid, at_ms: clock_ms })
        return before === undefined || clock_ms >= before.at_ms + evictionCleanup_ms_max ? kept
          : `${actor} evicted pod ${event.pod} while evicted pod ${before.uid} was still terminating`
      }
      return undefined
    }
  }, ["shortage.evicted", "podWorker.finished", "process.started"])

const evictedPodFails = always("kubelet.evicted-pod-failed",
  "a pod evicted for resource pressure fails with a reason, unless all of its containers exit with 0", [],
  (history) => {
    const gone = new Set<string>()
    return (line) => {
      const { actor, entity, event } = line
      if (event.type === "process.started") {
        for (const key of gone) if (key.startsWith(`${event.process} `)) gone.delete(key)
      } else if (event.type === "shortage.evicted") gone.add(`${actor} ${event.podUid}`)
      else if (event.type === "podStatus.posted" && gone.has(`${actor} ${entity}`) && event.shown === undefined) {
        const pod = postedPod(history, line)
        if (pod === undefined || !isOver(pod)) return undefined
        const { phase, reason } = pod.status
        return (phase === "Succeeded" ? haveSucceeded(pod) : reason !== undefined) ? kept
          : `${actor} posted phase ${phase} without a reason for evicted pod ${entity}; expected Failed with a reason`
      }
      return undefined
    }
  }, ["shortage.evicted", "podStatus.posted", "process.started"])

const conditions = { memory: "MemoryPressure", disk: "DiskPressure", pid: "PIDPressure" } as const
/** The transition period, plus one eviction pass, one node status update and one request. */
const reported_ms = pressureTransitionPeriod_ms + 150_000 // ASSUMED

const conditionClears = leadsTo("kubelet.pressure-condition-cleared",
  "a Node's pressure condition is eventually cleared once the pressure has ended", [], ({ now }: History) => {
    const pressures = new Pressures()
    const open = new Map<string, Obligation>()
    const isWrong = (node: Node, resource: keyof typeof conditions): boolean =>
      !pressures.has(`${node.metadata.name}/${resource}`) && node.status.conditions?.some(({ status, type }) =>
        type === conditions[resource] && status === "True") === true
    return {
      line: (line) => {
        pressures.hear(line)
        const name = line.event.type === "machine.pressureChanged" ? line.entity
          : committed(line, "nodes")?.object.metadata.name
        const node = name === undefined ? undefined : now.nodes.named(name)
        if (name === undefined) return 0
        let begun = 0
        for (const resource of ["disk", "pid"] as const) {
          const key = `${name}/${resource}`
          if (node === undefined || !isWrong(node, resource)) open.delete(key)
          else if (!open.has(key)) {
            open.set(key, { entity: name, since_ms: line.at_ms, seq: line.seq, within_ms: reported_ms })
            begun++
          }
        }
        return begun
      },
      open: () => open.values()
    }
  }, ["nodes.", "machine.pressureChanged"])

export const evictions: ReadonlyArray<Property> = [
  onlyUnderPressure, inOrder, oneByOne, evictedPodFails, conditionClears,
  ...(["memory", "disk", "pid"] as const).map((resource) =>
    sometimes(`kubelet.evicted-for-${resource}-pressure`, `a kubelet evicts a pod under ${resource} pressure`,
      () => ({ entity, event }) =>
        event.type === "shortage.evicted" && event.volume === undefined && entity.endsWith(`/${resource}`),
      ["shortage.evicted"])),
  sometimes("kubelet.soft-threshold-exceeded", "a soft eviction threshold is exceeded for longer than its grace period",
    () => ({ event }) =>
      event.type === "shortage.lasted", ["shortage.lasted"])
]
