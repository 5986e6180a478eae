/**
 * The source of metrics. A workload's ready pods share its load equally, each in its first container and up to that
 * container's limit. Every container also uses its program's memory. A pod has a sample once it has run for one window,
 * and while its machine is up.
 * The load also has a total for each Pods, Object and External metric of the workload's autoscaler. That
 * is almost 0 by default, and the ready pods share the total of a Pods metric.
 * Deviates: The name of a Pods, Object or External metric and the autoscaler's target determine its value. Its selector
 * and its described object do not. (row ideal-metrics)
 * Deviates: Metrics are read without a network or a metrics-server, and follow a change of load at once. A load's
 * memory is only reported: it causes no eviction and no OOM kill. (row ideal-metrics)
 */
import type { MetricQuery, Metrics, MetricsRequest, PodMetrics, Reading } from "#impl/ports/metrics.ts"
import { isSameQuery, queryOf, usageItem, valueItems } from "#impl/sim/metrics/queries.ts"
import type { EventOf, StoreChange } from "#model/events.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { isKind, keyOf } from "#model/kinds.ts"
import {
  idleCpu_m, idleMemory_bytes, idleMetric_m, metricsWindow_ms
} from "#model/limits/controllers/horizontal-pod-autoscaler.ts"
import { selectorText, selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { podLevelOf } from "#model/objects/requests.ts"
import { parseLabelSelector } from "#model/objects/selector-text.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { amount } from "#model/objects/quantity.ts"

export type Load = Pick<OperationOf<"load.set">, "namespace" | "kind" | "name" | "cpu_m" | "memory_mib" | "metrics">
type Values = NonNullable<Reading["values_m"]>
/** It outlives its object and keeps its earlier metrics, because a controller with a stale cache still reads them. */
interface Autoscaler {
  readonly exists: boolean
  /** "<kind>/<namespace>/<name>" */
  readonly target: string
  readonly queries: ReadonlyArray<MetricQuery>
}
interface Surroundings {
  readonly epoch_ms: number
  readonly now_ms: () => number
  readonly isUp: (machine: string) => boolean
  /** What the program of a container uses now. */
  readonly memory_bytes: (machine: string, uid: string, container: string) => number
  readonly wrote: (reader: string, event: EventOf<"metrics">) => void
}

const mib_bytes = 1024 * 1024
const workloadKinds: ReadonlySet<string> =
  new Set(["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet"])
const usage = ({ spec }: Pod, { resources }: Container, resource: string, idle: number, demand: number): number => {
  const limit = resources?.limits?.[resource] ?? podLevelOf(spec, "limits")[resource]
  return Math.min(Math.max(idle, Math.floor(demand)), limit === undefined ? Infinity : amount(resource, limit))
}

const withValue = (values: Values | undefined, name: string, value_m: number | undefined): Values => {
  const others = Object.entries(values ?? {}).filter(([other]) => other !== name)
  return Object.fromEntries(value_m === undefined ? others : [...others, [name, value_m]])
}

export class SimMetrics implements Metrics {
  readonly #on: Surroundings
  /** Both by "<kind>/<namespace>/<name>". */
  readonly #loads = new Map<string, Load>()
  readonly #selectors = new Map<string, LabelSelector>()
  /** By key. */
  readonly #autoscalers = new Map<string, Autoscaler>()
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
      const earlier = this.#autoscalers.get(keyOf(object))?.queries ?? []
      const added = (object.spec.metrics ?? []).flatMap((metric) => queryOf(metric) ?? [])
        .filter((query) => !earlier.some((other) => equal(other, query)))
      this.#autoscalers.set(keyOf(object), {
        exists: value !== undefined,
        target: `${kind}/${object.metadata.namespace}/${name}`,
        queries: [...earlier, ...added]
      })
    } else if (object !== undefined && workloadKinds.has(object.kind) && object.apiVersion === "apps/v1") {
      const key = `${object.kind}/${object.metadata.namespace}/${object.metadata.name}`
      if (value === undefined) this.#selectors.delete(key)
      else this.#selectors.set(key, (object as { spec: { selector: LabelSelector } }).spec.selector)
    }
  }

  of(reader: string, uids: ReadonlyArray<string>): Reading {
    const reading = this.#read(this.#autoscalers.get(reader), uids)
    this.#on.wrote(reader, { type: "metrics.served", ...reading })
    return reading
  }

  /**
   * The items of the response to an external client. The request does not name an autoscaler, so it counts as a reading
   * of each one that could have made it. Each reading has all metrics of its autoscaler, as a simulated sync's does.
   */
  list({ labelSelector, metric, namespace }: MetricsRequest): ReadonlyArray<object> {
    if (metric !== undefined && metric.type !== "Pods") return this.#listTotal(namespace, metric)
    const [reader = `${namespace}/`, autoscaler] = this.#autoscalersIn(namespace)
      .find(([, { target }]) => this.#selectorTextOf(target) === labelSelector) ?? []
    const reading = this.#read(autoscaler, this.#uidsOf(namespace, labelSelector))
    this.#on.wrote(reader, { type: "metrics.served", ...reading })
    return reading.pods.flatMap((sample) => {
      const { metadata } = this.#running.get(sample.uid)!.pod
      return metric === undefined ? usageItem(sample, metadata) : valueItems(metric, sample, metadata, sample.wall_ms)
    })
  }

  /** For an Object or External metric. If several autoscalers have the same metric, all get the first one's value. */
  #listTotal(namespace: string, requested: MetricQuery): ReadonlyArray<object> {
    const readers = this.#autoscalersIn(namespace).flatMap(([key, autoscaler]) => {
      const query = autoscaler.queries.find((own) => isSameQuery(own, requested))
      return query === undefined ? [] : { key, autoscaler, query }
    })
    const [first] = readers
    if (first === undefined) return []
    const value_m = this.#total_m(first.autoscaler.target, first.query.name)
    for (const { autoscaler, key, query } of readers) {
      const selector = this.#selectorTextOf(autoscaler.target)
      const reading = this.#read(autoscaler, selector === undefined ? [] : this.#uidsOf(namespace, selector))
      const values_m = withValue(reading.values_m, query.name, value_m)
      this.#on.wrote(key, { type: "metrics.served", ...reading, values_m, ...readers.length > 1 && { isShared: true } })
    }
    const described = { name: requested.object ?? namespace, namespace }
    const wall_ms = this.#on.epoch_ms + Math.floor(this.#on.now_ms())
    return valueItems(first.query, { values_m: withValue({}, first.query.name, value_m) }, described, wall_ms)
  }

  /** Those that exist come first. */
  #autoscalersIn(namespace: string): ReadonlyArray<readonly [key: string, autoscaler: Autoscaler]> {
    return [...this.#autoscalers].filter(([key]) => key.startsWith(`${namespace}/`))
      .toSorted(([, first], [, second]) => Number(second.exists) - Number(first.exists))
  }

  #selectorTextOf(workload: string): string | undefined {
    const selector = this.#selectors.get(workload)
    return selector && selectorText(selector)
  }

  #uidsOf(namespace: string, selector: string): ReadonlyArray<string> {
    const isSelected = parseLabelSelector(selector)
    return [...this.#running.values()]
      .filter(({ pod: { metadata } }) => metadata.namespace === namespace && isSelected(metadata.labels ?? {}))
      .map(({ pod }) => pod.metadata.uid)
  }

  #read(autoscaler: Autoscaler | undefined, uids: ReadonlyArray<string>): Reading {
    const pods = this.#samplesOf(uids)
    if (autoscaler === undefined || autoscaler.queries.length === 0) return { pods }
    const { queries, target } = autoscaler
    const ready = this.#readyPodsOf(target).map(({ metadata }) => metadata.uid)
    const valuesOf = (isOfPods: boolean, part: (total_m: number) => number): Values =>
      Object.fromEntries(queries.filter(({ type }) => (type === "Pods") === isOfPods).flatMap(({ name }) => {
        const total_m = this.#total_m(target, name)
        return total_m === undefined ? [] : [[name, part(total_m)]]
      }))
    const shares = valuesOf(true, (total_m) => Math.floor(total_m / Math.max(1, ready.length)))
    const idle = valuesOf(true, () => 0)
    return {
      pods: pods.map((sample) => ({ ...sample, values_m: ready.includes(sample.uid) ? shares : idle })),
      values_m: valuesOf(false, (total_m) => total_m)
    }
  }

  /** Undefined if the load has taken the metric's value away. */
  #total_m(workload: string, metric: string): number | undefined {
    const given = ownValue(this.#loads.get(workload)?.metrics ?? {}, metric)
    if (given === undefined) return idleMetric_m
    return given === null ? undefined : amount("cpu", given)
  }

  #samplesOf(uids: ReadonlyArray<string>): ReadonlyArray<PodMetrics> {
    const now_ms = Math.floor(this.#on.now_ms())
    const demands = this.#demands()
    return uids.flatMap((uid): Array<PodMetrics> => {
      const { pod, since_ms = now_ms } = this.#running.get(uid) ?? {}
      if (pod === undefined || now_ms - since_ms < metricsWindow_ms || !this.#isUp(pod)) return []
      const containers = lastingOf(pod.spec).map((container) => {
        const [cpu_m = 0, memory_bytes = 0] = (container === pod.spec.containers[0] ? demands.get(uid) : []) ?? []
        const own_bytes = this.#on.memory_bytes(pod.spec.nodeName!, uid, container.name)
        return { name: container.name, cpu_m: usage(pod, container, "cpu", idleCpu_m, cpu_m),
          memory_bytes: usage(pod, container, "memory", idleMemory_bytes, own_bytes + memory_bytes) }
      })
      return [{ uid, wall_ms: this.#on.epoch_ms + now_ms, containers }]
    })
  }

  #readyPodsOf(workload: string): ReadonlyArray<Pod> {
    const selector = this.#selectors.get(workload)
    if (selector === undefined) return []
    const namespace = workload.split("/")[1]
    return [...this.#running.values()].map(({ pod }) => pod).filter((pod) => pod.metadata.namespace === namespace
      && isActive(pod) && isReady(pod) && this.#isUp(pod) && selects(selector, pod.metadata.labels ?? {}))
  }

  #isUp({ spec: { nodeName = "" } }: Pod): boolean {
    return this.#on.isUp(nodeName)
  }

  /** Each ready pod's share of the loads, by uid. */
  #demands(): ReadonlyMap<string, readonly [cpu_m: number, memory_bytes: number]> {
    const demands = new Map<string, readonly [number, number]>()
    for (const [key, { cpu_m, memory_mib = 0 }] of this.#loads) {
      const ready = this.#readyPodsOf(key)
      for (const { metadata: { uid } } of ready) {
        const [cpu, memory] = demands.get(uid) ?? [0, 0]
        demands.set(uid, [cpu + cpu_m / ready.length, memory + memory_mib * mib_bytes / ready.length])
      }
    }
    return demands
  }
}
