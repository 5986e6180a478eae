/**
 * An old ReplicaSet can have more available pods than replicas. If the unavailable replicas of an older one use up the
 * allowance, the controller scales down by that stale count.
 */
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { wasRecently } from "#properties/controller/recent.ts"
import { deploymentOf, isOf } from "#properties/controllers/deployment/sets.ts"
import { byAge } from "#properties/controllers/deployment/sizes.ts"
import { committed, type History } from "#properties/history.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

const cause = ({ line }: Finding, history: History): boolean => {
  const { at_ms, now } = history
  const written = line && committed(line, "replicasets")?.object
  const deployment = written && deploymentOf(history, written)
  if (written === undefined || deployment === undefined || isOf(deployment, written)) return false
  // Every scale-down leaves more available pods than replicas, so the write's own result is no cause.
  const recentlyHad = (set: ReplicaSet, hasCount: (surplus: number) => boolean): boolean =>
    wasRecently(
      now.replicasets,
      set.metadata.uid,
      at_ms,
      (state) =>
        state !== written &&
        state.spec.replicas > 0 &&
        hasCount((state.status.availableReplicas ?? 0) - state.spec.replicas)
    )
  const old = now.replicasets
    .by("owner", deployment.metadata.uid)
    .filter((set) => !isOf(deployment, set))
    .toSorted(byAge)
  const unhealthy = old.findIndex((set) => recentlyHad(set, (surplus) => surplus < 0))
  return unhealthy >= 0 && old.slice(unhealthy + 1).some((set) => recentlyHad(set, (surplus) => surplus > 0))
}

export const staleAvailableCount: KnownDefect = {
  name: "stale-available-count",
  says: "a rolling update exceeds maxUnavailable, because it counts pods that an old ReplicaSet is about to delete",
  requires:
    "Before the write, an old ReplicaSet had more available pods than replicas, and an older one had unavailable pods",
  source: "pkg/controller/deployment/rolling.go cleanupUnhealthyReplicas",
  scenario: "examples/known-defects/stale-available-count.scenario.yaml",
  shownBy: { binaries: "Yes" },
  isSimulated: true,
  breaks: ["deployment.max-unavailable-respected"],
  cause
}
