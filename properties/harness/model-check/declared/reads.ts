/** Watches what a user's callbacks read in the exhaustive search, and names what the search lacks. */
import { type Caches, ListedCache } from "#model/caches.ts"
import type { Change, ChangeContext, Write, Writes } from "#model/change.ts"
import { writtenFields, writtenMetadata } from "#model/composition/written-fields.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { type Place, Proxies } from "#properties/framework/property/observation.ts"
import { NameIsKept } from "#harness/model-check/explore/composition/anonymity.ts"
import type { Surroundings } from "#harness/model-check/explore/composition/model.ts"

/** The derived scopes can have objects of these resources. */
export const searchedResources: ReadonlySet<string> = new Set<Resource>([
  "daemonsets",
  "deployments",
  "endpointslices",
  "jobs",
  "nodes",
  "poddisruptionbudgets",
  "pods",
  "replicasets",
  "services",
  "statefulsets"
])

const metadataFields = [...writtenMetadata.fields, "uid", "finalizers", "generateName", "deletionGracePeriodSeconds"]

/** No container of the search fails or restarts, and all its timestamps are equal. */
const isLacking = ({ path, root }: Place, value: unknown): boolean => {
  const [part, field] = path as ReadonlyArray<string>
  const last = String(path.at(-1))
  if (last !== "deletionTimestamp" && /(?:Time|Timestamp)$|[cC]ontainerStatuses$/.test(last)) return true
  if (path.length !== 2 || value !== undefined) return false
  if (part === "metadata") return !metadataFields.includes(field!)
  const rows = writtenFields[(root as ApiObject).kind] ?? []
  return part === "status" && !rows.some(({ fields, written }) => written !== "rarely" && fields.includes(field!))
}

/** Ends a callback whose result would rest on something that the search lacks. */
export class Lacking extends Error {}

/** Ends a search that was not set up for something that a callback has read. Another search can provide it. */
export class UnplannedRead extends Error {
  readonly propertyId: string
  /** A resource, or "previous". */
  readonly what: string

  constructor(propertyId: string, what: string) {
    super(`${propertyId} reads ${what}, which this search was not set up for`)
    this.propertyId = propertyId
    this.what = what
  }
}

export interface ReadOptions {
  /** Receives each field that a property reads. */
  readonly onField?: (place: Place, value: unknown) => void
  /** Returns an error for a read that this search lacks and another can provide. The call ends with that error. */
  readonly unplanned?: (what: string) => UnplannedRead | undefined
}

/** How the callbacks get the objects of a state. */
export interface Reader extends Pick<WatchedReads, "caches" | "call" | "object" | "refuse"> {
  /** The scope's name for a resource, if it has another one. */
  readonly resourceFor?: (name: string) => string
}

export class WatchedReads {
  readonly #resources: ReadonlySet<string>
  readonly #onLacking: (read: string) => void
  readonly #options: ReadOptions
  readonly #proxies: Proxies
  #watches: "all fields" | "names" | undefined
  #hasReadName = false
  #unplanned: UnplannedRead | undefined

  /** The search has all objects of `resources`. What `onLacking` receives completes "it reads …". */
  constructor(resources: ReadonlySet<string>, onLacking: (read: string) => void, options: ReadOptions = {}) {
    this.#resources = resources
    this.#onLacking = onLacking
    this.#options = options
    const read = (place: Place, value: unknown): void => {
      if (this.#watches === undefined) return
      const isGenerated = "generateName" in (place.root as ApiObject).metadata
      this.#hasReadName ||= isGenerated && place.path.join(".") === "metadata.name"
      if (this.#watches === "names") return
      options.onField?.(place, value)
      if (isLacking(place, value)) onLacking(place.name)
    }
    const probed = (place: Place, value: unknown): void => {
      if (this.#watches === "all fields") read(place, value)
    }
    this.#proxies = new Proxies({ begin: () => true, read, probed, lookedUp: () => {}, premise: () => {} })
  }

  object<Watched extends object>(object: Watched): Watched {
    return this.#proxies.ofRoot(object) as Watched
  }

  caches(objects: Caches, adapt: (object: ApiObject) => ApiObject = (object) => object): Caches {
    const get = (_: object, resource: string | symbol): unknown => {
      if (typeof resource === "symbol") return undefined
      if (!this.#resources.has(resource)) this.refuse(resource)
      // A look-up reads names, and the callback does not.
      const cache = new ListedCache<ApiObject>(() => objects[resource as Resource].all().map(adapt))
      const one = (found: ApiObject | undefined): ApiObject | undefined => found && this.object(found)
      return {
        all: () => cache.all().map(one),
        by: (index: "owner", key: string) => cache.by(index, key).map(one),
        get: (uid: string) => one(cache.get(uid)),
        named: (key: string) => one(cache.named(key))
      }
    }
    return new Proxy({}, { get }) as Caches
  }

  refuse(what: string): never {
    this.#unplanned ??= this.#options.unplanned?.(what)
    if (this.#unplanned === undefined) this.#onLacking(what)
    throw new Lacking()
  }

  /**
   * Returns undefined if the callback has read what the search lacks. The search merges states that differ only in
   * generated names, so a callback that depends on such a name makes it start again without that reduction.
   */
  call<Result>(
    callback: () => Result,
    watches: "all fields" | "names",
    namesOnlyObjects?: (result: Result) => boolean
  ) {
    this.#watches = watches
    this.#hasReadName = false
    try {
      const result = callback()
      // The callback may have caught the refusal.
      if (this.#unplanned !== undefined) throw this.#unplanned
      if (this.#hasReadName && namesOnlyObjects?.(result) !== true) throw new NameIsKept()
      return result
    } catch (error) {
      if (this.#unplanned !== undefined) throw this.#unplanned
      if (error instanceof Lacking) return undefined
      throw error
    } finally {
      this.#watches = undefined
    }
  }

  /** A callback that throws has no case, and `onError` receives the message. */
  tolerant(onError: (message: string) => void): Reader {
    return {
      caches: (objects, adapt) => this.caches(objects, adapt),
      object: (object) => this.object(object),
      refuse: (what) => this.refuse(what),
      call: (callback, watches, namesOnlyObjects) => {
        try {
          return this.call(callback, watches, namesOnlyObjects)
        } catch (error) {
          if (error instanceof NameIsKept || error instanceof UnplannedRead) throw error
          return void onError((error as Error).message)
        }
      }
    }
  }
}

/**
 * The same change, whose reads the search learns of. A copy of an object reads all its fields, so only the fields that
 * the search leaves absent count as lacking.
 */
export const watchedChange = (
  change: Change,
  reads: WatchedReads,
  surroundings: () => Surroundings,
  onAltered: () => void
): Change => {
  const inCluster = (object: ApiObject): ApiObject => surroundings().watchedObject(object) as ApiObject
  const watched = <Watched extends ApiObject>(object: Watched): Watched => reads.object(inCluster(object)) as Watched
  const watchedWrite = (write: Write): Write =>
    ({ ...write, target: watched(write.target), ...("object" in write && { object: watched(write.object) }) }) as Write
  const contextOf = ({ now }: ChangeContext): ChangeContext => ({
    now: reads.caches(now, inCluster),
    get clock_ms() {
      return reads.refuse("the clock")
    }
  })
  const call = (callback: () => Writes): Writes | undefined =>
    surroundings().asUser(() => reads.call(callback, "names"))
  const plain = (writes: Writes): Writes => {
    onAltered()
    return JSON.parse(JSON.stringify(writes ?? null))
  }
  const instead: Change["instead"] = (write, context) => {
    const given = watchedWrite(write)
    const situation = {
      subject: watched(context.subject),
      earlier: context.earlier.map(watchedWrite),
      feasible: context.feasible.map(watched)
    }
    const writes = call(() => change.instead!(given, Object.assign(contextOf(context), situation)))
    return writes === undefined || writes === given ? write : plain(writes)
  }
  const also: Change["also"] = (subject, context) => {
    const writes = call(() => change.also!(watched(subject), contextOf(context))) ?? []
    return [writes].flat().length === 0 ? [] : plain(writes)
  }
  return { ...change, ...(change.instead && { instead }), ...(change.also && { also }) }
}
