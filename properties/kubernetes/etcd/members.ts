/**
 * An etcd member reports exactly what it has applied, in headers, progress notifications and watches. Synced watches
 * receive a change when its entry is applied, before the next entry.
 */
import type { Line } from "#model/events.ts"
import { hasPrefix } from "#model/objects/prefix.ts"
import { always, type Exemption, satisfied, type Property } from "#properties/framework/property.ts"
import { Latest } from "#traces/latest.ts"

interface Watch {
  readonly name: string
  readonly prefix: string
  /** The watch is synced: it has seen everything applied, so the next change is sent at once. */
  isSynced: boolean
  next: number
}
interface Member {
  applied: number
  readonly watches: Map<string, Watch>
  /** A revision that was sent to watches, and whose entry must be the next one applied. */
  sent: { readonly revision: number; readonly at_ms: number } | undefined
}

const remembered_max = 10_000 // ASSUMED: some minutes of a large cluster

const farBehind: Exemption = {
  name: "long-history",
  reason: "The changes that a member owes its watches are not checked while it is thousands of revisions behind."
}

class Members {
  readonly #members = new Map<string, Member>()
  /** The keys of the newest revisions. */
  readonly #keys = new Latest<number, Array<string>>(remembered_max)
  #newest = 0

  onEvent(line: Line): string | Exemption | undefined {
    const { actor, event } = line
    switch (event.type) {
      case "object.created":
      case "object.updated":
      case "object.deleted":
      case "history.marked": {
        const keys = this.#keys.get(event.revision)
        if (keys === undefined) this.#keys.set(event.revision, [event.key])
        else keys.push(event.key)
        this.#newest = event.revision
        return undefined
      }
      case "process.crashed":
      case "process.stopped":
        this.#members.delete(event.process)
        return undefined
      case "raft.recovered":
        this.#members.set(actor, { applied: event.revision, watches: new Map(), sent: undefined })
        return undefined
      default: {
        const member = this.#members.get(actor)
        return member === undefined ? undefined : this.#check(member, line)
      }
    }
  }

  #check(member: Member, { actor, at_ms, entity, event }: Line): string | Exemption | undefined {
    const { applied, sent, watches } = member
    const isOther = event.type === "entry.applied" && event.revision !== sent?.revision
    if (sent !== undefined && (at_ms !== sent.at_ms || isOther)) {
      return `${actor} sent revision ${sent.revision} without applying it`
    }
    switch (event.type) {
      case "entry.applied":
        member.applied = event.revision
        member.sent = undefined
        return event.revision === applied ? undefined : this.#unsent(member, actor)
      case "snapshot.installed":
        // The watches have missed the revisions in between (watchableStore.Restore).
        member.applied = event.revision
        for (const watch of watches.values()) watch.isSynced = false
        return undefined
      case "etcdWatch.opened":
        if (event.revision !== applied) {
          return `${actor} opened a watch at revision ${event.revision} but has applied ${applied}`
        }
        watches.set(entity, { name: entity, prefix: event.prefix, next: Math.max(event.startRevision, applied + 1),
          isSynced: event.startRevision === 0 || event.startRevision > applied })
        return undefined
      case "etcdWatch.progressed":
        return event.revision === applied ? undefined
          : `${actor} reported progress to ${event.revision} on watch ${entity} but has applied ${applied}`
      case "etcdWatch.sent": {
        if (event.revision > applied + 1) return `${actor} sent revision ${event.revision} but has applied ${applied}`
        const watch = watches.get(entity)
        if (event.revision <= applied) {
          return watch?.isSynced === true
            ? `${actor} sent revision ${event.revision} late to synced watch ${entity}` : undefined
        }
        if (watch !== undefined) {
          watch.isSynced = true
          watch.next = event.revision + 1
        }
        member.sent = { revision: event.revision, at_ms }
        return undefined
      }
      case "etcdWatch.canceled":
      case "etcdWatch.closed":
        watches.delete(entity)
        return undefined
      default:
        return undefined
    }
  }

  #unsent({ applied, watches }: Member, actor: string): string | Exemption | undefined {
    const keys = this.#keys.get(applied)
    if (keys === undefined) return this.#newest - applied >= remembered_max ? farBehind : undefined
    for (const key of keys) {
      for (const { isSynced, name, next, prefix } of watches.values()) {
        if (isSynced && next <= applied && hasPrefix(key, prefix)) {
          return `${actor} applied revision ${applied} but did not send it to synced watch ${name}`
        }
      }
    }
    return undefined
  }
}

export const members: ReadonlyArray<Property> = [
  always("etcd.reported-revision-applied", "an etcd member reports exactly the revisions that it has applied", [],
    () => {
      const etcd = new Members()
      return (line) => etcd.onEvent(line) ?? (line.event.type.startsWith("etcdWatch.") ? satisfied : undefined)
    },
    ["entry.applied", "etcdWatch.", "raft.recovered", "object.", "history.", "process.crashed", "process.stopped",
      "snapshot.installed"], { trust: "stated" })
]
