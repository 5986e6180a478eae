/**
 * The cause of the known defect preemptor-not-woken. kube-scheduler holds a preemptor back while a pod with its last
 * victim's name exists, so it ignores the victim's removal if a namesake follows at once.
 * The periodic flush skips a pod that is held back (movePodsToActiveOrBackoffQueue).
 * Source: pkg/scheduler/framework/preemption/executor.go isRunningPreemption, v1.36.
 */
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/history.ts"
import { preemptorNotWoken } from "#properties/known-defects.ts"
import type { Obligation } from "#properties/property.ts"

const isMarked = (pod: Pod | undefined): boolean =>
  pod?.status.conditions?.some(({ reason }) => reason === "PreemptionByScheduler") === true

/** True if, in the preemptor's life, a pod of its nominated node was replaced by a namesake that was then marked. */
const hasReplacedVictim = ({ now, requests }: History, preemptor: Pod): boolean => {
  const node = now.pods.get(preemptor.metadata.uid)?.status.nominatedNodeName
  if (requests.isSimulated || node === undefined) return false
  const since_ms = now.pods.first(preemptor.metadata.uid)!.at_ms
  return [...now.pods.changedBy("node", node, since_ms)].some((uid) => {
    const victim = now.pods.known(uid)
    if (victim === undefined) return false
    const removal = now.pods.versions(uid).at(-1)!
    const namesakes = [...now.pods.history(keyOf(victim))].filter(({ seq }) => seq > removal.seq)
    return namesakes.some(({ object }) => isMarked(object))
  })
}

export const unlessVictimReplaced = (history: History, preemptor: Pod): NonNullable<Obligation["exempt"]> =>
  hasReplacedVictim(history, preemptor) ? [{ exemption: preemptorNotWoken, until_ms: Infinity }] : []
