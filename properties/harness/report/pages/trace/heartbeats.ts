/**
 * Finds the heartbeats of a trace: renewals of Leases, unchanged status reports and the upkeep of watches, with the
 * requests and the etcd log entries that carry them. The viewer hides them at first; no verdict depends on this.
 */
import type { Line } from "#model/events.ts"
import { changesText } from "#traces/changes.ts"

const isLeaseKey = (key: string): boolean => key.startsWith("/registry/leases/")

const isHeartbeat = ({ event }: Line, followsHeartbeat: boolean, isOfHeartbeat: boolean): boolean => {
  switch (event.type) {
    case "object.updated":
      return (event.resource === "leases" || event.resource === "nodes") &&
        /^(spec\.renewTime [^,]*)?$/.test(changesText(event.previous, event.object))
    case "kv.invoked": return isLeaseKey(event.key)
    case "kv.returned": return isOfHeartbeat && event.outcome === "ok"
    case "etcdWatch.sent": return event.keys.every(isLeaseKey)
    case "entry.persisted":
    case "entry.applied": return followsHeartbeat
    case "nodeStatus.posted": return !event.changed
    case "etcdWatch.progressed":
    case "serverWatch.bookmarked": return true
    default: return false
  }
}

/** For each event, whether it is a heartbeat. */
export const heartbeatsIn = (lines: ReadonlyArray<Line>): ReadonlyArray<boolean> => {
  const found: Array<boolean> = []
  const requests = new Set<string>()
  for (const line of lines) {
    const { cause = -1, entity, event } = line
    // A follower applies an entry when the leader's next message arrives, so its cause says little.
    const followsHeartbeat = found[cause] ?? true
    found.push(isHeartbeat(line, followsHeartbeat, requests.delete(entity)))
    if (event.type === "kv.invoked" && found.at(-1)!) requests.add(entity)
  }
  return found
}
