/**
 * Reads the output of `kubectl get KIND --watch`, as JSON or YAML: {"type":…,"object":…} with --output-watch-events,
 * else bare objects. The output begins with the existing objects. It has no arrival times, so the time of an event is
 * the newest timestamp seen so far.
 */
import { epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import type { Account } from "#harness/recordings/read/account.ts"
import { atRevision, type Change, type ForeignObject, type Observation, isStored, itemsOf, revisionOf } from
  "#harness/recordings/read/observations.ts"
import { resourceOf } from "#harness/recordings/read/resource.ts"

export const changeTypes: ReadonlyMap<unknown, Change["type"]> =
  new Map([["ADDED", "created"], ["MODIFIED", "updated"], ["DELETED", "deleted"]])

/** After an ERROR event a client resumes from its last revision, unless the server no longer has that (410). */
export const endsInLoss = (status: any): boolean => typeof status?.code !== "number" || status.code === 410

export const isWatchEvent = (value: object): boolean =>
  "type" in value && "object" in value && !("at" in value) && !("resource" in value)

/** The fields of a status that have the time of a past event. Others may be in the future, as an expiry is. */
const pastTimes: ReadonlySet<string> = new Set(["lastTransitionTime", "lastUpdateTime", "lastHeartbeatTime",
  "lastProbeTime", "lastScheduleTime", "lastScaleTime", "startTime", "completionTime", "startedAt", "finishedAt"])

const timesIn = (value: unknown): ReadonlyArray<unknown> => typeof value !== "object" || value === null ? []
  : Object.entries(value).flatMap(([name, part]) => pastTimes.has(name) ? [part] : timesIn(part))

/** The newest timestamp of the object; -Infinity if it has none. */
export const newestTimestamp_ms = ({ lastTimestamp, metadata, spec, status }: any): number => {
  const managed = Array.isArray(metadata.managedFields) ? metadata.managedFields : []
  return [metadata.creationTimestamp, spec?.renewTime, spec?.acquireTime, lastTimestamp, ...timesIn(status),
    ...managed.map((entry: any) => entry?.time)]
    .map((timestamp) => typeof timestamp === "string" ? Date.parse(timestamp) - epoch_ms : NaN)
    .reduce((newest, at_ms) => at_ms > newest ? at_ms : newest, -Infinity)
}

const nameOf = ({ metadata }: ForeignObject): string => `${metadata.namespace ?? ""}/${metadata.name}`
const looksNew = ({ kind, metadata, status }: any): boolean => (metadata.generation ?? 1) === 1 &&
  metadata.deletionTimestamp === undefined && (kind !== "Pod" || status?.conditions === undefined)

/**
 * How many of the first ADDED events are the initial list; the others are creations. kubectl lists in the order of
 * namespace and name, and each creation has a higher revision than everything before it. A creation that continues the
 * order of names cannot be told from a listed object.
 */
const initialListLength = (objects: ReadonlyArray<ForeignObject>): number => {
  const sorted = objects.findIndex((object, i) => i > 0 && nameOf(object) <= nameOf(objects[i - 1]!))
  let newest = 0
  for (const [i, object] of objects.entries()) {
    if (i >= sorted && revisionOf(object) <= newest) return objects.length
    newest = Math.max(newest, revisionOf(object))
  }
  return sorted < 0 || !objects.slice(sorted).every(looksNew) ? objects.length : sorted
}

/**
 * True if the object repeats its last state, which is how a removal shows in output without event types. An API server
 * commits no other write that changes nothing.
 */
const isRemoval = (before: ForeignObject, object: any): boolean => {
  const { deletionGracePeriodSeconds = 0, deletionTimestamp, finalizers } = object.metadata
  return (deletionTimestamp === undefined ? !(finalizers?.length > 0) : deletionGracePeriodSeconds === 0) &&
    equal(atRevision(before, 0), atRevision(object, 0))
}

interface Watch {
  /** The objects of the first ADDED events, with their places. Undefined once another event has come. */
  first: Map<ForeignObject, string> | undefined
  /** The last version of each object, by uid. */
  readonly lastVersions: Map<string, ForeignObject>
  revision: number
}

export class WatchReader {
  readonly #account: Account
  readonly #watches = new Map<string, Watch>()
  #at_ms = -Infinity

  constructor(account: Account) {
    this.#account = account
  }

  read(value: any, where: string): ReadonlyArray<Observation> {
    // Some versions of kubectl print the initial list as one object.
    if (Array.isArray(value.items) && value.items.length > 0) {
      return itemsOf(value).flatMap((object) => this.read({ type: "ADDED", object }, where))
    }
    this.#account.read()
    const { object, type } = isWatchEvent(value) ? value : { object: value, type: undefined }
    if (type === "ERROR") return this.#fail(object, where)
    if (type === "BOOKMARK") return this.#account.skip("control", where)
    if (!isStored(object) || typeof object.kind !== "string" || (type !== undefined && !changeTypes.has(type))) {
      this.#account.skip("unrecognized", where)
      return type === undefined ? [] : this.lose("a watch event is unreadable", where)
    }
    this.#at_ms = Math.max(this.#at_ms, newestTimestamp_ms(object))
    const resource = resourceOf(object.apiVersion, object.kind)
    const observations = this.#take(resource, changeTypes.get(type), object, where)
    // No property relates an Event to another object, and its revision may be of another etcd.
    return resource === "events" ? observations.map((one) => ({ ...one, position: Infinity })) : observations
  }

  end(): ReadonlyArray<Observation> {
    return [...this.#watches].flatMap(([resource, watch]) => this.#begin(resource, watch)
      .map((one) => resource === "events" ? { ...one, position: Infinity } : one))
  }

  /** An event was lost, so the rest of each watch cannot be checked. */
  lose(why: string, where: string): ReadonlyArray<Observation> {
    const gaps = [...this.#watches].map(([resource, { revision }]): Observation =>
      ({ what: "gap", at_ms: this.#time_ms, where, resource, revision, why, isForGood: true }))
    return [...this.end(), ...gaps]
  }

  get #time_ms(): number {
    return Number.isFinite(this.#at_ms) ? this.#at_ms : 0
  }

  #fail(status: any, where: string): ReadonlyArray<Observation> {
    this.#account.skip("control", where)
    if (!endsInLoss(status)) return []
    const observations = this.lose(String(status?.message ?? "the watch failed"), where)
    this.#watches.clear()
    return observations
  }

  #take(resource: string, declaredType: Change["type"] | undefined, object: ForeignObject,
    where: string): Array<Observation> {
    const { uid } = object.metadata
    let watch = this.#watches.get(resource)
    const before = watch?.lastVersions.get(uid)
    const isOld = revisionOf(object) <= (watch?.revision ?? 0)
    // A restarted kubectl lists again.
    const isRestart = declaredType === undefined ? watch?.first === undefined ? isOld
      : before !== undefined && revisionOf(before) === revisionOf(object) : declaredType === "created"
        && before !== undefined
    const observations = watch !== undefined && isRestart ? this.#begin(resource, watch) : []
    if (watch === undefined || isRestart) {
      this.#watches.set(resource, watch = { first: new Map(), lastVersions: new Map(), revision: 0 })
    }
    const type = declaredType ?? (before === undefined || isRestart ? "created" : isRemoval(before, object) ? "deleted"
      : "updated")
    watch.revision = Math.max(watch.revision, revisionOf(object))
    if (type === "deleted") watch.lastVersions.delete(uid)
    else watch.lastVersions.set(uid, object)
    if (type === "created" && watch.first !== undefined) {
      watch.first.set(object, where)
      return observations
    }
    // kubectl hides managedFields of bare objects, so a write to them alone looks like no change or like a removal.
    const isUnclear = declaredType === undefined && type !== "deleted" &&
      (before === undefined ? !looksNew(object) : equal(atRevision(before, 0), atRevision(object, 0)))
    return [...this.#begin(resource, watch), isUnclear
      ? { ...this.#change(resource, "updated", object, where), isAfterHole: true }
      : this.#change(resource, type, object, where)]
  }

  #change(resource: string, type: Change["type"], object: ForeignObject, where: string): Change {
    return { what: "change", type, at_ms: this.#time_ms, where, account: this.#account, resource, object,
      revision: revisionOf(object) }
  }

  #begin(resource: string, watch: Watch): Array<Observation> {
    const { first } = watch
    if (first === undefined) return []
    watch.first = undefined
    const all = [...first]
    const created = all.splice(initialListLength([...first.keys()]))
    const objects = all.map(([object]) => object)
    const revision = objects.reduce((newest, object) => Math.max(newest, revisionOf(object)), 0)
    return [
      { what: "listed", at_ms: this.#time_ms, where: all[0]?.[1] ?? "", account: this.#account, resource, revision,
        objects, wheres: new Map(all) },
      ...created.map(([object, where]) => this.#change(resource, "created", object, where))
    ]
  }
}
