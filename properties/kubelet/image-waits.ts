/**
 * kubelet/image-waits: before any fault, a pod waits for its images no longer than necessary. Images are pulled one at
 * a time and only when a pod needs them. A pod whose images are present starts, and a terminating pod does not wait for
 * a pull. A pull counts as failed only if the runtime reports the failure.
 * Source: pkg/kubelet/images/image_manager.go, puller.go serialImagePuller, v1.36.
 */
import type { Line } from "#model/events.ts"
import { syncErrorBackOff_ms, syncErrorJitter } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containerNamed, containersOf } from "#model/objects/pod/roles.ts"
import { isCritical } from "#model/objects/pod/static.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed, type History } from "#properties/history.ts"
import { machineOf } from "#properties/kubelet/facts.ts"
import { Manifests } from "#properties/kubelet/manifests.ts"
import { Dues, isPlain, prompt_ms } from "#properties/kubelet/promptness.ts"
import { always, kept, ours, type Property } from "#properties/property.ts"
import { Images } from "#properties/kubelet/images.ts"

/** After an image error, the kubelet checks for the image and for the end of its backoff on each retried sync. */
const resync_ms = syncErrorBackOff_ms * (1 + syncErrorJitter)

/** Bound pods for which no container has been created yet. */
class Waiting {
  readonly #history: History
  readonly #images: Images
  readonly #dues = new Dues()
  readonly #synced = new Set<string>()
  readonly #all = new Set<string>()
  readonly #done = new Set<string>()
  /** By pod: the latest sync that can follow the end of its image pull backoff. */
  readonly #backsOffUntil_ms = new Map<string, number>()
  /** By pod and image. */
  readonly #pullsAgain_ms = new Map<string, number>()

  constructor(history: History, images: Images) {
    this.#history = history
    this.#images = images
  }

  hear(line: Line): string | undefined {
    const { actor, at_ms, entity, event } = line
    const late = this.#dues.late(line) ?? this.#tooEarly(line)
    if (late !== undefined) return late
    const pod = committed(line, "pods")?.object
    if (pod !== undefined && pod.spec.nodeName !== undefined && !isCritical(pod)) this.#all.add(entity)
    else if (event.type === "kubelet.synced") this.#synced.add(machineOf(actor))
    else if (event.type === "podWorker.rejected") this.#forget(entity)
    else if (event.type === "container.created") this.#forget(event.podUid)
    else if (event.type === "containerStatus.pullFailed") {
      this.#backsOffUntil_ms.set(entity.slice(0, entity.indexOf("/")), at_ms + event.delay_ms + resync_ms)
    }
    for (const uid of this.#all) {
      const one = this.#history.now.pods.get(uid)
      if (one === undefined || isOver(one) || this.#done.has(uid)) this.#forget(uid)
      else this.#check(one, at_ms)
    }
    return undefined
  }
  /** Containers of a pod that use the same image share its backoff. */
  #tooEarly({ at_ms, entity, event }: Line): string | undefined {
    if (event.type !== "containerStatus.pullFailed") return undefined
    const key = `${entity.slice(0, entity.indexOf("/"))} ${event.image}`
    const until_ms = this.#pullsAgain_ms.get(key) ?? 0
    this.#pullsAgain_ms.set(key, at_ms + event.delay_ms)
    return at_ms >= until_ms ? undefined
      : `image ${event.image} was pulled for ${entity} at ${at_ms} ms, before its backoff ended at ${until_ms} ms`
  }
  #forget(uid: string): void {
    this.#done.add(uid)
    this.#all.delete(uid)
    this.#dues.pay(uid, "run", "go")
  }

  #check(pod: Pod, at_ms: number): void {
    const { metadata: { deletionTimestamp, finalizers = [], uid }, spec: { containers, nodeName = "" } } = pod
    const node = this.#history.now.nodes.named(nodeName)
    if (node === undefined || readyOf(node) !== "True" || !this.#synced.has(nodeName)) {
      return this.#dues.pay(uid, "run", "go")
    }
    if (deletionTimestamp !== undefined) {
      this.#dues.pay(uid, "run")
      return finalizers.length > 0 ? this.#dues.pay(uid, "go")
        : this.#dues.owe(pod, "go", "is terminating without containers but is not removed", at_ms)
    }
    // Other properties cover the other reasons to wait.
    if (!isPlain(pod)) return
    const wanted = containers.filter(({ image, imagePullPolicy }) =>
      imagePullPolicy === "Always" || !this.#images.has(nodeName, image, at_ms))
    const isHeld = wanted.length > 0 && (this.#images.pulledOn(nodeName) !== undefined
      || at_ms < (this.#backsOffUntil_ms.get(uid) ?? 0) || wanted.some((one) => one.imagePullPolicy === "Never"))
    if (isHeld) return this.#dues.pay(uid, "run")
    const since_ms = containers.some((one) => one.imagePullPolicy === "Never") ? at_ms + resync_ms : at_ms
    this.#dues.owe(pod, "run", wanted.length > 0 ? "waits for an image that is not being pulled"
      : "has its images but has not started", since_ms)
  }
}

interface Demand {
  readonly isAlways: boolean
  /** A kubelet observes a pod's removal with a delay. */
  readonly until_ms: number
}
/** The images needed on each machine by the pods bound to it and the static pods that its kubelet has workers for. */
class Demands {
  static readonly hears = ["pods.", "podWorker.started", "podWorker.forgotten", ...Manifests.hears] as const
  readonly #manifests = new Manifests()
  /** By machine and image, and by pod. */
  readonly #all = new ByActor<Demand>()

  hear(line: Line): void {
    const { at_ms, entity, event } = line
    this.#manifests.hear(line)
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
  #set({ metadata: { uid }, spec }: Pod, until_ms: number): void {
    for (const { image, imagePullPolicy, name } of containersOf(spec)) {
      this.#all.set(`${spec.nodeName} ${image}`, `${uid}/${name}`, { isAlways: imagePullPolicy === "Always", until_ms })
    }
  }
  of(machine: string, image: string, at_ms: number): ReadonlyArray<Demand> {
    const key = `${machine} ${image}`
    for (const [container, { until_ms }] of [...this.#all.of(key)]) if (until_ms < at_ms) this.#all.take(key, container)
    return Array.from(this.#all.of(key), ([, demand]) => demand)
  }
}

const pullsInTurn = (history: History) => {
  const { calm, now } = history
  const images = new Images()
  const waiting = new Waiting(history, images)
  const demands = new Demands()
  /** By machine and image: failed pulls that the kubelet has not reported yet. */
  const failed = new Set<string>()
  /** By machine and image: the number of pulls minus the containers created with imagePullPolicy Always. */
  const spare = new Map<string, number>()
  /** False in runs with a cloud provider, which can delete machines along with their pods. */
  let isLasting = true
  const wrongWith = (line: Line): string | undefined => {
    const { actor, at_ms, entity, event } = line
    const machine = machineOf(actor)
    demands.hear(line)
    if (event.type === "image.pullBegan") {
      const other = images.pulledOn(machine)
      if (other !== undefined) return `${machine} began pulling ${entity} while it was still pulling ${other}`
      const all = demands.of(machine, entity, at_ms)
      if (images.has(machine, entity, at_ms) && !all.some(({ isAlways }) => isAlways)) {
        return `${machine} pulled ${entity} although it is already present and no pod has imagePullPolicy Always`
      }
      return all.length > 0 ? undefined : `${machine} pulled ${entity} although no pod needs it`
    }
    if (event.type === "image.pullFailed") failed.add(`${machine} ${entity}`)
    if (event.type === "containerStatus.pullFailed" && !failed.delete(`${machine} ${event.image}`)) {
      return `${actor} reported a failed pull of ${event.image} but its runtime reported none`
    }
    if (event.type === "image.pulled") spare.set(`${machine} ${entity}`, (spare.get(`${machine} ${entity}`) ?? 0) + 1)
    if (event.type !== "container.created") return undefined
    const pod = now.pods.known(event.podUid)
    if (pod === undefined || containerNamed(pod.spec, event.name)?.imagePullPolicy !== "Always") return undefined
    const left = (spare.get(`${machine} ${event.image}`) ?? 0) - 1
    spare.set(`${machine} ${event.image}`, left)
    return left >= 0 ? undefined
      : `pod ${event.pod} runs ${event.image} without a new pull, despite imagePullPolicy Always`
  }
  return (line: Line): string | number | undefined => {
    if (line.event.type === "run.started") isLasting = line.event.cloud === undefined
    if (!isLasting || !calm.isUntouched) return undefined
    const wrong = wrongWith(line)
    images.hear(line)
    return wrong ?? waiting.hear(line) ?? (line.event.type === "image.pullBegan" ? kept : undefined)
  }
}

export const imageWaits: ReadonlyArray<Property> = [
  ours(always("kubelet.image-pulled-promptly",
    "before any fault, a kubelet pulls the images that a pod needs promptly, one at a time and with backoff",
    [56], pullsInTurn, ["run.started", "kubelet.synced", "leases.", "podWorker.rejected", "container.created",
      "containerStatus.pullFailed", ...Demands.hears, ...Images.hears, ...Dues.hears]))
]
