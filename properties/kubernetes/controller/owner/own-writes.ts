/** What a workload's controller must know about its own writes, from its requests and their responses. */
import { controllerOf } from "#model/controller.ts"
import type { SyncSoFar, UnobservedWrite } from "#model/controller/owner-view.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Write } from "#properties/kubernetes/controller/owner/writes.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { kindOfProcess } from "#properties/framework/history/clients.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { isNamespaceTerminating } from "#properties/framework/obstacles/creation.ts"

export interface OwnWrite {
  readonly write: Write
  readonly revision: number
  readonly at_ms: number
  /** Absent if the commit names no request. */
  readonly request: Request | undefined
}

export const isSuccess = (request: Request | undefined, before = Infinity): boolean =>
  request?.response !== undefined && request.response.code < 300 && request.response.seq < before

/** The expectations are set before the first request, which may wait for a connection until it times out. */
export const ageOf_ms = (since_ms: number, now_ms: number): number =>
  (now_ms - since_ms + requestTimeout_ms) * fastestClock

export const asUnobserved = ({ write }: OwnWrite, isOfEarlierSync: boolean, age_ms: number): UnobservedWrite | [] =>
  write.type === "pod.created" || write.type === "pod.deleted"
    ? { type: write.type, pod: write.pod, isOfEarlierSync, age_ms }
    : []

const isCounted = ({ write }: OwnWrite): boolean => write.type === "pod.created" || write.type === "pod.deleted"

/** The latest writes for each workload. */
export class OwnWrites {
  readonly #history: History
  readonly #of: Resource
  readonly #byOwner = new Map<string, Array<OwnWrite>>()
  /** By key: when the controller last created or deleted a pod, if that was for an owner that was already gone. */
  readonly #forDeleted_ms = new Map<string, number>()

  constructor(history: History, of: Resource) {
    this.#history = history
    this.#of = of
  }

  of(owner: string): ReadonlyArray<OwnWrite> {
    return this.#byOwner.get(owner) ?? []
  }

  add(object: ApiObject, write: OwnWrite): void {
    const owner = object.metadata.uid
    if (isCounted(write) && this.#history.now[this.#of].get(owner) === undefined) {
      this.#forDeleted_ms.set(keyOf(object), write.at_ms)
    } else if (isCounted(write)) this.#forDeleted_ms.delete(keyOf(object))
    const writes = this.#byOwner.get(owner) ?? []
    this.#byOwner.set(owner, writes)
    writes.push(write)
    if (writes.length % 256 !== 0) return
    const kept = writes.findIndex(({ at_ms }) => write.at_ms - at_ms < 2 * expectationsTimeout_ms)
    writes.splice(0, kept)
  }

  forget(owner: string): void {
    this.#byOwner.delete(owner)
  }

  /**
   * Until when a real controller may wait for a creation or deletion that it never observes: a new list shows no
   * change of a pod that is gone again, and a pod that has lost its owner triggers no handler. Expectations are kept by
   * name, so the writes may be for an earlier owner.
   * Source: pkg/controller/replicaset/replica_set.go addPod, deletePod, manageReplicas, v1.36.
   */
  awaitedUntil_ms(object: ApiObject): number {
    const inherited_ms = this.#forDeleted_ms.get(keyOf(object))
    if (inherited_ms !== undefined) return inherited_ms + slow(expectationsTimeout_ms)
    const owner = object.metadata.uid
    const missed = this.of(owner).findLast((own) => isCounted(own) && this.#mayBeMissed(owner, own))
    return missed === undefined ? -Infinity : missed.at_ms + slow(expectationsTimeout_ms)
  }

  #mayBeMissed(owner: string, { at_ms, request, write }: OwnWrite): boolean {
    const { able } = this.#history
    if (controllerOf((write as { readonly pod: Pod }).pod)?.uid !== owner) return true
    return able.wasDelayed(kindOfProcess(request?.actor ?? "controller-manager"), at_ms, at_ms + viewLag_ms)
  }
}

interface SyncSubject {
  readonly of: Resource
  readonly owner: ApiObject
  readonly podNamed: (key: string) => Pod | undefined
  /** The `seq` of each patch that adopted a pod. The rules take any other patch for the removal of a finalizer. */
  readonly adoptions: ReadonlySet<number>
}

/** What the responses to a simulated sync's requests had told it when it sent this one. */
export const soFarIn = (
  history: History,
  { sync, seq }: Request & { readonly sync: Sync<Request> },
  { adoptions, of, owner, podNamed }: SyncSubject
): SyncSoFar<ApiObject> => {
  // A refusal by a terminating namespace is no failure, and its response differs from others only in a cause.
  const mayBeTerminating = isNamespaceTerminating(history, owner.metadata.namespace)
  const created = { surely: 0, possibly: 0 }
  const deleted = { surely: new Set<string>(), possibly: new Set<string>() }
  const hasFailed = { surely: sync.hasUnreached, possibly: sync.hasUnreached }
  const patched = new Set<string>()
  let written: ApiObject | undefined
  for (const request of sync.requests) {
    if (request.seq >= seq) break
    if (adoptions.has(request.seq)) continue
    const { event, response } = request
    const code = response !== undefined && response.seq < seq ? response.code : undefined
    const isDone = code !== undefined && code < 300
    if (event.resource === of) {
      if (isDone) written = history.now[of].written(owner.metadata.uid, response!.revision ?? 0)?.object ?? written
      continue
    }
    const uid = event.verb === "create" ? "" : (podNamed(event.key)?.metadata.uid ?? "")
    const isGone = code === 404 && event.verb !== "create"
    const isRefusedByNamespace = event.verb === "create" && code === 403 && mayBeTerminating
    if (event.verb === "create") {
      created.surely += Number(isDone)
      created.possibly += Number(isDone || isRefusedByNamespace)
    } else if (event.verb === "patch" && (isDone || isGone)) patched.add(uid)
    if (event.verb === "delete" && (isDone || isGone)) deleted.surely.add(uid)
    if ((event.verb === "delete" && isDone) || isGone) deleted.possibly.add(uid)
    if (isDone || isGone || event.verb === "patch") continue
    hasFailed.possibly = true
    hasFailed.surely ||= !isRefusedByNamespace
  }
  const hasConfirmedOwner = sync.reads.some(({ found, key, resource }) => {
    if (resource !== of || key !== keyOf(owner) || found?.uid !== owner.metadata.uid) return false
    return history.now[of].written(found.uid, found.revision)?.object?.metadata.deletionTimestamp === undefined
  })
  // A request that was never sent does not show what it was for.
  hasFailed.surely &&= !sync.hasUnreached
  return { created, deleted, patched, hasFailed, written, hasConfirmedOwner }
}
