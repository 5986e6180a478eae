/**
 * kubelet/starts: before any fault, a pod's next container starts as soon as the previous init container is done, and a
 * container that exited restarts or is promptly reported as waiting. A container that was stopped for a failed probe
 * restarts regardless of its exit code.
 *
 * Checks only pods without hooks whose images are present. Stopping a container for a probe blocks the rest of its pod,
 * so pods with liveness or startup probes are checked only if they have a single container.
 * Source: computePodActions and doBackOff in pkg/kubelet/kuberuntime/kuberuntime_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { containersOf, initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { isActive } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/history.ts"
import { statusesOf } from "#properties/kubelet/facts.ts"
import { Dues, isPlain } from "#properties/kubelet/promptness.ts"
import { always, kept, type Property } from "#properties/property.ts"
import { Images } from "#properties/kubelet/images.ts"

type EventOf<Type extends Line["event"]["type"]> = Extract<Line["event"], { readonly type: Type }>
interface Run {
  readonly name: string
  readonly attempt: number
}

/** The kinds of deadline, by container name. */
const restart = (name: string): string => `restart ${name}`
const next = (name: string): string => `next ${name}`
const restartOrWait = (name: string): string => `goes on ${name}`

class Starts {
  /** Lease renewals are frequent, so they serve to advance the time. */
  static readonly hears = ["container.started", "container.stopping", "container.exited", "probe.failed",
    ...Images.hears, "podWorker.terminating", "pods.", "leases."] as const
  readonly #now: History["now"]
  readonly #dues = new Dues()
  readonly #runs = new Map<string, Run>()
  /** "<pod's uid>/<name>" of those that have run. */
  readonly #begun = new Set<string>()
  /** Containers that failed a probe, and those of them that have since got SIGTERM. */
  readonly #condemned = new Set<string>()
  readonly #stopped = new Set<string>()
  readonly #images = new Images()
  /** Pods that their kubelets are terminating. */
  readonly #ending = new Set<string>()

  constructor({ now }: History) {
    this.#now = now
  }

  hear(line: Line): string | number | undefined {
    const late = this.#dues.late(line)
    if (late !== undefined) return late
    this.#images.hear(line)
    const { at_ms, entity, event } = line
    switch (event.type) {
      case "probe.failed": return line.state === "condemned" ? void this.#condemned.add(event.id) : undefined
      case "container.stopping": return this.#condemned.has(entity) ? void this.#stopped.add(entity) : undefined
      case "podWorker.terminating": return this.#ends(entity, event)
      case "container.exited": return this.#exited(entity, event, at_ms)
      case "container.started": {
        const { attempt, name, podUid } = event
        this.#runs.set(entity, { name, attempt })
        this.#begun.add(`${podUid}/${name}`)
        this.#dues.pay(podUid, restart(name), next(name), restartOrWait(name))
        this.#hasDone(podUid, name, isSidecar, at_ms)
        return kept
      }
      default: {
        const pod = committed(line, "pods")?.object
        return pod && this.#podChanged(pod)
      }
    }
  }

  #podChanged(pod: Pod): undefined {
    const { metadata: { uid }, spec } = pod
    const isOver = !isActive(pod) || this.#now.pods.get(uid) === undefined
    for (const { name } of containersOf(spec)) {
      const doesWait = statusesOf(pod).some((one) => one.name === name && one.state.waiting !== undefined)
      if (isOver) this.#dues.pay(uid, next(name))
      if (isOver || doesWait) this.#dues.pay(uid, restartOrWait(name))
      if (pod.metadata.deletionTimestamp !== undefined) this.#dues.pay(uid, restart(name))
    }
  }

  #ends(uid: string, { reason }: EventOf<"podWorker.terminating">): undefined {
    this.#ending.add(uid)
    const pod = this.#now.pods.known(uid)
    for (const { name } of pod === undefined ? [] : containersOf(pod.spec)) {
      this.#dues.pay(uid, next(name), restartOrWait(name))
      // If the kubelet alone considers the pod finished, it should have restarted the container.
      if (reason !== "finished" || !isActive(pod!) || pod!.spec.activeDeadlineSeconds !== undefined) {
        this.#dues.pay(uid, restart(name))
      }
    }
  }

  #exited(id: string, { exitCode, podUid }: EventOf<"container.exited">, at_ms: number): undefined {
    const run = this.#runs.get(id)
    const pod = this.#checked(podUid, at_ms)
    if (run === undefined || pod === undefined) return
    if (exitCode === 0) this.#hasDone(podUid, run.name, (one) => !isSidecar(one), at_ms)
    const { containers, restartPolicy } = pod.spec
    if (!isPlain(pod) || (containers.length > 1 && containers.some(isProbed))) return
    if (restartPolicy === "Always" || (restartPolicy === "OnFailure" && exitCode !== 0)) {
      this.#dues.owe(pod, restartOrWait(run.name), `has neither restarted ${run.name} nor reported a wait`, at_ms)
    }
    // The first restart has no backoff.
    if (restartPolicy !== "Never" && run.attempt === 0 && this.#stopped.has(id)) {
      this.#dues.owe(pod, restart(run.name), `has not restarted ${run.name} after its failed probe`, at_ms)
    }
  }

  /** If the container is an init container of that kind, the next container is now due to start. */
  #hasDone(uid: string, name: string, isOfKind: (one: Container) => boolean, at_ms: number): void {
    const pod = this.#checked(uid, at_ms)
    if (pod === undefined || containersOf(pod.spec).some(isProbed)) return
    const inits = initsOf(pod.spec)
    const at = inits.findIndex((one) => one.name === name && isOfKind(one))
    const after = [...inits, ...pod.spec.containers][at + 1]!.name
    if (at < 0 || this.#begun.has(`${uid}/${after}`)) return
    this.#dues.owe(pod, next(after), `has not started its next container ${after}`, at_ms)
  }

  /** The pod, if it is active and only its programs take time. */
  #checked(uid: string, at_ms: number): Pod | undefined {
    const pod = this.#now.pods.get(uid)
    if (pod === undefined || !isActive(pod) || this.#ending.has(uid)) return undefined
    const { ephemeralContainers = [], nodeName = "", volumes = [] } = pod.spec
    const isReady = ephemeralContainers.length === 0 && volumes.every(({ projected }) => projected !== undefined)
      && containersOf(pod.spec).every(({ image, imagePullPolicy, lifecycle }) => lifecycle === undefined
        && imagePullPolicy !== "Always" && this.#images.has(nodeName, image, at_ms))
    return isReady ? pod : undefined
  }
}
const isProbed = ({ livenessProbe, startupProbe }: Container): boolean =>
  livenessProbe !== undefined || startupProbe !== undefined

export const starts: ReadonlyArray<Property> = [
  always("kubelet.container-started-promptly",
    "before any fault, a container starts as soon as it is due, or is reported as waiting", [], (history) => {
      const all = new Starts(history)
      /** False in runs with a cloud provider, which can delete machines along with their pods. */
      let isLasting = true
      return (line) => {
        if (line.event.type === "run.started") isLasting = line.event.cloud === undefined
        return isLasting && history.calm.isUntouched ? all.hear(line) : undefined
      }
    }, ["run.started", ...Starts.hears, ...Dues.hears])
]
