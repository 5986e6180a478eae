/** The committed objects of every kind, built from the `object.*` events. */
import type { Line } from "#model/events.ts"
import { type Objects, type Resource, isKind } from "#model/kinds.ts"
import { type CustomResource, isCustom, type OpenObject } from "#model/kinds/catalogue.ts"
import { isStoredResource, type StoredResource } from "#model/kinds/stored.ts"
import { type KeptResource, keptResources, type ObservedObjects } from "#model/observed.ts"
import { Versioned, type Moment, type Remembered, View } from "#properties/framework/history/versioned.ts"

/**
 * The indexes: by the uid of the controlling owner, by the node that a pod is bound to, and by namespace name. "orphan"
 * has the pods without a controller, by namespace name.
 */
type By = "owner" | "node" | "namespace" | "orphan"
/** The store as of some moment, for the kinds that the simulated API server serves. */
export type Served = { readonly [R in Resource]: View<Objects[R], By> }
/** Adds the kinds that only a real cluster has, those that are only stored, and custom resources. */
export type Stored = Served & { readonly [R in Exclude<KeptResource, Resource>]: View<ObservedObjects[R], By> }
  & { readonly [R in Exclude<StoredResource, KeptResource> | CustomResource]: View<OpenObject, By> }
type Everything = { readonly [R in KeptResource]: Versioned<unknown, By> }

const ownerOf = ({ metadata }: Objects[Resource]): string | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid
const nodeOf = (object: Objects[Resource]): string | undefined => {
  const node = isKind(object, "Pod") ? object.spec.nodeName : undefined
  return node === "" ? undefined : node
}
const namespaceOf = ({ metadata }: Objects[Resource]): string | undefined => metadata.namespace
const orphanOf = (object: Objects[Resource]): string | undefined =>
  isKind(object, "Pod") && ownerOf(object) === undefined ? object.metadata.namespace : undefined
const renewals_max = 1_000 // ASSUMED: half an hour of a leader's.
const renewals_min = 8 // ASSUMED: more than a node's grace period. Properties read a node's last two.
const nodeRenewals = 20_000 // ASSUMED
/** Leases are renewed constantly, and no property queries their old versions. The nodes share one allowance. */
const rememberedRenewals: Remembered = (key, leases) => !key.startsWith("kube-node-lease/") ? renewals_max
  : Math.min(renewals_max, Math.max(renewals_min, Math.floor(nodeRenewals / leases)))

export const indexes = { owner: ownerOf, node: nodeOf, namespace: namespaceOf, orphan: orphanOf }
const registry = "/registry/"
/** "<namespace>/<name>" or "<name>", from the key in etcd. */
export const keyInResource = ({ key, resource }: { readonly key: string; readonly resource: string }): string =>
  key.slice(registry.length + resource.length + 1)

const listed = Symbol("resources")
/** The resources whose objects the store may hold: the kept ones, and each other one that has had an object. */
export const resourcesIn = (store: Stored): ReadonlyArray<Resource> =>
  (store as unknown as { readonly [listed]: ReadonlyArray<Resource> })[listed]

export class Store {
  readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted", "run.started"] as const
  readonly #kept: Everything
  #isSimulated = false
  readonly #resources: Array<string> = [...keptResources]

  constructor() {
    this.#kept = ofEach((resource) =>
      new Versioned(indexes, resource === "leases" ? rememberedRenewals : undefined)
    ) as Everything
  }

  onEvent({ at_ms, entity, event, seq }: Line): void {
    if (event.type === "run.started") this.#isSimulated = true
    if (!("object" in event)) return
    const { resource, revision } = event
    const object = event.type === "object.deleted" ? undefined : event.object
    // A recording has very many of these, and no property reads them.
    if (!this.#isSimulated && (resource === "events" || resource === "endpoints")) return
    const kept = this.#kept[resource as KeptResource] as Versioned<unknown, By> | undefined
    if (event.type !== "object.updated" && kept !== undefined && !this.#resources.includes(resource)) {
      this.#resources.push(resource)
    }
    kept?.put(entity, keyInResource(event), { seq, at_ms, revision, object })
  }
  /** See `Versioned.forget`. A check that runs for days needs only the last hour. */
  forget(before_ms: number): void {
    for (const kept of Object.values(this.#kept) as Iterable<Versioned<unknown, By>>) kept.forget(before_ms)
  }
  settle(): void {
    for (const kept of Object.values(this.#kept) as Iterable<Versioned<unknown, By>>) kept.settle()
  }

  of<R extends KeptResource>(resource: R, moment: Moment): Stored[R] {
    return new View(this.#kept[resource] as Versioned<unknown, By>, moment) as Stored[R]
  }
  /** A store in which each resource has its own moment. */
  with(momentOf: (resource: string) => Moment): Stored {
    return new Proxy({} as Record<string, unknown>, {
      get: (views, name: KeptResource) => views[name] ??= this.of(name, momentOf(name))
    }) as unknown as Stored
  }
  as(moment: Moment): Stored {
    const views = ofEach((resource) => this.of(resource, moment)) as Stored
    return Object.defineProperty(views, listed, { value: this.#resources })
  }
}

const maker = Symbol("makes the entry of a resource")
interface Entries {
  readonly [maker]: (resource: KeptResource) => unknown
}

const kept: ReadonlySet<string> = new Set(keptResources)
const hasEntry = (name: string | symbol): name is KeptResource =>
  typeof name === "string" && (kept.has(name) || isStoredResource(name) || isCustom(name))

const madeWhenRead = new Proxy({}, {
  has: (plain, name) => hasEntry(name) || name in plain,
  get: (plain, name, entries: Entries) => {
    if (!hasEntry(name)) return Reflect.get(plain, name)
    const value = entries[maker](name)
    Object.defineProperty(entries, name, { value, enumerable: true, configurable: true })
    return value
  }
})

/** Has an entry for each resource, which is made when it is first read. Most runs have few of the resources. */
const ofEach = (make: (resource: KeptResource) => unknown): unknown =>
  Object.create(madeWhenRead, { [maker]: { value: make } })
