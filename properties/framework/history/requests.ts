/**
 * Relates each committed change to the client requests that can have caused it. A request can commit from when it is
 * sent until its response; one without a definite response can commit at any later time. Recordings have no requests.
 * From trace format 4 on, a commit names its request, and a simulated component's request names its sync.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Able } from "#properties/framework/history/able.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { externalActor, kindOfWriter } from "#properties/framework/history/clients.ts"
import { type Sync, Syncs } from "#properties/framework/history/syncs.ts"

type Sent = Extract<Line["event"], { readonly type: "request.sent" }>
export interface Request extends Pick<Line, "actor" | "at_ms" | "entity" | "seq"> {
  readonly event: Sent
  readonly sync: Sync<Request> | undefined
  /** Since when the process has sent requests without a break, as it does while its rate limiter holds some back. */
  readonly busySince_ms: number
  /** True if no fault can have delayed the reads and writes of a controller manager at that time. */
  readonly isFaultFree: boolean
  /** Its definite response, which may come after the current event. */
  response?: { readonly seq: number; readonly code: number; readonly revision: number | undefined }
}
interface Client {
  busySince_ms: number
  last_ms: number
  /** The writes that it has sent since `busySince_ms`. */
  writes: number
  readonly open: Map<string, Request>
}

/** A client whose rate limiter holds requests back sends several in this time, unless its rate is configured lower. */
const break_ms = 250 // ASSUMED: five requests at the default rate of 20 per second.
/**
 * An external process runs on a real clock, and a loaded machine can stall it in the middle of a long sync. So after
 * this many writes without a break, a pause before the next write is no break unless it exceeds `viewLag_ms`.
 * Kubernetes itself does not limit how long a sync lasts.
 */
const longSyncWrites = 50 // ASSUMED
const readVerbs: ReadonlyArray<string> = ["get", "list", "watch"]
const none: ReadonlyArray<Request> = []
/** Without a name for a deletecollection, and for a creation with generateName. */
const targetOf = ({ key, resource }: Sent): string => `/registry/${resource}/${key}`

export const isByControllerManager = ({ actor }: Request): boolean => actor.startsWith("controller-manager/")

export class Requests {
  readonly hears = ["request.sent", "request.answered", "request.unreached", "object.created", "object.updated",
    "object.deleted", "run.started", "request.outcomeUnknown", "liveRead.began", "liveRead.ended",
    "cloudCall.sent"] as const
  /** True for a simulated run, whose components have none of the defects that only Kubernetes has. */
  isSimulated = false
  /** False for a recording, which does not show its faults. */
  hasFaults = false
  /** True if the input has the facts: commits that name their requests, and requests that name their syncs. */
  namesSyncs = false
  #break_ms = break_ms
  readonly #able: Able
  readonly #syncs = new Syncs<Request>()
  /** By the seq of an event in the current batch: the sync that it names, and the request that it commits or ends. */
  readonly #syncAt = new Map<number, Sync<Request>>()
  readonly #requestAt = new Map<number, Request>()
  readonly #clients = new Map<string, Client>()
  /** By target. The lists are never changed in place. */
  readonly #open = new Map<string, ReadonlyArray<Request>>()
  /** By the seq of each change in the current batch. */
  readonly #causes = new Map<number, ReadonlyArray<Request>>()
  /** By target: when a status write was last rejected as invalid. */
  readonly #invalid = new Map<string, number>()
  /** By target: when an external client's creation was last rejected because the name was taken. */
  readonly #taken = new Map<string, number>()

  constructor(able: Able) {
    this.#able = able
  }

  onEvent(line: Line): void {
    const { actor, at_ms, entity, event, seq } = line
    if (event.type === "run.started") {
      this.isSimulated = event.replaced === undefined
      this.hasFaults = true
      this.#break_ms = Math.max(break_ms, 2_000 / (event.controllerRequests_per_s ?? Infinity))
    } else if ("object" in event) {
      if (event.resource === "leases" || this.#open.size === 0) return
      if ("request" in event && event.request !== undefined) this.#committed(seq, event.request)
      const { generateName, name } = (event.object as ApiObject).metadata
      const named = this.#open.get(event.key) ?? none
      const verb = event.type !== "object.created" ? "deletecollection" : generateName === undefined ? "" : "create"
      const unnamed = this.#open.get(event.key.slice(0, -name.length))?.filter((one) => one.event.verb === verb)
      this.#causes.set(seq, unnamed === undefined ? named : [...named, ...unnamed])
    } else {
      const sync = this.#syncs.onEvent(line)
      if (sync !== undefined) this.#syncAt.set(seq, sync)
      if (event.type === "request.sent") return this.#sent(line, event, sync)
      const { open } = this.#clients.get(actor) ?? {}
      const request = open?.get(entity)
      if (request !== undefined) this.#requestAt.set(seq, request)
      if (request !== undefined && actor === externalActor) this.#waitedFor(request, at_ms)
      if (event.type === "request.outcomeUnknown") return
      const code = event.type === "request.answered" ? event.code : 0
      if (request === undefined || code >= 500) return
      open!.delete(entity)
      if (event.type === "request.answered") request.response = { seq, code, revision: event.revision }
      const target = targetOf(request.event)
      const others = this.#open.get(target)!.filter((one) => one !== request)
      if (others.length === 0) this.#open.delete(target)
      else this.#open.set(target, others)
      if (code === 409 && request.event.verb === "create" && actor === externalActor) this.#taken.set(target, at_ms)
      if (code === 422 && request.event.subresource === "status") this.#invalid.set(target, at_ms)
    }
  }

  #committed(seq: number, name: string): void {
    const space = name.indexOf(" ")
    const request = this.#clients.get(name.slice(0, space))?.open.get(name.slice(space + 1))
    this.namesSyncs = true
    if (request !== undefined) this.#requestAt.set(seq, request)
  }

  /** The wait for a slow request is no break: the sync that sent it goes on with what it had read before. */
  #waitedFor({ actor, at_ms: sent_ms, busySince_ms }: Request, at_ms: number): void {
    if (at_ms - sent_ms <= this.#break_ms) return
    const client = this.#clients.get(actor)!
    const isBusy = at_ms - client.last_ms <= this.#break_ms
    client.busySince_ms = Math.min(busySince_ms, isBusy ? client.busySince_ms : Infinity)
    client.last_ms = at_ms
  }

  #sent({ actor, at_ms, entity, seq }: Line, event: Sent, sync: Sync<Request> | undefined): void {
    const client = this.#clients.get(actor)
      ?? { busySince_ms: at_ms, last_ms: at_ms, writes: 0, open: new Map<string, Request>() }
    this.#clients.set(actor, client)
    const isWrite = !readVerbs.includes(event.verb)
    const isInLongSync = actor === externalActor && isWrite && client.writes >= longSyncWrites
    if (at_ms - client.last_ms > Math.max(this.#break_ms, isInLongSync ? viewLag_ms : 0)) {
      client.busySince_ms = at_ms
      client.writes = 0
    }
    if (isWrite) client.writes++
    client.last_ms = at_ms
    if (client.open.has(entity)) return
    const isFaultFree = this.#able.hasRecovered("controller-manager")
    const request = { actor, at_ms, entity, seq, event, sync, busySince_ms: client.busySince_ms, isFaultFree }
    sync?.requests.push(request)
    client.open.set(entity, request)
    const target = targetOf(event)
    this.#open.set(target, [...this.#open.get(target) ?? none, request])
  }

  settle(): void {
    this.#causes.clear()
    this.#syncAt.clear()
    this.#requestAt.clear()
  }

  forget(before_ms: number): void {
    this.#syncs.forget(before_ms)
  }

  /** The request that this event of the current batch commits or ends, if the input says which. */
  at({ seq }: Line): Request | undefined {
    return this.#requestAt.get(seq)
  }

  /** The sync that this event of a client names. */
  syncAt({ seq }: Line): Sync<Request> | undefined {
    return this.#syncAt.get(seq)
  }

  /** True if this commit's request would name its sync, had a sync made it. */
  wouldNameSync({ event }: Line): boolean {
    return "request" in event && "writer" in event && kindOfWriter(event.writer ?? "") !== "external"
  }

  /** The requests that can have caused this change of the current batch. An API server's own write needs none. */
  of({ seq }: Line): ReadonlyArray<Request> {
    return this.#causes.get(seq) ?? none
  }

  /** When an external client last got AlreadyExists for that object; -Infinity if none did. */
  foundExisting_ms(resource: string, key: string): number {
    return this.#taken.get(`/registry/${resource}/${key}`) ?? -Infinity
  }

  /** When a write of that object's status was last rejected as invalid; -Infinity if none was. Ask at quiescence. */
  statusRejected_ms(resource: string, key: string): number {
    return this.#invalid.get(`/registry/${resource}/${key}`) ?? -Infinity
  }
}
