/**
 * A reduction: a coarse scope with fewer states, in which every run of the exact scope has a counterpart with the same
 * ReplicaSets, and the same active and ready pods. Its violations may be false.
 * - The scheduler takes any feasible node. That only adds runs, and leaves the same pods without a node.
 * - A Deployment's deleted pod is removed at once, because it can only delay other steps. That is not so for a
 *   DaemonSet: it fills an empty node first, but goes on with its update while a pod terminates there.
 * - Nodes that no filter distinguishes are merged (coarse-nodes.ts). A ReplicaSet then ranks pods without their nodes.
 *
 * A fair run may have an unfair counterpart, so the coarse scope must have no loop at all. Every exact run then ends in
 * a quiescent state without terminating pods, whose counterpart is quiescent too.
 */
import { type Mover, moverOf, type Steps } from "#model/composition/mover.ts"
import { settles } from "#model/composition/properties.ts"
import type { Request, Stored } from "#model/composition/requests.ts"
import { isSymmetric, type RuleProperty, type RuleScope, withSymmetry } from "#model/composition/scope.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { alone } from "#model/controllers/replica-set/ranking.ts"
import type { View, Write } from "#model/controllers/replica-set/rules.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"
import { noExecuteTaints } from "#model/objects/taints.ts"
import { requiredTerms } from "#model/scheduler/inter-pod-constraints.ts"
import { schedulerMover } from "#model/scheduler/steps.ts"
import { coarseNodes } from "#harness/model-check/workloads/coarse-nodes.ts"
import type { WorkloadScope } from "#harness/model-check/workloads/scopes.ts"

/**
 * These read only what a counterpart keeps, except for scheduler.no-overcommit. With fresh views, that one follows in
 * both scopes from the filter that each binding passes.
 */
const preservedIds: ReadonlyArray<string> = [
  "app.available",
  "app.pod-scheduled",
  "app.rollout-finishes",
  "app.settles",
  "deployment.max-surge-respected",
  "deployment.max-unavailable-respected",
  "scheduler.no-overcommit",
  "workload.stays-available"
]

export const spreadWarningId = "workload.ends-spread"

const isWorkload = (object: Stored): object is Workload =>
  object.kind === "Deployment" || object.kind === "StatefulSet" || object.kind === "DaemonSet"

/** A terminating pod satisfies another pod's affinity, and a finalizer keeps it for ever. */
const mattersWhileTerminating = ({ metadata, spec }: PodTemplate): boolean =>
  requiredTerms(spec.affinity?.podAffinity).length > 0 || "finalizers" in metadata

/** On a lost node a pod stays terminating. A drain and an eviction by a taint depend on where each pod is. */
const isValid = ({ change, scope }: WorkloadScope, workloads: ReadonlyArray<Workload>): boolean =>
  ["rollout", "upgrade", "scaling"].includes(change) &&
  isSymmetric(scope) &&
  Object.values(scope.lag ?? {}).every((commits) => commits === 0) &&
  scope.objects.every((object) =>
    object.kind === "Node" ? noExecuteTaints(object).length === 0 : isWorkload(object)
  ) &&
  scope.properties.every(({ id }) => preservedIds.includes(id) || id === spreadWarningId) &&
  !workloads.some(({ spec }) => mattersWhileTerminating(spec.template))

const forced = (request: Request): Request => (request.verb === "delete" ? { ...request, isForced: true } : request)

const withoutGracePeriod = (mover: Mover): Mover => ({
  ...mover,
  syncs: (objects, subject) =>
    Array.from(mover.syncs(objects, subject), (sync) => ({ ...sync, requests: sync.requests.map(forced) }))
})

/** With fresh views, one of several equal pods stands for all as the next victim. */
function* withDistinctVictims(writes: Iterable<Write>): Generator<Write> {
  let previous: Pod | undefined
  for (const write of writes) {
    const victim = write.type === "pod.deleted" ? write.pod : undefined
    if (!victim || !equal(victim.spec, previous?.spec) || !equal(victim.status, previous?.status)) yield write
    previous = victim
  }
}

const coarseReplicaSets = (steps: Steps<View, Write>, areNodesMerged: boolean): Mover =>
  moverOf<View, Write>({
    ...steps,
    view: (objects, set) => ({ ...steps.view(objects, set)!, ...(areNodesMerged && { crowd: () => alone }) }),
    candidates: (view, earlier) => withDistinctVictims(steps.candidates(view, earlier))
  })

const coarseMover = (mover: Mover, areNodesMerged: boolean): Mover => {
  if (mover.process === "scheduler") return schedulerMover(false).without!("hasHighestScore")
  if (mover.of !== "replicasets") return mover
  return withoutGracePeriod(coarseReplicaSets(mover as Mover & Steps<View, Write>, areNodesMerged))
}

const hasSoftSpread = ({ spec }: Workload): boolean =>
  (spec.template.spec.topologySpreadConstraints ?? []).some((one) => one.whenUnsatisfiable === "ScheduleAnyway")

/**
 * Undefined if the reduction is not valid for the scope. The result has the properties that it preserves, and those
 * on which its validity depends.
 */
export const coarseScopeOf = (exact: WorkloadScope): RuleScope | undefined => {
  const { laterObjects, scope } = exact
  const workloads = [...scope.objects, ...laterObjects].filter(isWorkload)
  if (!isValid(exact, workloads)) return undefined
  const given = scope.objects.filter((object) => object.kind === "Node")
  const { hasRoom, nodes } = coarseNodes(given, workloads)
  // The coarse nodes lack the labels that only scores read.
  const isPreserved = ({ id }: RuleProperty): boolean => id !== spreadWarningId || !workloads.some(hasSoftSpread)
  const coarse = {
    ...scope,
    objects: [...nodes, ...scope.objects.filter(isWorkload)],
    movers: scope.movers.map((mover) => coarseMover(mover, nodes.length < given.length)),
    properties: [...scope.properties.filter(isPreserved), hasRoom, { ...settles, id: "coarse.has-no-loop" }]
  }
  return withSymmetry(coarse, laterObjects)
}
