/** The history limit of StatefulSets and DaemonSets. Source: truncateHistory, cleanupHistory, v1.36. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { kinds } from "#model/kinds.ts"
import { eventually, type Property } from "#properties/property.ts"

const label = "controller-revision-hash"

export const historyLimited = (component: string, of: "statefulsets" | "daemonsets"): Property => eventually({
  id: `${component}.history-limited`,
  says: `at quiescence a ${kinds[of].kind} has at most revisionHistoryLimit revisions that are not in use`,
  each: of as "statefulsets", needs: ["pods", "controllerrevisions"],
  while: (set) => !hasDeletionTimestamp(set) && set.spec.revisionHistoryLimit >= 0,
  check: ({ metadata: { uid }, spec, status }, { now }) => {
    const used = new Set([status.currentRevision,
      ...now.pods.by("owner", uid).map((pod) => pod.metadata.labels?.[label])])
    const unused = now.controllerrevisions.by("owner", uid).toSorted((a, b) => b.revision - a.revision).slice(1)
      .filter(({ metadata }) => !used.has(metadata.labels?.[label] ?? metadata.name))
    return unused.length <= spec.revisionHistoryLimit
      || `has ${unused.length} unused revisions, expected at most ${spec.revisionHistoryLimit}`
  }
})
