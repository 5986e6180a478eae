/**
 * The objects that external clients have released from properties and charts; see framework/foreign-writes.ts.
 *
 * If a component is replaced, any client but kubectl may be its replacement, so only kubectl releases objects.
 */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { addressOf, type Instance, objectWithUid } from "#properties/framework/event-objects.ts"
import { type OwnedPart, ownedParts, type PartName, partNames } from "#properties/framework/foreign-writes.ts"
import { committed } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { type ObjectRef, type Referent, refOf, refOfKey, refsOf, refText } from "#properties/framework/object-ref.ts"
import type { Exemption, Property } from "#properties/framework/property.ts"
import { CustomAdmission } from "#properties/framework/custom-admission.ts"

export const foreignWrite: Exemption = { name: "foreign-write" }

/** For each overwritten part, the seq of the first such write. */
type Releases = Map<PartName, number>
type Commit = Extract<Line["event"], { readonly type: "object.created" | "object.updated" | "object.deleted" }>

const overwrites = (event: Commit, part: OwnedPart): boolean => {
  if (part.resource !== event.resource) return false
  if (event.type === "object.created") return part.isOwnedAtCreation === true
  const object = event.object as ApiObject
  if (event.type === "object.updated") return part.isOverwritten(event.previous as ApiObject, object)
  // The write that removes the last finalizer is not committed, but deletes the object.
  return part.isOverwritten(object, { ...object, metadata: { ...object.metadata, finalizers: [] } } as ApiObject)
}

/** A node's Lease stands for its Node, an election's for any Lease of that name, and a claim for its volume. */
const representedBy = (object: ApiObject): ObjectRef | undefined => {
  const { name, namespace } = object.metadata
  if (object.kind === "Lease") return namespace === "kube-node-lease" ? { kind: "Node", name } : refOf(object)
  if (object.kind !== "PersistentVolumeClaim" || !object.spec.volumeName) return undefined
  return { kind: "PersistentVolume", name: object.spec.volumeName }
}

/** A component acts on an object according to the state of its controller, a pod's node, or a claim's volume. */
const governorsOf = (object: ApiObject | undefined): ReadonlyArray<ObjectRef> => {
  if (object === undefined) return []
  const owners = refsOf(object.metadata.ownerReferences?.filter(({ controller }) => controller === true) ?? []).map(
    (owner) => ({ ...refOf(object), ...owner })
  )
  if (object.kind === "Pod" && object.spec.nodeName) return [...owners, { kind: "Node", name: object.spec.nodeName }]
  if (object.kind === "PersistentVolumeClaim") return refsOf([...owners, representedBy(object)])
  return owners
}

const record = (index: Map<string, Releases>, key: string, parts: ReadonlyArray<PartName>, seq: number): void => {
  const releases: Releases = index.get(key) ?? new Map()
  for (const part of parts) if (!releases.has(part)) releases.set(part, seq)
  index.set(key, releases)
}

/** The property pod.phase-monotonic decides whether a kubelet may do this. It knows the defects; no chart does. */
const leavesFinalPhase = (line: Line): boolean => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated" || writerOf(line) !== "kubelet") return false
  return isOver(change.previous) && change.object.status.phase !== change.previous.status.phase
}

const heard: ReadonlySet<string> = new Set(["run.started", ...CustomAdmission.hears])

export class ReleasedObjects {
  readonly #byUid = new Map<string, Releases>()
  /** By `refText`, for references without a uid. */
  readonly #byName = new Map<string, Releases>()
  /** By `refText` of what a released object stands for. */
  readonly #represented = new Map<string, Releases>()
  readonly #admission = new CustomAdmission()
  /** By `refText`. */
  readonly #overruled = new Map<string, Releases>()
  #releasingWriter = externalWriter
  /** The uids of the pods that their chart cannot follow any further. */
  readonly #beyondChart = new Set<string>()
  /** The number of commits that changed a part which a component owns. */
  writes = 0

  /** The number of released objects. */
  get size(): number {
    return this.#byUid.size
  }

  /** The number of objects whose components the user's admission has overruled. */
  get overruled(): number {
    return this.#overruled.size
  }

  onEvent(line: Line): void {
    const { event, seq } = line
    if (!heard.has(event.type)) return
    for (const ref of this.#admission.onEvent(line)) {
      record(this.#overruled, refText(ref), partNames, seq)
    }
    if (event.type === "run.started" && event.replaced !== undefined) this.#releasingWriter = `${externalWriter}kubectl`
    if (leavesFinalPhase(line)) this.#beyondChart.add(line.entity)
    if (!("writer" in event) || !event.writer.startsWith(this.#releasingWriter)) return
    const parts = partNames.filter((name) => overwrites(event, ownedParts[name]))
    if (parts.length === 0) return
    this.writes++
    const object = event.object as ApiObject
    record(this.#byUid, object.metadata.uid, parts, seq)
    record(this.#byName, refText(refOf(object)), parts, seq)
    const represented = representedBy(object)
    if (represented !== undefined) record(this.#represented, refText(represented), parts, seq)
  }

  #partsOf(ref: ObjectRef, seq: number): ReadonlyArray<PartName> {
    const own = ref.uid === undefined ? this.#byName.get(refText(ref)) : this.#byUid.get(ref.uid)
    const releases = [
      ...(own ?? []),
      ...(this.#represented.get(refText(ref)) ?? []),
      ...(this.#overruled.get(refText(ref)) ?? [])
    ]
    return releases.filter(([, since]) => since <= seq).map(([part]) => part)
  }

  /** Whether one of the objects was released from the property by the event `seq`. */
  covers(
    { releasedBy }: Property,
    objects: ReadonlyArray<Referent | undefined>,
    store: Stored,
    seq = Infinity
  ): boolean {
    if (this.size + this.overruled === 0 || releasedBy === undefined) return false
    const refs = refsOf(objects)
    const governors = refs.flatMap(({ uid }) => (uid === undefined ? [] : governorsOf(objectWithUid(store, uid))))
    return [...refs, ...governors].some((ref) => this.#partsOf(ref, seq).some((part) => releasedBy.includes(part)))
  }

  /** Whether the object of this instance is released from its chart. */
  coversInstance(instance: Instance): boolean {
    if (instance.chart === "pod.pod" && this.#beyondChart.has(instance.entity)) return true
    if (this.size + this.overruled === 0) return false
    const address = addressOf(instance)
    const parts =
      "uid" in address
        ? [...(this.#byUid.get(address.uid)?.keys() ?? [])]
        : this.#partsOf(refOfKey(builtInKind(address.resource)!.kind, address.key), Infinity)
    return parts.some((part) => ownedParts[part].charts.some((prefix) => instance.chart.startsWith(prefix)))
  }
}
