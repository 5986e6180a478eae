/**
 * The disruptions that search placement. The scheduler's filters do not keep the users of one claim on one node, so
 * such a workload may work only because its new pod happened to get the old pod's node.
 */
import type { ScriptObject, Step, Warning } from "#model/events/steps.ts"
import type { Trial } from "#harness/manifests/application/plan.ts"
import {
  numberAt,
  resourceOf,
  rollable,
  targetOf,
  templateOf,
  valuesAt
} from "#harness/manifests/application/objects.ts"
import type { Requirements } from "#harness/manifests/application/flags.ts"
import type { Outcome, Placed } from "#harness/manifests/application/trial.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { hookOf, recreation, waveOf } from "#harness/objects/tools.ts"

export const isUpdatedOnDelete = (workload: ScriptObject): boolean =>
  fieldOf(workload, "spec.updateStrategy.type") === "OnDelete"

/** The steps that make a workload replace pods. Under OnDelete, a restart alone replaces none. */
export const replacementOf = (workload: ScriptObject): ReadonlyArray<Step> => {
  const target = targetOf(workload)
  const restart: Step = { type: "restart", target }
  return isUpdatedOnDelete(workload) ? [restart, { type: "deletePod", target }] : [restart]
}

const nodesOf = (subject: string, placement: ReadonlyArray<Placed>): ReadonlyArray<string> =>
  placement.find((placed) => placed.subject === subject)?.nodes ?? []

/** The claims that the object's pods mount by name, as "<namespace>/<name>". */
const claimsOf = (object: ScriptObject): ReadonlyArray<string> =>
  (templateOf(object)?.template.spec?.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) =>
    claim ? `${object.metadata.namespace}/${claim.claimName}` : []
  )

/** The claims of a StatefulSet's first pod. */
const templatedClaimsOf = (object: ScriptObject): ReadonlyArray<string> =>
  valuesAt(object, "spec.volumeClaimTemplates.metadata.name").map(
    ({ value }) => `${object.metadata.namespace}/${String(value)}-${object.metadata.name}-0`
  )

const sharesClaim = (owner: ScriptObject, other: ScriptObject): boolean =>
  [...claimsOf(owner), ...templatedClaimsOf(owner)].some((claim) => claimsOf(other).includes(claim))

/** False for a Job that ends before the workload is created. */
const runsBeside = (job: ScriptObject, workload: ScriptObject): boolean =>
  hookOf(job)?.events.some((event) => /upgrade|post-install|Sync/.test(event)) ?? waveOf(job) >= waveOf(workload)

/** The step that runs a Job or a CronJob once more. */
export const rerunOf = (job: ScriptObject): Step => {
  if (job.kind === "CronJob") return { type: "trigger", target: targetOf(job) }
  const metadata = { name: job.metadata.name, namespace: job.metadata.namespace!, annotations: recreation }
  return { type: "apply", objects: [{ ...job, metadata }] }
}

/** One trial for each Job or CronJob that shares a claim with a running pod. It runs on another node if one fits. */
const jobTrials = (
  objects: ReadonlyArray<ScriptObject>,
  placement: ReadonlyArray<Placed>,
  seed: number
): ReadonlyArray<Trial> =>
  objects
    .filter((job) => resourceOf(job) === "jobs" || resourceOf(job) === "cronjobs")
    .flatMap((job): ReadonlyArray<Trial> => {
      const owners = rollable(objects).filter((workload) => sharesClaim(workload, job) && runsBeside(job, workload))
      const nodes = new Set(owners.flatMap((owner) => nodesOf(subjectOf(owner), placement)))
      if (nodes.size === 0) return []
      const avoided = [...nodes].map((node): Step => ({ type: "avoid", node }))
      const steps: ReadonlyArray<Step> = [...avoided, rerunOf(job), { type: "settle" }]
      return [{ condition: "rollout", name: `job-elsewhere-${job.metadata.name}`, steps, seed }]
    })

/** The workloads that mount a claim by name, by the node of their first pod. */
export const claimUsersByNode = (
  objects: ReadonlyArray<ScriptObject>,
  placement: ReadonlyArray<Placed>
): ReadonlyMap<string, ReadonlyArray<ScriptObject>> => {
  const nodes = new Map(placement.map((placed) => [placed.subject, placed.nodes[0]]))
  const users = rollable(objects).filter((workload) => claimsOf(workload).length > 0 && nodes.get(subjectOf(workload)))
  return Map.groupBy(users, (workload) => nodes.get(subjectOf(workload))!)
}

/** One trial for each such node, in which every new pod goes to another node if one fits. */
export const placementTrials = (
  objects: ReadonlyArray<ScriptObject>,
  placement: ReadonlyArray<Placed>,
  seed: number
): ReadonlyArray<Trial> => {
  const moves = [...claimUsersByNode(objects, placement)].map(([node, users]): Trial => {
    const steps: Array<Step> = [{ type: "avoid", node }]
    // If all users of a claim moved together, they could meet again on the other node.
    const moved = users.filter((user, index) => !users.slice(0, index).some((other) => sharesClaim(user, other)))
    for (const workload of moved) {
      // The same is true of the replicas of one workload, which Recreate moves together.
      const movesTogether =
        fieldOf(workload, "spec.strategy.type") === "Recreate" && numberAt(workload, "spec.replicas", 1) > 1
      if (movesTogether) steps.push({ type: "deletePod", target: targetOf(workload) })
      else steps.push(...replacementOf(workload))
    }
    const name = `rollout-off-${node}`
    return {
      condition: "rollout",
      name,
      steps: [...steps, { type: "settle" }],
      seed,
      moves: { node, workloads: moved }
    }
  })
  return [...moves, ...jobTrials(objects, placement, seed)]
}

/** True if the manifests or the cluster leave the workload's pod no other node. */
const isPinned = (workload: ScriptObject, node: string, { objects, topology }: Application): boolean => {
  const { affinity, nodeName, nodeSelector } = templateOf(workload)!.template.spec!
  const constraints = JSON.stringify([nodeSelector, affinity?.nodeAffinity])
  if (nodeName || affinity?.podAffinity || /kubernetes\.io\/hostname|metadata\.name/.test(constraints)) return true
  if (numberAt(workload, "spec.updateStrategy.rollingUpdate.partition", 0) > 0) return true
  if (objects.some((object) => object.kind === "PersistentVolume" && fieldOf(object, "spec.nodeAffinity"))) return true
  const own = topology.workers.find(({ name }) => name === node)
  return !topology.workers.some((other) => other !== own && other.zone === own?.zone && !other.taints?.length)
}

/** Adds to the outcome of a trial that was to move pods, if they stayed on their node. */
export const withUnmoved = (outcome: Outcome, { moves }: Trial, application: Application): Outcome => {
  if (moves === undefined || outcome.violations.length > 0 || outcome.isStopped) return outcome
  const undecided = [...outcome.undecided]
  const notChecked: Array<string> = []
  for (const workload of moves.workloads) {
    const nodes = nodesOf(subjectOf(workload), outcome.placement)
    if (nodes.some((node) => node !== moves.node)) continue
    const lead = `a rollout of ${subjectOf(workload)} to another node`
    if (isPinned(workload, moves.node, application)) notChecked.push(`${lead}: it can run only on ${moves.node}`)
    else undecided.push(`${lead} did not take place, because only ${moves.node} had room for its pod; see --cluster`)
  }
  return { ...outcome, undecided, notChecked }
}

const asksForSpread = (workload: ScriptObject): boolean => {
  const { affinity, containers, topologySpreadConstraints } = templateOf(workload)!.template.spec!
  const terms = [topologySpreadConstraints, ...Object.values(affinity?.podAntiAffinity ?? {})].flatMap(
    (list): ReadonlyArray<unknown> => list ?? []
  )
  return terms.length > 0 || containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort))
}

/** Names the workloads that must survive a lost node or zone, and whose replicas only the default scores kept apart. */
export const spreadWarnings = (
  objects: ReadonlyArray<ScriptObject>,
  placement: ReadonlyArray<Placed>,
  requirements: Requirements
): ReadonlyArray<Warning> => {
  if (!requirements.some(({ name, under }) => name === "available" && (under === "node" || under === "zone"))) return []
  const spread = new Set(placement.filter(({ nodes }) => new Set(nodes).size > 1).map(({ subject }) => subject))
  const message =
    "its replicas ran on several nodes, but it has no spread constraint or anti-affinity that asks for that"
  return rollable(objects)
    .filter((workload) => spread.has(subjectOf(workload)) && !asksForSpread(workload))
    .map((workload) => ({
      id: "run.assumed-spread",
      subject: subjectOf(workload),
      field: "spec.template.spec",
      message
    }))
}
