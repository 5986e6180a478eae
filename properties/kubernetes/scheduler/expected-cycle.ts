/** Applies model/scheduler/cycle.ts to the snapshot that a simulated scheduler reports. */
import { hasClaims } from "#model/controllers/volume-protection.ts"
import { feasibleNodes_min } from "#model/limits/scheduler.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { type Cycle, evaluate } from "#model/scheduler/cycle.ts"
import type { History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { claimsFor } from "#properties/kubernetes/scheduler/observed-objects.ts"
import type { Snapshots } from "#properties/kubernetes/scheduler/snapshot.ts"

const sharesClaim = (pod: Pod, other: Pod): boolean => claimsOf(pod).some((key) => claimsOf(other).includes(key))

/** The trace lacks the state of the pod that the cycle read. */
const podUnknown: Exemption = { name: "pod-unknown" }
/** In a cluster of more than 100 nodes the scheduler may stop at a sample of the feasible nodes. */
const largeCluster: Exemption = { name: "large-cluster" }
/** The trace does not show which states of the pod's claims and volumes the cycle read. */
const claimsUncertain: Exemption = { name: "claims-uncertain" }

/** The expected result of a cycle that begins now and has observed pods up to that revision. */
export const expectedCycle = (
  history: History, snapshots: Snapshots, actor: string, uid: string, revision: number
): Cycle | Exemption => {
  const pod = history.at(revision).pods.get(uid)
  const snapshot = snapshots.of(actor)
  if (pod === undefined) return podUnknown
  if (snapshot.nodes.size > feasibleNodes_min) return largeCluster
  if (hasDeviceClaims(pod)) return claimsUncertain
  let around = snapshots.around(actor, pod, revision)
  if (hasClaims(pod)) {
    // A claim's node is decided with the first pod that uses it and written slightly later, even if that node has been
    // deleted meanwhile.
    const isDeciding = [...snapshot.pods].some(([otherUid, { isAssumed }]) => {
      const other = isAssumed ? history.now.pods.known(otherUid) : undefined
      return other !== undefined && sharesClaim(pod, other)
    })
    const others = [...snapshot.pods.keys(), ...snapshot.nominated.keys()]
      .flatMap((otherUid) => history.now.pods.known(otherUid) ?? [])
    const claims = isDeciding ? undefined : claimsFor(history, actor, pod, snapshot.nodes.keys(), others)
    if (claims === undefined) return claimsUncertain
    around = { ...around, claims }
  }
  const cycle = evaluate(snapshot, pod, around, snapshots.coming(actor, pod, revision))
  return cycle.feasible.length > 0 ? cycle : { ...cycle, places: snapshots.places(actor, revision) }
}
