/**
 * Which pods a ReplicaSet deletes first, as documented for its users.
 * Source: kubernetes.io, "ReplicaSet", section "Scaling a ReplicaSet". Pods that tie on every criterion may be deleted
 *         in any order. Times are compared only where they differ widely: ages are ranked by their logarithm on the
 *         controller's clock, which the checker does not know to the millisecond.
 */
import type { Pod } from "#model/objects/pod.ts"
import { createdAt_ms, millisOf } from "#model/objects/time.ts"
import { isReady } from "#model/pod/phase.ts"

/** The pod with the smaller number is deleted first. */
type Criterion = readonly [name: CriterionName, of: (pod: Pod) => number]

/** By the name of its requirement, in their order: why a pod is deleted before another. */
const reasons = {
  unbound: "has no node",
  phase: "is in an earlier phase",
  unready: "is not ready",
  cost: "costs less to delete",
  crowded: "shares its node with more related pods",
  "ready-time": "became ready later",
  restarts: "restarted more often",
  younger: "is younger"
} as const
type CriterionName = keyof typeof reasons

const phases = ["Pending", "Unknown", "Running"]

export const readySince_ms = ({ status }: Pod): number => {
  const since = status.conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime ?? undefined
  return since === undefined ? 0 : millisOf(since)
}

const criteria: ReadonlyArray<Criterion> = [
  ["unbound", ({ spec }) => (spec.nodeName ?? "") === "" ? 0 : 1],
  ["phase", ({ status }) => phases.indexOf(status.phase)],
  ["unready", (pod) => isReady(pod) ? 1 : 0],
  ["cost", ({ metadata }) =>
    Number(metadata.annotations?.["controller.kubernetes.io/pod-deletion-cost"] ?? "0")]
]

const restarts = ({ status }: Pod): number =>
  Math.max(0, ...(status.containerStatuses ?? []).map(({ restartCount }) => restartCount))
/** Sidecars are the init containers with restartPolicy Always (maxContainerRestarts in controller_utils.go). */
const sidecarRestarts = ({ spec: { initContainers = [] }, status: { initContainerStatuses = [] } }: Pod): number =>
  Math.max(0, ...initContainers.filter(({ restartPolicy }) => restartPolicy === "Always")
    .map(({ name }) => initContainerStatuses.find((one) => one.name === name)?.restartCount ?? 0))

/** True if the first age is more than four times the second, which counts as at least 1 s. False without a clock. */
const isMuchOlder = (since_ms: number, than_ms: number, now_ms: number | undefined): boolean =>
  now_ms !== undefined && now_ms - since_ms > 4 * Math.max(1_000, now_ms - than_ms)

/**
 * Returns the number of active pods on the pod's node, over all ReplicaSets with the same controller; 0 if the
 * ReplicaSet has no controller. If undefined, the checker lacks that number and skips this and all later criteria.
 */
export type CrowdOf = ((pod: Pod) => number) | undefined
export const alone = (): number => 0

/**
 * True if a third pod became ready at a different time than the two being compared, but is of similar age. It is
 * ordered against them by UID, whatever distinguishes the two, so Kubernetes' ordering may be cyclic and the sort's
 * result arbitrary.
 */
const mayBeCircular = (since_ms: number, ages: ReadonlySet<number>, now_ms: number | undefined): boolean =>
  [...ages].some((other_ms) => other_ms !== since_ms &&
    !isMuchOlder(since_ms, other_ms, now_ms) && !isMuchOlder(other_ms, since_ms, now_ms))

export const deletionOrder = `The first of these in which two pods differ decides which ranks first:
  - It has no node.
  - Its phase is earlier among Pending, Unknown and Running.
  - It is not ready.
  - Its annotation controller.kubernetes.io/pod-deletion-cost is lower.
  - Its node has more related pods.
  - It has been ready for less time.
  - A container of it, or else a sidecar, has restarted more often.
  - It is younger.

  A controller may treat two durations within a factor of 2 as equal, or compare all times exactly. The check does not
  know the controller's clock exactly, so it calls two durations close up to a factor of 4, and accepts either pod then.
  Two pods that became ready at different but close times tie. So do two that became ready at the same time, if another
  pod became ready at a close one.`

/** Says why `spared` should have been deleted before `victim`; undefined if the choice is valid. */
const betterReason = (
  spared: Pod, victim: Pod, now_ms: number | undefined, crowdOf: CrowdOf, ages: ReadonlySet<number>
): CriterionName | undefined => {
  for (const [name, of] of criteria) {
    const difference = of(spared) - of(victim)
    if (difference < 0) return name
    if (difference > 0) return undefined
  }
  if (crowdOf === undefined) return undefined
  const nearer = crowdOf(spared) - crowdOf(victim)
  if (nearer !== 0) return nearer > 0 ? "crowded" : undefined
  const sparedReady_ms = readySince_ms(spared)
  const victimReady_ms = readySince_ms(victim)
  if (isReady(spared) && sparedReady_ms !== victimReady_ms) {
    // A pod whose Ready condition has no timestamp is deleted first (afterOrZero).
    if (sparedReady_ms === 0 || victimReady_ms === 0) return sparedReady_ms === 0 ? "ready-time" : undefined
    return isMuchOlder(victimReady_ms, sparedReady_ms, now_ms) ? "ready-time" : undefined
  }
  if (isReady(spared) && mayBeCircular(sparedReady_ms, ages, now_ms)) return undefined
  const restartDifference = restarts(spared) - restarts(victim) || sidecarRestarts(spared) - sidecarRestarts(victim)
  if (restartDifference !== 0) return restartDifference > 0 ? "restarts" : undefined
  const [created_ms, sparedCreated_ms] = [victim, spared].map(({ metadata }) => createdAt_ms(metadata))
  return isMuchOlder(created_ms!, sparedCreated_ms!, now_ms) ? "younger" : undefined
}

/** Describes each pod that is deleted before the victim. The arguments are those of `wrongVictim`. */
export const betterVictims = (
  pods: ReadonlyArray<Pod>, victim: Pod, now_ms: number | undefined, crowdOf: CrowdOf
): ReadonlyArray<string> => {
  const ages = new Set(pods.filter(isReady).map(readySince_ms))
  return pods.flatMap((spared) => {
    const reason = betterReason(spared, victim, now_ms, crowdOf, ages)
    return reason === undefined ? [] : `${spared.metadata.name}, which ${reasons[reason]}`
  })
}

/**
 * A sync that deletes these victims also deletes each pod that ranks before one of them. If those are more than `most`
 * pods, returns the first criterion by which they are, with such a pod. `victims` are among `pods`.
 */
export const wrongOrder = (
  pods: ReadonlyArray<Pod>, victims: ReadonlyArray<Pod>, most: number, now_ms: number | undefined, crowdOf: CrowdOf
): { readonly criterion: string; readonly reason: string; readonly spared: Pod } | undefined => {
  const ages = new Set(pods.filter(isReady).map(readySince_ms))
  const order = Object.keys(reasons) as ReadonlyArray<CriterionName>
  const ranked = pods.filter((pod) => !victims.includes(pod)).flatMap((spared) => {
    const found = victims.map((victim) => betterReason(spared, victim, now_ms, crowdOf, ages))
    const criterion = order.find((name) => found.includes(name))
    return criterion === undefined ? [] : { criterion, reason: reasons[criterion], spared }
  })
  const room = most - pods.filter((pod) => victims.includes(pod)).length
  return ranked.toSorted((a, b) => order.indexOf(a.criterion) - order.indexOf(b.criterion))[room]
}

/** `now_ms`: the controller's wall clock; absent when clocks disagree. */
export const wrongVictim = (
  pods: ReadonlyArray<Pod>, victims: ReadonlySet<string>, now_ms: number | undefined, crowdOf: CrowdOf
): string | undefined => {
  const going = pods.filter(({ metadata }) => victims.has(metadata.uid))
  const ages = new Set(pods.filter(isReady).map(readySince_ms))
  for (const spared of pods) {
    if (victims.has(spared.metadata.uid)) continue
    for (const victim of going) {
      const reason = betterReason(spared, victim, now_ms, crowdOf, ages)
      if (reason === undefined) continue
      return `deletes ${victim.metadata.name} and spares ${spared.metadata.name}, which ${reasons[reason]}`
    }
  }
  return undefined
}
