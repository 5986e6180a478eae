/**
 * kubelet/termination-reasons: the reason that a kubelet gives for terminating a pod is true: the pod was deleted,
 * removed from the API or the manifests, evicted, or has finished or exceeded its deadline.
 * A pod is an orphan only if the kubelet can have
 * missed it: not if its informer has observed the pod, or the manifest has existed since before the kubelet started.
 *
 * Exemption: a kubelet terminates as finished a pod that its predecessor ran and that it rejects. refusals.ts checks
 * the reason for that.
 * Source: pkg/kubelet/pod_workers.go UpdatePod, kubelet.go HandlePodCleanups, kubelet_pods.go getPhase, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { History } from "#properties/history.ts"
import { machineOf, memoryLost } from "#properties/kubelet/facts.ts"
import { Held, Told } from "#properties/kubelet/held.ts"
import { Manifests } from "#properties/kubelet/manifests.ts"
import { always, kept, needing, type Property } from "#properties/property.ts"

type Reason = Extract<Line["event"], { readonly type: "podWorker.terminating" }>["reason"]

/** The uids that each kubelet has evicted, preempted or terminated for a shutdown. Reset when the kubelet restarts. */
export class Condemned {
  static readonly hears = ["podWorker.preempted", "shortage.evicted", "shutdown.advanced", "process.started"] as const
  readonly #all = new ByActor<true>()

  hear({ actor, event }: Line): void {
    if (event.type === "podWorker.preempted") for (const uid of event.victims) this.#all.set(actor, uid, true)
    else if (event.type === "shortage.evicted") this.#all.set(actor, event.podUid, true)
    else if (event.type === "shutdown.advanced") for (const uid of event.pods) this.#all.set(actor, uid, true)
    else if (event.type === "process.started") this.#all.forget(event.process)
  }
  has(kubelet: string, uid: string): boolean {
    return this.#all.get(kubelet, uid) !== undefined
  }
}

/** How each pod's containers ended, from runtime and machine events. */
class Outcomes {
  static readonly hears = ["container.created", "container.exited", "sandbox.stopped", ...memoryLost] as const
  /** By id: its name in its pod. */
  readonly #names = new Map<string, string>()
  /** "<uid>/<name>" */
  readonly #succeeded = new Set<string>()
  readonly #failed = new Set<string>()
  /** By machine: the pods that have had a container created and whose sandbox is ready. */
  readonly #begun = new ByActor<true>()
  readonly #cutOff = new Set<string>()

  hear({ actor, entity, event }: Line): void {
    if (event.type === "container.created") {
      this.#names.set(entity, event.name)
      this.#begun.set(machineOf(actor), event.podUid, true)
    } else if (event.type === "container.exited") {
      const ends = event.exitCode === 0 ? this.#succeeded : this.#failed
      ends.add(`${event.podUid}/${this.#names.get(entity)}`)
    } else if (event.type === "sandbox.stopped") {
      if (this.#begun.take(machineOf(actor), event.podUid)) this.#cutOff.add(event.podUid)
    } else if (memoryLost.includes(event.type)) {
      for (const [uid] of this.#begun.of(entity)) this.#cutOff.add(uid)
      this.#begun.forget(entity)
    }
  }
  /** True if the restart policy lets no container run again. With Never, a pod gets no second sandbox. */
  isDone({ metadata: { uid }, spec }: Pod): boolean {
    const hasSucceeded = ({ name }: Container): boolean => this.#succeeded.has(`${uid}/${name}`)
    const hasFailed = ({ name }: Container): boolean => this.#failed.has(`${uid}/${name}`)
    if (spec.restartPolicy !== "Never") return spec.restartPolicy === "OnFailure" && spec.containers.every(hasSucceeded)
    return this.#cutOff.has(uid) || spec.containers.every((one) => hasSucceeded(one) || hasFailed(one))
      || initsOf(spec).some((one) => !isSidecar(one) && hasFailed(one))
  }
}

/** startTime comes after the pod's creation, but is truncated to seconds and read from the node's wall clock. */
const mayBePastDeadline = ({ calm, now }: History, { metadata: { uid }, spec }: Pod, at_ms: number): boolean =>
  spec.activeDeadlineSeconds !== undefined && (!calm.doClocksAgree
    || at_ms - (now.pods.first(uid)?.at_ms ?? 0) >= (spec.activeDeadlineSeconds - 1) * 1000)

const terminatesWithReason = (history: History) => {
  const { now, processes } = history
  const condemned = new Condemned()
  const manifests = new Manifests()
  const outcomes = new Outcomes()
  const held = new Held()
  const told = new Told("pods")
  const startOf = (kubelet: string): number => processes.get(kubelet)?.started ?? 0
  /** The kubelet's list may predate the binding, for example from a lagging API server (kubernetes#59848). */
  const mayBeMissed = (uid: string, kubelet: string): boolean => {
    if (manifests.get(uid) !== undefined) {
      return (manifests.keptSince(uid, startOf(kubelet))?.since ?? Infinity) > startOf(kubelet)
    }
    const shown = told.revision(kubelet)
    const bound = now.pods.versions(uid).find(({ object }) => object?.spec.nodeName === machineOf(kubelet))
    return now.pods.get(uid) === undefined || bound === undefined || (shown !== undefined && shown < bound.revision)
  }
  const reasons: Readonly<Record<Reason, (uid: string, kubelet: string, at_ms: number) => boolean>> = {
    deleted: (uid) => now.pods.known(uid)?.metadata.deletionTimestamp !== undefined,
    removed: (uid, kubelet) =>
      now.pods.get(uid) === undefined && manifests.keptSince(uid, startOf(kubelet)) === undefined,
    evicted: (uid, kubelet) => condemned.has(kubelet, uid),
    orphan: (uid, kubelet) => !held.has(kubelet, uid) && mayBeMissed(uid, kubelet),
    finished: (uid, kubelet, at_ms) => {
      const pod = now.pods.known(uid) ?? manifests.get(uid)
      return pod !== undefined
        && (!held.has(kubelet, uid) || isOver(pod) || outcomes.isDone(pod) || mayBePastDeadline(history, pod, at_ms))
    }
  }
  const parts = [condemned, manifests, outcomes, held, told]
  return (line: Line): string | number | undefined => {
    const { actor, entity, event } = line
    const said = event.type !== "podWorker.terminating" ? undefined
      : reasons[event.reason]?.(entity, actor, line.at_ms) === true ? kept
      : `${actor} terminated pod ${entity} with reason "${event.reason}", which does not apply`
    for (const part of parts) part.hear(line)
    return said
  }
}

/** Compares uids: a static pod's uid differs from that of its mirror pod. */
const patchesKnownPods = ({ now }: History) => ({ event }: Line): string | number | undefined => {
  if (event.type !== "write.requested" || event.agent !== "kubelet" || event.resource !== "pods") return undefined
  if (event.verb !== "patch" || event.uid === "") return undefined
  return now.pods.known(event.uid) === undefined
    ? `a kubelet patched ${event.key} with UID ${event.uid}, which never existed in the API`
    : kept
}

export const terminationReasons: ReadonlyArray<Property> = [
  needing(["requests", "pods"], always("kubelet.status-only-for-own-pods",
    "a kubelet posts status only for pods that exist or existed in the API", [], patchesKnownPods,
    ["write.requested"])),
  always("kubelet.termination-reason-correct", "the reason that a kubelet gives for terminating a pod is true",
    [], terminatesWithReason,
    [...new Set([...Held.hears, ...Condemned.hears, ...Manifests.hears, ...Outcomes.hears, ...Told.hears])])
]
