/**
 * The Priority and DefaultTolerationSeconds plugins. Spec: model/pod.ts.
 *
 * Results are cached by spec, so that the pods of one template keep sharing it.
 * Source: kubernetes plugin/pkg/admission/{priority,defaulttolerationseconds}/admission.go; scheduling
 * SystemPriorityClasses in pkg/apis/scheduling/v1/helpers.go, v1.36.
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import { defaultTolerationSeconds_s } from "#model/limits.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod, Toleration } from "#model/objects/pod.ts"
import { type PriorityClass, systemPriorities } from "#model/objects/priority-class.ts"
import type { Status } from "#model/objects/status.ts"

const defaultPolicy = "PreemptLowerPriority"
type Class = Pick<PriorityClass, "preemptionPolicy" | "value"> & { readonly name: string }

/** The class with `globalDefault`. If a race has produced several, the one with the lowest value. */
const defaultClass = ({ priorityclasses: { cache } }: Cachers): PriorityClass | undefined => cache.size === 0
  ? undefined
  : (cache.list({ index: undefined, matches: (one) => (one as PriorityClass).globalDefault === true }) as
    ReadonlyArray<PriorityClass>).toSorted((a, b) => a.value - b.value)[0]

/** Rejects a second default class (validatePriorityClass). Returns undefined if the class is admitted. */
export const checkSingleDefault = (one: PriorityClass, isNew: boolean, cachers: Cachers): Status | undefined => {
  const other = one.globalDefault === true ? defaultClass(cachers)?.metadata.name : undefined
  return other === undefined || (!isNew && other === one.metadata.name) ? undefined
    : forbiddenTo("priorityclasses", one.metadata.name,
      `PriorityClass ${other} is already marked as default. Only one default can exist`)
}

/** The class with that name, or the default class if the name is empty. */
const classOf = (name: string, cachers: Cachers): Class | undefined => {
  const { cache } = cachers.priorityclasses
  if (name !== "") {
    const found = cache.get(keyFor("priorityclasses", "", name)) as PriorityClass | undefined
    const value = found?.value ?? ownValue(systemPriorities, name)
    return value === undefined ? undefined : { name, value, preemptionPolicy: found?.preemptionPolicy ?? defaultPolicy }
  }
  const first = defaultClass(cachers)
  return first === undefined ? { name: "", value: 0, preemptionPolicy: defaultPolicy }
    : { name: first.metadata.name, value: first.value, preemptionPolicy: first.preemptionPolicy }
}

const specsWithPriority = new WeakMap<object, Pod["spec"]>()

/** Resolves the pod's priorityClassName to its priority and preemptionPolicy. */
export const withPriority = (pod: Pod, cachers: Cachers): Effect.Effect<Pod, ApiFailed> => {
  const { preemptionPolicy, priority: requestedPriority, priorityClassName = "" } = pod.spec
  const reject = (reason: string): Effect.Effect<never, ApiFailed> =>
    Effect.fail(new ApiFailed({ status: forbiddenTo("pods", pod.metadata.name, reason) }))
  const found = classOf(priorityClassName, cachers)
  if (found === undefined) return reject(`no PriorityClass with name ${priorityClassName} was found`)
  const { name, preemptionPolicy: policy, value } = found
  if (requestedPriority !== undefined && requestedPriority !== value) {
    return reject(`the integer value of priority (${requestedPriority}) must not be provided in pod spec; `
      + `priority admission controller computed ${value} from the given PriorityClass name`)
  }
  if (preemptionPolicy !== undefined && preemptionPolicy !== policy) {
    return reject(`the string value of PreemptionPolicy (${preemptionPolicy}) must not be provided in pod spec; `
      + `priority admission controller computed ${policy} from the given PriorityClass name`)
  }
  const before = specsWithPriority.get(pod.spec)
  if (before?.priority === value && before.preemptionPolicy === policy && (before.priorityClassName ?? "") === name) {
    return Effect.succeed({ ...pod, spec: before })
  }
  const spec: Pod["spec"] = { ...pod.spec, priority: value, preemptionPolicy: policy,
    ...(name === "" ? {} : { priorityClassName: name }) }
  specsWithPriority.set(pod.spec, spec)
  return Effect.succeed({ ...pod, spec })
}

/** An update that omits priority or preemptionPolicy keeps the old values. */
export const keepPriority = (pod: Pod, existing: Pod): Pod => {
  const { preemptionPolicy = existing.spec.preemptionPolicy, priority = existing.spec.priority } = pod.spec
  return {
    ...pod, spec: { ...pod.spec, ...(priority === undefined ? {} : { priority }),
      ...(preemptionPolicy === undefined ? {} : { preemptionPolicy }) }
  }
}

const evictionTaints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"]

const toleratesNoExecute = ({ effect, key, operator }: Toleration, taint: string): boolean =>
  (key === taint || (key === undefined && operator === "Exists")) && (effect === undefined || effect === "NoExecute")

const specsWithTolerations = new WeakMap<object, Pod["spec"]>()

/** Adds 300 s tolerations for not-ready and unreachable, unless the pod already tolerates them. */
export const withDefaultTolerations = (pod: Pod): Pod => {
  const before = specsWithTolerations.get(pod.spec)
  if (before !== undefined) return before === pod.spec ? pod : { ...pod, spec: before }
  const { tolerations = [] } = pod.spec
  const missing = evictionTaints.filter((taint) => !tolerations.some((one) => toleratesNoExecute(one, taint)))
  const added = missing.map((key): Toleration =>
    ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: defaultTolerationSeconds_s }))
  const spec: Pod["spec"] = added.length === 0 ? pod.spec : { ...pod.spec, tolerations: [...tolerations, ...added] }
  specsWithTolerations.set(pod.spec, spec)
  specsWithTolerations.set(spec, spec)
  return { ...pod, spec }
}
