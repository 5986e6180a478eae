/** Follows the controller's requests and the commits of one trial, and decides the properties of single requests. */
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { StepRecord, Violation } from "#harness/modes/controller/trials/reference.ts"
import { namedRequest, requestName } from "#harness/modes/controller/trials/request-name.ts"
import { type Change, isHeartbeat, type OutsideResource, StateTracker } from "#harness/modes/controller/trials/state.ts"
import { durationOf } from "#harness/run/script/faults.ts"
import type { Clock } from "#harness/external/server/clock.ts"
import { canConflict, type Read } from "#harness/external/server/interceptor.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { isChange } from "#properties/framework/history.ts"

/** ASSUMED: far more than the retries of an exponential backoff, and 8 seconds at client-go's default rate. */
const hotLoop_writes = 40
/** Writes that are further apart than this are periodic work. */
export const periodic_ms = 500

export const isHeartbeatRequest = (request: Request): boolean =>
  isHeartbeat(request.resource, "object" in request ? request.object : undefined)

export class Observer {
  readonly tracker: StateTracker
  /** Readings of the clock. Heartbeats do not count. */
  lastTraffic_ms = 0
  lastWrite_ms = 0
  /** When the state last changed, or the controller first watched a resource. */
  lastProgress_ms = 0
  /** The simulated time at which the state last changed, a step or fault began, or a fault will end. */
  lastChange_ms = 0
  /** The number of commits that are no heartbeats. */
  commits = 0
  /** False until the running process has listed or watched something. */
  isReading = false
  /** True once the cluster itself has had a fault. */
  hasClusterFault = false
  /** By step, then by resource: the revision of the step's own first write. */
  readonly revisions: Array<Map<string, number>> = []
  /** By step: the revision of the last commit until its end. */
  readonly lastRevisions: Array<number> = []
  /** The reading of the clock at which the controller last had a fault. */
  lastFault_ms = -Infinity
  /** The changes of the state in this step, each with a reading of the clock. */
  changes: Array<Change & { readonly at_ms: number }> = []
  /** The controller's writes in this step, each with a reading of the clock. */
  timedWrites: Array<{ readonly request: string; readonly at_ms: number }> = []
  /** When other clients changed an object in this step, even in a part that the state lacks. */
  foreignChanges_ms: Array<number> = []
  readonly #clock: Clock
  /** The resources that the running process has watched. A client reopens each watch every few minutes. */
  readonly #opened = new Set<string>()
  /** By the key of an object: the uids that the running process has been sent. */
  readonly #seen = new Map<string, Set<string>>()
  /** The ConfigMaps and Endpoints in which older versions of client-go elect a leader. */
  readonly #locks = new Set<string>()
  readonly #deleted = new Map<string, Set<string>>()
  readonly #repeated = new Map<string, { readonly times: number; readonly version: number; readonly at_ms: number }>()
  /** The uids of the objects that were created since the cluster last settled. */
  readonly #recent = new Set<string>()
  #created: Array<{ readonly resource: string; readonly object: ApiObject }> = []
  #conditional: Array<string> = []
  #reads = new Map<string, number>()
  #openWebhookCalls = 0
  #watched = new Set<string>()

  constructor(nodes: ReadonlyArray<string>, clock: Clock) {
    this.#clock = clock
    this.tracker = new StateTracker(nodes)
  }

  beginStep(): void {
    this.revisions.push(new Map())
    this.lastRevisions.push(this.lastRevisions.at(-1) ?? 0)
    this.changes = []
    this.foreignChanges_ms = []
    this.timedWrites = []
    this.#created = []
    this.#conditional = []
    this.#reads = new Map()
    this.#openWebhookCalls = 0
    this.#watched = new Set()
  }

  settled(): void {
    this.#recent.clear()
  }

  processStarts(): void {
    this.isReading = false
    this.#seen.clear()
    this.#opened.clear()
  }

  get deletions(): StepRecord["deletions"] {
    return new Map([...this.#deleted].map(([key, uids]) => [key, uids.size]))
  }

  /** The keys of the objects that the controller has created in this step, whether or not they still exist. */
  get createdKeys(): ReadonlyArray<string> {
    return this.#created.map(({ object: { metadata }, resource }) =>
      this.tracker.keyFor(resource, metadata.namespace, metadata.name)
    )
  }

  record(
    cluster: LiveCluster
  ): Pick<StepRecord, "changed" | "conditional" | "created" | "deletions" | "reads" | "watched" | "writes"> {
    const created = this.#created.flatMap(({ object: { metadata }, resource }) => {
      const object = cluster.committed(resource).get(keyOf({ metadata }))
      return object === undefined
        ? []
        : { key: this.tracker.keyFor(resource, metadata.namespace, metadata.name), object }
    })
    return {
      writes: this.timedWrites.map(({ request }) => request),
      reads: new Map(this.#reads),
      conditional: [...this.#conditional],
      deletions: this.deletions,
      created,
      changed: [...this.revisions.at(-1)!.keys()],
      watched: [...this.#watched]
    }
  }

  onEvent(line: Line): void {
    const { at_ms, event } = line
    if (event.type === "step.began") this.#changesUntil(at_ms + (durationOf(event.step) ?? 0))
    if (event.type === "webhook.called") this.#openWebhookCalls++
    if (event.type === "webhook.returned") this.#openWebhookCalls = Math.max(0, this.#openWebhookCalls - 1)
    if (event.type === "fault.injected") this.hasClusterFault = true
    if (event.type === "operator.faulted") {
      this.lastFault_ms = this.#clock.now_ms()
      this.#changesUntil(at_ms)
    }
    if (!isChange(event) || isHeartbeat(event.resource, event.object as ApiObject)) return
    // Objects of the boot are the same in every trial, until something changes them.
    if (this.revisions.length > 0) this.#onChange(this.tracker.onEvent(line), at_ms)
    if ("writer" in event && !event.writer?.startsWith("external/")) this.foreignChanges_ms.push(this.#clock.now_ms())
    // A kubelet reports its unchanged status every five minutes.
    if (event.resource === "nodes") return
    this.commits++
    if (event.type === "object.created") this.#recent.add(line.entity)
    const own = this.revisions.at(-1)
    if (own !== undefined) this.lastRevisions[this.revisions.length - 1] = event.revision
    if ("writer" in event && event.writer === "kubectl" && own?.has(event.resource) === false) {
      own.set(event.resource, event.revision)
    }
  }

  /** `at_ms` is the cluster's time. */
  onOutside(resource: OutsideResource, at_ms: number): void {
    const change = this.tracker.onOutside(resource)
    if (change !== undefined) this.lastWrite_ms = this.#clock.now_ms()
    this.#onChange(change, at_ms)
  }

  #onChange(change: Change | undefined, at_ms: number): void {
    if (change === undefined) return
    this.lastProgress_ms = this.#clock.now_ms()
    this.changes.push({ ...change, at_ms: this.lastProgress_ms })
    this.#changesUntil(at_ms)
  }

  #changesUntil(at_ms: number): void {
    this.lastChange_ms = Math.max(this.lastChange_ms, at_ms)
  }

  onTraffic(request: Request, objects: ReadonlyArray<ApiObject>): void {
    if (isHeartbeatRequest(request)) return
    if (objects.some((one) => isHeartbeat(request.resource, one))) {
      if (request.verb === "get") this.#locks.add(`${request.resource} ${request.namespace}/${request.name}`)
      return
    }
    this.lastTraffic_ms = this.#clock.now_ms()
    if (request.verb === "watch" || request.verb === "list") this.isReading = true
    if (request.verb === "watch" && objects.length > 0) this.#watched.add(request.resource)
    else if (request.verb === "watch" && !this.#opened.has(request.resource)) {
      this.#opened.add(request.resource)
      this.lastProgress_ms = this.lastTraffic_ms
    }
    for (const {
      metadata: { name, namespace = "", uid }
    } of objects) {
      const key = `${request.resource} ${namespace}/${name}`
      this.#seen.set(key, (this.#seen.get(key) ?? new Set<string>()).add(uid))
    }
  }

  /** Returns the write's text, and which one of those it is in this step. */
  onWrite(write: Mutation): { readonly request: string; readonly nth: number } {
    const { generateName, name: given } = "object" in write ? (write.object.metadata as ApiObject["metadata"]) : {}
    const name = "name" in write ? write.name : given || `${generateName ?? ""}*`
    const subresource = "subresource" in write ? write.subresource : undefined
    const key = this.tracker.pathFor(write.namespace, name)
    const request = requestName({ verb: write.verb, resource: write.resource, subresource, key })
    if (write.resource === "nodes") this.tracker.followNode(name)
    this.lastWrite_ms = this.#clock.now_ms()
    this.timedWrites.push({ request, at_ms: this.lastWrite_ms })
    if (canConflict(write)) this.#conditional.push(request)
    return { request, nth: this.timedWrites.filter((write) => write.request === request).length }
  }

  /** Like `onWrite`. A webhook's read is left out, because its failure rightly fails the user's own request. */
  onRead(read: Read): { readonly request: string; readonly nth: number } | undefined {
    if (isHeartbeatRequest(read) || this.#openWebhookCalls > 0) return undefined
    const { namespace, resource, verb } = read
    if (verb === "get" && this.#locks.has(`${resource} ${namespace}/${read.name}`)) return undefined
    const key = this.tracker.pathFor(namespace, verb === "get" ? read.name : "*")
    const request = requestName({ verb, resource, subresource: verb === "get" ? read.subresource : undefined, key })
    const nth = (this.#reads.get(request) ?? 0) + 1
    this.#reads.set(request, nth)
    return { request, nth }
  }

  /** Receives the API server's response to a write. */
  onWritten({ resource }: Mutation, result: CallResult): void {
    if (result.type !== "object") return
    const object = result.object as ApiObject
    this.tracker.onWritten(object.metadata.uid, result.code === 201)
    if (result.code === 201) this.#created.push({ resource, object })
  }

  /** Counts a write that came while no fault was in force. */
  hotLoopOf(request: string): Violation | undefined {
    const [last, { version }, at_ms] = [this.#repeated.get(request), this.tracker, this.#clock.now_ms()]
    const times = last?.version === version && at_ms - last.at_ms < periodic_ms ? last.times + 1 : 1
    this.#repeated.set(request, { times, version, at_ms })
    if (times < hotLoop_writes) return undefined
    const { key, resource } = namedRequest(request)
    return {
      id: "operator.no-hot-loop",
      objects: [this.tracker.refFor(resource, key)],
      message: `the controller sent "${request}" ${times} times in a row, and nothing but timestamps changed`
    }
  }

  /** Call when a deletion arrives. The returned function gets its result. */
  deleting(write: Mutation & { readonly verb: "delete" }): (result: CallResult) => Violation | undefined {
    const { name, namespace, resource } = write
    const seen = [...(this.#seen.get(`${resource} ${namespace}/${name}`) ?? [])]
    return (result) => {
      const uid =
        result.type === "object"
          ? result.object.metadata.uid
          : result.type === "status" && result.status.status === "Success"
            ? result.status.details?.uid
            : undefined
      if (uid === undefined) return undefined
      const key = this.tracker.keyFor(resource, namespace, name)
      // Nothing is lost with an object that the controller created and deleted again before it was done.
      if (!this.#recent.has(uid)) this.#deleted.set(key, (this.#deleted.get(key) ?? new Set<string>()).add(uid))
      return seen.length === 0 || seen.includes(uid)
        ? undefined
        : {
            id: "operator.deletes-observed-uid",
            objects: [this.tracker.refFor(resource, this.tracker.pathFor(namespace, name))],
            message:
              `the controller deleted ${key} with the uid ${uid}, but it had seen only the uid ${seen.at(-1)}; ` +
              "a uid precondition prevents that"
          }
    }
  }
}
