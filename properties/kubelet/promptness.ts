/**
 * kubelet/promptness: before any fault, a kubelet acts without delay. An action that needs a retry, or is noticed only
 * by a periodic sync, comes about 10 s later and misses the deadline.
 *
 * Checks only pods with nothing to wait for: no init containers, hooks or volumes of their own, and images that are
 * present. container-runtime.ts checks their backoffs.
 * Source: syncLoop, SyncPod, SyncTerminatingPod in pkg/kubelet/kubelet.go; status/status_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { syncErrorBackOff_ms, syncErrorJitter } from "#model/limits/kubelet.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { isActive, isOver } from "#model/pod/phase.ts"
import { readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { machineOf } from "#properties/kubelet/facts.ts"
import { isJudged, Programs, unwell } from "#properties/kubelet/programs.ts"
import { always, kept, type Property } from "#properties/property.ts"
import { Images } from "#properties/kubelet/images.ts"

/** A few sequential requests and as many disk syncs. Shorter than any backoff. */
export const prompt_ms = 5_000 // ASSUMED
/** The longest back-off of a kubelet's sync, and of its status manager. */
const retried_ms = syncErrorBackOff_ms * (1 + syncErrorJitter)

/** True if only the pod's programs take time. An ephemeral container that waits for its image blocks the others. */
export const isPlain = ({ spec: { containers, ephemeralContainers = [], initContainers = [], volumes = [] } }: Pod
): boolean => initContainers.length === 0 && ephemeralContainers.length === 0
  && containers.every(({ lifecycle }) => lifecycle === undefined)
  && volumes.every(({ projected }) => projected !== undefined)
const isProbed = ({ livenessProbe, startupProbe }: Container): boolean =>
  livenessProbe !== undefined || startupProbe !== undefined

/** The images on each machine, and the kubelets that have synced. */
class Ready {
  readonly #images = new Images()
  readonly #synced = new Set<string>()

  hear(line: Line): void {
    const { actor, event } = line
    this.#images.hear(line)
    if (event.type === "kubelet.synced") this.#synced.add(machineOf(actor))
  }
  isFor({ spec: { containers, nodeName = "" } }: Pod, at_ms: number): boolean {
    return this.#synced.has(nodeName) && containers.every(({ image, imagePullPolicy }) =>
      imagePullPolicy !== "Always" && this.#images.has(nodeName, image, at_ms))
  }
}

interface Due {
  readonly uid: string
  readonly kubelet: string
  readonly what: string
  readonly since_ms: number
  readonly allowed_ms: number
}
/** A kubelet sends the requests for its pods one at a time. */
const request_ms = 150 // ASSUMED
/** Repeated failures in a fault-free run are the kubelet's own error, so the extension is bounded. */
const extension_ms_max = 8 * retried_ms // ASSUMED
const kinds = ["start", "stop", "go", "ready", "end"] as const
/**
 * Deadlines for kubelet actions, by pod and kind. A rejected request, such as a write conflict, is retried later and
 * extends that kubelet's deadlines, up to a limit.
 */
export class Dues {
  static readonly hears = ["request.answered", "request.postponed", "request.outcomeUnknown", "request.unreached",
    "reflector.failed", "reflector.expired", "reflector.watchEnded"] as const
  readonly #open = new Map<string, Due>()
  /** By kubelet: until when it may be waiting to retry. */
  readonly #retry_ms = new Map<string, number>()

  owe({ metadata: { uid }, spec: { nodeName } }: Pod, kind: string, what: string, since_ms: number): void {
    const key = `${kind} ${uid}`
    const allowed_ms = prompt_ms + request_ms * this.#open.size
    if (!this.#open.has(key)) this.#open.set(key, { uid, kubelet: `kubelet/${nodeName}`, what, since_ms, allowed_ms })
  }
  pay(uid: string, ...kinds: ReadonlyArray<string>): void {
    for (const kind of kinds) this.#open.delete(`${kind} ${uid}`)
  }
  /** Call first for each event. Returns the message for a missed deadline, if any. */
  late({ actor, at_ms, event }: Line): string | undefined {
    const isRejected = event.type === "request.answered" ? event.code >= 400 && event.code !== 404
      : (Dues.hears as ReadonlyArray<string>).includes(event.type)
    if (isRejected && actor.startsWith("kubelet/")) this.#retry_ms.set(actor, at_ms + retried_ms)
    for (const { allowed_ms, kubelet, since_ms, uid, what } of this.#open.values()) {
      const retry_ms = Math.min(this.#retry_ms.get(kubelet) ?? 0, since_ms + extension_ms_max)
      if (at_ms - Math.max(since_ms, retry_ms) > allowed_ms) {
        return `pod ${uid} ${what} at ${at_ms} ms (since ${since_ms} ms; ${kubelet} is allowed ${allowed_ms} ms)`
      }
    }
    return undefined
  }
}

class Promptness {
  readonly #history: History
  readonly #programs: Programs
  readonly #ready = new Ready()
  readonly #dues = new Dues()
  /** Pods with a started container. The API may receive that status after other components' writes. */
  readonly #begun = new Set<string>()
  /** Pods with a container that got SIGTERM. */
  readonly #signalled = new Set<string>()
  /** By pod: the exit code of each container. */
  readonly #ends = new Map<string, Map<string, number>>()

  constructor(history: History) {
    this.#history = history
    this.#programs = history.part(Programs)
  }

  hear(line: Line): string | undefined {
    const { at_ms, entity, event } = line
    const late = this.#dues.late(line)
    if (late !== undefined) return late
    this.#ready.hear(line)
    const change = committed(line, "pods")
    if (change !== undefined) this.#changed(change.object, entity, change.type === "object.deleted", at_ms)
    else if (event.type === "podWorker.rejected") this.#dues.pay(entity, "start")
    else if (event.type === "container.started") {
      this.#begun.add(event.podUid)
      // A container of a terminating pod may have restarted at the same moment.
      this.#dues.pay(event.podUid, "start", "go", "end")
      this.#started(line, event.podUid, event.name)
    } else if (event.type === "container.stopping") {
      this.#signalled.add(event.podUid)
      // A stopping container accepts no new connections.
      this.#dues.pay(event.podUid, "stop", "ready")
    } else if (event.type === "container.exited") this.#exited(entity, event, at_ms)
    return undefined
  }

  #changed(pod: Pod, uid: string, isGone: boolean, at_ms: number): void {
    const { containers, now } = this.#history
    if (!isPlain(pod)) return this.#dues.pay(uid, ...kinds)
    const isGoing = isGone || pod.metadata.deletionTimestamp !== undefined
    const node = now.nodes.named(pod.spec.nodeName ?? "")
    // Also one that is deleted once more, and now waits for what it owns.
    if (isGone || (pod.metadata.finalizers ?? []).length > 0) this.#dues.pay(uid, "go")
    if (isGoing || isOver(pod)) this.#dues.pay(uid, "start", "ready", "end")
    if (pod.status.containerStatuses?.some(({ ready }) => ready) === true) this.#dues.pay(uid, "ready")
    const mustStop = isGoing && containers.ofUid(uid).length > 0 && !this.#signalled.has(uid)
    if (mustStop && !pod.spec.containers.some(isProbed)) {
      this.#dues.owe(pod, "stop", "is terminating but has not got SIGTERM", at_ms)
    }
    const isNew = !this.#begun.has(uid) && pod.status.containerStatuses === undefined && !isOver(pod) && !isGoing
    if (isNew && !isCritical(pod) && node !== undefined && readyOf(node) === "True" && this.#ready.isFor(pod, at_ms)) {
      this.#dues.owe(pod, "start", "can start but has not started", at_ms)
    }
  }

  /** The first readiness probe runs at once. */
  #started({ at_ms, entity }: Line, uid: string, name: string): void {
    const pod = this.#history.now.pods.get(uid)
    const run = this.#programs.of(entity)
    const [only, ...others] = pod?.spec.containers ?? []
    if (pod === undefined || run === undefined || only?.name !== name || others.length > 0 || !isActive(pod)) return
    const { readinessProbe: spec } = only
    if (!isPlain(pod) || isProbed(only) || spec === undefined || !isJudged(run.program, only, spec)) return
    const isWell = unwell(run.program, spec).length === 0 && (run.program.answer_ms ?? 0) < 1_000
    if (isWell && (spec.successThreshold ?? 1) === 1 && (spec.initialDelaySeconds ?? 0) === 0) {
      this.#dues.owe(pod, "ready", "passes its readiness probe but is not ready", at_ms)
    }
  }

  #exited(id: string, { exitCode, podUid: uid }: { readonly exitCode: number; readonly podUid: string }, at_ms: number
  ): void {
    const { containers, now } = this.#history
    const ends = this.#ends.get(uid) ?? new Map<string, number>()
    this.#ends.set(uid, ends.set(this.#programs.of(id)?.name ?? "", exitCode))
    if (containers.ofUid(uid).length > 0) return
    this.#dues.pay(uid, "stop", "ready")
    const pod = now.pods.get(uid)
    if (pod === undefined || !isPlain(pod)) return
    if (pod.metadata.deletionTimestamp !== undefined) {
      const isHeld = (pod.metadata.finalizers ?? []).length > 0
      if (!isHeld) this.#dues.owe(pod, "go", "has stopped but is not removed", at_ms)
      return
    }
    const { containers: all, restartPolicy } = pod.spec
    // A container that was stopped for a failed probe restarts regardless of its exit code.
    const isDone = all.every(({ name }) => ends.has(name) && (restartPolicy === "Never"
      || (restartPolicy === "OnFailure" && ends.get(name) === 0 && !all.some(isProbed))))
    if (isDone && !isOver(pod)) this.#dues.owe(pod, "end", "has finished but has no terminal phase", at_ms)
  }
}

export const promptness: ReadonlyArray<Property> = [
  always("kubelet.pod-handled-promptly", "before any fault, a kubelet starts, stops and reports a pod promptly",
    [], (history) => {
      const prompt = new Promptness(history)
      /** False in runs with a cloud provider, which can delete machines along with their pods. */
      let isLasting = true
      return (line) => {
        if (line.event.type === "run.started") isLasting = line.event.cloud === undefined
        if (!isLasting || !history.calm.isUntouched) return undefined
        return prompt.hear(line) ?? (line.event.type === "container.started" ? kept : undefined)
      }
    }, ["run.started", "pods.", "container.", "podWorker.rejected", "kubelet.synced", "image.", "leases.",
      ...Dues.hears])
]
