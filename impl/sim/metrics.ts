/**
 * The source of resource metrics. A workload's ready pods share its load equally, each in its first container and up to
 * that container's limit. Other containers are idle. A pod has a sample once it has run for one window, and while its
 * machine is up.
 * Deviates: Metrics are read without a network or a metrics-server, and follow a change of load at once. A load's
 * memory is only reported: it causes no eviction and no OOM kill.
 */
import type { Metrics, PodMetrics } from "#impl/ports/metrics.ts"
import type { EventOf, StoreChange } from "#model/events.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { isKind, keyOf } from "#model/kinds.ts"
import { idleCpu_m, idleMemory_bytes, metricsWindow_ms } from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { selectorText, selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { podLevelOf } from "#model/objects/requests.ts"
import { parseLabelSelector } from "#model/objects/selector-text.ts"
import { timeOf } from "#model/objects/time.ts"
import { amount } from "#model/objects/quantity.ts"

export type Load = Pick<OperationOf<"load.set">, "namespace" | "kind" | "name" | "cpu_m" | "memory_mib">
interface Surroundings {
  readonly epoch_ms: number
  readonly now_ms: () => number
  readonly isUp: (machine: string) => boolean
  readonly wrote: (reader: string, event: EventOf<"metrics">) => void
}

const mib_bytes = 1024 * 1024
const workloadKinds: ReadonlySet<string> =
  new Set(["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet"])
const usage = ({ spec }: Pod, { resources }: Container, resource: string, idle: number, demand: number): number => {
  const limit = resources?.limits?.[resource] ?? podLevelOf(spec, "limits")[resource]
  return Math.min(Math.max(idle, Math.floor(demand)), limit === undefined ? Infinity : amount(resource, limit))
}

export class SimMetrics implements Metrics {
  readonly #on: Surroundings
  /** Both by "<kind>/<namespace>/<name>". */
  readonly #loads = new Map<string, Load>()
  readonly #selectors = new Map<string, LabelSelector>()
  /** The target of each HorizontalPodAutoscaler, by the autoscaler's key. */
  readonly #targets = new Map<string, string>()
  /** By uid. */
  readonly #running = new Map<string, { readonly pod: Pod; readonly since_ms: number }>()

  constructor(on: Surroundings) {
    this.#on = on
  }

  setLoad(load: Load): void {
    this.#loads.set(`${load.kind}/${load.namespace}/${load.name}`, load)
  }

  committed({ previous, value }: StoreChange): void {
    const object = value ?? previous
    if (isKind(object, "Pod")) {
      const { uid } = object.metadata
      if (value === undefined || object.status.phase !== "Running") this.#running.delete(uid)
      else this.#running.set(uid, { pod: object, since_ms: this.#running.get(uid)?.since_ms ?? this.#on.now_ms() })
    } else if (isKind(object, "HorizontalPodAutoscaler")) {
      const { kind, name } = object.spec.scaleTargetRef
      if (value === undefined) this.#targets.delete(keyOf(object))
      else this.#targets.set(keyOf(object), `${kind}/${object.metadata.namespace}/${name}`)
    } else if (object !== undefined && workloadKinds.has(object.kind) && object.apiVersion === "apps/v1") {
      const key = `${object.kind}/${object.metadata.namespace}/${object.metadata.name}`
      if (value === undefined) this.#selectors.delete(key)
      else this.#selectors.set(key, (object as { spec: { selector: LabelSelector } }).spec.selector)
    }
  }

  of(reader: string, uids: ReadonlyArray<string>): ReadonlyArray<PodMetrics> {
    const now_ms = Math.floor(this.#on.now_ms())
    const demands = this.#demands()
    const pods = uids.flatMap((uid): Array<PodMetrics> => {
      const { pod, since_ms = now_ms } = this.#running.get(uid) ?? {}
      if (pod === undefined || now_ms - since_ms < metricsWindow_ms || !this.#isUp(pod)) return []
      const containers = lastingOf(pod.spec).map((container) => {
        const [cpu_m = 0, memory_bytes = 0] = (container === pod.spec.containers[0] ? demands.get(uid) : []) ?? []
        return { name: container.name, cpu_m: usage(pod, container, "cpu", idleCpu_m, cpu_m),
          memory_bytes: usage(pod, container, "memory", idleMemory_bytes, memory_bytes) }
      })
      return [{ uid, wall_ms: this.#on.epoch_ms + now_ms, containers }]
    })
    this.#on.wrote(reader, { type: "metrics.served", pods })
    return pods
  }

  /** PodMetrics objects for an external client. It counts as the autoscaler whose target has this selector. */
  list(namespace: string, selector: string): ReadonlyArray<object> {
    const isSelected = parseLabelSelector(selector)
    const uids = [...this.#running.values()]
      .filter(({ pod: { metadata } }) => metadata.namespace === namespace && isSelected(metadata.labels ?? {}))
      .map(({ pod }) => pod.metadata.uid)
    const [reader = `${namespace}/`] = [...this.#targets].find(([key, target]) => {
      const own = this.#selectors.get(target)
      return key.startsWith(`${namespace}/`) && own !== undefined && selectorText(own) === selector
    }) ?? []
    return this.of(reader, uids).map(({ containers, uid, wall_ms }) => ({
      metadata: { name: this.#running.get(uid)!.pod.metadata.name, namespace },
      timestamp: timeOf(wall_ms),
      window: `${metricsWindow_ms / 1_000}s`,
      containers: containers.map(({ cpu_m, memory_bytes, name }) =>
        ({ name, usage: { cpu: `${cpu_m}m`, memory: String(memory_bytes) } }))
    }))
  }

  #isUp({ spec: { nodeName = "" } }: Pod): boolean {
    return this.#on.isUp(nodeName)
  }

  /** Each ready pod's share of the loads, by uid. */
  #demands(): ReadonlyMap<string, readonly [cpu_m: number, memory_bytes: number]> {
    const demands = new Map<string, readonly [number, number]>()
    for (const [key, { cpu_m, memory_mib = 0, namespace }] of this.#loads) {
      const selector = this.#selectors.get(key)
      if (selector === undefined) continue
      const ready = [...this.#running.values()].filter(({ pod }) => pod.metadata.namespace === namespace
        && isActive(pod) && isReady(pod) && this.#isUp(pod) && selects(selector, pod.metadata.labels ?? {}))
      for (const { pod: { metadata: { uid } } } of ready) {
        const [cpu, memory] = demands.get(uid) ?? [0, 0]
        demands.set(uid, [cpu + cpu_m / ready.length, memory + memory_mib * mib_bytes / ready.length])
      }
    }
    return demands
  }
}
