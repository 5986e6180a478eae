/**
 * What the API server knows about the caches of its clients, without any event of theirs but their requests.
 *
 * A cache of one resource is the store at some revision. Each resource's cache lags on its own. When a client writes,
 * that revision is no newer than the request, and no older than either of two bounds, which both only move forward:
 * - the oldest list that the client was sent since its process started;
 * - `viewLag_ms` before the request, or before the faults that may still be delaying the client (able.ts).
 * A client that has been sending requests without a break may still act on what it read before the first of them.
 *
 * Recordings show no requests and no faults. There a cache is at most `sync_ms` older than the write, or than the last
 * renewal of a leader that has fallen silent (missed-renewals.ts).
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import {
  allReplaced,
  bothReplaced,
  componentsIn,
  partsOf,
  relayOf,
  type Replaceable,
  type Replaced,
  replaces
} from "#model/events/replaceable.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { Able } from "#properties/framework/history/able.ts"
import { sync_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import {
  type ClientKind,
  type Component,
  externalActor,
  kindOfProcess,
  kindOfWriter,
  noWatch,
  writerOf
} from "#properties/framework/history/clients.ts"
import { MissedRenewals } from "#properties/framework/history/missed-renewals.ts"
import { type Commit, type OldestView, PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Request, Requests } from "#properties/framework/history/requests.ts"
import type { Store, Stored } from "#properties/framework/history/store.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export interface ViewOptions {
  /** Only a request to this subresource can have caused the write. "" is the object itself. */
  readonly subresource?: string
  /** The client may have decided on the write as early as this, as when it first waits for something else. */
  readonly decidedSince_ms?: number
  /** Adds the states between the request and its commit, which the client's concurrent writes may be based on. */
  readonly isUntilCommit?: boolean
}

interface List {
  readonly at_ms: number
  readonly seq: number
  readonly revision: number
}

const none: ReadonlyArray<never> = []
const append = <T>(lists: Map<string, Array<T>>, key: string, item: T): void => {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else list.push(item)
}

export class ClientViews {
  readonly hears = [
    "run.started",
    "object.created",
    "object.updated",
    "object.deleted",
    "process.started",
    "operator.started",
    "operator.interrupted",
    "read.requested",
    "read.served",
    "read.refused",
    "serverWatch.opened",
    "serverWatch.synced",
    "serverWatch.closed"
  ] as const
  readonly #moment: Moment
  readonly #store: Store
  readonly #requests: Requests
  readonly #able: Able
  /** By resource, oldest first. Omits Leases and Events. */
  readonly #commits = new Map<string, Array<Commit>>()
  /** The same by "<resource> <uid of the controller>". The views of a busy client span very many commits. */
  readonly #ownedCommits = new Map<string, Array<Commit>>()
  /** By "<user agent> <resource>". The server does not know which process of a component it serves. */
  readonly #lists = new Map<string, Array<List>>()
  /** By server and request: the key in `#lists` of a list that is being served. */
  readonly #listing = new Map<string, string>()
  /** By process: the seq of each start. */
  readonly #starts = new Map<string, Array<number>>()
  /** Each seq from which on the external client may be another process. */
  readonly #externalRestarts: Array<number> = []
  /** The user agents of the external clients that have written. */
  readonly #externalAgents = new Set<string>()
  readonly missedRenewals = new MissedRenewals()
  #isSimulated = false
  #replaced: Replaced | undefined
  /** All that the run replaces. The properties of one replaced component get a `run.started` that names only it. */
  replacedInRun: Replaced | undefined

  constructor(moment: Moment, store: Store, requests: Requests, able: Able) {
    this.#moment = moment
    this.#store = store
    this.#requests = requests
    this.#able = able
  }

  onEvent(line: Line): void {
    const { at_ms, entity, event, seq } = line
    switch (event.type) {
      case "object.created":
      case "object.updated":
      case "object.deleted": {
        const { object, resource, revision, writer } = event
        if (writer?.startsWith(externalWriter) === true) this.#externalAgents.add(writer.slice(externalWriter.length))
        if (!this.#isSimulated && event.type === "object.updated" && event.resource === "leases") {
          this.missedRenewals.onUpdate(at_ms, event.previous, event.object)
        }
        if (resource === "leases" || resource === "events") return
        const previous = event.type === "object.updated" ? event.previous : undefined
        const requests = this.#requests.of(line)
        const commit = { seq, at_ms, revision, uid: entity, object, previous, writer, requests }
        // A direct client of etcd may write a value that is no API object.
        const owner = object.metadata === undefined ? undefined : controllerOf(object as ApiObject)?.uid
        if (owner !== undefined) append(this.#ownedCommits, `${resource} ${owner}`, commit)
        return append(this.#commits, resource, commit)
      }
      case "run.started":
        this.#isSimulated = true
        this.#replaced = event.replaced
        return
      case "process.started":
        if (kindOfProcess(event.process) !== "other") append(this.#starts, event.process, seq)
        return
      case "operator.started":
        this.#externalRestarts.push(seq)
        return append(this.#starts, externalActor, seq)
      case "operator.interrupted":
        if (event.cause === noWatch) this.#externalRestarts.push(seq)
        return
      default:
        return this.#noteList(line)
    }
  }

  #noteList({ actor, at_ms, entity, event, seq }: Line): void {
    if (event.type === "read.requested" || event.type === "serverWatch.opened") {
      if (event.agent === "kubelet" || event.agent === "kube-proxy") return
      const key = `${event.agent} ${event.resource}`
      if (event.type === "read.requested" || event.required > 0) this.#listing.set(`${actor} ${entity}`, key)
      else if (event.initial !== undefined) append(this.#lists, key, { at_ms, seq, revision: event.from })
      return
    }
    if (this.#listing.size === 0) return
    const key = this.#listing.get(`${actor} ${entity}`)
    if (key === undefined) return
    this.#listing.delete(`${actor} ${entity}`)
    if (event.type === "read.served" || event.type === "serverWatch.synced") {
      append(this.#lists, key, { at_ms, seq, revision: event.revision })
    }
  }

  /** True if an external process takes the place of the scheduler, or of this controller. */
  isExternal(part: Replaceable | undefined): boolean {
    return part !== undefined && componentsIn(this.#replaced).some((component) => partsOf(component).includes(part))
  }

  /** The client that runs this controller of the controller manager. */
  clientOf(part: Replaceable | undefined): "external" | "controller-manager" {
    return this.isExternal(part) ? "external" : "controller-manager"
  }

  /** True unless the simulator provides the component. All components of a recording are real. */
  isReal(component: Replaceable | "api-server"): boolean {
    const replaced = this.replacedInRun ?? this.#replaced
    if (!this.#isSimulated || replaces(replaced, component)) return true
    return componentsIn(replaced).some((name) => partsOf(name).includes(component))
  }

  /** See `Versioned.forget`. */
  forget(before_ms: number): void {
    this.missedRenewals.forget(before_ms)
    for (const lists of [this.#commits, this.#ownedCommits]) {
      for (const [key, commits] of lists) {
        commits.splice(0, commits.findLastIndex(({ at_ms }) => at_ms < before_ms) + 1)
        if (commits.length === 0) lists.delete(key)
      }
    }
  }

  #commitsOf(resource: string, owner?: string): ReadonlyArray<Commit> {
    return (owner === undefined ? this.#commits.get(resource) : this.#ownedCommits.get(`${resource} ${owner}`)) ?? none
  }

  /**
   * True if the component made this commit, or the external process that replaces it or one of its controllers. A
   * recording does not name its writers, so any of its commits may be the component's.
   */
  isBy(line: Line, component: Component): boolean {
    const writer = writerOf(line)
    if (writer === undefined) return true
    const kind = kindOfWriter(writer)
    if (kind !== "external") return kind === component
    if (this.#replaced === undefined || writer.startsWith(`${externalWriter}kubectl`)) return false
    if (this.#replaced === bothReplaced || this.#replaced === allReplaced)
      return writer === `${externalWriter}kube-${component}`
    return relayOf(this.#replaced) === `external/${component}`
  }

  /**
   * True if the deleted object got a namesake while a fault delayed an external process, and that process has
   * then listed the resource again. An informer shows the two as an update of one object.
   */
  mayHaveMissedDeletion(resource: string, uid: string, listedSince_ms = 0): boolean {
    const commits = (this.#commits.get(resource) ?? none) as ReadonlyArray<Commit<ApiObject>>
    const deletion = commits.findLast((commit) => commit.uid === uid)
    if (deletion === undefined) return false
    const namesake = commits.find(({ object, seq }) => seq > deletion.seq && keyOf(object) === keyOf(deletion.object))
    return namesake !== undefined && this.#mayHaveSkipped(resource, deletion, namesake, listedSince_ms)
  }

  /** True if an external process may know the object's last change only from a new list. */
  mayHaveMissedLastChange(resource: string, uid: string): boolean {
    const last = this.#commits.get(resource)?.findLast((commit) => commit.uid === uid)
    return last !== undefined && this.#mayHaveSkipped(resource, last, last, 0)
  }

  /** True if the deleted object may have existed only between two lists of an external process. */
  mayHaveMissedObject(resource: string, uid: string): boolean {
    const commits = this.#commits.get(resource)?.filter((commit) => commit.uid === uid) ?? none
    const [creation] = commits
    const deletion = commits.at(-1)
    if (creation === undefined || deletion === undefined) return false
    if (creation.at_ms <= this.externallyObservedUntil_ms(resource, deletion.at_ms)) return false
    return this.#mayHaveSkipped(resource, creation, deletion, 0)
  }

  /** True if a fault delayed the running external process at both commits, and it has listed the resource since. */
  #mayHaveSkipped(resource: string, first: Commit, last: Commit, listedSince_ms: number): boolean {
    const started = this.#starts.get(externalActor)?.findLast((seq) => seq <= this.#moment.seq) ?? 0
    const isDelayed = ({ at_ms }: Commit): boolean => this.#able.wasDelayed("external", at_ms, at_ms + viewLag_ms)
    if (started > first.seq || !isDelayed(first) || !isDelayed(last)) return false
    const lists = [...this.#externalAgents].flatMap((agent) => this.#lists.get(`${agent} ${resource}`) ?? [])
    return lists.some(({ at_ms, revision }) => revision >= last.revision && at_ms >= listedSince_ms)
  }

  commitAt(resource: string, revision: number): Commit | undefined {
    return this.#commits.get(resource)?.findLast((commit) => commit.revision === revision)
  }

  /** True if the client that created the object was told so. */
  wasCreationConfirmed(resource: string, uid: string): boolean {
    const requests = this.#commits.get(resource)?.find((commit) => commit.uid === uid)?.requests ?? none
    return requests.every(({ response }) => response !== undefined && response.code < 300)
  }

  /** The time up to which an external process must have observed the resource's commits at `at_ms`. */
  externallyObservedUntil_ms(resource: string, at_ms: number): number {
    return this.#able.observedUntil_ms("external", resource, at_ms)
  }

  /** True if a fault may have failed an external client's update of an object after its commit at that time. */
  mayHaveFailedToReact(resource: string, committed_ms: number): boolean {
    return this.#able.mayFailReaction("external", resource, committed_ms)
  }

  /** See `Able.actedBy_ms`. */
  actedBy_ms(client: ClientKind, at_ms: number, watched?: string): number {
    return this.#able.actedBy_ms(client, at_ms, watched)
  }

  /** The views that a client of Plimsoll's API server can have had between two times, before the current event. */
  between(client: ClientKind, from_ms: number, to_ms: number): PossibleViews {
    const firstLater = [...this.#commits.values()].map(
      (commits) => commits[commits.findLastIndex(({ at_ms }) => at_ms <= to_ms) + 1]?.seq ?? Infinity
    )
    const end = Math.min(this.#moment.seq, ...firstLater)
    return new PossibleViews({
      store: this.#store,
      now: this.#moment,
      process: undefined,
      wasDelayed: (until_ms) => this.#able.wasDelayed(client, from_ms - viewLag_ms, until_ms),
      written: end,
      firstSent: end,
      lastSent: end,
      commits: (resource, owner) => this.#commitsOf(resource, owner),
      oldest: (resource) => ({ at_ms: this.#able.observedUntil_ms(client, resource, from_ms), revision: 0 }),
      ownRequests: () => none
    })
  }

  /** The informer caches with which a simulated sync began. A resource that it does not read is empty. */
  cachesOf({ caches, seq }: Sync<Request>): Stored {
    return this.#store.with((resource) => ({ seq, revision: caches[resource] ?? 0 }))
  }

  /** The views in which the writer can have decided on this commit, which must be the current event. */
  of(line: Line, options: ViewOptions = {}): PossibleViews {
    const { decidedSince_ms = Infinity, isUntilCommit = false, subresource } = options
    const writer = writerOf(line) ?? ""
    const kind = kindOfWriter(writer)
    const requests = this.#requests
      .of(line)
      .filter(({ actor }) => kindOfProcess(actor) === kind)
      .filter(({ event }) => subresource === undefined || (event.subresource ?? "") === subresource)
    const decided_ms = Math.min(line.at_ms, decidedSince_ms, ...requests.map(({ busySince_ms }) => busySince_ms))
    const processes = new Set(requests.map((request) => this.#processOf(request)))
    const [process] = processes.size === 1 ? processes : none
    const firstSent = Math.min(line.seq, ...requests.map(({ seq }) => seq))
    return new PossibleViews({
      store: this.#store,
      now: this.#moment,
      process,
      wasDelayed: (until_ms) => this.#able.wasDelayed(kind, decided_ms - viewLag_ms, until_ms),
      written: line.seq,
      firstSent,
      lastSent: isUntilCommit || requests.length === 0 ? line.seq : Math.max(...requests.map(({ seq }) => seq)),
      commits: (resource, owner) => this.#commitsOf(resource, owner),
      oldest: (resource): OldestView => ({
        at_ms: this.#isSimulated
          ? this.#able.observedUntil_ms(kind, resource, decided_ms)
          : this.missedRenewals.currentAt_ms(decided_ms) - sync_ms,
        revision: this.#oldestList(`${writer.replace(externalWriter, "")} ${resource}`, requests, firstSent)
      }),
      ownRequests: (commit) => (commit.writer === writer ? this.#ownRequests(commit, kind, process) : none)
    })
  }

  /** The requests that can have caused the commit, if that process sent them all. */
  #ownRequests(commit: Commit, kind: ClientKind, process: string | undefined): ReadonlyArray<Request> {
    const requests = commit.requests.filter(({ actor }) => kindOfProcess(actor) === kind)
    return requests.every((request) => this.#processOf(request) === process) ? requests : none
  }

  /** A request's entity begins with the incarnation of its process. */
  #processOf({ actor, entity, seq }: Request): string {
    const restarts = actor === externalActor ? this.#externalRestarts.findLastIndex((restart) => restart < seq) : 0
    return `${actor} ${entity.slice(0, entity.lastIndexOf("."))} ${restarts}`
  }

  /** A response may be lost, and the next server may be further behind. So the oldest list counts, not the latest. */
  #oldestList(key: string, requests: ReadonlyArray<Request>, before: number): number {
    const starts = requests.map(({ actor, seq }) => this.#starts.get(actor)?.findLast((start) => start < seq) ?? 0)
    const started = Math.min(...starts)
    const lists = this.#lists.get(key)?.filter(({ seq }) => seq > started && seq < before) ?? none
    return lists.length === 0 ? 0 : Math.min(...lists.map(({ revision }) => revision))
  }
}
