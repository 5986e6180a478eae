/** The back-off between the deletions of a node's failed pods, from the outside. No cache shows it. */
import { controllerOf } from "#model/controller.ts"
import { backOffAfter, type Delay } from "#model/controllers/daemon-set/rules.ts"
import { fitOf, isUpdated, targetOf } from "#model/controllers/daemon-set/view.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { deletionBy, type OwnersWrite, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import type { DaemonSet } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { about, always, type MonitorResult, needing, type Property, satisfied } from "#properties/framework/property.ts"

type Write = OwnersWrite<DaemonSet>

/** True if only `finishedDeletion` can allow the deletion, in every view and for one observedGeneration. */
const isFailedPodsDeletion = ({ now }: History, { owner, views }: Write, pod: Pod): boolean =>
  ![
    ...now.pods.by("owner", owner.metadata.uid),
    ...views.uncertain("pods").map(({ object, previous = object }) => previous)
  ].some(
    (other) =>
      other.metadata.uid !== pod.metadata.uid &&
      isActive(other) &&
      controllerOf(other)?.uid === owner.metadata.uid &&
      targetOf(other) === targetOf(pod)
  ) &&
  views.versions("pods", keyOf(pod)).every((state) => state === undefined || state.metadata.uid === pod.metadata.uid) &&
  views
    .versions("nodes", targetOf(pod) ?? "")
    .every((node) => node !== undefined && fitOf(owner, node) !== "excluded") &&
  views
    .versions("daemonsets", keyOf(owner))
    .every(
      (set) =>
        set?.metadata.uid === owner.metadata.uid &&
        set.metadata.generation === owner.metadata.generation &&
        set.status.observedGeneration === owner.metadata.generation
    ) &&
  isUpdated(owner, undefined, pod)

/** The controller may have counted deletions that are not seen here, so each delay is a lower bound. */
const respectsBackOff = (history: History) => {
  /** By process, DaemonSet, generation and node. */
  const backOffs = new Map<string, Delay>()
  return (line: Line): MonitorResult => {
    const pod = committed(line, "pods")?.object
    const write = pod?.status.phase === "Failed" ? deletionBy("daemonsets", history, line) : undefined
    if (pod === undefined || write?.views.process === undefined || !isFailedPodsDeletion(history, write, pod))
      return undefined
    const { owner, views } = write
    const key = `${views.process} ${owner.metadata.uid} ${owner.metadata.generation} ${targetOf(pod)}`
    const last = backOffs.get(key)
    // The controller has decided between the oldest view and the commit.
    const earliest_ms = views.observedUntil_ms("pods") * fastestClock
    const latest_ms = line.at_ms * fastestClock
    backOffs.set(key, { ...backOffAfter(last, latest_ms), since_ms: earliest_ms })
    if (last === undefined) return undefined
    return latest_ms >= last.since_ms + last.delay_ms
      ? satisfied
      : about(
          [pod, owner],
          `the failed pod ${keyOf(pod)} was deleted at most ${Math.round(latest_ms - last.since_ms)} ms ` +
            `after the previous one of its node, expected a back-off of ${last.delay_ms} ms`
        )
  }
}

export const backOffRespected: Property = needing(
  ["daemonsets", "pods", "nodes", writersAndFaults],
  always(
    "daemon-set.failed-pod-backoff-respected",
    "a DaemonSet waits for a growing back-off between the deletions of a node's failed pods",
    [],
    respectsBackOff,
    ["pods.updated", "pods.deleted"]
  )
)
