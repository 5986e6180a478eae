/**
 * Invariant 33: checks quota admission in the API servers.
 *
 * Each server emits its etcd requests, which show which server charged a quota and that a pod was charged before any
 * attempt to store it, even with concurrent servers. A server that has charged a quota knows about it. Until then it
 * may admit pods uncharged, because its cache may lack a new quota.
 * Exemptions: a quota with scopes, and a write that a client requested, which is a recalculation.
 */
import type { EventOf, Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Quantities } from "#model/objects/metadata.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Requests } from "#properties/framework/history/requests.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { about, type MonitorResult, satisfied } from "#properties/framework/property.ts"

const quotas = "/registry/resourcequotas/"
const pods = "/registry/pods/"

/** The charges of one server to one quota. */
interface Account {
  readonly namespace: string
  charged: number
  spent: number
}
type Status = ResourceQuota["status"]
const usedOf = ({ used = {} }: Status, name: string): number => quantity(used[name] ?? "0")

const checkCharge = (before: Status, { hard = {}, used = {} }: Status): string | undefined => {
  for (const [name, bound] of Object.entries<string>(hard as Quantities)) {
    const [was, is] = [usedOf(before, name), quantity(used[name] ?? "0")]
    if (is < was) return `${name} falls from ${was} to ${is}`
    if (is > was && is > quantity(bound)) return `${is} of ${name} were admitted, but the hard limit is ${bound}`
  }
  return undefined
}

const doesBoundPods = ({ status: { hard } }: ResourceQuota): boolean => hard?.["pods"] !== undefined

/** Returns the API server process: "api-server/0#2" for "api-server/0#2.17". */
const serverOf = (id: string): string => id.slice(0, id.lastIndexOf("."))

class Charges {
  readonly #history: History
  readonly #requests: Requests
  /** The quota writes that clients have requested, by server and request. */
  readonly #requested = new ByActor<string>()
  /** The quota writes in flight. `isOwn` is true if the server initiated the write. */
  readonly #writes = new Map<string, { readonly key: string; readonly isOwn: boolean }>()
  /** The revisions of the quota writes that name a client's request. */
  readonly #ofClients = new Set<number>()
  /** By server and by the quota's uid. */
  readonly #accounts = new ByActor<Account>()

  constructor(history: History) {
    this.#history = history
    this.#requests = history.requests
  }

  line(line: Line): MonitorResult {
    const { actor, entity, event } = line
    switch (event.type) {
      case "kv.invoked": return this.#invoked(actor, event)
      case "kv.returned": return this.#returned(event)
      case "write.requested":
        if (event.resource === "resourcequotas") this.#requested.set(actor, entity, event.key)
        return undefined
      case "write.done":
      case "write.refused":
      case "write.outcomeUnknown":
        this.#requested.take(actor, entity)
        return undefined
      case "process.crashed":
      case "process.stopped":
        this.#requested.forget(event.process)
        return undefined
      default: return this.#changed(line)
    }
  }

  /** If the quota was deleted, or its pod limit added or removed, no server needs to know about it yet. */
  #changed(line: Line): undefined {
    const change = committed(line, "resourcequotas")
    if (change === undefined) return undefined
    if (this.#requests.at(line)?.event.resource === "resourcequotas") this.#ofClients.add(change.revision)
    const isSame = change.type === "object.updated"
      && doesBoundPods(change.previous) === doesBoundPods(change.object)
    if (!isSame) for (const [server] of this.#accounts) this.#accounts.take(server, line.entity)
  }

  #invoked(actor: string, { expected, id, key, kind }: Extract<EventOf<"kv">,
    { readonly type: "kv.invoked" }>): MonitorResult {
    if (kind !== "put") return undefined
    if (key.startsWith(quotas)) {
      const isRequested = [...this.#requested.of(actor)].some(([, requested]) => requested === key)
      this.#writes.set(id, { key, isOwn: !isRequested })
      return undefined
    }
    if (expected !== 0 || !key.startsWith(pods)) return undefined
    let result: MonitorResult
    const namespace = key.slice(pods.length, key.indexOf("/", pods.length))
    for (const [, account] of this.#accounts.of(serverOf(id))) {
      if (account.namespace !== namespace) continue
      account.spent++
      if (account.spent > account.charged) return about([refOfKey("Pod", key.slice(pods.length))],
        `${actor} admitted ${key.slice(pods.length)} without a charge`)
      result = satisfied
    }
    return result
  }

  #returned({ id, outcome, revision }: Extract<EventOf<"kv">, { readonly type: "kv.returned" }>): MonitorResult {
    const write = this.#writes.get(id)
    if (write === undefined) return undefined
    this.#writes.delete(id)
    const { resourcequotas } = this.#history.now
    const quota = outcome === "ok" ? resourcequotas.named(write.key.slice(quotas.length)) : undefined
    if (quota === undefined) return undefined
    const { namespace, uid } = quota.metadata
    const versions = resourcequotas.versions(uid)
    const place = versions.findLastIndex((version) => version.revision === revision)
    const [before, after] = [versions[place - 1]?.object, versions[place]?.object]
    if (before === undefined || after === undefined) return undefined
    const increase = usedOf(after.status, "pods") - usedOf(before.status, "pods")
    // A server emits no event for an unconditional patch. In an old trace, only a changed spec shows such a patch.
    if (!write.isOwn || this.#ofClients.delete(revision!) || !equal(before.spec, after.spec)) {
      // The write may still have been the server's own charge.
      const account = this.#accounts.get(serverOf(id), uid)
      if (account !== undefined) account.charged += Math.max(0, increase)
      return undefined
    }
    const wrong = checkCharge(before.status, after.status)
    if (wrong !== undefined) return about([quota], `a charge of ${keyOf(quota)}: ${wrong}`)
    if (after.status.hard?.["pods"] === undefined || (after.spec.scopes ?? []).length > 0
      || after.spec.scopeSelector !== undefined) return satisfied
    const account = this.#accounts.get(serverOf(id), uid)
    if (account === undefined) this.#accounts.set(serverOf(id), uid, { namespace, charged: increase, spent: 0 })
    else account.charged += increase
    return satisfied
  }
}

export const chargeEvents = ["kv.", "write.", "resourcequotas.", "process.crashed", "process.stopped"]
/** An API server charges the quotas that it knows before it admits a pod. */
export const chargesFirst = (history: History): ((line: Line) => MonitorResult) => {
  const charges = new Charges(history)
  return (line) => charges.line(line)
}
