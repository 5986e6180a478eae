/**
 * The image pulls of each machine. A kubelet pulls one image at a time, so a sync that needs an image also waits for
 * the pulls of other pods.
 * Source: serialImagePuller in pkg/kubelet/images/puller.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { containerOf } from "#properties/kubernetes/kubelet/programs.ts"
import { type Run, Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"
import { kubeletStart_ms, type Wait } from "#properties/kubernetes/kubelet/waits/wait.ts"

interface Pull extends Wait {
  readonly image: string
  readonly hasFailed?: boolean
}

export class Pulls {
  readonly hears = [
    "image.pullBegan",
    "image.pulled",
    "image.pullFailed",
    "image.removed",
    "containerStatus.pullFailed"
  ] as const
  readonly #history: History
  /** By machine, in the order in which they began. */
  readonly #pulls: Timelines<ReadonlyArray<Pull>>
  /** By machine and image: the first pull of the current kubelet process that has brought the image. */
  readonly #arrivals: Timelines<Pull>
  /** By "uid/name" of a container: when its kubelet last reported a failed pull. */
  readonly #reported_ms: Timelines<number>

  constructor(moment: Moment, history: History) {
    this.#history = history
    this.#pulls = new Timelines(moment)
    this.#reported_ms = new Timelines(moment)
    this.#arrivals = new Timelines(moment)
  }

  onEvent({ actor, at_ms, entity, event }: Line): void {
    if (event.type === "containerStatus.pullFailed") return this.#reported_ms.set(entity, at_ms)
    const image = entity
    const machine = machineOf(actor)
    if (event.type === "image.removed") return this.#arrivals.set(`${machine} ${image}`, undefined)
    const pulls = this.#pulls.get(machine) ?? []
    if (event.type === "image.pullBegan") {
      return this.#pulls.set(machine, [...pulls, { kind: "pull", image, from_ms: at_ms, to_ms: Infinity }])
    }
    const index = pulls.findLastIndex((pull) => pull.image === image)
    if (index < 0) return
    const ended = { ...pulls[index]!, to_ms: at_ms, hasFailed: event.type === "image.pullFailed" }
    this.#pulls.set(machine, pulls.with(index, ended))
    if (event.type === "image.pulled" && this.#arrived_ms(machine, image) === Infinity) {
      this.#arrivals.set(`${machine} ${image}`, ended)
    }
  }

  settle(): void {
    this.#pulls.settle()
    this.#reported_ms.settle()
    this.#arrivals.settle()
  }

  /** A restarted kubelet may pull an image again, because it has lost the record of the earlier pull. */
  #arrived_ms(machine: string, image: string): number {
    const pull = this.#arrivals.get(`${machine} ${image}`)
    return pull === undefined || pull.from_ms < kubeletStart_ms(this.#history, machine) ? Infinity : pull.to_ms
  }

  /** The last pull of the machine that begins before `before_ms`, and ends between these times or is in progress. */
  #lastPull(machine: string, since_ms: number, until_ms: number, before_ms: number): ReadonlyArray<Wait> {
    const outages = this.#history.processes.periods(`container-runtime/${machine}`, "over")
    let last: Wait | undefined
    for (const { from_ms, to_ms } of this.#pulls.get(machine) ?? []) {
      if (from_ms > until_ms || from_ms >= before_ms) break
      const failure = outages.find((outage) => outage.from_ms >= from_ms)
      const end_ms = Math.min(to_ms, until_ms, failure?.from_ms ?? Infinity)
      if (end_ms >= (last?.to_ms ?? since_ms)) last = { kind: "pull", from_ms, to_ms: end_ms }
    }
    return last === undefined ? [] : [last]
  }

  #waitsFor(pod: Pod, { image, imagePullPolicy, name }: Container, before_ms: number): ReadonlyArray<Wait> {
    const machine = pod.spec.nodeName!
    const runs = this.#history.part(Runs).ofPod(pod.metadata.uid, name)
    const versions = this.#history.now.pods.versions(pod.metadata.uid)
    const images = [...versions.flatMap(({ object }) => containerOf(object, name)?.image ?? []), image]
    const between = (previous: Run | undefined, since_ms: number, until_ms: number): ReadonlyArray<Wait> => {
      // A sync keeps waiting for an image that the spec no longer has, but never returns to an older spec.
      const oldest = previous === undefined ? 0 : Math.max(0, images.indexOf(previous.created.event.image))
      const lacksImage = [...new Set(images.slice(oldest))].some(
        (wanted) => this.#arrived_ms(machine, wanted) >= since_ms
      )
      return imagePullPolicy === "Always" || lacksImage ? this.#lastPull(machine, since_ms, until_ms, before_ms) : []
    }

    const first_ms = versions[0]?.at_ms ?? 0
    const [previous, latest] = [runs.at(-2), runs.at(-1)]
    if (latest === undefined) return between(undefined, first_ms, Infinity)
    const forLatest = between(previous, previous?.exits[0]?.at_ms ?? first_ms, latest.created.at_ms)
    const isRunning = this.#history.containers.ofUid(latest.podUid).some(({ id }) => id === latest.id)
    if (isRunning) return forLatest
    return [...forLatest, ...between(latest, (latest.exits[0] ?? latest.created).at_ms, Infinity)]
  }

  /** True if a pull of the image has failed since then. Only the kubelet can report one that met no runtime. */
  #hasFailed(machine: string, image: string, container: string, since_ms: number): boolean {
    const failures = (this.#pulls.get(machine) ?? []).filter((pull) => pull.image === image && pull.hasFailed === true)
    const outages = this.#history.processes.periods(`container-runtime/${machine}`, "over")
    const isReported = (this.#reported_ms.get(container) ?? -Infinity) >= since_ms
    return [...failures, ...(isReported ? outages : [])].some(({ to_ms }) => to_ms >= since_ms)
  }

  /** True if a container that does not run can have found its image missing, and may not pull it or backs off. */
  mayLackImage({ metadata: { uid }, spec }: Pod): boolean {
    const machine = spec.nodeName!
    const first_ms = this.#history.now.pods.first(uid)?.at_ms ?? 0
    const running = this.#history.containers.ofUid(uid)
    return containersOf(spec).some(({ image, imagePullPolicy, name }) => {
      const latest = this.#history.part(Runs).ofPod(uid, name).at(-1)
      if (running.some(({ id }) => id === latest?.id)) return false
      const since_ms = latest?.created.at_ms ?? first_ms
      const needsImage = imagePullPolicy === "Always" || this.#arrived_ms(machine, image) > since_ms
      return needsImage && (imagePullPolicy === "Never" || this.#hasFailed(machine, image, `${uid}/${name}`, since_ms))
    })
  }

  /** The pulls before `before_ms` during which a container of the pod lacked both a running instance and its image. */
  waitsOf(pod: Pod, before_ms = Infinity): ReadonlyArray<Wait> {
    return [...containersOf(pod.spec), ...(pod.spec.ephemeralContainers ?? [])].flatMap((container) =>
      container.imagePullPolicy === "Never" ? [] : this.#waitsFor(pod, container, before_ms)
    )
  }
}
