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
import { Coverage } from "#harness/recordings/read/formats/audit/coverage.ts"
import type { Write } from "#harness/recordings/read/formats/audit/write.ts"
import {
  atRevision, type Change, type ForeignObject, type Observation, isStored, itemsOf, justAfter, revisionOf
} from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"

/** Twice the default of kube-apiserver's --event-ttl. */
const eventRetention_ms = 7_200_000

interface LastVersion {
  readonly object: ForeignObject
  readonly at_ms: number
  /** Set while the object has a hole: until then the hidden write may still be committed. */
  holeUntil_ms: number | undefined
  /** The number of damaged records that had been read when this version was seen. */
  readonly damages: number
}

const isEmpty = (list: any): boolean => !(list?.length > 0)
const isGone = (resource: string, { metadata, spec }: any): boolean => metadata.deletionTimestamp !== undefined &&
  isEmpty(metadata.finalizers) && (metadata.deletionGracePeriodSeconds ?? 0) === 0 &&
  (resource !== "namespaces" || isEmpty(spec?.finalizers))
/** True of a response with metadata only, which the garbage collector and the namespace controller request. */
const isPartial = ({ kind }: ForeignObject): boolean => kind === "PartialObjectMetadata"
const nodeOf = (pod: any): unknown => pod.spec?.nodeName || undefined
const nameOf = ({ metadata: { name, namespace } }: ForeignObject): string =>
  namespace === undefined ? name : `${namespace}/${name}`

/** The pod after a binding. */
const boundPod = (pod: any, node: string, at_ms: number): ForeignObject => {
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

/** True if the deletion removes the object at once. A grace period (pods) or a finalizer would keep it. */
const isRemovedAtOnce = ({ options, resource }: Write, { metadata }: any): boolean => resource !== "pods" &&
  options?.addsFinalizer === false && isEmpty(metadata.finalizers) && metadata.deletionTimestamp === undefined

export class AuditChanges {
  readonly #coverage: Coverage
  /** By resource, then by "namespace/name". */
  readonly #lastVersions = new Map<string, Map<string, LastVersion>>()
  readonly #incomplete = new Set<string>()
  #damages = 0
  /** The newest revision so far, with a fraction after a change that has none. */
  revision = 0

  constructor(facts: Facts) {
    this.#coverage = new Coverage(facts, (resource, name) => this.#lastVersions.get(resource)?.get(name)?.object)
  }

  /** A hole opens when the request is received, since other writes may be answered before this one is. */
  request(write: Write): ReadonlyArray<Observation> {
    const result = write.outcome === "rejected" ? undefined : resultOf(write)
    if (result !== "hidden" && result !== "list") {
      return this.#damages === 0 ? [] : this.#markIncomplete([write.resource], write.received_ms, write.where)
    }
    const { name, namespace, resource, verb } = write
    const objects = this.#objectsOf(resource)
    const names = result === "list" ? this.#listed(write).filter((one) => !isRemovedAtOnce(write, one)).map(nameOf)
      : verb !== "deletecollection" ? [name]
        : [...objects.keys()].filter((one) => namespace === "" || one.startsWith(`${namespace}/`))
    return names.length === 0 ? [] : this.#openHoles(write, names.flatMap((one) => objects.get(one) ?? []))
  }
  #openHoles(write: Write, affected: ReadonlyArray<LastVersion>): ReadonlyArray<Observation> {
    const { resource, response, verb } = write
    for (const lastVersion of affected) lastVersion.holeUntil_ms =
      Math.max(lastVersion.holeUntil_ms ?? -Infinity, write.at_ms)
    this.#coverage.hole(write)
    // An object that is gone but still seems to exist would miss every deadline, whatever the property's resources.
    const hidesRemoval = affected.length > 0 && verb.startsWith("delete") && resource !== "events" &&
      (response === undefined || write.outcome === "unknown")
    return this.#markIncomplete(hidesRemoval ? [resource, "times"] : [resource], write.received_ms, write.where)
  }

  /** Marks every resource as incomplete, because a damaged record may have been any write. */
  damage(at_ms: number, where: string): ReadonlyArray<Observation> {
    this.#damages++
    this.#coverage.damage(where)
    return this.#markIncomplete(["times", "requests", ...this.#lastVersions.keys()], at_ms, where)
  }

  /** The changes of a write that was not rejected. If there are none, the write is accounted for as skipped. */
  response(write: Write): ReadonlyArray<Observation> {
    const { account, name, resource, response, where } = write
    const lastVersion = this.#objectsOf(resource).get(name)
    switch (resultOf(write)) {
      case "object":
        return [...this.#expire(write),
          ...this.#withBody(write, response, this.#objectsOf(resource).get(nameOf(response)))]
      case "metadata":
        return this.#withMetadata(write, lastVersion)
      case "binding":
        if (lastVersion === undefined || this.#hasHole(lastVersion)) return this.#unknownObject(write)
        // A later version may have been answered first.
        if (nodeOf(lastVersion.object) === write.node) return account.skip("duplicate", where)
        return [this.#change(write, "updated", atRevision(boundPod(lastVersion.object, write.node!, write.at_ms),
          justAfter(this.revision)))]
      case "removal":
        return this.#remove(write, lastVersion)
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

  #objectsOf(resource: string): Map<string, LastVersion> {
    let objects = this.#lastVersions.get(resource)
    if (objects === undefined) this.#lastVersions.set(resource, objects = new Map())
    return objects
  }
  #listed({ response }: Write): ReadonlyArray<ForeignObject> {
    return itemsOf(response).filter(isStored)
  }
  #hasHole({ damages, holeUntil_ms }: LastVersion): boolean {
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
  #remove(write: Write, lastVersion: LastVersion | undefined): ReadonlyArray<Observation> {
    if (lastVersion === undefined) return this.#unknownObject(write)
    if (!this.#hasHole(lastVersion)) {
      return [this.#change(write, "deleted", atRevision(lastVersion.object, justAfter(this.revision)))]
    }
    lastVersion.holeUntil_ms = write.at_ms
    return [...this.#unknownObject(write), ...this.#markIncomplete(["times"], write.at_ms, write.where)]
  }
  #removeListed(write: Write, object: ForeignObject): ReadonlyArray<Observation> {
    const lastVersion = this.#objectsOf(write.resource).get(nameOf(object))
    if (lastVersion?.object.metadata.uid !== object.metadata.uid) return []
    const last = revisionOf(object) <= revisionOf(lastVersion.object) ? lastVersion.object
      : isPartial(object) ? { ...lastVersion.object, metadata: object.metadata } : object
    const observed = last !== lastVersion.object || this.#hasHole(lastVersion)
      ? [{ ...this.#change(write, "updated", last), isAfterHole: true } as const] : []
    // One record stands for all these changes, so no later stage may count it as skipped.
    return [...observed, this.#change(write, "deleted", atRevision(last, justAfter(this.revision)))]
      .map(({ account: _account, ...change }) => change)
  }

  /** Handles a response with metadata only. The rest of the object is unchanged unless the generation differs. */
  #withMetadata(write: Write, lastVersion: LastVersion | undefined): ReadonlyArray<Observation> {
    const { resource, response: { metadata }, subresource, verb } = write
    const before = lastVersion?.object.metadata as { readonly uid: string; readonly generation?: number } | undefined
    if (lastVersion === undefined || before!.uid !== metadata.uid) return this.#unknownObject(write)
    const isSame = verb === "delete" ? resource !== "namespaces"
      : subresource === "" && metadata.generation === before!.generation
    return isSame && !this.#hasHole(lastVersion)
      ? this.#withBody(write, { ...lastVersion.object, metadata }, lastVersion)
      : [...this.#openHoles(write, [lastVersion]), ...this.#unknownObject(write)]
  }

  #withBody(write: Write, object: ForeignObject, sameName: LastVersion | undefined): ReadonlyArray<Observation> {
    const { account, resource, verb, where } = write
    const lastVersion = sameName?.object.metadata.uid === object.metadata.uid ? sameName : undefined
    const revision = revisionOf(object)
    const isReplaced = sameName !== undefined && lastVersion === undefined &&
      (verb !== "create" || resource === "events" || this.#hasHole(sameName))
    const replaces = isReplaced ? { replaces: sameName.object.metadata.uid } : {}
    if (verb === "create") return [{ ...this.#change(write, "created", object), ...replaces }]
    const isRemoved = isGone(resource, object)
    if (isRemoved && verb !== "delete") return this.#remove(write, lastVersion)
    if (lastVersion === undefined) this.#coverage.unknownObject(write)
    const isStep = lastVersion !== undefined && this.#isStep(write, object, lastVersion)
    const observationFields = isStep ? replaces : { ...replaces, isAfterHole: true } as const
    if (isRemoved) {
      // The server first writes the deletionTimestamp, or a shorter grace period, and answers only with the removal.
      const { account: _account, ...marked } = this.#change(write, "updated", atRevision(object, revision - 0.5))
      return [{ ...marked, ...observationFields }, this.#change(write, "deleted", object)]
    }
    if (lastVersion !== undefined && revision === revisionOf(lastVersion.object)) return account.skip("duplicate",
      where)
    // Some resources answer a deletion with the removed object.
    if (verb === "delete" && !("deletionTimestamp" in object.metadata)) {
      return lastVersion === undefined ? account.skip("unknown-object", where) : isStep
        ? [this.#change(write, "deleted", object)] : this.#remove(write, lastVersion)
    }
    return [{ ...this.#change(write, "updated", object), ...observationFields }]
  }

  /** False if there is a sign of a version between the known one and this one. */
  #isStep({ expected, resource, verb }: Write, object: ForeignObject, lastVersion: LastVersion): boolean {
    const before = lastVersion.object
    const isDerived = !Number.isInteger(revisionOf(before))
    return !this.#hasHole(lastVersion) && object.apiVersion === before.apiVersion &&
      !(resource === "pods" && nodeOf(before) === undefined && nodeOf(object) !== undefined) &&
      (isDerived ? verb === "delete" || !equal(atRevision(before, 0), atRevision(object, 0))
        : expected <= revisionOf(before))
  }

  #change(write: Write, type: Change["type"], object: ForeignObject): Change {
    const { account, at_ms, resource, where } = write
    const [objects, name, revision] = [this.#objectsOf(resource), nameOf(object), revisionOf(object)]
    const lastVersion = objects.get(name)
    const isSame = lastVersion?.object.metadata.uid === object.metadata.uid
    this.#coverage.change(write, type, object)
    if (type !== "deleted" && isSame && revision < revisionOf(lastVersion.object)) {
      // Responses may come out of order. A derived version may then be wrong.
      if (!Number.isInteger(revisionOf(lastVersion.object))) lastVersion.holeUntil_ms ??= at_ms
    } else {
      // The map stays in order of the last write, for `#expire`.
      objects.delete(name)
      const holeUntil_ms = isSame && lastVersion.holeUntil_ms! > at_ms ? lastVersion.holeUntil_ms : undefined
      if (type !== "deleted") objects.set(name, { object, at_ms, holeUntil_ms, damages: this.#damages })
    }
    if (resource !== "events") this.revision = Math.max(this.revision, revision)
    return { what: "change", at_ms, where, account, resource, type, revision, object }
  }

  *#expire({ at_ms, resource, where }: Write): Generator<Observation> {
    if (resource !== "events") return
    for (const [name, { at_ms: written_ms, object }] of this.#objectsOf(resource)) {
      if (at_ms - written_ms < eventRetention_ms) return
      this.#objectsOf(resource).delete(name)
      yield { what: "expired", at_ms, where, uid: object.metadata.uid, revision: this.revision }
    }
  }
}
