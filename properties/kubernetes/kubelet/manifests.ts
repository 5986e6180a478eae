/**
 * A part of the history: the static pod manifests on each machine, from the operations that wrote them. A manifest is
 * durable once its write has completed.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { staticName, staticPod } from "#model/objects/pod/static.ts"
import type { History } from "#properties/framework/history.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"

export interface Manifest {
  readonly pod: Pod
  /** The event since which the manifest has been on the disk without interruption. */
  readonly since: Line
}

/** A manifest that the event `until` has removed or replaced. */
export interface FormerManifest extends Manifest {
  readonly until: Line
}

export class Manifests {
  static readonly needs = ["users", "machines"] as const
  readonly hears = ["operation.invoked", "operation.completed", "machine.diskReplaced"] as const
  readonly #moment: Moment
  /** By uid: every manifest whose write has begun. */
  readonly #pods = new ValueHistory<ReadonlyMap<string, Pod>>(new Map())
  /** The manifests that exist now, by the pod's name. */
  readonly #current = new ValueHistory<ReadonlyMap<string, Manifest>>(new Map())
  /** By the pod's name: the number of writes and removals in progress. */
  readonly #writers: Timelines<number>
  /** By uid: the last period in which the manifest existed. */
  readonly #displaced: Timelines<FormerManifest>

  constructor(moment: Moment) {
    this.#moment = moment
    this.#writers = new Timelines(moment)
    this.#displaced = new Timelines(moment)
  }

  onEvent(line: Line): void {
    const { entity, event, seq } = line
    if (event.type === "machine.diskReplaced") {
      for (const [name, { pod }] of this.current) if (pod.spec.nodeName === entity) this.#put(name, undefined, line)
    }
    if (event.type !== "operation.invoked" && event.type !== "operation.completed") return
    const { operation } = event
    if (operation.type !== "manifest.write" && operation.type !== "manifest.remove") return
    const name = staticName(operation.name, operation.node)
    const pod = operation.type === "manifest.write" ? staticPod(operation, operation.node) : undefined
    if (pod !== undefined) this.#pods.set(seq, new Map(this.#pods.newest).set(pod.metadata.uid, pod))
    this.#writers.set(name, (this.#writers.get(name) ?? 0) + (event.type === "operation.invoked" ? 1 : -1))
    if (event.type === "operation.completed" && event.outcome === "ok") this.#put(name, pod, line)
  }
  #put(name: string, pod: Pod | undefined, since: Line): void {
    const current = new Map(this.current)
    const before = current.get(name)?.pod.metadata.uid
    if (before === pod?.metadata.uid) return
    if (before !== undefined) this.#displaced.set(before, { ...current.get(name)!, until: since })
    if (pod === undefined) current.delete(name)
    else current.set(name, { pod, since })
    this.#current.set(since.seq, current)
  }

  /** The static pod with that uid, whether or not its manifest still exists. */
  get(uid: string): Pod | undefined {
    return this.#pods.at(this.#moment).get(uid)
  }
  /** The uids of every version of the static pod with that name. */
  versions(name: string): ReadonlyArray<string> {
    return [...this.#pods.at(this.#moment)].flatMap(([uid, { metadata }]) => metadata.name === name ? uid : [])
  }
  /** The manifests that exist now, by the pod's name. */
  get current(): ReadonlyMap<string, Manifest> {
    return this.#current.at(this.#moment)
  }
  formerOn(machine: string): ReadonlyArray<FormerManifest> {
    const all = [...this.#pods.at(this.#moment).keys()].flatMap((uid) => this.#displaced.get(uid) ?? [])
    return all.filter(({ pod }) => pod.spec.nodeName === machine)
  }
  isChanging(name: string): boolean {
    return (this.#writers.get(name) ?? 0) > 0
  }
  /** The manifest, if it exists, no change to it is in progress, and it has not been removed since `seq`. */
  unchanged(uid: string, seq = Infinity): Manifest | undefined {
    const name = this.get(uid)?.metadata.name ?? ""
    const one = this.current.get(name)
    const isKept = !this.isChanging(name) && (this.#displaced.get(uid)?.until.seq ?? -1) < seq
    return isKept && one?.pod.metadata.uid === uid ? one : undefined
  }
}

/** The API pod or the static pod with that uid, even if it is gone. */
export const podOrStatic = (history: History, uid: string): Pod | undefined =>
  history.now.pods.known(uid) ?? history.part(Manifests).get(uid)
