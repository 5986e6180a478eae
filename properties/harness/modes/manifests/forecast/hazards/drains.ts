/** The hazards that can keep a drain from ending, or a platform from beginning it. */
import { controllerOf } from "#model/controller.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import { stopTimeOf } from "#model/objects/restored-pods.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isReady } from "#model/objects/pod/phase.ts"
import { limitText, minutesText } from "#properties/application/forecast/drain-times.ts"
import { throughOperator } from "#properties/application/forecast/operators.ts"
import {
  cordonTaint,
  type Mark,
  markOf,
  type Platform,
  platformOf,
  platforms,
  renewalOf,
  tolerates,
  unknownPlatform
} from "#properties/application/forecast/platforms.ts"
import { budgetsOf } from "#properties/application/diagnosis/budgets.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Hazard, Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"
import { parseGoDuration } from "#model/objects/duration.ts"

const claim = "app.drain-finishes"
const builtInFinalizers = ["batch.kubernetes.io/job-tracking", "foregroundDeletion", "orphan"]

/** A drain is long if it exceeds this. An unknown platform may have the shortest limit; others get the longest. */
const longDrain_ms = (platform: Platform): number =>
  (platform.limit ?? (platform === unknownPlatform ? platforms.eks.limit : platforms.gke.limit)).after_ms

/** The pods of a StatefulSet with a budget stop in turn, because each replacement waits until its pod is gone. */
const stopsInTurn = (pod: Pod, { state }: PlannedUpgrade): number => {
  if (controllerOf(pod)?.kind !== "StatefulSet") return 1
  const [budget] = budgetsOf(pod, state)
  if (budget === undefined) return 1
  const here = state.podsOf(state.rootOf(pod)).filter(({ spec }) => spec.nodeName === pod.spec.nodeName)
  return Math.ceil(here.length / Math.max(1, budget.status.disruptionsAllowed))
}

const ofStop = (pod: Pod, subject: string, upgrade: PlannedUpgrade): Risks => {
  const platform = upgrade.platformOf(pod)
  const { limit, title } = platform
  const { grace_ms, hasOpenHook, sleep_ms } = stopTimeOf(pod)
  const turns = stopsInTurn(pod, upgrade)
  const long_ms = longDrain_ms(platform)
  if (turns * grace_ms < long_ms) return []
  const isSleeping = turns * sleep_ms >= long_ms
  if (!isSleeping && !hasOpenHook) {
    return [{ subject, assumed: "these stop soon after SIGTERM, although their grace periods allow a long drain" }]
  }
  const stop = isSleeping
    ? `Its preStop hook sleeps for ${minutesText(sleep_ms)}`
    : `Its preStop hook may run for the whole terminationGracePeriodSeconds of ${grace_ms / 1_000}`
  const inTurn = turns > 1 ? `, and ${turns} pods of one node stop in turn` : ""
  const outcome = limit === undefined ? "The drain waits for it." : limitText(title, limit)
  const hazard: Hazard = {
    subject,
    claim,
    reason: "time",
    cause: `${stop}${inTurn}. ${outcome}`,
    dependsOn: isSleeping
      ? { what: "how long your upgrade lets a drain take", check: "Look up its drain timeout." }
      : { what: "how long the hook runs", check: "Delete one of the pods, and time how long it terminates." },
    remedy: `Let the pods of one node stop within ${minutesText(long_ms)}.`
  }
  return [throughOperator(hazard, pod, upgrade.state)]
}

const ofReturn = (pod: Pod, subject: string, upgrade: PlannedUpgrade): Risks => {
  const { needsEmptyNode, title } = upgrade.platformOf(pod)
  // A pod without a controller does not return, and the operator of a custom owner chooses the node itself.
  if (upgrade.state.rootOf(pod) === pod || !tolerates(pod, cordonTaint)) return []
  if (!needsEmptyNode) {
    return [{ subject, assumed: "a drain ends although these tolerate the cordon, and can return to its node" }]
  }
  const hazard: Hazard = {
    subject,
    claim,
    reason: "tolerates-cordon",
    cause: `Its pods tolerate the cordon, so a replacement can return to the node, which ${title} needs empty.`,
    dependsOn: {
      what: "which node the scheduler chooses",
      check: "Cordon the pod's node, delete the pod, and see where its replacement goes."
    },
    remedy: `Replace the toleration that matches ${cordonTaint.key} by tolerations of the taints that it needs.`
  }
  return [throughOperator(hazard, pod, upgrade.state)]
}

const ofFinalizers = ({ metadata }: Pod, subject: string): Risks => {
  const finalizers = (metadata.finalizers ?? []).filter((name) => !builtInFinalizers.includes(name))
  if (finalizers.length === 0) return []
  return [
    {
      subject,
      claim,
      reason: "finalizer",
      cause: `An evicted pod stays until a controller removes its finalizer ${finalizers.join(", ")}.`,
      dependsOn: {
        what: "whether that controller runs during the drain, and releases the pod",
        check: "Evict one of the pods, and see whether it goes away."
      },
      remedy: "Keep that controller available during the upgrade."
    }
  ]
}

const dockerSocket = /\/docker(?:shim)?\.sock$/

const ofPossibilities = (pod: Pod, subject: string, { state }: PlannedUpgrade): Risks => {
  const { annotations } = pod.metadata
  const { readinessGates = [], volumes = [] } = pod.spec
  const assumptions = [
    readinessGates.length > 0 &&
      budgetsOf(pod, state).length > 0 &&
      "controllers set the readiness gates for which the budgets of these wait",
    annotations?.["cluster-autoscaler.kubernetes.io/safe-to-evict"] === "false" &&
      "the upgrade ignores safe-to-evict=false, with which only the autoscaler keeps the nodes of these",
    volumes.some(({ hostPath }) => dockerSocket.test(hostPath?.path ?? "")) &&
      "the new nodes still have Docker's socket, which these mount"
  ]
  return assumptions.filter((assumed) => assumed !== false).map((assumed) => ({ subject, assumed }))
}

/** How long a duration in the mark still protects the pod. Undefined if the mark has no valid duration. */
const protection_ms = (
  object: Node | Pod,
  { key, takesDuration }: Mark,
  { loaded }: PlannedUpgrade
): number | undefined => {
  const length_ns = parseGoDuration(markOf(object, key) ?? "")
  if (takesDuration !== true || object.kind !== "Pod" || length_ns === undefined || length_ns <= 0n) return undefined
  const { startTime } = object.status
  const age_ms = startTime === undefined ? 0 : loaded.topology.epoch_ms! - Date.parse(startTime)
  return Number(length_ns / 1_000_000n) - age_ms
}

const ofMarks = (object: Node | Pod, subject: string, platform: Platform, upgrade: PlannedUpgrade): Risks =>
  (platform.waitsFor ?? []).flatMap((mark): Risks => {
    const { title } = platform
    const { key, until } = mark
    const value = markOf(object, key)
    const left_ms = protection_ms(object, mark, upgrade)
    if (left_ms === undefined && value !== mark.value) return []
    if (left_ms !== undefined && left_ms < longDrain_ms(platform)) {
      return [{ subject, assumed: `the upgrade waits until the duration in ${key} has passed for these` }]
    }
    const lasts = left_ms === undefined ? "" : ` That lasts for another ${Math.round(left_ms / 3_600_000)} h.`
    return [
      {
        subject,
        claim,
        reason: "mark",
        cause: `${title} does not replace a node while it, or a pod on it, has ${key}=${value}.${lasts}`,
        dependsOn: { what: `when ${until}`, check: `The Node's Events show what ${title} waits for.` },
        remedy: `Remove ${key} for the upgrade.`
      }
    ]
  })

const ofFlags = (pod: Pod, subject: string, upgrade: PlannedUpgrade): Risks => {
  const platform = upgrade.platformOf(pod)
  if (!platform.needsFlags && platform !== unknownPlatform) return []
  const needed = [
    { flag: "--force", has: "no controller", applies: controllerOf(pod) === undefined },
    {
      flag: "--delete-emptydir-data",
      has: "an emptyDir",
      applies: pod.spec.volumes?.some(({ emptyDir }) => emptyDir !== undefined) === true
    }
  ].filter(({ applies }) => applies)
  return needed.map(({ flag, has }) => {
    if (upgrade.step.platform !== "kubectl") {
      return { subject, assumed: `the drain has ${flag}, without which kubectl refuses pods with ${has}` }
    }
    return {
      subject,
      claim,
      reason: flag,
      cause: `kubectl drain refuses a node while a pod on it has ${has}.`,
      dependsOn: { what: `whether your drain has ${flag}`, check: "Look at the command that drains." },
      remedy: `Pass ${flag}.`
    }
  })
}

const ofDownNode = (node: Node, { step }: PlannedUpgrade): Risks => {
  const { title, validates } = platformOf(node, step.platform)
  if (hasCondition(node.status, "Ready") || (!validates && renewalOf(node, step) !== "reboot")) return []
  const effect = validates ? `${title} validates the cluster first, and stops` : "It cannot be upgraded in place"
  return [
    {
      subject: nameOf(node),
      claim,
      reason: "node-down",
      cause: `The node is not ready. ${effect}.`,
      dependsOn: { what: "whether the node recovers", check: `kubectl describe ${nameOf(node)} shows its conditions.` },
      remedy: "Repair or remove the node first."
    }
  ]
}

const ofCriticalPods = ({ nodes, state, step }: PlannedUpgrade): Risks => {
  const validating = nodes.map((node) => platformOf(node, step.platform)).find(({ validates }) => validates)
  if (validating === undefined) return []
  return state
    .all("pods")
    .filter((pod) => isActive(pod) && !isReady(pod) && pod.spec.priorityClassName?.startsWith("system-"))
    .map((pod) => ({
      subject: workloadOf(pod, state),
      claim,
      reason: "validation",
      cause: `Its critical pod ${pod.metadata.name} is not ready, so the validation of ${validating.title} fails.`,
      dependsOn: { what: "whether the pod recovers", check: "Validate the cluster before the update." },
      remedy: "Repair the pod first."
    }))
}

export const drainHazards = (upgrade: PlannedUpgrade): Risks => {
  const { nodes, pods, state, step } = upgrade
  const ofPods = pods.flatMap((pod) => {
    const platform = upgrade.platformOf(pod)
    const subject = workloadOf(pod, state)
    const marks = [...ofMarks(pod, subject, platform, upgrade), ...ofPossibilities(pod, subject, upgrade)]
    if (belongsToNode(pod)) return marks
    if (platform.skips?.(pod)) {
      return [...marks, { subject, assumed: `${platform.title} does not evict these, so they stop with their node` }]
    }
    return [...marks, ...[ofStop, ofReturn, ofFinalizers, ofFlags].flatMap((find) => find(pod, subject, upgrade))]
  })
  const ofNodes = nodes.flatMap((node) => [
    ...ofMarks(node, nameOf(node), platformOf(node, step.platform), upgrade),
    ...ofDownNode(node, upgrade)
  ])
  return [...ofPods, ...ofNodes, ...ofCriticalPods(upgrade)]
}
