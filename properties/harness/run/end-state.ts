/**
 * What a run comes to, in counts: how many objects there are in the end, by kind, owner and condition, and how many
 * were made and removed on the way. What is drawn (names, uids, the node of a pod) and what time decides (stamps,
 * revisions) is left out, so that two runs of one story, or ours and a real cluster's, can be held against each other.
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

/** Signs of life, and what tells of others: they come and go with time. */
const signs: ReadonlySet<string> = new Set(["leases", "events"])
/** Numbers of a status that count revisions of the spec, not objects. */
const isCount = ([name, value]: readonly [string, unknown]): boolean =>
  typeof value === "number" && value !== 0 && name !== "observedGeneration"

/** Conditions that say how an object is, of those that a story can leave behind. */
const told: ReadonlySet<string> = new Set(["Ready", "PodScheduled", "Available", "Complete", "Failed"])

/**
 * Its phase, conditions and counts, and whether it is on its way out: "Running Ready". A Node's phase is said by no
 * kubelet since long, and by kwok always.
 */
export const conditionOf = ({ kind, metadata, status = {} }: Stored): string => [
  ...metadata.deletionTimestamp === undefined ? [] : ["terminating"],
  ...status.phase === undefined || kind === "Node" ? [] : [status.phase],
  ...(status.conditions ?? []).filter((one) => told.has(one.type) && one.status === "True").map(({ type }) => type)
    .toSorted(),
  ...Object.entries(status).filter(isCount).map(([name, value]) => `${name} ${String(value)}`).toSorted()
].join(" ")

export type Counts = ReadonlyMap<string, number>
export interface Ending {
  /** "pods of replicasets default/web: Running Ready". */
  readonly present: Counts
  readonly created: Counts
  readonly removed: Counts
}

const add = (counts: Map<string, number>, key: string): void => void counts.set(key, 1 + (counts.get(key) ?? 0))

export class Endings {
  readonly #objects = new Map<string, { readonly resource: string; readonly object: Stored }>()
  /** Of all that there ever was: an owner may be gone before what it owns. */
  readonly #names = new Map<string, string>()
  /** What was there when the story began, and is still: none of it is counted. */
  readonly #scenery = new Set<string>()
  readonly #created = new Map<string, number>()
  readonly #removed = new Map<string, number>()
  /** World time of the last change but signs of life. */
  last_ms = 0

  /** Committed changes. What was there before counts as present, not as made. */
  readonly hear = ({ at_ms, event }: Line): void => {
    if (!("object" in event) || !("resource" in event) || signs.has(event.resource)) return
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

  /** The story begins: what is there, and what was made and removed until now, does not count. */
  begin(): void {
    for (const uid of this.#objects.keys()) this.#scenery.add(uid)
    this.#created.clear()
    this.#removed.clear()
  }

  /** The objects of a kind that are there now. */
  of(resource: string): ReadonlyArray<Stored> {
    return [...this.#objects.values()].filter((one) => one.resource === resource).map(({ object }) => object)
  }

  get ending(): Ending {
    const present = new Map<string, number>()
    for (const [uid, { object, resource }] of this.#objects) {
      if (this.#scenery.has(uid)) continue
      add(present, `${this.#groupOf(resource, object)}: ${conditionOf(object)}`)
    }
    return { present, created: this.#created, removed: this.#removed }
  }

  /** "pods of default/web": what is owned is called by its owner, since its own name may be drawn. */
  #groupOf(resource: string, object: Stored): string {
    const { namespace, ownerReferences = [] } = object.metadata
    const owner = ownerReferences.find(({ controller }) => controller === true) ?? ownerReferences[0]
    const place = namespace === undefined ? "" : ` in ${namespace}`
    return `${resource}${place}${owner === undefined ? "" : ` of ${owner.kind} ${this.#ownerName(owner)}`}`
  }

  #ownerName({ name, uid }: Owner): string {
    return this.#names.get(uid) ?? name
  }

  /** A ReplicaSet that a Deployment made is called by that: its own name ends with a hash. */
  #nameOf({ metadata: { name, ownerReferences = [] } }: Stored): string {
    const owner = ownerReferences.find(({ controller }) => controller === true)
    return owner === undefined ? name : `of ${owner.kind} ${this.#ownerName(owner)}`
  }
}

/** What differs, a sentence each: "pods in default of ReplicaSet web: Running Ready: 3, not 2". */
export const differences = (expected: Ending, found: Ending): ReadonlyArray<string> =>
  (["present", "created", "removed"] as const).flatMap((what) => {
    const keys = [...new Set([...expected[what].keys(), ...found[what].keys()])].toSorted()
    return keys.flatMap((key) => {
      const [before, after] = [expected[what].get(key) ?? 0, found[what].get(key) ?? 0]
      return before === after ? [] : [`${what} ${key}: ${after}, not ${before}`]
    })
  })
