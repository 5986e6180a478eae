/**
 * Derives committed changes from the writes of an audit log. A response with the object is a change. A binding is one
 * by its request, and a deletion that is answered with a Status is a removal; neither has a revision of its own.
 *
 * A write whose result the log does not show leaves a *hole*: the next version of the object is an initial observation,
 * and from there on the properties that relate the resource to other objects are not checked.
 *
 * Source: apiserver pkg/endpoints/handlers/delete.go (a Status if the object was removed at once, else the object),
 * registry/generic/registry/store.go (the write that removes the last finalizer is answered with what it sent;
 * DeleteCollection is answered with the objects as they were before), v1.36.
 */
import { epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import { Coverage } from "#properties/harness/read/formats/audit/coverage.ts"
import type { Write } from "#properties/harness/read/formats/audit/write.ts"
import {
  atRevision, type Change, type ForeignObject, type Observation, isStored, itemsOf, justAfter, revisionOf
} from "#properties/harness/read/observations.ts"
import type { Facts } from "#properties/harness/read/facts.ts"

/** Twice the default of kube-apiserver's --event-ttl. */
const eventLife_ms = 7_200_000

interface Known {
  readonly object: ForeignObject
  readonly at_ms: number
  /** Set while the object has a hole: until then the hidden write may still be committed. */
  holeUntil_ms: number | undefined
  /** How many damaged records there had been. */
  readonly damages: number
}

const isEmpty = (list: any): boolean => !(list?.length > 0)
const isGone = (resource: string, { metadata, spec }: any): boolean => metadata.deletionTimestamp !== undefined &&
  isEmpty(metadata.finalizers) && (metadata.deletionGracePeriodSeconds ?? 0) === 0 &&
  (resource !== "namespaces" || isEmpty(spec?.finalizers))
/** The garbage collector and the namespace controller ask for metadata only. */
const isPartial = ({ kind }: ForeignObject): boolean => kind === "PartialObjectMetadata"
const nodeOf = (pod: any): unknown => pod.spec?.nodeName || undefined
const nameOf = ({ metadata: { name, namespace } }: ForeignObject): string =>
  namespace === undefined ? name : `${namespace}/${name}`

/** The pod after a binding. */
const scheduled = (pod: any, node: string, at_ms: number): ForeignObject => {
  const { nominatedNodeName: _nominated, conditions, ...status } = pod.status ?? {}
  const others = Array.isArray(conditions) ? conditions.filter((one) => one?.type !== "PodScheduled") : []
  const lastTransitionTime = `${new Date(at_ms + epoch_ms).toISOString().slice(0, 19)}Z`
  return { ...pod, spec: { ...pod.spec, nodeName: node }, status: { ...status,
    conditions: [...others, { type: "PodScheduled", status: "True", lastProbeTime: null, lastTransitionTime }] } }
}

type Result = "object" | "metadata" | "binding" | "removal" | "list" | "unstored" | "hidden"

/** How the log shows the result of a write that was not rejected. */
const resultOf = ({ node, outcome, response, subresource, verb }: Write): Result => {
  if (outcome === "unknown" || subresource === "eviction" || subresource === "scale") return "hidden"
  if (subresource === "binding") return node === undefined ? "hidden" : "binding"
  if (verb === "deletecollection") return Array.isArray(response?.items) || response?.items === null ? "list" : "hidden"
  if (isStored(response)) return isPartial(response) ? "metadata" : "object"
  if (response?.kind === "Status") return verb === "delete" ? "removal" : "hidden"
  return verb === "create" && response?.metadata !== undefined && response.kind !== "Table" ? "unstored" : "hidden"
}

/** A pod has a grace period, and a finalizer keeps any object. */
const isRemovedAtOnce = ({ options, resource }: Write, { metadata }: any): boolean => resource !== "pods" &&
  options?.addsFinalizer === false && isEmpty(metadata.finalizers) && metadata.deletionTimestamp === undefined

export class AuditChanges {
  readonly #coverage: Coverage
  /** By resource, then by "namespace/name". */
  readonly #known = new Map<string, Map<string, Known>>()
  readonly #incomplete = new Set<string>()
  #damages = 0
  /** The newest revision so far, with a fraction after a change that has none. */
  revision = 0

  constructor(facts: Facts) {
    this.#coverage = new Coverage(facts, (resource, name) => this.#known.get(resource)?.get(name)?.object)
  }

  /** A hole opens when the request is received, since other writes may be answered before this one is. */
  request(write: Write): ReadonlyArray<Observation> {
    const result = write.outcome === "rejected" ? undefined : resultOf(write)
    if (result !== "hidden" && result !== "list") {
      return this.#damages === 0 ? [] : this.#markIncomplete([write.resource], write.received_ms, write.where)
    }
    const { name, namespace, resource, verb } = write
    const objects = this.#of(resource)
    const names = result === "list" ? this.#listed(write).filter((one) => !isRemovedAtOnce(write, one)).map(nameOf)
      : verb !== "deletecollection" ? [name]
        : [...objects.keys()].filter((one) => namespace === "" || one.startsWith(`${namespace}/`))
    return names.length === 0 ? [] : this.#openHoles(write, names.flatMap((one) => objects.get(one) ?? []))
  }
  #openHoles(write: Write, holed: ReadonlyArray<Known>): ReadonlyArray<Observation> {
    const { resource, response, verb } = write
    for (const known of holed) known.holeUntil_ms = Math.max(known.holeUntil_ms ?? -Infinity, write.at_ms)
    this.#coverage.hole(write)
    // An object that is gone but still seems to exist would miss every deadline, whatever the property's resources.
    const hidesRemoval = holed.length > 0 && verb.startsWith("delete") && resource !== "events" &&
      (response === undefined || write.outcome === "unknown")
    return this.#markIncomplete(hidesRemoval ? [resource, "times"] : [resource], write.received_ms, write.where)
  }

  /** A damaged record may have been any write. */
  damage(at_ms: number, where: string): ReadonlyArray<Observation> {
    this.#damages++
    this.#coverage.damage(where)
    return this.#markIncomplete(["times", "requests", ...this.#known.keys()], at_ms, where)
  }

  /** The changes of a write that was not rejected. If there are none, the write is accounted for as skipped. */
  response(write: Write): ReadonlyArray<Observation> {
    const { account, name, resource, response, where } = write
    const known = this.#of(resource).get(name)
    switch (resultOf(write)) {
      case "object":
        return [...this.#expire(write), ...this.#withBody(write, response, this.#of(resource).get(nameOf(response)))]
      case "metadata":
        return this.#withMetadata(write, known)
      case "binding":
        if (known === undefined || this.#hasHole(known)) return this.#unknownObject(write)
        // A later version may have been answered first.
        if (nodeOf(known.object) === write.node) return account.skip("duplicate", where)
        return [this.#change(write, "updated", atRevision(scheduled(known.object, write.node!, write.at_ms),
          justAfter(this.revision)))]
      case "removal":
        return this.#remove(write, known)
      case "list": {
        const removed = this.#listed(write).filter((object) => isRemovedAtOnce(write, object))
        const changes = removed.flatMap((object) => this.#removeListed(write, object))
        return changes.length > 0 ? changes
          : account.skip(this.#listed(write).length === 0 ? "duplicate" : "unknown-object", where)
      }
      case "unstored":
        return account.skip("not-stored", where)
      default:
        return this.#coverage.skipHidden(write)
    }
  }

  end(): void {
    this.#coverage.end()
  }

  #of(resource: string): Map<string, Known> {
    let objects = this.#known.get(resource)
    if (objects === undefined) this.#known.set(resource, objects = new Map())
    return objects
  }
  #listed({ response }: Write): ReadonlyArray<ForeignObject> {
    return itemsOf(response).filter(isStored)
  }
  #hasHole({ damages, holeUntil_ms }: Known): boolean {
    return holeUntil_ms !== undefined || damages < this.#damages
  }
  #markIncomplete(needs: ReadonlyArray<string>, at_ms: number, where: string): ReadonlyArray<Observation> {
    return needs.filter((need) => this.#incomplete.size < this.#incomplete.add(need).size)
      .map((need) => ({ what: "incomplete", at_ms, where, need, revision: this.revision }))
  }
  #unknownObject(write: Write): ReadonlyArray<Observation> {
    this.#coverage.unknownObject(write)
    return write.account.skip("unknown-object", write.where)
  }

  /** A removal is a step from the last version, which a hole hides. The next object of that name replaces it then. */
  #remove(write: Write, known: Known | undefined): ReadonlyArray<Observation> {
    if (known === undefined) return this.#unknownObject(write)
    if (!this.#hasHole(known)) {
      return [this.#change(write, "deleted", atRevision(known.object, justAfter(this.revision)))]
    }
    known.holeUntil_ms = write.at_ms
    return [...this.#unknownObject(write), ...this.#markIncomplete(["times"], write.at_ms, write.where)]
  }
  #removeListed(write: Write, object: ForeignObject): ReadonlyArray<Observation> {
    const known = this.#of(write.resource).get(nameOf(object))
    if (known?.object.metadata.uid !== object.metadata.uid) return []
    const last = revisionOf(object) <= revisionOf(known.object) ? known.object
      : isPartial(object) ? { ...known.object, metadata: object.metadata } : object
    const observed = last !== known.object || this.#hasHole(known)
      ? [{ ...this.#change(write, "updated", last), isAfterHole: true } as const] : []
    // One record stands for all these changes, so no later stage may count it as skipped.
    return [...observed, this.#change(write, "deleted", atRevision(last, justAfter(this.revision)))]
      .map(({ account: _account, ...change }) => change)
  }

  /** The rest of the object is as before, if the generation does not say otherwise. */
  #withMetadata(write: Write, known: Known | undefined): ReadonlyArray<Observation> {
    const { resource, response: { metadata }, subresource, verb } = write
    const before = known?.object.metadata as { readonly uid: string; readonly generation?: number } | undefined
    if (known === undefined || before!.uid !== metadata.uid) return this.#unknownObject(write)
    const isSame = verb === "delete" ? resource !== "namespaces"
      : subresource === "" && metadata.generation === before!.generation
    return isSame && !this.#hasHole(known) ? this.#withBody(write, { ...known.object, metadata }, known)
      : [...this.#openHoles(write, [known]), ...this.#unknownObject(write)]
  }

  #withBody(write: Write, object: ForeignObject, named: Known | undefined): ReadonlyArray<Observation> {
    const { account, resource, verb, where } = write
    const known = named?.object.metadata.uid === object.metadata.uid ? named : undefined
    const revision = revisionOf(object)
    const isReplaced = named !== undefined && known === undefined &&
      (verb !== "create" || resource === "events" || this.#hasHole(named))
    const replaces = isReplaced ? { replaces: named.object.metadata.uid } : {}
    if (verb === "create") return [{ ...this.#change(write, "created", object), ...replaces }]
    const hasDeletionTimestamp = isGone(resource, object)
    if (hasDeletionTimestamp && verb !== "delete") return this.#remove(write, known)
    if (known === undefined) this.#coverage.unknownObject(write)
    const isStep = known !== undefined && this.#isStep(write, object, known)
    const sight = isStep ? replaces : { ...replaces, isAfterHole: true } as const
    if (hasDeletionTimestamp) {
      // The server first writes the deletionTimestamp, or a shorter grace period, and answers only with the removal.
      const { account: _account, ...marked } = this.#change(write, "updated", atRevision(object, revision - 0.5))
      return [{ ...marked, ...sight }, this.#change(write, "deleted", object)]
    }
    if (known !== undefined && revision === revisionOf(known.object)) return account.skip("duplicate", where)
    // Some resources answer a deletion with the removed object.
    if (verb === "delete" && !("deletionTimestamp" in object.metadata)) {
      return known === undefined ? account.skip("unknown-object", where) : isStep
        ? [this.#change(write, "deleted", object)] : this.#remove(write, known)
    }
    return [{ ...this.#change(write, "updated", object), ...sight }]
  }

  /** False if there is a sign of a version between the known one and this one. */
  #isStep({ expected, resource, verb }: Write, object: ForeignObject, known: Known): boolean {
    const before = known.object
    const isDerived = !Number.isInteger(revisionOf(before))
    return !this.#hasHole(known) && object.apiVersion === before.apiVersion &&
      !(resource === "pods" && nodeOf(before) === undefined && nodeOf(object) !== undefined) &&
      (isDerived ? verb === "delete" || !equal(atRevision(before, 0), atRevision(object, 0))
        : expected <= revisionOf(before))
  }

  #change(write: Write, type: Change["type"], object: ForeignObject): Change {
    const { account, at_ms, resource, where } = write
    const [objects, name, revision] = [this.#of(resource), nameOf(object), revisionOf(object)]
    const known = objects.get(name)
    const isSame = known?.object.metadata.uid === object.metadata.uid
    this.#coverage.change(write, type, object)
    if (type !== "deleted" && isSame && revision < revisionOf(known.object)) {
      // Responses may come out of order. A derived version may then be wrong.
      if (!Number.isInteger(revisionOf(known.object))) known.holeUntil_ms ??= at_ms
    } else {
      // The map stays in order of the last write, for `#expire`.
      objects.delete(name)
      const holeUntil_ms = isSame && known.holeUntil_ms! > at_ms ? known.holeUntil_ms : undefined
      if (type !== "deleted") objects.set(name, { object, at_ms, holeUntil_ms, damages: this.#damages })
    }
    if (resource !== "events") this.revision = Math.max(this.revision, revision)
    return { what: "change", at_ms, where, account, resource, type, revision, object }
  }

  *#expire({ at_ms, resource, where }: Write): Generator<Observation> {
    if (resource !== "events") return
    for (const [name, { at_ms: written_ms, object }] of this.#of(resource)) {
      if (at_ms - written_ms < eventLife_ms) return
      this.#of(resource).delete(name)
      yield { what: "expired", at_ms, where, uid: object.metadata.uid, revision: this.revision }
    }
  }
}
