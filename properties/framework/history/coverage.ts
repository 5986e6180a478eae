/**
 * What an input covers: which resources, in which namespaces, over which time. An object that the input lacks is absent
 * from the cluster only within the coverage. Outside it, the object is unknown.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { kindOf } from "#model/observed.ts"

/** What a reader knows about an input, besides its objects. */
export interface Extent {
  /** The resources that were listed. Default: each resource from its first object on. */
  readonly resources?: Iterable<string> | undefined
  /** Resources of which the input may lack any object. "RESOURCE/NAMESPACE" says that of one namespace. */
  readonly incomplete?: Iterable<string> | undefined
  /** The namespaces that were asked for. Default: all. */
  readonly namespaces?: Iterable<string> | undefined
  /** True if the input does not say that. It then covers the namespaces of its objects, or all with a system one. */
  readonly infersNamespaces?: boolean | undefined
  /** False if the input's only times are the timestamps in its objects, as in a dump. */
  readonly hasTimes?: boolean | undefined
}

interface Period {
  readonly from_ms: number
  until_ms: number
}

/** A list of all namespaces has the pods of the cluster's DNS. OpenShift runs no pod in kube-system. */
const systemNamespaces: ReadonlySet<string> = new Set(["kube-system", "openshift-dns"])

const isClusterScoped = (resource: string): boolean => (kindOf(resource) ?? builtInKind(resource))?.namespaced === false

export class Coverage {
  readonly #periods = new Map<string, Period>()
  readonly #incomplete: ReadonlySet<string>
  /** The resources that are incomplete in some namespaces. */
  readonly #lackingSomewhere: ReadonlySet<string>
  readonly #infersResources: boolean
  readonly #infersNamespaces: boolean
  /** Undefined for all. */
  #namespaces: Set<string> | undefined
  #isComplete = false
  readonly hasTimes: boolean
  /** By resource: the uid of the last object of its list. */
  readonly #listEnds = new Map<string, string>()

  constructor({ hasTimes = true, incomplete, infersNamespaces = false, namespaces, resources }: Extent = {}) {
    this.hasTimes = hasTimes
    this.#incomplete = new Set(incomplete)
    const ofNamespaces = [...this.#incomplete].filter((entry) => entry.includes("/"))
    this.#lackingSomewhere = new Set(ofNamespaces.map((entry) => entry.split("/")[0]!))
    this.#infersResources = resources === undefined
    this.#infersNamespaces = infersNamespaces
    this.#namespaces = namespaces === undefined && !infersNamespaces ? undefined : new Set(namespaces)
    for (const resource of resources ?? []) this.begin(resource, -Infinity)
  }

  /** True for a simulated run, which shows every object. */
  get isComplete(): boolean {
    return this.#isComplete
  }

  /** The resources that it covers until the end of the input, sorted. */
  get resources(): ReadonlyArray<string> {
    return [...this.#periods.keys()].filter((resource) => this.includes(resource)).toSorted()
  }

  /** True if some of `resources` are not covered in some of `namespaces`, as in a bundle with lists by namespace. */
  get hasExceptions(): boolean {
    return [...this.#lackingSomewhere].some((resource) => this.includes(resource))
  }

  /** Sorted. Undefined for all. */
  get namespaces(): ReadonlyArray<string> | undefined {
    return this.#namespaces && [...this.#namespaces].toSorted()
  }

  onEvent({ event }: Line): void {
    if (event.type === "run.started") this.#isComplete = true
    if (this.#isComplete || !("object" in event)) return
    this.noteObject(event.resource, (event.object as Partial<ApiObject>).metadata?.namespace)
  }

  noteObject(resource: string, namespace: string | undefined): void {
    if (this.#infersResources && !this.#periods.has(resource)) this.begin(resource, -Infinity)
    if (!this.#infersNamespaces || !namespace) return
    if (systemNamespaces.has(namespace)) this.#namespaces = undefined
    this.#namespaces?.add(namespace)
  }

  /** Call it for each object of a list, in the order of their initial observations. */
  noteListed(resource: string, uid: string): void {
    this.#listEnds.set(resource, uid)
  }

  /** False if further objects of the same list follow the initial observation of this one. */
  endsList(resource: string, uid: string): boolean {
    return (this.#listEnds.get(resource) ?? uid) === uid
  }

  /** The input has every object of the resource from this time on. */
  begin(resource: string, from_ms: number): void {
    this.#periods.set(resource, { from_ms, until_ms: Infinity })
  }

  /** The input may lack changes of the resource from this time on. */
  end(resource: string, until_ms: number): void {
    const period = this.#periods.get(resource) ?? { from_ms: until_ms, until_ms }
    period.until_ms = Math.min(period.until_ms, until_ms)
    this.#periods.set(resource, period)
  }

  /** What it covers at that time, for a history whose clock has another origin. */
  at(at_ms: number): Coverage {
    const resources = [...this.#periods.keys()].filter((resource) => this.includes(resource, at_ms))
    const incomplete = [...this.#incomplete].filter((entry) => entry.includes("/"))
    return new Coverage({ resources, namespaces: this.#namespaces, incomplete })
  }

  /** True if the input has a list of the resource, although it may lack some of its objects. */
  wasListed(resource: string): boolean {
    return this.#periods.has(resource)
  }

  /** True if the input has the resource in the namespaces that it covers. The default time is its end. */
  includes(resource: string, at_ms = Number.MAX_VALUE): boolean {
    if (this.#isComplete) return true
    const period = this.#incomplete.has(resource) ? undefined : this.#periods.get(resource)
    return period !== undefined && period.from_ms <= at_ms && at_ms < period.until_ms
  }

  /** True if the input has every object of the resource in the namespace, or without one in all namespaces. */
  covers(resource: string, namespace?: string, at_ms?: number): boolean {
    if (!this.includes(resource, at_ms)) return false
    if (this.#lackingSomewhere.has(resource)) {
      if (namespace === undefined || this.#incomplete.has(`${resource}/${namespace}`)) return false
    }
    if (this.#namespaces === undefined) return true
    // A recording of one namespace has only that Namespace.
    if (resource !== "namespaces" && isClusterScoped(resource)) return true
    return namespace !== undefined && this.#namespaces.has(namespace)
  }
}

/** The coverage of an input that may lack any object. */
export const noCoverage = (): Coverage => new Coverage({ resources: [] })
