/**
 * Each pod that a DaemonSet's controller creates or deletes follows the model's rules in a view that it could have had.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { backOffAfter, type Decision, type Delay, managing, rolling } from "#model/controllers/daemon-set/rules.ts"
import { fitOf, isUpdated, targetOf, viewOf } from "#model/controllers/daemon-set/view.ts"
import { unmetRequirement } from "#model/described.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import {
  availabilityTimes,
  creationBy,
  deletionBy,
  forSome,
  inNoView,
  isClaimable,
  type OwnersWrite,
  wallPeriodOf,
  withPodsOf,
  writersAndFaults
} from "#properties/controller/decisions.ts"
import { ownCreations, ownDeletions } from "#properties/controller/own-batch.ts"
import { hashOf, revisionsWithTemplate } from "#properties/controller/revisions.ts"
import type { DaemonSet } from "#properties/controllers/daemon-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import type { Stored } from "#properties/history/store.ts"
import {
  about,
  always,
  type Checked,
  type MonitorResult,
  needing,
  type Property,
  satisfied
} from "#properties/property.ts"

type Write = OwnersWrite<DaemonSet>

interface Candidate {
  readonly set: DaemonSet
  readonly hash: string | undefined
  readonly pods: Stored["pods"]
  /** Without any chosen step or back-off. */
  readonly decision: Decision
}

/** `unmet` returns what the rules require in vain. */
const checkInViews = (
  history: History,
  { owner, views }: Write,
  what: string,
  unmet: (candidate: Candidate) => string | undefined
): Checked => {
  const period = wallPeriodOf(history, views, "pods")
  const reads = {
    daemonsets: { only: (set: DaemonSet) => keyOf(set) === keyOf(owner) },
    nodes: {},
    pods: { only: isClaimable(owner) }
  }
  const result = views.allow(reads, ({ daemonsets, nodes, pods }) => {
    const set = daemonsets.get(owner.metadata.uid)
    if (set === undefined || hasDeletionTimestamp(set)) return "the DaemonSet exists and is not terminating"
    const hashes = revisionsWithTemplate(history, set).map(hashOf)
    return forSome(hashes.length === 0 ? [undefined] : hashes, (hash) =>
      withPodsOf(set, set.spec.selector, pods, (owned) =>
        forSome(availabilityTimes(period, owned, set.spec.minReadySeconds), (wall_ms) => {
          const view = viewOf({ set, hash, nodes: nodes.all(), pods: owned, wall_ms })
          return unmet({ set, hash, pods, decision: { view, creations: [], deletions: [], backOffs: [] } }) ?? true
        })
      )
    )
  })
  return typeof result === "string" ? inNoView(what, result) : result
}

const needs = ["daemonsets", "nodes", "controllerrevisions", writersAndFaults] as const
const imagesOf = ({ spec }: Pod | DaemonSet["spec"]["template"]): string =>
  spec.containers.map(({ image }) => image).join()

const creationRules = [...managing.creations, ...rolling.creations]
const creationAllowed = always({
  id: "daemon-set.new-pod-for-eligible-node",
  says:
    "a DaemonSet creates a pod of its current template only for an eligible " +
    "node that lacks one, or within maxSurge",
  invariants: [87],
  each: "pods.created",
  needs,
  while: (_, { history, line }) => creationBy("daemonsets", history, line) !== undefined,
  check: (pod, { history, line }) => {
    const write = creationBy("daemonsets", history, line)!
    const unobserved = ownCreations(history, write)
    const node = targetOf(pod) ?? ""
    return checkInViews(history, write, `was created for ${node}`, ({ decision, hash, pods, set }) => {
      if (!isUpdated(set, hash, pod) || imagesOf(pod) !== imagesOf(set.spec.template))
        return "the pod has the current template"
      const creations = unobserved(pods).map((other) => targetOf(other) ?? "")
      return unmetRequirement(creationRules, { ...decision, creations }, { node })
    })
  }
})

const deletionRules = [...managing.deletions, ...rolling.deletions]

const deletionAllowed = (id: string, says: string, concerns: (pod: Pod, set: DaemonSet) => boolean): Property =>
  always({
    id,
    says,
    invariants: [87],
    each: ["pods.updated", "pods.deleted"],
    needs,
    while: (pod, { history, line }) => {
      const write = deletionBy("daemonsets", history, line)
      return write !== undefined && concerns(pod, write.owner)
    },
    check: ({ metadata: { name } }, { history, line }) => {
      const write = deletionBy("daemonsets", history, line)!
      const unobserved = ownDeletions(history, write)
      return checkInViews(history, write, "was deleted", ({ decision, pods }) => {
        const deletions = unobserved(pods).map(({ metadata }) => metadata.name)
        return unmetRequirement(deletionRules, { ...decision, deletions }, { pod: name, clock_ms: 0 })
      })
    }
  })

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

export const decisions: ReadonlyArray<Property> = [
  creationAllowed,
  deletionAllowed(
    "daemon-set.max-unavailable-respected",
    "a DaemonSet deletes an outdated pod for its update only within maxUnavailable",
    (pod, set) => !isUpdated(set, undefined, pod)
  ),
  deletionAllowed(
    "daemon-set.availability-kept",
    "a DaemonSet deletes a pod only if it is misplaced, finished, a duplicate, superseded, or due for its update",
    () => true
  ),
  needing(
    ["daemonsets", "pods", "nodes", writersAndFaults],
    always(
      "daemon-set.failed-pod-backoff-respected",
      "a DaemonSet waits for a growing back-off between the deletions of a node's failed pods",
      [],
      respectsBackOff,
      ["pods.updated", "pods.deleted"]
    )
  )
]
