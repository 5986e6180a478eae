/**
 * Before any fault, a pod waits for its images no longer than necessary. Images are pulled one at
 * a time and only when a pod needs them. A pod whose images are present starts, and a terminating pod waits only for
 * a pull. A pull counts as failed only if the runtime reports the failure.
 * Source: pkg/kubelet/images/image_manager.go, puller.go serialImagePuller, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { containerNamed, containersOf } from "#model/objects/pod/roles.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { beforeAnyFault, type Deadlines, isServing } from "#properties/kubernetes/kubelet/deadlines.ts"
import { isPlain, machineOf, podUidOf, prompt_ms, syncRetry_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { Images, pullRace_ms } from "#properties/kubernetes/kubelet/images.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { WatchedPods } from "#properties/kubernetes/kubelet/watched-pods.ts"
import {
  type MonitorResult, type Property, satisfied, simulatorOnly, withTraits
} from "#properties/framework/property.ts"
import { hasRefusedContainer } from "#properties/framework/obstacles/refusals.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** Keeps the deadlines of the bound pods for which no container has been created yet. */
const waitsForImages = (history: History, deadlines: Deadlines, images: Images) => {
  const [kubelets, runs] = [history.part(Kubelets), history.part(Runs)]
  /** By pod: the latest sync that can follow the end of its image pull backoff. */
  const backOffsUntil_ms = new Map<string, number>()
  /** The pods whose image a user may have corrected, which only a retried sync finds. */
  const refused = new Set<string>()
  const waiting = new WatchedPods()
  /** A sync keeps waiting for an image that the spec no longer has, because an update cancels no pull. */
  const mayAwaitPull = ({ metadata: { uid }, spec: { nodeName = "" } }: Pod): boolean =>
    images.pulledOn(nodeName) !== undefined && history.now.pods.versions(uid).some(({ object }) =>
      object?.spec.nodeName === nodeName && !images.areReadyFor(object, history.at_ms))
  const check = (pod: Pod, backOffUntil_ms: number): void => {
    const { at_ms } = history
    const { metadata: { deletionTimestamp, finalizers = [], uid }, spec: { containers, nodeName = "" } } = pod
    if (!isServing(history, nodeName)) return deadlines.close(uid, "run", "remove")
    if (deletionTimestamp !== undefined) {
      deadlines.close(uid, "run")
      return finalizers.length > 0 || mayAwaitPull(pod) ? deadlines.close(uid, "remove")
        : deadlines.open(pod, "remove", "is terminating without containers but is not removed")
    }
    // Other properties cover the other reasons to wait. A pod can get an ephemeral container after its deadline began.
    if (!isPlain(pod)) return deadlines.close(uid, "run")
    if (hasRefusedContainer(pod.spec)) {
      refused.add(uid)
      return deadlines.close(uid, "run")
    }
    const needingPull = containers.filter(({ image, imagePullPolicy }) =>
      imagePullPolicy === "Always" || !images.has(nodeName, image, at_ms))
    const isNever = ({ imagePullPolicy }: Container): boolean => imagePullPolicy === "Never"
    const mustWait = at_ms < backOffUntil_ms || needingPull.some(isNever)
    if (mayAwaitPull(pod) || (needingPull.length > 0 && mustWait)) return deadlines.close(uid, "run")
    // With imagePullPolicy Never, only a retried sync finds the image.
    const needsRetry = containers.some(isNever) || refused.has(uid)
    deadlines.open(pod, "run", needingPull.length > 0 ? "waits for an image that is not being pulled"
      : "has its images but has not started", needsRetry ? at_ms + syncRetry_ms : at_ms)
  }
  return (line: Line): void => {
    const { at_ms, entity, event } = line
    const changed = committed(line, "pods")?.object
    if (changed?.spec.nodeName !== undefined && !isCritical(changed)) waiting.add(entity, changed.spec.nodeName)
    if (event.type === "containerStatus.pullFailed") {
      waiting.add(podUidOf(entity), machineOf(line.actor))
      backOffsUntil_ms.set(podUidOf(entity), at_ms + event.delay_ms + syncRetry_ms)
    }
    for (const uid of waiting.at(line)) {
      const pod = history.now.pods.get(uid)
      if (pod === undefined || isOver(pod) || isCritical(pod) || runs.ofPod(uid).length > 0
        || kubelets.worker(pod.spec.nodeName!, uid)?.rejected !== undefined) {
        waiting.delete(uid)
        refused.delete(uid)
        backOffsUntil_ms.delete(uid)
        deadlines.close(uid, "run", "remove")
      } else check(pod, backOffsUntil_ms.get(uid) ?? 0)
    }
  }
}

interface Demand {
  readonly pod: Pod
  readonly isAlways: boolean
  /** A kubelet observes a pod's removal with a delay, and that cancels no queued pull (puller.go). */
  readonly until_ms: number
}
/** The images needed on each machine by the pods bound to it and the static pods that its kubelet has workers for. */
class Demands {
  static readonly hears = ["pods.", "podWorker.started", "podWorker.forgotten"] as const
  readonly #manifests: Manifests
  readonly #waits: Waits
  /** By machine and image, and by pod. */
  readonly #all = new ByActor<Demand>()

  constructor(history: History) {
    this.#manifests = history.part(Manifests)
    this.#waits = history.part(Waits)
  }
  onEvent(line: Line): void {
    const { at_ms, entity, event } = line
    const change = committed(line, "pods")
    const isWorker = event.type === "podWorker.started" || event.type === "podWorker.forgotten"
    const pod = isWorker ? this.#manifests.get(entity) : change?.object
    if (pod?.spec.nodeName === undefined) return
    const isGone = event.type === "object.deleted" || event.type === "podWorker.forgotten"
    // The update may have changed an image.
    if (change?.type === "object.updated" && change.previous.spec !== pod.spec) {
      this.#set(change.previous, at_ms + prompt_ms)
    }
    this.#set(pod, isGone ? at_ms + prompt_ms : Infinity)
  }
  #set(pod: Pod, until_ms: number): void {
    const { metadata: { uid }, spec } = pod
    for (const { image, imagePullPolicy, name } of containersOf(spec)) {
      this.#all.set(`${spec.nodeName} ${image}`, `${uid}/${name}`,
        { pod, isAlways: imagePullPolicy === "Always", until_ms })
    }
  }
  /** The demands for a pull that may have been queued since `queued_ms`. */
  of(machine: string, image: string, queued_ms: number): ReadonlyArray<Demand> {
    const key = `${machine} ${image}`
    for (const [container, { pod, until_ms }] of [...this.#all.of(key)]) {
      if (until_ms >= queued_ms) continue
      // A sync goes on with the spec with which it began, after any hook or stop.
      const ofSync = this.#waits.beforeTermination(pod).filter(({ kind }) => kind !== "pull")
      if (endOf_ms(ofSync) + prompt_ms < queued_ms) this.#all.take(key, container)
    }
    return Array.from(this.#all.of(key), ([, demand]) => demand)
  }
}

const pullsInTurn = (history: History, deadlines: Deadlines) => {
  const images = new Images()
  const waits = waitsForImages(history, deadlines, images)
  const demands = new Demands(history)
  /** By pod and image: when the backoff ends. Containers of a pod that use the same image share it. */
  const backOffs = new ByActor<number>()
  /** By machine and image: failed pulls that the kubelet has not reported yet. */
  const failed = new Set<string>()
  /** By machine and image: the number of pulls minus the containers created with imagePullPolicy Always. */
  const spare = new Map<string, number>()
  /** By machine: when its last pull ended, and since when one pull has followed another without a pause. */
  const [lastEnded_ms, busySince_ms] = [new Map<string, number>(), new Map<string, number>()]
  const checkPull = (line: Line): string | undefined => {
    const { actor, at_ms, entity, event } = line
    const machine = machineOf(actor)
    demands.onEvent(line)
    if (event.type === "image.pulled" || event.type === "image.pullFailed") lastEnded_ms.set(machine, at_ms)
    if (event.type === "image.pullBegan") {
      const other = images.pulledOn(machine)
      if (other !== undefined) return `${machine} began pulling ${entity} while it was still pulling ${other}`
      const ended_ms = lastEnded_ms.get(machine)
      if (ended_ms === undefined || at_ms - ended_ms > pullRace_ms) busySince_ms.set(machine, at_ms)
      const all = demands.of(machine, entity, busySince_ms.get(machine) ?? at_ms)
      if (images.has(machine, entity, at_ms) && !all.some(({ isAlways }) => isAlways)) {
        return `${machine} pulled ${entity} although it is already present and no pod has imagePullPolicy Always`
      }
      return all.length > 0 ? undefined : `${machine} pulled ${entity} although no pod needs it`
    }
    if (event.type === "image.pullFailed") failed.add(`${machine} ${entity}`)
    if (event.type === "containerStatus.pullFailed") {
      const until_ms = backOffs.get(podUidOf(entity), event.image) ?? 0
      backOffs.set(podUidOf(entity), event.image, at_ms + event.delay_ms)
      if (!failed.delete(`${machine} ${event.image}`)) {
        return `${actor} reported a failed pull of ${event.image} but its runtime reported none`
      }
      return at_ms >= until_ms ? undefined
        : `image ${event.image} was pulled for ${entity} at ${at_ms} ms, before its backoff ended at ${until_ms} ms`
    }
    if (event.type === "image.pulled") spare.set(`${machine} ${entity}`, (spare.get(`${machine} ${entity}`) ?? 0) + 1)
    if (event.type !== "container.created") return undefined
    const pod = history.now.pods.known(event.podUid)
    if (pod === undefined || containerNamed(pod.spec, event.name)?.imagePullPolicy !== "Always") return undefined
    const sparePulls = (spare.get(`${machine} ${event.image}`) ?? 0) - 1
    spare.set(`${machine} ${event.image}`, sparePulls)
    return sparePulls >= 0 ? undefined
      : `pod ${event.pod} runs ${event.image} without a new pull, despite imagePullPolicy Always`
  }
  return (line: Line): MonitorResult => {
    const wrong = checkPull(line)
    images.onEvent(line)
    waits(line)
    return wrong ?? (line.event.type === "image.pullBegan" ? satisfied : undefined)
  }
}

export const imageWaits: ReadonlyArray<Property> = [
  simulatorOnly(withTraits(beforeAnyFault("kubelet.image-pulled-promptly",
    "before any fault, a kubelet pulls the images that a pod needs promptly, one at a time and with backoff",
    [56], pullsInTurn, ["kubelet.synced", "podWorker.rejected", "container.created", "containerStatus.pullFailed",
      ...Demands.hears, ...Images.hears]), {
        trust: { unchecked: "that a request or watch failed, which delays all its obligations by a backoff: the "
          + "failure is compared with the server's events, but nothing shows which requests were needed, so it "
          + "could provoke two minutes of failures; that it has its pod list: its informer must have listed them, "
          + "and it must have reported that by quiescence; that it rejected the pod: the reason must be true; that "
          + "a pull failed: its runtime must have reported that, and its chart bounds the wait" }
      }))
]
