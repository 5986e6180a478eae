/**
 * Decides from when an `always` expectation applies: once it is true, or else once its objects have had time to start.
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
}

const setKey = ""

export class StartUp {
  readonly #expression: Expression
  readonly #history: History
  /** True if the expression is about one object, or is true of the empty set. No further object can then mend it. */
  readonly #isOfEachObject: boolean
  /** The objects, or the set, of which the expression has never been true. By uid, or `setKey`. */
  readonly #waiting = new Map<string, Waiting>()
  readonly #started = new Set<string>()
  #deployment: "running" | "ended" | undefined
  #polled_ms = -Infinity

  constructor(expression: Expression, history: History, isFalseOfEmptySet: boolean) {
    this.#expression = expression
    this.#history = history
    this.#isOfEachObject = !isFalseOfEmptySet
  }

  /** `changed` is the case that the event has changed. Returns a case that violates the expectation now. */
  onEvent(line: Line, changed: Case | undefined): Case | undefined {
    const replaced = this.#replacedWhileFalse(line) ?? (changed && this.#corrected(line, changed))
    if (line.event.type === "object.deleted") {
      this.#waiting.delete(line.entity)
      this.#started.delete(line.entity)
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
    if (waiting === undefined) return undefined
    const { created_ms, latest } = waiting
    const replaced = latest.objects.find(({ metadata }) => metadata.uid === uid)
    if (replaced === undefined) return undefined
    const isOld = this.#deployment !== "running" && line.at_ms - created_ms >= starting_ms
    return isOld || (this.#isOfEachObject && (hasRunToEnd(replaced) || !this.#readsStatus(latest))) ? latest : undefined
  }

  /** The expression was not waiting for a start if a user's edit makes it true. */
  #corrected(line: Line, { isTrue }: Case): Case | undefined {
    const isEdit = line.event.type === "object.updated" && isByKubectl(line) && this.#deployment !== "running"
    return isTrue && isEdit ? this.#waiting.get(this.#expression.isOverSet ? setKey : line.entity)?.latest : undefined
  }

  #falsified(latest: Case, { at_ms, event }: Line): Case | undefined {
    const { isOverSet } = this.#expression
    const [first] = latest.objects
    const key = isOverSet ? setKey : first!.metadata.uid
    if (latest.wasEverTrue || this.#started.has(key)) return this.#start(key, latest)
    if (first === undefined) return void this.#waiting.delete(key)

    const created_ms = this.#waiting.get(key)?.created_ms ?? Math.min(at_ms, this.#createdAt_ms(first) || Infinity)
    this.#waiting.set(key, { latest, created_ms })
    const wasListedOld =
      event.type === "object.seen" &&
      latest.objects.every((object) => at_ms - this.#createdAt_ms(object) >= starting_ms)
    const isUp = !isOverSet && this.#deployment !== "running" && isStarting(first) === false
    return wasListedOld || isUp ? this.#start(key, latest) : undefined
  }

  /** Returns the case if it is false. */
  #start(key: string, latest: Case): Case | undefined {
    this.#waiting.delete(key)
    this.#started.add(key)
    return latest.isTrue ? undefined : latest
  }

  #startedWhileFalse({ at_ms, entity, event }: Line): Case | undefined {
    if (entity === "0" && event.type === "step.began") this.#deployment = "running"
    if (entity === "0" && event.type === "step.ended") this.#deployment = "ended"
    // The workloads of a namespace may be listed after the selected objects.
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
    return started.map(([key, { latest }]) => this.#start(key, latest))[0]
  }

  #startingNamespaces(): ReadonlySet<string | undefined> {
    const { now } = this.#history
    const objects = [...workloads, "pods" as const].flatMap<ApiObject>((resource) => now[resource].all())
    return new Set(objects.filter(isStarting).map(({ metadata }) => metadata.namespace))
  }
}
