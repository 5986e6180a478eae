/** What no input and no flag can settle: what is not modelled in a snapshot, and how its programs are simulated. */
import { Evidence } from "#impl/cluster/snapshot/evidence.ts"
import { isAssumed } from "#impl/cluster/snapshot/assumed-owners.ts"
import { belongsToNode, type Snapshot } from "#model/events/snapshot.ts"
import { keyOf } from "#model/kinds.ts"
import { gapsIn } from "#model/objects/fields/gaps.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { nodesText as namesText } from "#properties/application/forecast/claims.ts"
import type { ClusterState } from "#harness/manifests/snapshot/read.ts"

/** Why the placement of the pod's replacement is not modelled. */
export const whyUnmodelled = (pod: Pod, covers: ClusterState["covers"], release?: string): string | undefined => {
  const { affinity, resourceClaims = [], schedulerName = "default-scheduler" } = pod.spec
  // GKE's other schedulers are profiles of the default one, with other scores.
  if (!/^(?:default-scheduler$|gke\.io\/)/.test(schedulerName)) return `its scheduler ${schedulerName} is not simulated`
  if (resourceClaims.length > 0) return "the devices of its ResourceClaims are not restored"
  const terms = affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  if (!covers("pods") && terms.some(({ namespaces, namespaceSelector }) => namespaces ?? namespaceSelector)) {
    return "its pod affinity may select pods that the input lacks"
  }
  const found = gapsIn(pod as never, release).find(
    ({ gap }) => gap.decides === "scheduling" && gap.isAssumption !== true
  )
  return found && `${found.field} is not modelled`
}

const distinct = (names: ReadonlyArray<string>): ReadonlyArray<string> => [...new Set(names)].toSorted()

export const assumptionsOf = (snapshot: Snapshot, taken_ms: number, hasWebhooks: boolean): ReadonlyArray<string> => {
  const evidence = new Evidence(snapshot, taken_ms)
  const pods = [...evidence.pods.values()].filter(isActive)
  const owners = pods
    .filter((pod) => isAssumed(pod, evidence) && !belongsToNode(pod))
    .flatMap((pod) => evidence.assumedOwnerOf(pod) ?? [])
    .map(({ kind, name }) => `${kind} ${name}`)
  const starting = pods.filter((pod) => evidence.stateOf(pod) === "starting").map(keyOf)
  const has = (...kinds: ReadonlyArray<string>): boolean => snapshot.objects.some(({ kind }) => kinds.includes(kind))
  const lines = [
    "a ready pod has all that it needs, and so has its replacement; a pod that fails by itself keeps failing",
    owners.length > 0 &&
      `an owner that is absent or not simulated replaces its pod with an equal one: ${namesText(distinct(owners))}`,
    starting.length > 0 && `these pods were starting, and become ready: ${namesText(starting)}`,
    has("HorizontalPodAutoscaler", "CronJob", "Job") &&
      "HPAs keep their size, CronJobs start nothing, and Jobs keep running",
    hasWebhooks ? "a webhook that answers admits each pod" : "no webhook refuses a request: the input shows none",
    "the API server stays up, each new node is provided and works as the old one did, and no autoscaler adds a node"
  ]
  return lines.filter((line) => line !== false)
}
