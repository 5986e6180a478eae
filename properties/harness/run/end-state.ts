/**
 * The end state of a run as counts: the objects that remain, by kind, owner and condition, and those that were created
 * and removed. It omits what is random (names, uids, a pod's node) and what depends on timing (timestamps, revisions),
 * so that two runs of one scenario, or a run and a real cluster, can be compared.
 */
import type { Line } from "#model/events.ts"

interface Owner {
  readonly kind: string
  readonly name: string
  readonly uid: string
  readonly controller?: boolean
}
export interface Stored {
  readonly kind?: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly uid: string
    readonly deletionTimestamp?: string
    readonly labels?: Readonly<Record<string, string>>
    readonly ownerReferences?: ReadonlyArray<Owner>
  }
  readonly status?: Readonly<Record<string, unknown>> & {
    readonly phase?: string
    readonly conditions?: ReadonlyArray<{ readonly type: string; readonly status: string }> | null
  }
}

/** Heartbeats and Events, whose number depends on time. */
const heartbeats: ReadonlySet<string> = new Set(["leases", "events"])
/** True of a non-zero status field that counts objects. */
const isCount = ([name, value]: readonly [string, unknown]): boolean =>
  typeof value === "number" && value !== 0 && name !== "observedGeneration"

/** The conditions that describe an object's end state. */
const endConditions: ReadonlySet<string> = new Set(["Ready", "PodScheduled", "Available", "Complete", "Failed"])

/**
 * An object's deletion, phase, conditions and counts: "Running Ready". A Node's phase is omitted, because kwok sets it
 * and kubelets do not.
 */
export const conditionOf = ({ kind, metadata, status = {} }: Stored): string => [
  ...metadata.deletionTimestamp === undefined ? [] : ["terminating"],
  ...status.phase === undefined || kind === "Node" ? [] : [status.phase],
  ...(status.conditions ?? []).filter((one) => endConditions.has(one.type)
    && one.status === "True").map(({ type }) => type)
    .toSorted(),
  ...Object.entries(status).filter(isCount).map(([name, value]) => `${name} ${String(value)}`).toSorted()
].join(" ")

export type Counts = ReadonlyMap<string, number>
export interface EndState {
  /** "pods of replicasets default/web: Running Ready". */
  readonly present: Counts
  readonly created: Counts
  readonly removed: Counts
}

const add = (counts: Map<string, number>, key: string): void => void counts.set(key, 1 + (counts.get(key) ?? 0))

export class EndStateTracker {
  readonly #objects = new Map<string, { readonly resource: string; readonly object: Stored }>()
  /** Includes deleted objects, because an owner may be removed before its dependents. */
  readonly #names = new Map<string, string>()
  /** The objects that existed before the scenario began. They are not counted. */
  readonly #preexisting = new Set<string>()
  readonly #created = new Map<string, number>()
  readonly #removed = new Map<string, number>()
  /** The simulated time of the last change, other than to Leases and Events. */
  last_ms = 0

  /** Receives committed changes. An object that is first observed counts as present but not as created. */
  readonly onEvent = ({ at_ms, event }: Line): void => {
    if (!("object" in event) || !("resource" in event) || heartbeats.has(event.resource)) return
    const { resource, type } = event
    const object = event.object as Stored
    const { uid } = object.metadata
    this.last_ms = at_ms
    if (type === "object.deleted") {
      this.#objects.delete(uid)
      add(this.#removed, this.#groupOf(resource, object))
      return
    }
    this.#objects.set(uid, { resource, object })
    if (type === "object.updated") return
    this.#names.set(uid, this.#nameOf(object))
    if (type === "object.created") add(this.#created, this.#groupOf(resource, object))
  }

  /** Starts the scenario. Existing objects and earlier changes are not counted. */
  begin(): void {
    for (const uid of this.#objects.keys()) this.#preexisting.add(uid)
    this.#created.clear()
    this.#removed.clear()
  }

  /** The existing objects of a resource. */
  of(resource: string): ReadonlyArray<Stored> {
    return [...this.#objects.values()].filter((one) => one.resource === resource).map(({ object }) => object)
  }

  get ending(): EndState {
    const present = new Map<string, number>()
    for (const [uid, { object, resource }] of this.#objects) {
      if (this.#preexisting.has(uid)) continue
      add(present, `${this.#groupOf(resource, object)}: ${conditionOf(object)}`)
    }
    return { present, created: this.#created, removed: this.#removed }
  }

  /** "pods of default/web": a dependent is grouped by its owner, because its own name may be generated. */
  #groupOf(resource: string, object: Stored): string {
    const { namespace, ownerReferences = [] } = object.metadata
    const owner = ownerReferences.find(({ controller }) => controller === true) ?? ownerReferences[0]
    const place = namespace === undefined ? "" : ` in ${namespace}`
    return `${resource}${place}${owner === undefined ? "" : ` of ${owner.kind} ${this.#ownerName(owner)}`}`
  }

  #ownerName({ name, uid }: Owner): string {
    return this.#names.get(uid) ?? name
  }

  /** A Deployment's ReplicaSet is named after the Deployment, because its own name ends with a hash. */
  #nameOf({ metadata: { name, ownerReferences = [] } }: Stored): string {
    const owner = ownerReferences.find(({ controller }) => controller === true)
    return owner === undefined ? name : `of ${owner.kind} ${this.#ownerName(owner)}`
  }
}

/** The differences, one sentence each: "pods in default of ReplicaSet web: Running Ready: 3, not 2". */
export const differences = (expected: EndState, found: EndState): ReadonlyArray<string> =>
  (["present", "created", "removed"] as const).flatMap((what) => {
    const keys = [...new Set([...expected[what].keys(), ...found[what].keys()])].toSorted()
    return keys.flatMap((key) => {
      const [before, after] = [expected[what].get(key) ?? 0, found[what].get(key) ?? 0]
      return before === after ? [] : [`${what} ${key}: ${after}, not ${before}`]
    })
  })
