/**
 * A pod's resource requests in the units of quantity.ts, plus one of "pods". They are the larger of the sum over its
 * containers and sidecars and the peak during initialization, plus the overhead.
 * Source: component-helpers/resource/helpers.go PodRequests, v1.36.
 * Deviates: Pod-level resources (`spec.resources`) and resizes in progress do not count toward a pod's requests.
 */
import { ownValue } from "#model/objects/own.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { defaultCpuRequest_milli, defaultMemoryRequest_bytes } from "#model/limits/scheduler.ts"
import { amount } from "#model/objects/quantity.ts"

export type Amounts = Readonly<Record<string, number>>
type Sum<V> = Record<string, V>
type Combine<V> = (a: V, b: V) => V
const none: Readonly<Record<string, string>> = {}

const merge = <V>(sum: Sum<V>, more: Readonly<Sum<V>>, combine: Combine<V>): void => {
  for (const resource in more) {
    const before = ownValue(sum, resource)
    sum[resource] = before === undefined ? more[resource]! : combine(before, more[resource]!)
  }
}

/** Adds the total of all containers, without the pod's overhead, to `sum`. */
export const totalOf = <V>(
  { containers, initContainers = [] }: PodSpec, ofOne: (container: Container) => Readonly<Sum<V>>, plus: Combine<V>,
  most: Combine<V>, sum: Sum<V> = {}
): Sum<V> => {
  for (const container of containers) merge(sum, ofOne(container), plus)
  const sidecars: Sum<V> = {}
  const peak: Sum<V> = {}
  for (const container of initContainers) {
    const amounts = ofOne(container)
    if (container.restartPolicy === "Always") {
      merge(sum, amounts, plus)
      merge(sidecars, amounts, plus)
      merge(peak, sidecars, most)
    } else {
      const duringInit = { ...sidecars }
      merge(duringInit, amounts, plus)
      merge(peak, duringInit, most)
    }
  }
  merge(sum, peak, most)
  return sum
}

const add = (a: number, b: number): number => a + b
const amountsTogether = (spec: PodSpec, ofOne: (container: Container) => Amounts): Sum<number> => {
  const sum = totalOf(spec, ofOne, add, Math.max, { cpu: 0, memory: 0 })
  merge(sum, amountsOf(spec.overhead ?? none), add)
  return sum
}

/** Caches by the array of containers, which the pods of one template share, and verifies the other inputs. */
class Remembered<A> {
  readonly #known = new WeakMap<object, { readonly init: unknown; readonly overhead: unknown; readonly value: A }>()
  readonly #compute: (spec: PodSpec) => A

  constructor(compute: (spec: PodSpec) => A) {
    this.#compute = compute
  }

  of(spec: PodSpec): A {
    const before = this.#known.get(spec.containers)
    if (before !== undefined && before.init === spec.initContainers && before.overhead === spec.overhead) {
      return before.value
    }
    const value = this.#compute(spec)
    this.#known.set(spec.containers, { init: spec.initContainers, overhead: spec.overhead, value })
    return value
  }
}

const requests = new Remembered((spec): Amounts => {
  const sum = amountsTogether(spec, ({ resources }) => amountsOf(resources?.requests ?? none))
  sum["pods"] = 1
  return sum
})
export const requestsOf = (spec: PodSpec): Amounts => requests.of(spec)

export interface Scored {
  readonly cpu: number
  readonly memory: number
}

const scored = new Remembered((spec): Scored => {
  const { cpu, memory } = amountsTogether(spec, ({ resources }) => {
    const { cpu: ofCpu, memory: ofMemory } = resources?.requests ?? {}
    return { cpu: ofCpu === undefined ? defaultCpuRequest_milli : amount("cpu", ofCpu),
      memory: ofMemory === undefined ? defaultMemoryRequest_bytes : amount("memory", ofMemory) }
  })
  return { cpu: cpu!, memory: memory! }
})

/**
 * A pod's requests for scoring, in which a container without a request counts with a small default. Source:
 * NonMissingContainerRequests in plugins/noderesources/resource_allocation.go, v1.36.
 */
export const scoredRequestsOf = (spec: PodSpec): Scored => scored.of(spec)

const knownAmounts = new WeakMap<object, Amounts>()

/** Quantities as integers, e.g. a node's allocatable. */
export const amountsOf = (quantities: Readonly<Record<string, string>>): Amounts => {
  const before = knownAmounts.get(quantities)
  if (before !== undefined) return before
  const amounts: Record<string, number> = {}
  for (const resource in quantities) amounts[resource] = amount(resource, quantities[resource]!)
  knownAmounts.set(quantities, amounts)
  return amounts
}
