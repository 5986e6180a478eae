/**
 * A binding passes the filters that read a pod's claims, and a scheduler chooses only usable volumes. Invariant 61.
 * Source: plugins/{volumebinding,volumezone,volumerestrictions,nodevolumelimits}, v1.36.
 */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { annotationOf, claimsOf, isForeignClaim, selectedNode } from "#model/objects/volume-constants.ts"
import { isBound, isInPlace } from "#model/scheduler/claims.ts"
import { isAllowedOn, nodeOf } from "#model/scheduler/fit.ts"
import type { History } from "#properties/history.ts"
import type { PossibleViews } from "#properties/history/possible-views.ts"
import { always, type Checked, type Property } from "#properties/property.ts"
import { bindingRule } from "#properties/scheduler/outside/binding-rule.ts"
import {
  allowsTopology,
  claimVersions,
  driverOf,
  isExclusive,
  isReachable,
  limitsOf
} from "#properties/scheduler/outside/claim-views.ts"
import {
  countedBindings,
  type Decision,
  isPlaced,
  nodeChanges,
  podChanges
} from "#properties/scheduler/outside/decisions.ts"
import { waitingPods } from "#properties/scheduler/outside/hindsight.ts"
import { checkBeside } from "#properties/scheduler/outside/node-filters.ts"
import { meetsRequest } from "#properties/storage/attachments.ts"

const checkClaim = ({ pod, views }: Decision, key: string): string | undefined => {
  const claims = claimVersions(views, key)
  if (claims.length === 0) return `but its claim ${key} does not exist`
  if (!claims.some(isBound)) return `but its claim ${key} is not bound`
  if (claims.every(({ metadata }) => metadata.deletionTimestamp !== undefined)) {
    return `but its claim ${key} is terminating`
  }
  return claims.every((claim) => isForeignClaim(pod, claim)) ? `but does not own its claim ${key}` : undefined
}

/** The zone labels count only for a claim that was bound when the node was chosen (getPVbyPod of VolumeZone). */
const checkReach = ({ pod, views }: Decision, key: string): string | undefined => {
  const claims = views.versions("persistentvolumeclaims", key)
  const names = new Set(claims.map((claim) => claim?.spec.volumeName ?? ""))
  const volumes = [...names].flatMap((name) => views.versions("persistentvolumes", name).flatMap((one) => one ?? []))
  const nodes = views.versions("nodes", nodeOf(pod)).filter((node) => node !== undefined)
  if (volumes.length === 0 || nodes.length === 0) return undefined
  const what = `volume ${volumes[0]!.metadata.name}`
  if (!volumes.some((volume) => nodes.some((node) => isReachable(volume, node)))) {
    return `which does not match the node affinity of its ${what}`
  }
  const wasUnbound = claims.some((claim) => claim !== undefined && !isBound(claim))
  const isInZone = volumes.some((volume) => nodes.some((node) => isInPlace(volume, node)))
  return wasUnbound || isInZone ? undefined : `which is not in the zone of its ${what}`
}

const exclusiveClaims = (pod: Pod, { now }: History): ReadonlyArray<string> =>
  claimsOf(pod).filter((key) => isExclusive(now.persistentvolumeclaims.named(key)))

const checkExclusive = (binding: Decision, history: History): Checked => {
  const { pod, views } = binding
  const keys = exclusiveClaims(pod, history).filter((key) => claimVersions(views, key).every(isExclusive))
  const usesOne = (other: Pod): boolean => claimsOf(other).some((key) => keys.includes(key))
  const reads = {
    nodes: nodeChanges,
    pods: { ...podChanges(history, binding, pod), only: usesOne, knows: countedBindings(history, binding) }
  }
  return views.allow(reads, ({ nodes, pods }) => {
    // The pods of a deleted node are in no snapshot.
    const user = pods
      .by("namespace", pod.metadata.namespace)
      .find((other) => isPlaced(other) && usesOne(other) && nodes.named(nodeOf(other)) !== undefined)
    return user === undefined || `but pod ${user.metadata.name} uses its ReadWriteOncePod claim`
  })
}

/** Counts a claim only if it has the same driver in every view. kube-scheduler also counts VolumeAttachments. */
const checkLimits = (binding: Decision, history: History): Checked => {
  const { views } = binding
  const limits = limitsOf(views, nodeOf(binding.pod))
  return checkBeside(binding, history, (pod, _, others) => {
    const used = new Set(others.flatMap((other) => claimsOf(other)))
    const added = new Set(claimsOf(pod).filter((key) => !used.has(key)))
    for (const [driver, { highest }] of limits) {
      const isOfDriver = (key: string): boolean => driverOf(views, key) === driver
      const count = [...used, ...added].filter(isOfDriver).length
      if (count > highest && [...added].some(isOfDriver)) {
        return `which then has ${count} volumes of ${driver}, with a limit of ${highest}`
      }
    }
    return true
  })
}

/** True if, in some view, a waiting pod uses the claim and is allowed on a node that `accepts`. */
const hasConsumerOn = (
  history: History,
  decision: Pick<Decision, "line" | "views">,
  key: string,
  accepts: (node: Node) => boolean
): Checked => {
  const consumers = waitingPods(history, decision).filter((pod) => claimsOf(pod).includes(key))
  return decision.views.allow({ nodes: nodeChanges }, ({ nodes }) =>
    nodes.all().some((node) => accepts(node) && consumers.some((pod) => isAllowedOn(pod, node)))
  )
}

const allowsProvisioning = (views: PossibleViews, { spec }: Claim, node: Node): boolean =>
  views.versions("storageclasses", spec.storageClassName ?? "").some((one) => one && allowsTopology(one, node))

const selectsUsableNode = always({
  id: "scheduler.selected-node-usable",
  says: "the scheduler selects a node for a claim once, and only one that its StorageClass and a waiting pod allow",
  invariants: [61],
  each: "persistentvolumeclaims.updated",
  needs: ["pods", "nodes", "storageclasses", "faults"],
  while: (claim, { history, line, previous }) => {
    const node = annotationOf(claim, selectedNode)
    return node !== undefined && node !== annotationOf(previous, selectedNode) && history.views.isBy(line, "scheduler")
  },
  check: (claim, { history, line, previous }) => {
    const name = annotationOf(claim, selectedNode)
    const before = annotationOf(previous, selectedNode)
    if (before !== undefined) return `changed its selected node from ${before} to ${name}`
    const views = history.views.of(line)
    const accepts = (node: Node): boolean => node.metadata.name === name && allowsProvisioning(views, claim, node)
    return (
      hasConsumerOn(history, { line, views }, keyOf(claim), accepts) ||
      `got the selected node ${name}, which its StorageClass or every pod that waits for it excludes`
    )
  }
})

const choosesUsableVolume = always({
  id: "scheduler.chosen-volume-usable",
  says: "the scheduler gives a claim only a volume that meets its request, and that a waiting pod can reach",
  invariants: [61],
  each: "persistentvolumes.updated",
  needs: ["pods", "nodes", "persistentvolumeclaims", "faults"],
  while: ({ spec }, { history, line, previous }) =>
    spec.claimRef !== undefined && previous.spec.claimRef === undefined && history.views.isBy(line, "scheduler"),
  check: (volume, { history, line }) => {
    const key = `${volume.spec.claimRef!.namespace}/${volume.spec.claimRef!.name}`
    const views = history.views.of(line)
    if (!claimVersions(views, key).some((claim) => meetsRequest(volume, claim))) {
      return `was given to claim ${key}, whose size, class or modes it does not match`
    }
    return (
      hasConsumerOn(history, { line, views }, key, (node) => isReachable(volume, node)) ||
      `was given to claim ${key}, but no pod that waits for it is allowed on a node that reaches the volume`
    )
  }
})

const firstOf = (binding: Decision, check: (binding: Decision, key: string) => string | undefined): Checked =>
  claimsOf(binding.pod)
    .map((key) => check(binding, key))
    .find((problem) => problem !== undefined)

export const volumeFilters: ReadonlyArray<Property> = [
  bindingRule({
    id: "scheduler.claims-bound-first",
    says: "the scheduler binds a pod only after each of its claims is bound, and not if one is terminating",
    invariants: [61],
    needs: ["persistentvolumeclaims", "persistentvolumes"],
    appliesTo: hasClaims,
    check: (binding) => firstOf(binding, checkClaim)
  }),
  bindingRule({
    id: "scheduler.volume-affinity-respected",
    says: "the scheduler binds a pod only to a node that matches the node affinity and the zone of its volumes",
    invariants: [61],
    needs: ["persistentvolumeclaims", "persistentvolumes"],
    appliesTo: (pod, { now }) =>
      claimsOf(pod).some((key) => {
        const volume = now.persistentvolumes.named(now.persistentvolumeclaims.named(key)?.spec.volumeName ?? "")
        return volume?.spec.nodeAffinity !== undefined || volume?.metadata.labels !== undefined
      }),
    check: (binding) => firstOf(binding, checkReach)
  }),
  bindingRule({
    id: "scheduler.read-write-once-pod-respected",
    says: "the scheduler binds no pod whose ReadWriteOncePod claim another pod uses",
    invariants: [61],
    needs: ["persistentvolumeclaims", "persistentvolumes"],
    appliesTo: (pod, history) => exclusiveClaims(pod, history).length > 0,
    check: checkExclusive
  }),
  bindingRule({
    id: "scheduler.volume-limits-respected",
    says: "the scheduler binds a pod only to a node that stays within the volume limits of its CSINode",
    invariants: [65],
    needs: ["persistentvolumeclaims", "persistentvolumes", "storageclasses", "csinodes"],
    appliesTo: (pod, { now }) =>
      hasClaims(pod) &&
      now.csinodes.named(nodeOf(pod))?.spec.drivers.some(({ allocatable }) => allocatable?.count !== undefined) ===
        true,
    check: checkLimits
  }),
  selectsUsableNode,
  choosesUsableVolume
]
