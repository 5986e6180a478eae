/**
 * A part of the history: what the cloud has answered to each sync of a cloud controller manager. It has no past, so
 * only the observers of specifications may read it.
 */
import type { EventOf, Line } from "#model/events.ts"
import type { CloudCall, Instance, InstanceGroup, Route } from "#model/objects/cloud.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import type { Request, Requests } from "#properties/framework/history/requests.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export type Response = Extract<EventOf<"cloudCall">, { readonly type: "cloudCall.ended" }>["response"]

export interface Call {
  readonly call: CloudCall
  /** Absent while the call is in flight. */
  response?: Response
}

export interface EndedCall extends Required<Call> {
  readonly sent_ms: number
  readonly at_ms: number
}

/** The last lists that a process has received. */
export interface Lists {
  readonly routes: ReadonlyArray<Route>
  readonly groups: ReadonlyArray<InstanceGroup>
  /** Without those whose deletion the cloud has confirmed to the process. A list may lag by seconds. */
  readonly instances: ReadonlyArray<Instance>
  readonly deleted: ReadonlySet<string>
}

/** What a sync has learned from the cloud. */
export interface Learned {
  /** As they were at its first request. */
  readonly lists: Lists
  readonly calls: Array<Call>
}

const break_ms = 1_000 // ASSUMED: the requests between two calls of a pass take less.

const noLists: Lists = { routes: [], groups: [], instances: [], deleted: new Set() }

const listsAfter = (lists: Lists, call: CloudCall, response: Response): Lists => {
  if (response.type === "routes") return { ...lists, routes: response.routes }
  if (response.type === "groups") return { ...lists, groups: response.groups }
  if (response.type === "instances" && call.verb === "listInstances") {
    return { ...lists, instances: response.instances.filter(({ id }) => !lists.deleted.has(id)) }
  }
  const isDeleted = call.verb === "deleteInstance" && response.type === "done"
  return isDeleted ? { ...lists, deleted: new Set(lists.deleted).add(call.id) } : lists
}

export class CloudCalls implements Part {
  readonly hears = [
    "cloudCall.sent",
    "cloudCall.ended",
    "request.sent",
    "cloudManager.started",
    "operator.started"
  ] as const
  /** False for a trace of an earlier release, which has no calls. */
  areRecorded = false
  /** The calls of the current external process, which names no syncs. The newest is last. */
  readonly external: Array<EndedCall> = []
  readonly #requests: Requests
  readonly #lists = new Map<string, Lists>()
  readonly #learned = new WeakMap<Sync<Request>, Learned>()
  /** By "<actor> <entity>". */
  readonly #inFlight = new Map<string, Call & { readonly sent_ms: number }>()

  constructor(_: Moment, history: History) {
    this.#requests = history.requests
  }

  onEvent(line: Line): void {
    const { actor, entity, event } = line
    if (event.type === "cloudManager.started") this.#lists.set(actor, noLists)
    if (event.type === "operator.started") {
      this.external.length = 0
      this.#lists.set(externalActor, noLists)
    }
    if (!this.#lists.has(actor)) return
    const sync = this.#requests.syncAt(line)
    if (sync !== undefined && !this.#learned.has(sync))
      this.#learned.set(sync, { lists: this.listsOf(actor), calls: [] })
    if (event.type === "cloudCall.sent") {
      const call = { call: event.call, sent_ms: line.at_ms }
      this.areRecorded = true
      this.#inFlight.set(`${actor} ${entity}`, call)
      if (sync !== undefined) this.of(sync).calls.push(call)
    } else if (event.type === "cloudCall.ended") {
      const call = this.#inFlight.get(`${actor} ${entity}`)!
      this.#inFlight.delete(`${actor} ${entity}`)
      call.response = event.response
      if (actor === externalActor) this.external.push({ ...call, response: event.response, at_ms: line.at_ms })
      this.#lists.set(actor, listsAfter(this.listsOf(actor), call.call, event.response))
    }
  }

  /** Since when the external process has waited for the cloud without a break, as during a pass over the Nodes. */
  busySince_ms(now_ms: number): number {
    let since_ms = now_ms
    for (const { at_ms, sent_ms } of this.external.toReversed()) {
      if (at_ms < since_ms - break_ms) break
      since_ms = Math.min(since_ms, sent_ms)
    }
    return since_ms
  }

  listsOf(actor: string): Lists {
    return this.#lists.get(actor) ?? noLists
  }

  of(sync: Sync<Request>): Learned {
    return this.#learned.get(sync) ?? { lists: noLists, calls: [] }
  }

  /** The response to the sync's last call with that verb. */
  responseTo(sync: Sync<Request>, verb: CloudCall["verb"]): Response | undefined {
    return this.of(sync).calls.findLast(({ call }) => call.verb === verb)?.response
  }
}
