/**
 * No component observes uncommitted state: every revision that an event reports has been reached, and a response names
 * a version that the history has. Checked against the events of the actor "etcd".
 */
import type { Event, Line } from "#model/events.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** The store begins at revision 1, without any change. */
const firstRevision = 1

/** The revision that an event claims to have observed. Requested and future revisions do not count. */
const claimed = (event: Event): number => {
  switch (event.type) {
    case "serverWatch.opened":
      return event.from
    case "reflector.listed":
    case "reflector.reported":
    case "reflector.watched":
    case "reflector.watchEnded":
      return event.resourceVersion
    case "etcdWatch.canceled":
      return event.compactRevision
    case "kv.returned":
      return Math.max(event.revision, event.modRevision ?? 0)
    default:
      return "revision" in event && typeof event.revision === "number" ? event.revision : 0
  }
}
const isCommitted = ({ actor }: Line): boolean => actor === "etcd"

const citedRevisionsAreCommitted = always("cluster.cited-revision-committed",
  "no component reports a revision that has not been committed", [], () => {
    let newest = firstRevision
    return (line) => {
      const { event } = line
      const revision = claimed(event)
      if (isCommitted(line)) newest = Math.max(newest, revision)
      else if (revision > newest) {
        return `${line.actor} emitted ${event.type} with revision ${revision} while the newest is ${newest}`
      } else if (revision < 0) return `${line.actor} emitted ${event.type} with revision ${revision}`
      return isCommitted(line) ? undefined : satisfied
    }
  },
  ["object.", "history.", "serverWatch.", "reflector.", "etcdWatch.", "kv.returned", "watchCache.", "read.served",
    "write.done", "request.answered", "podStatus.posted", "finalizers.", "entry.applied", "raft.recovered"], {
      trust: "stated"
    })

const responsesNameVersions = always({ id: "cluster.response-version-existed",
  says: "a response carries a resourceVersion that the object really had",
  each: ["request.answered", "write.done"], while: ({ revision, uid }) => uid !== undefined && revision !== undefined,
  check: ({ revision, type, uid }, { now }) =>
    resourcesIn(now).some((resource) => now[resource].written(uid!, revision!) !== undefined)
      || `emitted ${type} for ${uid} at revision ${revision}, which it never had` })

export const properties: ReadonlyArray<Property> = [citedRevisionsAreCommitted, responsesNameVersions]
