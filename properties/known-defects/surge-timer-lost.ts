/**
 * A work queue keeps only the earliest timer of a DaemonSet. A sync sets another one if a Ready pod is not yet
 * available, but it counts only the oldest pod of each node. So no sync follows when a later surge pod is available.
 */
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { Clocks } from "#properties/framework/history/clocks.ts"
import { lastChange_ms } from "#properties/known-defects/causes/last-sync.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "daemonsets")
  if (set === undefined || !set.spec.minReadySeconds || finding.field === "status") return false
  // An earlier pod has a timer of its own, and another from the last sync before it is available.
  const timers_ms = 1_000 * (2 * set.spec.minReadySeconds + 1)
  const wait_ms = 1_000 * set.spec.minReadySeconds
  const ready = history.now.pods.by("owner", set.metadata.uid).filter((pod) => isActive(pod) && isReady(pod))
  const isSurge = (pod: Pod): boolean =>
    ready.some(
      (old) => targetOf(old) === targetOf(pod) && old.metadata.creationTimestamp < pod.metadata.creationTimestamp
    )
  const hadEarlierTimer = (pod: Pod): boolean =>
    ready.some((other) => {
      const lead_ms = readySince_ms(pod) - readySince_ms(other)
      return lead_ms > 0 && lead_ms <= timers_ms
    })
  // Any change of the DaemonSet or of its pods causes a sync, which finds the pod available.
  const changed_ms = lastChange_ms(history, "daemonsets", set)
  const margin_ms = viewLag_ms + history.part(Clocks).skew().behind_ms
  const lacksSync = (pod: Pod): boolean => {
    const available_ms = readySince_ms(pod) + wait_ms - history.epoch_ms
    return available_ms <= history.at_ms && changed_ms <= available_ms + margin_ms
  }
  return ready.some((pod) => isSurge(pod) && hadEarlierTimer(pod) && lacksSync(pod))
}

export const surgeTimerLost: KnownDefect = {
  name: "surge-timer-lost",
  says: "a DaemonSet with maxSurge and minReadySeconds keeps an old pod although its replacement is available",
  requires: "The replacement became Ready during another pod's timer, and nothing has changed since it is available",
  source: "pkg/controller/daemon/daemon_controller.go updateDaemonSetStatus",
  scenario: "examples/known-defects/surge-timer-lost.scenario.yaml",
  isSimulated: false,
  components: ["daemonset-controller"],
  breaks: ["daemon-set.converges", "daemon-set.pods-managed-promptly"],
  uses: [Clocks],
  cause
}
