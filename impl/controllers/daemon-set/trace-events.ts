/** controllers/daemon-set/trace-events: records what a sync has observed, and the changes that it chose. */
import type { Census, Changes } from "#impl/controllers/daemon-set/changes.ts"
import { type Journal, journalOf } from "#impl/journal.ts"
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import { burstReplicas_max } from "#model/limits/controllers/daemon-set.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { millisOf } from "#model/objects/time.ts"

const fits = { run: "eligible", keep: "tolerated", none: "excluded" } as const

const viewOf = ({ isAvailable, isOfRevision, isUpdated, set: { spec, status }, slots }: Census): DaemonSetView => ({
  observedGeneration: status.observedGeneration ?? 0,
  updateStrategy: spec.updateStrategy.type === "OnDelete" ? "OnDelete" : "RollingUpdate",
  maxSurge: spec.updateStrategy.rollingUpdate?.maxSurge ?? 0,
  maxUnavailable: spec.updateStrategy.rollingUpdate?.maxUnavailable ?? 0,
  nodes: slots.flatMap(({ eligibility, node }) =>
    eligibility === "deleted" ? [] : [{ name: node, fit: fits[eligibility] }]
  ),
  pods: slots.flatMap(({ node, pods }) =>
    pods.map((pod) => ({
      name: pod.metadata.name,
      node,
      isBound: Boolean(pod.spec.nodeName),
      created_ms: millisOf(pod.metadata.creationTimestamp),
      phase: pod.status.phase,
      isReady: isReady(pod),
      isAvailable: isAvailable(pod),
      isTerminating: pod.metadata.deletionTimestamp !== undefined,
      isUpdated: isUpdated(pod),
      ...(isUpdated(pod) && !isOfRevision(pod) && { lacksHash: true })
    }))
  )
})

export const recordDecision = (
  journal: Journal["Service"],
  census: Census,
  changes: Changes,
  isRolling: boolean
): void => {
  const record = journalOf(journal, "daemon-set.decision", census.set.metadata.uid)
  record({ type: "daemonSet.observed", view: viewOf(census) }, "managing")
  if (isRolling) record({ type: "daemonSet.updateBegan" }, "updating")
  const state = isRolling ? "updating" : "managing"
  for (const { metadata } of changes.delete.slice(0, burstReplicas_max))
    record({ type: "daemonSet.deletionChosen", pod: metadata.name }, state)
  for (const node of changes.create.slice(0, burstReplicas_max))
    record({ type: "daemonSet.creationChosen", node }, state)
  record({ type: "daemonSet.decided" }, "idle")
}
