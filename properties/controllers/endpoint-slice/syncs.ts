/**
 * A Service's sync writes what the informer caches held when it began, and a successful sync leaves slices that list
 * each pod once (invariants 98, 99, 100), as far as the controller can know. It writes only after the caches include
 * its earlier writes, or it would repeat them.
 *
 * The check does not trust the controller: informers report their revisions, and the history has what was written.
 * Exemptions: creations fail in a terminating namespace, and the rest of that sync is not checked; a terminating
 * Service gets no more slices.
 */
import { controllerOf } from "#model/controller.ts"
import {
  endpointsOf, isInZone, isManaged, needsSlices, labelsWanted, selects, serviceKeyOf, wrongEndpoint
} from "#model/controllers/endpoint-slice/endpoints.ts"
import type { EventOf, Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { endpoints_max } from "#model/limits/controllers/endpoint-slice.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { isIdle, checkPacking } from "#properties/controllers/endpoint-slice/packing.ts"
import { type ReadyTimes, readyTimesOf, checkTrigger } from "#properties/controllers/endpoint-slice/trigger-time.ts"
import { checkSlices } from "#properties/controllers/endpoint-slice/expected.ts"
import type { History } from "#properties/history.ts"
import { satisfied, type MonitorResult } from "#properties/property.ts"

export const queue = "endpoint_slice"

type Wrote = Extract<EventOf<"sync">, { readonly type: "sync.wrote" }>

/** A sync, with the contents of the informer caches when it began. */
interface Sync {
  readonly service: Service
  readonly pods: ReadonlyArray<Pod>
  readonly selected: ReadonlyArray<Pod>
  /** The pods' readiness timestamps in the previous sync; undefined if there is no known one, or it failed. */
  readonly last: ReadyTimes | undefined
  /** By uid: the slices at the start of the sync. */
  readonly before: ReadonlyMap<string, EndpointSlice>
  /** By name: the nodes of the pods. */
  readonly nodes: ReadonlyMap<string, Node | undefined>
  /** By uid: the slices after the sync's writes. */
  readonly slices: Map<string, EndpointSlice>
  /** The revision of the EndpointSlice cache. */
  readonly cached: number
  /** True if the sync made every write that it intended. */
  isComplete: boolean
  /** The revision of the sync's last write. */
  wrote: number
}

class Syncs {
  readonly #history: History
  readonly #running = new ByActor<Sync>()
  /** By Service uid: the revision of the process's last slice write before this sync. */
  readonly #own = new ByActor<number>()
  /** By Service uid: the pod timestamps that the last sync observed, and the slices that it left. */
  readonly #last = new ByActor<{ readonly readyTimes: ReadyTimes; readonly slices: Iterable<string> }>()
  #endpoints_max = endpoints_max

  constructor(history: History) {
    this.#history = history
  }

  line({ actor, entity, event }: Line): MonitorResult {
    switch (event.type) {
      case "run.started":
        this.#endpoints_max = event.endpointsPerSlice_max ?? endpoints_max
        return undefined
      case "process.crashed":
      case "process.stopped":
        for (const table of [this.#running, this.#own, this.#last]) table.forget(event.process)
        return undefined
    }
    const key = keyIn(queue, entity)
    if (key === undefined) return undefined
    switch (event.type) {
      case "sync.began":
        return this.#began(actor, entity, key, event.uid)
      case "sync.wrote":
        return this.#early(actor, entity) ?? this.#wrote(this.#running.get(actor, entity)!, event)
      case "sync.failed":
        if (event.reason === "NamespaceTerminating") this.#running.get(actor, entity)!.isComplete = false
        return this.#early(actor, entity)
      case "sync.ended":
        return this.#ended(actor, this.#running.take(actor, entity)!, event.outcome)
      default:
        return undefined
    }
  }

  #began(actor: string, entity: string, key: string, uid: string): MonitorResult {
    const history = this.#history
    const service = history.view(actor, "services").get(uid)
    if (service === undefined || keyOf(service) !== key) return `${actor} synced ${key}, which is not in its cache`
    const { namespace } = service.metadata
    const slices = history.view(actor, "endpointslices").by("namespace", namespace).filter((slice) =>
      isManaged(slice) && serviceKeyOf(slice) === key && slice.metadata.deletionTimestamp === undefined)
    const pods = history.view(actor, "pods").by("namespace", namespace)
    const nodes = history.view(actor, "nodes")
    const before = new Map(slices.map((slice) => [slice.metadata.uid, slice]))
    const last = this.#last.take(actor, uid)
    // If another client deleted a slice, a sync without writes may have run since, so the last sync is unknown.
    const isKnown = last !== undefined && [...last.slices].every((slice) => before.has(slice))
    this.#running.set(actor, entity, {
      service, before, last: isKnown ? last.readyTimes : undefined,
      selected: pods.filter((pod) => selects(service, pod)),
      cached: history.informers.revision(actor, "endpointslices"), wrote: 0,
      isComplete: service.metadata.deletionTimestamp === undefined,
      pods, nodes: new Map(pods.map(({ spec: { nodeName = "" } }) => [nodeName, nodes.named(nodeName)])),
      slices: new Map(before)
    })
    return undefined
  }

  #early(actor: string, entity: string): MonitorResult {
    const { service, cached } = this.#running.get(actor, entity)!
    const own = this.#own.get(actor, service.metadata.uid) ?? 0
    return own <= cached ? undefined
      : `${actor} wrote for ${keyOf(service)} from a cache at revision ${cached}, before its own write at ${own}`
  }

  #wrote(sync: Sync, { resource, revision, uid, verb }: Wrote): MonitorResult {
    const { last, nodes, pods, selected, service, slices } = sync
    const key = keyOf(service)
    if (resource !== "endpointslices") return `the sync of ${key} wrote ${resource}, expected endpointslices`
    if (!needsSlices(service)) return `the sync of ${key} wrote, but the controller does not manage its slices`
    const end = this.#history.now.endpointslices.versions(uid).at(-1)
    // The write that removes a terminating slice's last finalizer deletes it, so its content is never stored.
    const isLost = verb !== "delete" && end?.object === undefined && end?.revision === revision
    if (isLost) sync.isComplete = false
    if (verb === "delete" || isLost) {
      if (end !== undefined && end.object === undefined) sync.wrote = Math.max(sync.wrote, end.revision)
      slices.delete(uid)
      return undefined
    }
    const slice = this.#history.now.endpointslices.written(uid, revision!)?.object
    if (slice === undefined) return `the sync of ${key} reported an uncommitted write of ${uid} at ${revision}`
    const before = slices.get(uid)
    // Staleness is tracked by generation, which a timestamp alone does not change (endpointslice_tracker.go
    // StaleSlices). The update has no resourceVersion, so another leader may have produced that generation with the
    // same write.
    const { generation } = slice.metadata
    const made = this.#history.now.endpointslices.versions(uid)
      .find(({ object }) => object?.metadata.generation === generation)
    if (before?.metadata.generation !== generation) sync.wrote = Math.max(sync.wrote, made?.revision ?? revision!)
    slices.set(uid, slice)
    const { name } = slice.metadata
    if (controllerOf(slice)?.uid !== service.metadata.uid) return `${name} is not owned by its Service ${key}`
    if (!equal(slice.metadata.labels, labelsWanted(service))) {
      return `${name} has the labels ${JSON.stringify(slice.metadata.labels)}, ` +
        `expected ${JSON.stringify(labelsWanted(service))}`
    }
    if (isIdle(sync.before.get(uid), slice)) return `${name} was rewritten without a change`
    const mistimed = !this.#history.faultFree.isSinceStart ? undefined
      : checkTrigger(this.#history, slice, service, selected, last, sync.before.values())
    if (mistimed !== undefined) return `${name} ${mistimed}`
    const count = endpointsOf(slice).length
    if (count > Math.max(this.#endpoints_max, before === undefined ? 0 : endpointsOf(before).length)) {
      return `${name} has ${count} endpoints, expected at most ${this.#endpoints_max}`
    }
    for (const endpoint of endpointsOf(slice)) {
      const pod = pods.find(({ metadata }) => metadata.uid === endpoint.targetRef?.uid)
      const node = nodes.get(endpoint.nodeName ?? "")
      const wrong = pod === undefined ? "the pod is not in the cache"
        : wrongEndpoint(endpoint, service, pod) ?? (isInZone(endpoint, node) ? undefined : `zone ${endpoint.zone}`)
      if (wrong !== undefined) return `${name} has a wrong endpoint for ${endpoint.targetRef?.name}: ${wrong}`
    }
    return satisfied
  }

  #ended(actor: string, sync: Sync, outcome: "done" | "failed"): MonitorResult {
    const { before, isComplete, nodes, pods, selected, service, slices, wrote } = sync
    if (wrote > 0) this.#own.set(actor, service.metadata.uid, wrote)
    if (outcome === "failed" || !isComplete) return undefined
    this.#last.set(actor, service.metadata.uid, { readyTimes: readyTimesOf(selected), slices: [...slices.keys()] })
    const foreign = [...slices.values()].find((slice) => controllerOf(slice)?.uid !== service.metadata.uid)
    if (foreign !== undefined) return `${keyOf(service)} kept ${foreign.metadata.name}, which it does not own`
    const wrong = checkSlices(service, {
      pods, slices: [...slices.values()], hasNode: (name) => nodes.get(name) !== undefined
    })
    if (wrong !== undefined) return `after a successful sync ${keyOf(service)} ${wrong}`
    const wasted = checkPacking(service.metadata.uid, before, slices, this.#endpoints_max)
    return wasted === undefined ? satisfied : `the sync of ${keyOf(service)} ${wasted}`
  }
}

export const syncEvents = ["run.started", "sync.", "process.crashed", "process.stopped"]

export const slicesMatchCache = (history: History): ((line: Line) => MonitorResult) => {
  const syncs = new Syncs(history)
  return (line) => syncs.line(line)
}
