/**
 * Turns sorted input into trace events: an initial observation of each object, then its changes with the previous
 * version. A gap ends the segment, and the next one begins when every resource has been listed again.
 *
 * Events (the resource) may be stored in an etcd of their own. Their revisions are never compared with others, and a
 * gap in their watch ends no segment: no property relates an Event to another object.
 */
import type { Line } from "#model/events.ts"
import { chartOf } from "#model/observed.ts"
import { Coverage } from "#properties/framework/history/coverage.ts"
import {
  atRevision, type Change, type ForeignObject, type Gap, type Observation, justAfter, type Listed, revisionOf,
  type RequestSeen
} from "#harness/recordings/read/observations.ts"
import type { Facts, Shortfall } from "#harness/recordings/read/facts.ts"
import { displayName } from "#harness/recordings/read/resource.ts"

/** Receives the gap-free segments. */
export interface Sink {
  /** `hasLists` is false if the segment's resources are known only at the end of the input. A trace has no coverage. */
  begin(at_ms: number, coverage?: Coverage, hasLists?: boolean): void
  line(line: Line, where: string): void
  /** `why` describes a gap. `isLast`: the input ends here; by default true if there is no gap. */
  end(at_ms: number, why: string | undefined, isLast?: boolean): void
  /** Changes of that object were missed: its next event is an initial observation. */
  forget(resource: string, uid: string): void
  /** The rest of the segment shows only a part of this resource or source. */
  incomplete?(need: string): void
  disturbed(at_ms: number, why: string): void
}

interface LocatedObject {
  readonly object: ForeignObject
  readonly where: string
}

/** "/registry/pods/default/web-1". */
const keyOf = (resource: string, { metadata: { name, namespace } }: ForeignObject): string =>
  `/registry/${resource}/${namespace ? `${namespace}/` : ""}${name}`

const createdAt = ({ metadata }: ForeignObject): string =>
  (metadata as { readonly creationTimestamp?: string | null }).creationTimestamp ?? ""
/** Owners are older than their dependents. */
const byAge = ({ object: a }: LocatedObject, { object: b }: LocatedObject): number =>
  createdAt(a) < createdAt(b) ? -1 : createdAt(a) > createdAt(b) ? 1 : revisionOf(a) - revisionOf(b)

const skipInGap = ({ account, where, wheres }: Listed): void => {
  for (const one of wheres?.values() ?? [where]) account?.skip("gap", one)
}

/** What the readers know about the coverage. It is read at the start of each segment. */
export type KnownExtent = Pick<Facts, "infersNamespaces" | "namespaces" | "partial" | "unlisted"> &
  Partial<Pick<Facts, "hasTimes">>

export class Segmenter {
  readonly #sink: Sink
  readonly #known: KnownExtent
  /** That of the current or last segment. */
  coverage = new Coverage()
  /** By resource, then by uid. */
  readonly #present = new Map<string, Map<string, LocatedObject>>()
  /** Resources whose next list the next segment waits for. */
  readonly #awaitingList = new Set<string>()
  /** Resources that are left out until they are listed again. */
  readonly #dropped = new Set<string>()
  readonly #incomplete = new Set<string>()
  /** Lists that no segment has begun with yet. */
  readonly #pendingLists = new Map<string, Listed>()
  /** Requests without a response so far. */
  readonly #pendingRequests = new Set<string>()
  #hasLists = false
  #isRunning = false
  #seq = 0
  #revision = 0
  /** The revision of the current segment's initial observation. */
  #startRevision = 0
  #at_ms = -Infinity
  #now_ms = -Infinity
  /** The resources that some segment had. */
  readonly resources = new Set<string>()
  /** Resources with an object that was updated without having been listed or created. */
  readonly partial = new Set<string>()
  readonly shortfalls = new Map<string, Shortfall>()

  constructor(sink: Sink, known: KnownExtent = { partial: new Set() }) {
    this.#sink = sink
    this.#known = known
  }

  onEvent(observation: Observation): void {
    // An audit log has the clock of another machine, and may cover a longer period than a recording.
    if (observation.what === "told") return this.#onRequest(observation)
    if (observation.what === "incomplete") {
      this.#incomplete.add(observation.need)
      this.coverage.end(observation.need, this.#at_ms)
      return this.#isRunning ? this.#sink.incomplete?.(observation.need) : undefined
    }
    this.#now_ms = Math.max(this.#now_ms, observation.at_ms)
    // A change has the time at which it arrived, not the time at which it was released in order.
    if ("revision" in observation) this.#at_ms = Math.max(this.#at_ms, observation.at_ms)
    switch (observation.what) {
      case "change":
        return this.#change(observation)
      case "listed":
        return this.#list(observation)
      case "gap":
        return this.#onGap(observation)
      case "straggled":
        return this.#stop(observation.why)
      case "expired":
        this.#present.get("events")?.delete(observation.uid)
        return this.#sink.forget("events", observation.uid)
      case "disturbed":
        return this.#sink.disturbed(observation.at_ms, observation.why)
      default:
    }
  }
  /** Ends the input. Anything received afterwards is an independent input, such as a snapshot. */
  end(): void {
    if (!this.#isRunning && this.#present.size > 0 && this.#awaitingList.size === 0) this.#start()
    this.#at_ms = this.#now_ms
    this.#stop(undefined, true)
    for (const listed of this.#pendingLists.values()) skipInGap(listed)
    for (const one of [this.#pendingLists, this.#present, this.#awaitingList, this.#dropped,
      this.#incomplete]) one.clear()
    this.#at_ms = this.#now_ms = -Infinity
  }

  /** Emits a request or its response. Both are left out if the request came before the segment began. */
  #onRequest({ account, isBeside, line, revision, where }: RequestSeen): void {
    const isRequest = line.event.type === "write.requested"
    if (isBeside !== true) this.#now_ms = this.#at_ms = Math.max(this.#at_ms, line.at_ms)
    if (isRequest && !this.#isRunning && this.#awaitingList.size === 0
      && (isBeside !== true || this.#hasLists)) this.#start()
    if (!this.#isRunning) return void account?.skip("outside", where)
    this.#revision = Math.max(this.#revision, Math.floor(revision))
    if (isRequest) this.#pendingRequests.add(line.entity)
    else if (!this.#pendingRequests.delete(line.entity)) return
    this.#emit({ ...line, at_ms: this.#at_ms, seq: this.#seq }, where)
  }

  #objectsOf(resource: string): Map<string, LocatedObject> {
    let objects = this.#present.get(resource)
    if (objects === undefined) this.#present.set(resource, objects = new Map())
    return objects
  }
  #noteShortfall(resource: string, why: string, where: string): void {
    if (!this.shortfalls.has(resource)) this.shortfalls.set(resource, { resource: displayName(resource), why, where })
  }

  #onGap({ isForGood, resource, where, why }: Gap): void {
    if (resource === "events") {
      this.#dropped.add(resource)
      this.coverage.end(resource, this.#at_ms)
      return this.#noteShortfall(resource, why, where)
    }
    if (this.#dropped.has(resource)) return
    this.#stop(this.#present.has(resource) ? `${displayName(resource)}: ${why}` : undefined)
    if (isForGood === true) this.#drop(resource, why, where)
    else this.#awaitingList.add(resource)
  }
  #drop(resource: string, why: string, where: string): void {
    this.#awaitingList.delete(resource)
    this.#present.delete(resource)
    this.#dropped.add(resource)
    this.#noteShortfall(resource, why, where)
  }

  #list(listed: Listed): void {
    const { objects, resource, revision, where, wheres } = listed
    const isRelist = !this.#awaitingList.delete(resource) && this.#present.has(resource)
    const why = `${displayName(resource)}: the watch began again with a list`
    this.#dropped.delete(resource)
    this.#hasLists = true
    if (resource !== "events") {
      // The segment also ends for a new resource, so that the properties that read it start with all of it.
      this.#stop(isRelist ? why : undefined)
      this.#revision = Math.max(this.#revision, revision)
    } else if (isRelist) this.#noteShortfall(resource, "the watch began again with a list", where)
    const present = this.#objectsOf(resource)
    if (this.#isRunning) for (const uid of present.keys()) this.#sink.forget(resource, uid)
    present.clear()
    for (const object of objects) present.set(object.metadata.uid, { object, where: wheres?.get(object) ?? where })
    if (this.#isRunning) {
      this.resources.add(resource)
      this.coverage.begin(resource, this.#at_ms)
      return this.#emitLists([...present.values()].map((located) => ({ ...located, resource })))
    }
    const superseded = this.#pendingLists.get(resource)
    if (superseded !== undefined) skipInGap(superseded)
    this.#pendingLists.set(resource, listed)
  }

  #start(): void {
    this.#isRunning = true
    this.#startRevision = this.#revision
    for (const [resource, listed] of this.#pendingLists) if (!this.#present.has(resource)) skipInGap(listed)
    this.#pendingLists.clear()
    this.coverage = this.#coverageOfSegment()
    this.#sink.begin(this.#at_ms, this.coverage, this.#hasLists)
    for (const need of this.#incomplete) this.#sink.incomplete?.(need)
    const all = [...this.#present].flatMap(([resource, objects]) => {
      this.resources.add(resource)
      return [...objects.values()].map((located) => ({ ...located, resource }))
    })
    this.#emitLists(all.sort(byAge))
  }
  #emitLists(all: ReadonlyArray<LocatedObject & { readonly resource: string }>): void {
    for (const { object, resource } of all) this.coverage.noteListed(resource, object.metadata.uid)
    for (const located of all) this.#emitInitialObservation(located.resource, located)
  }
  #coverageOfSegment(): Coverage {
    const { infersNamespaces, namespaces, partial, unlisted = [] } = this.#known
    // Every cluster has kube-system, so a list of Namespaces without it was filtered.
    const listed = [...(this.#present.get("namespaces")?.values() ?? [])].map(({ object }) => object.metadata.name)
    const isFiltered = this.#hasLists && this.#known.infersNamespaces === undefined && namespaces === undefined &&
      listed.length > 0 && !listed.includes("kube-system")
    const coverage = new Coverage({
      hasTimes: this.#known.hasTimes,
      resources: this.#hasLists ? this.#present.keys() : undefined,
      incomplete: [...partial, ...unlisted, ...this.#incomplete, ...this.#dropped],
      namespaces: isFiltered ? listed : namespaces,
      infersNamespaces: infersNamespaces === true || isFiltered
    })
    for (const [resource, objects] of this.#present) {
      for (const { object } of objects.values()) coverage.noteObject(resource, object.metadata.namespace)
    }
    return coverage
  }
  #stop(why: string | undefined, isLast = false): void {
    if (this.#isRunning) this.#sink.end(this.#at_ms, why, isLast)
    this.#isRunning = false
    this.#pendingRequests.clear()
  }

  #emitInitialObservation(resource: string, located: LocatedObject): void {
    const revision = Math.max(resource === "events" ? 0 : this.#revision, revisionOf(located.object))
    this.#emitChange({ type: "object.seen", revision }, resource, located)
  }

  #change(change: Change): void {
    const { account, object, replaces, resource, revision, type, where } = change
    // The other resources need not wait for a list that did not come.
    if (this.#awaitingList.has(resource)) this.#drop(resource, "its watch went on without a list", where)
    if (this.#dropped.has(resource)) return void account?.skip("gap", where)
    const present = this.#objectsOf(resource)
    const before = present.get(object.metadata.uid)?.object
    if (type === "deleted" ? before === undefined : before !== undefined && revisionOf(before) >= revision) {
      return void account?.skip("duplicate", where)
    }
    if (replaces !== undefined && present.delete(replaces)) {
      if (resource === "events") this.#sink.forget(resource, replaces)
      else this.#stop(`${displayName(resource)}: the removal of an earlier ${object.metadata.name} is not in the input`)
    }
    const isEventResource = resource === "events"
    // A list has the revision of the latest write to any resource, and may arrive before that write's event.
    const isEarly = this.#hasLists && !isEventResource && type !== "deleted" &&
      revision <= (this.#isRunning ? this.#startRevision : this.#revision)
    if (isEarly) this.#stop(undefined)
    else if (!this.#isRunning && this.#awaitingList.size === 0) this.#start()
    const isBehind = type === "deleted" && revision <= (isEventResource ? revisionOf(before!) : this.#revision)
    const located = { where,
      object: isBehind ? atRevision(object, justAfter(isEventResource ? revisionOf(before!) : this.#revision))
        : object }
    if (type === "deleted") present.delete(object.metadata.uid)
    else present.set(object.metadata.uid, located)
    if (!isEventResource) this.#revision = Math.max(this.#revision, revisionOf(located.object))
    // The next initial observation includes an early change.
    if (!this.#isRunning) return isEarly && this.#awaitingList.size === 0 ? undefined : void account?.skip("gap", where)
    this.resources.add(resource)
    this.#step(change, located, before)
  }
  #step({ isAfterHole, resource, revision, type }: Change, located: LocatedObject,
    previous: ForeignObject | undefined): void {
    if (type === "deleted") {
      return this.#emitChange({ type: "object.deleted", revision: revisionOf(located.object) }, resource, located)
    }
    if (previous === undefined && type === "created") {
      return this.#emitChange({ type: "object.created", revision }, resource, located)
    }
    if (previous !== undefined && isAfterHole !== true) {
      return this.#emitChange({ type: "object.updated", revision, previous }, resource, located)
    }
    if (previous !== undefined) this.#sink.forget(resource, located.object.metadata.uid)
    else if (!this.#hasLists) this.partial.add(resource)
    this.#emitInitialObservation(resource, located)
  }

  #emitChange(event: object, resource: string, { object, where }: LocatedObject): void {
    this.#emit({
      seq: this.#seq, at_ms: this.#at_ms, clock_ms: this.#at_ms, actor: "etcd", chart: chartOf(resource),
      entity: object.metadata.uid, event: { ...event, resource, key: keyOf(resource, object), object } as Line["event"]
    }, where)
  }
  #emit(line: Line, where: string): void {
    this.#seq++
    this.#sink.line(line, where)
  }
}
