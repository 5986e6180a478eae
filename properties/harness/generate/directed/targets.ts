/** The objects that exist in a run, and the choice of an operation's target among them. */
import { hasNoEffect } from "#harness/generate/directed/no-effect.ts"
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { createdBy, type Subject, subjectOf } from "#harness/generate/directed/subjects.ts"
import { namespace, selectorLabel } from "#harness/generate/operations/objects.ts"
import type { OperationBody } from "#harness/generate/operations/operation-kind.ts"

/** The share of operations that keep their generated target, whether or not it exists. */
export const missingTargetShare = 0.03 // ASSUMED

const creations = Object.keys(createdBy) as ReadonlyArray<Operation["type"]>
/** The operations whose `name` is that of another kind of object than their type says. */
const otherTargets: Readonly<Partial<Record<Operation["type"], Operation["type"] | undefined>>> = {
  "slice.change": "service.create",
  "account.delete": "namespace.fill",
  "pod.evict": "replicaSet.create",
  "autoscaler.restartTarget": undefined,
  "daemonSet.overcommit": undefined,
  "quota.crowd": undefined
}

/** The operation that creates the target of operations of this type. Undefined if they need no target. */
export const creationFor = (type: Operation["type"]): Operation["type"] | undefined => {
  if (type in otherTargets) return otherTargets[type]
  if (type in createdBy) return undefined
  const family = type.slice(0, type.indexOf(".") + 1)
  return creations.find((creation) => creation.startsWith(family))
}

/** These creations also change an object that exists. */
const upserts = /^(cronJob|autoscaler|settings|source|open|manifest|namespace)\.|^node\.recreate/

const isSystemObject = ({ metadata }: ApiObject): boolean =>
  /^(kube-|default$|kubernetes)/.test(metadata.name) || metadata.namespace?.startsWith("kube-") === true

const isReleased = (object: ApiObject): boolean =>
  isKind(object, "PersistentVolume") && object.status.phase === "Released"

interface Target extends Subject {
  readonly metadata: ApiObject["metadata"]
  readonly object: ApiObject
}

export class Targets {
  readonly #random: Random
  /** By uid, in the order of their last change. */
  readonly #objects = new Map<string, Target>()

  constructor(random: Random) {
    this.#random = random
  }

  /** Returns the object that the event concerns, unless it belongs to the cluster itself. */
  onEvent({ entity, event }: Line): Subject | undefined {
    if (event.type !== "object.created" && event.type !== "object.updated" && event.type !== "object.deleted") {
      return this.#objects.get("podUid" in event ? String(event.podUid) : entity)
    }
    if (event.resource === "leases" || isSystemObject(event.object)) return undefined
    const { metadata } = event.object
    const target = {
      resource: event.resource,
      namespace: metadata.namespace ?? "",
      name: metadata.name,
      metadata,
      object: event.object
    }
    this.#objects.delete(entity)
    if (event.type !== "object.deleted") this.#objects.set(entity, target)
    return target
  }

  withUid(uid: string): Target | undefined {
    return this.#objects.get(uid)
  }

  all(resource: string): ReadonlyArray<Target> {
    return [...this.#objects.values()].filter(
      (target) => target.resource === resource && (target.namespace === namespace || target.namespace === "")
    )
  }

  /** Prefers the object in focus, and then the one that changed last, because those are in transition. */
  choose(candidates: ReadonlyArray<Target>, focus?: Subject): Target | undefined {
    if (this.#random.chance(0.25)) return this.#random.pick(candidates)
    const live = candidates.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    return candidates.find(({ name }) => name === focus?.name) ?? live.at(-1) ?? candidates.at(-1)
  }

  /** False if the operation's target is missing, or would stay as it is. */
  isEffective(body: OperationBody): boolean {
    const changes = (resource: string, target: string): boolean =>
      this.all(resource).some(({ name, object }) => name === target && !hasNoEffect(body, object))
    if ("node" in body && body.type.startsWith("node.")) return changes("nodes", body.node!)
    const creation = creationFor(body.type)
    return creation === undefined || !("name" in body) || changes(createdBy[creation]!, body.name!)
  }

  /** The operation on objects that exist, or undefined if it would fail or change nothing. */
  aim(generated: OperationBody, focus?: Subject): OperationBody | undefined {
    const body = this.#withReferences(generated, focus)
    if (body === undefined) return undefined
    const needsNode = "node" in body && /^node\.(?!create)/.test(body.type)
    if (needsNode && !this.isEffective(body)) return undefined
    const created = subjectOf(body as Operation)
    if (created !== undefined) {
      const isTaken = this.all(created.resource).some(({ name }) => name === created.name)
      return isTaken && !upserts.test(body.type) ? undefined : body
    }
    const creation = creationFor(body.type)
    if (creation === undefined || !("name" in body)) return body
    const needsBarePod = /^(pod\.(recreate|ungate|vouch)|writer\.|reader\.)/.test(body.type)
    const candidates = this.all(createdBy[creation]!).filter(
      ({ metadata, object }) => (!needsBarePod || metadata.ownerReferences === undefined) && !hasNoEffect(body, object)
    )
    const target = this.choose(candidates, focus)
    if (target === undefined) return undefined
    const hasPods = this.all("pods").some(({ metadata }) => metadata.labels?.[selectorLabel] === target.name)
    if (!hasPods && /\.(deletePod|evict)$/.test(body.type)) return undefined
    return { ...body, name: body.type === "pod.evict" ? body.name.replace(/^[^/]+/, target.name) : target.name }
  }

  /** The label by which a workload's pods are selected. */
  #selectable(focus?: Subject): string | undefined {
    const workloads = ["replicasets", "deployments", "statefulsets", "daemonsets"].flatMap((resource) =>
      this.all(resource).filter(({ metadata }) => metadata.ownerReferences === undefined)
    )
    return this.choose(workloads, focus)?.name
  }

  #withReferences(body: OperationBody, focus?: Subject): OperationBody | undefined {
    const nameOf = (resource: string): string | undefined => this.choose(this.all(resource), focus)?.name
    switch (body.type) {
      case "service.create":
      case "service.change":
        return this.#random.chance(0.1) ? body : { ...body, set: this.#selectable(focus) ?? body.set }
      case "node.taint":
      case "node.drain": {
        const pod = this.choose(this.all("pods"), focus)?.object
        return pod !== undefined && isKind(pod, "Pod") ? { ...body, node: pod.spec.nodeName ?? body.node } : body
      }
      case "volumes.reuse":
        return this.all("persistentvolumes").some(({ object }) => isReleased(object)) ? body : undefined
      case "traffic.send":
        return { ...body, service: nameOf("services") ?? body.service }
      case "writer.create":
      case "writer.move":
        return { ...body, claim: nameOf("persistentvolumeclaims") ?? body.claim }
      case "budget.create": {
        const set = this.#selectable(focus)
        return set === undefined
          ? body
          : { ...body, spec: { ...body.spec, selector: { matchLabels: { [selectorLabel]: set } } } }
      }
      case "dependent.create": {
        const owners = body.owners.filter(({ set }) => this.all("replicasets").some(({ name }) => name === set))
        return owners.length === 0 ? undefined : { ...body, owners }
      }
      default:
        return body
    }
  }
}
