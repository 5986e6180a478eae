/**
 * Decides from when an `always` expectation applies, so that objects have time to start.
 * docs/reference/expectations.md states the rule.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isFinished } from "#model/objects/job.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import type { Case } from "#properties/framework/expectations/cases.ts"
import type { Expression } from "#properties/framework/expectations/cel.ts"
import { readsOf } from "#properties/framework/expectations/read-values.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { isByKubectl } from "#properties/framework/history/clients.ts"

/** An object of this age has had its time to start. */
export const starting_ms = 5 * 60_000 // ASSUMED: an image pull and a slow start.
/** A controller of Kubernetes has written the status of an object of this age. */
const reported_ms = 60_000 // ASSUMED: four syncs of an autoscaler.
/** The whole cluster is examined at most this often. */
const poll_ms = 1_000

const workloads = ["daemonsets", "deployments", "replicasets", "replicationcontrollers", "statefulsets"] as const

/** Undefined for a kind that does not show whether it is starting. */
const isStarting = (object: ApiObject): boolean | undefined => {
  switch (object.kind) {
    case "Pod":
      return isActive(object) && !isReady(object)
    case "DaemonSet":
      return isUnobserved(object) || (object.status.numberAvailable ?? 0) < (object.status.desiredNumberScheduled ?? 0)
    case "Deployment":
    case "ReplicaSet":
    case "ReplicationController":
    case "StatefulSet":
      return isUnobserved(object) || (object.status.availableReplicas ?? 0) < (object.spec.replicas ?? 1)
    default:
      return undefined
  }
}

const statusOf = (object: ApiObject): Readonly<Record<string, unknown>> => Object(Reflect.get(object, "status"))

/** True if a workload has its ready pods, and only waits for `minReadySeconds`. */
const isBecomingAvailable = (object: ApiObject): boolean => {
  const { desiredNumberScheduled, numberReady, readyReplicas } = statusOf(object)
  const desired = desiredNumberScheduled ?? Object(Reflect.get(object, "spec")).replicas
  return isStarting(object) === true && Number(numberReady ?? readyReplicas) >= Number(desired)
}

/** True until a controller has reported a generation. */
const isUnobserved = (object: ApiObject): boolean => !statusOf(object)["observedGeneration"]

/** A pod that is being deleted ends too, but it may never have started. */
const hasRunToEnd = (object: ApiObject): boolean =>
  object.metadata.deletionTimestamp === undefined &&
  (object.kind === "Pod" ? object.status.phase === "Succeeded" : object.kind === "Job" && isFinished(object))

/** An operator may take longer than a controller of Kubernetes. */
const isCustom = ({ apiVersion }: ApiObject): boolean => apiVersion.includes(".") && !apiVersion.includes("k8s.io/")

/** The uid of an object that the event deletes, or whose spec it changes. */
const replacedAt = ({ entity, event }: Line): string | undefined => {
  if (event.type !== "object.updated") return event.type === "object.deleted" ? entity : undefined
  const [now, before] = [event.object.metadata, (event.previous ?? event.object).metadata]
  return now.generation !== before.generation || now.deletionTimestamp !== before.deletionTimestamp ? entity : undefined
}

interface Waiting {
  readonly latest: Case
  readonly created_ms: number
  readonly hasBeenTrue: boolean
}

const setKey = ""

export class StartUp {
  readonly #expression: Expression
  readonly #history: History
  /** True if the expression is about one object, or is true of the empty set. No further object can then mend it. */
  readonly #isOfEachObject: boolean
  /** By uid, or `setKey`. */
  readonly #waiting = new Map<string, Waiting>()
  readonly #started = new Set<string>()
  /** The uids of the pods that have been ready before the current event. */
  readonly #startedPods = new Set<string>()
  #deployment: "running" | "ended" | undefined
  #polled_ms = -Infinity

  constructor(expression: Expression, history: History, isFalseOfEmptySet: boolean) {
    this.#expression = expression
    this.#history = history
    this.#isOfEachObject = !isFalseOfEmptySet
  }

  /** `changed` is the case that the event has changed. Returns a case that violates the expectation now. */
  onEvent(line: Line, changed: Case | undefined): Case | undefined {
    const replaced = this.#replacedWhileFalse(line) ?? (changed && this.#madeTrueOtherwise(line, changed))
    if (line.event.type === "object.deleted") {
      this.#waiting.delete(line.entity)
      this.#started.delete(line.entity)
      this.#startedPods.delete(line.entity)
    } else if (isChange(line.event) && line.event.object.kind === "Pod" && isReady(line.event.object)) {
      this.#startedPods.add(line.entity)
    }
    const falsified = changed && this.#falsified(changed, line)
    return replaced ?? falsified ?? this.#startedWhileFalse(line)
  }

  #readsStatus({ objects }: Case): boolean {
    return objects.some((object) => {
      const { calls, values } = readsOf(this.#expression.ast, object)
      return calls.has("ready") || calls.has("condition") || values.some(({ path }) => path[0] === "status")
    })
  }

  #createdAt_ms({ metadata }: ApiObject): number {
    return createdAt_ms(metadata) - this.#history.epoch_ms
  }

  /** An object that is replaced before it has started was wrong if no start could have made the expression true. */
  #replacedWhileFalse(line: Line): Case | undefined {
    const uid = replacedAt(line)
    const waiting = uid === undefined ? undefined : (this.#waiting.get(uid) ?? this.#waiting.get(setKey))
    if (waiting === undefined || waiting.latest.isTrue) return undefined
    const { created_ms, latest } = waiting
    const replaced = latest.objects.find(({ metadata }) => metadata.uid === uid)
    if (replaced === undefined) return undefined
    const isOld = this.#deployment !== "running" && line.at_ms - created_ms >= starting_ms
    return isOld || (this.#isOfEachObject && (hasRunToEnd(replaced) || !this.#readsStatus(latest))) ? latest : undefined
  }

  /** The expression was not waiting for a start if a user's edit makes it true, or the end of started work. */
  #madeTrueOtherwise(line: Line, changed: Case): Case | undefined {
    const { entity, event } = line
    const before = this.#waiting.get(this.#expression.isOverSet ? setKey : entity)?.latest
    if (before === undefined || before.isTrue || !changed.isTrue) return undefined
    if (event.type === "object.updated" && isByKubectl(line) && this.#deployment !== "running") return before
    return this.#isOfEachObject && (this.#startedPods.has(entity) || this.#endsSurplusJob(line, before))
      ? before
      : undefined
  }

  /** True if a Job ends that made the expression false only together with other Jobs. */
  #endsSurplusJob({ entity, event }: Line, { objects }: Case): boolean {
    if (!isChange(event) || event.object.kind !== "Job") return false
    const hasEnded = event.type === "object.deleted" || isFinished(event.object)
    return hasEnded && this.#expression.test(objects.filter(({ metadata }) => metadata.uid === entity))
  }

  #falsified(latest: Case, { at_ms, event }: Line): Case | undefined {
    const { claimsAbsence, isOverSet } = this.#expression
    const [first] = latest.objects
    const key = isOverSet ? setKey : first!.metadata.uid
    if (claimsAbsence || this.#started.has(key)) return latest.isTrue ? undefined : latest
    const before = this.#waiting.get(key)
    // A member that joins a starting set has its own time to start.
    const hasGrown = event.type === "object.created" && !latest.isTrue && this.#readsStatus(latest)
    if (!latest.isTrue && before?.hasBeenTrue === true && !hasGrown) return latest
    if (first === undefined) return void (before?.hasBeenTrue || this.#waiting.delete(key))

    // The status of a workload that has no pod yet says nothing.
    const isBlank = (object: ApiObject): boolean =>
      object.kind !== "Pod" && isStarting(object) === true && !statusOf(object)["replicas"]
    const hasBeenTrue = latest.isTrue && !(latest.objects.some(isBlank) && this.#readsStatus(latest))
    const created_ms = before?.created_ms ?? Math.min(at_ms, this.#createdAt_ms(first) || Infinity)
    this.#waiting.set(key, { latest, created_ms, hasBeenTrue })
    const wasListedOld =
      event.type === "object.seen" &&
      this.#isOfEachObject &&
      latest.objects.every((object) => at_ms - this.#createdAt_ms(object) >= starting_ms)
    const isUp = this.#deployment !== "running" && isStarting(first) === false
    return wasListedOld || (!isOverSet && (hasBeenTrue || isUp)) ? this.#start(key) : undefined
  }

  /** Returns the case if it is false. */
  #start(key: string): Case | undefined {
    const { latest } = this.#waiting.get(key)!
    this.#waiting.delete(key)
    this.#started.add(key)
    return latest.isTrue ? undefined : latest
  }

  #startedWhileFalse({ at_ms, entity, event }: Line): Case | undefined {
    if (entity === "0" && event.type === "step.began") this.#deployment = "running"
    if (entity === "0" && event.type === "step.ended") this.#deployment = "ended"
    // A list is incomplete until its last object.
    if (this.#deployment === "running" || event.type === "object.seen") return undefined
    // With a real controller, the deployment's own step does not wait. The next one does.
    const isNextStep = event.type === "step.began" || (event.type === "phase.began" && event.phase === "healed")
    const isDeployed = isNextStep && this.#deployment === "ended"
    if (isDeployed) this.#deployment = undefined
    if (this.#waiting.size === 0) return undefined
    if (!isNextStep && (!isChange(event) || at_ms < this.#polled_ms + poll_ms)) return undefined
    this.#polled_ms = at_ms

    const busy = this.#startingNamespaces()
    const hasStarted = ({ created_ms, latest: { objects } }: Waiting): boolean => {
      if (objects.some(({ metadata: { namespace } }) => (namespace ? busy.has(namespace) : busy.size > 0))) return false
      if (objects.every((object) => isStarting(object) === false) && isNextStep) return true
      return at_ms - created_ms >= (objects.some(isCustom) ? starting_ms : reported_ms)
    }
    const wasDeployed = ({ latest }: Waiting): boolean =>
      isDeployed && !(latest.objects.some(isBecomingAvailable) && this.#readsStatus(latest))
    const started = [...this.#waiting].filter(([, waiting]) => wasDeployed(waiting) || hasStarted(waiting))
    return started.flatMap(([key]) => this.#start(key) ?? [])[0]
  }

  #startingNamespaces(): ReadonlySet<string | undefined> {
    const { now } = this.#history
    const objects = [...workloads, "pods" as const].flatMap<ApiObject>((resource) => now[resource].all())
    return new Set(objects.filter(isStarting).map(({ metadata }) => metadata.namespace))
  }
}
