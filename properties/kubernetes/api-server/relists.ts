/**
 * Relists are bounded: a watch cache ends all its watches only if etcd has compacted what it needs next.
 * Source: apiserver storage/cacher/cacher.go startCaching, v1.36; kubernetes/kubernetes#30873.
 */
import { historyRevisions_max } from "#model/limits/etcd.ts"
import { always, type Property, satisfied } from "#properties/framework/property.ts"

export const resetNeedsCompaction: Property = always("api-server.watch-reset-needs-compaction",
  "an API server makes all watchers of a resource list again only after etcd has compacted its next revision",
  [], () => {
    let compacted = 0
    return ({ actor, event }) => {
      // etcd also bounds its history by itself.
      if (event.type === "history.marked") compacted = Math.max(compacted, event.compacted)
      else if (event.type === "etcdWatch.opened") compacted = Math.max(compacted, event.revision - historyRevisions_max)
      if (event.type !== "serverWatch.closed" || event.reason !== "reset") return undefined
      return event.revision + 1 < compacted ? satisfied
        : `${actor} reset its watches at revision ${event.revision}, but compaction has only reached ${compacted}`
    }
  }, ["history.marked", "etcdWatch.opened", "serverWatch.closed"], {
    trust: { unchecked: "the reason for which it closed a watch: a reset that it reports with another reason is not "
      + "checked" }
  })
