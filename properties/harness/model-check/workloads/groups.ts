/** Turns the deployed objects into the first state of a search: one workload, and those that it depends on. */
import { patched } from "#model/composition/requests.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { surgeOf } from "#model/controllers/deployment/sets.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import type { Node } from "#model/objects/node.ts"
import { covers, newPodDisruptionBudget, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { matchesSelector } from "#model/scheduler/fit.ts"
import { collide, termSelects, usesHostPorts } from "#model/scheduler/inter-pod-constraints.ts"
import { allTermsOf, anyNamespace } from "#model/scheduler/namespaces.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { sumOf } from "#harness/counts.ts"
import type { Setting } from "#harness/model-check/workloads/competition.ts"
import { type Installation, ofKind } from "#harness/model-check/workloads/installation.ts"
import { asCreated, attachLimitOf, nodesFor, workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"
import { autoscalerFor, sizesOf } from "#harness/model-check/workloads/sizes.ts"
import { type Tenant, tenantsIn } from "#harness/model-check/workloads/tenants.ts"

export interface Group {
  /** As "Deployment shop/web". */
  readonly subject: string
  /** The workload that changes, and then those whose pods matter to it. */
  readonly workloads: ReadonlyArray<Workload>
  /** For an upgrade: their new versions, and those of `workloads` that only the upgrade creates. */
  readonly next: ReadonlyArray<Workload>
  readonly added?: ReadonlyArray<Workload>
  readonly nodes: ReadonlyArray<Node>
  /** The deployed pods of these workloads. */
  readonly pods: ReadonlyArray<Pod>
  /** The pods that matter to them, and that the search lacks. */
  readonly strangers: ReadonlyArray<Pod>
  /** The HPAs of these workloads. */
  readonly autoscalers: ReadonlyArray<ScriptObject>
  readonly setting: Setting
}

export interface Grouping {
  /** True for two further pods that must be searched together. */
  readonly areLinked: (pod: Pod, other: Pod) => boolean
  /** The names of further members. */
  readonly including?: ReadonlyArray<string>
  /** The installed new version, for an upgrade. */
  readonly later?: Installation | undefined
}

/** True if the workload says where its pods may be, relative to other pods. */
export const hasPlacementConstraints = ({ spec }: Pick<Pod, "spec">): boolean =>
  (spec.topologySpreadConstraints ?? []).length > 0 ||
  spec.affinity?.podAffinity !== undefined ||
  spec.affinity?.podAntiAffinity !== undefined ||
  usesHostPorts({ spec } as Pod)

/** True if a required or preferred term of the pod's affinity or anti-affinity selects the other pod. */
const hasTermFor = (pod: Pod, other: Pod): boolean =>
  allTermsOf(pod).some((term) => termSelects(term, pod, other, anyNamespace))

/** True if the other pod can keep this one from a node, or draw it to one, by a filter or by a score. */
const dependsOn = (pod: Pod, other: Pod): boolean => {
  const { topologySpreadConstraints = [] } = pod.spec
  const isCounted = topologySpreadConstraints.some(({ labelSelector }) => matchesSelector(labelSelector, other))
  if (isCounted && other.metadata.namespace === pod.metadata.namespace) return true
  return hasTermFor(pod, other) || hasTermFor(other, pod) || collide(pod, other)
}

/** The PDBs of the group's pods, as they were created. */
export const budgetsOf = (installation: Installation, group: Group): ReadonlyArray<PodDisruptionBudget> =>
  ofKind(installation, "PodDisruptionBudget")
    .filter((budget) => group.pods.some(({ metadata }) => covers(budget, metadata)))
    .map(asCreated)
    .map(newPodDisruptionBudget)

/** The search has one namespace. */
export const canJoin = ({ workload }: Tenant, subject: Workload): boolean =>
  workload?.metadata.namespace === subject.metadata.namespace

const podsOrSample = ({ count, pods, sample }: Tenant): ReadonlyArray<Pod> =>
  pods.length > 0 || count === 0 ? pods : [sample]

/** The most pods that the workload has in a rollout, or after its scaling. */
const atPeak = (tenant: Tenant): Tenant => {
  const { count, installation, workload } = tenant
  const surge = workload!.kind === "Deployment" ? surgeOf(workload!) : 0
  return { ...tenant, count: Math.max(count + surge, ...sizesOf(installation.application, workload!)) }
}

const membersFor = (
  subject: Workload,
  tenants: ReadonlyArray<Tenant>,
  { areLinked, including = [] }: Grouping
): { readonly names: ReadonlySet<string>; readonly strangers: ReadonlyArray<Pod> } => {
  const names = new Set([nameOf(subject), ...including])
  const strangers = new Set<Pod>()
  // The set grows while it is read.
  for (const name of names) {
    for (const member of tenants.filter((tenant) => tenant.name === name)) {
      const pod = member.pods[0] ?? member.sample
      for (const tenant of tenants) {
        const linked = podsOrSample(tenant).find((other) => dependsOn(pod, other) || areLinked(pod, other))
        if (linked === undefined) continue
        if (canJoin(tenant, subject)) names.add(tenant.name)
        else strangers.add(linked)
      }
    }
  }
  return { names, strangers: [...strangers] }
}

/** The search has no garbage collector, so a workload that the upgrade deletes only loses its pods. */
const withoutPods = (workload: Workload): Workload => {
  if (workload.kind !== "DaemonSet") return patched(workload, { spec: { replicas: 0 } })
  const { template } = workload.spec
  const spec = { ...template.spec, nodeSelector: { "plimsoll/deleted": "true" } }
  return patched(workload, { spec: { template: { ...template, spec } } })
}

export const groupOf = (installation: Installation, workload: Workload, grouping: Grouping): Group => {
  const { later } = grouping
  const subject = nameOf(workload)
  const tenants = tenantsIn(installation, later)
  const { names, strangers } = membersFor(workload, tenants, grouping)
  const versions = Array.from(names, (name) => tenants.filter((tenant) => tenant.name === name))
  const own = versions.flat().map((tenant) => (tenant.name === subject ? atPeak(tenant) : tenant))
  const canLackSlots = sumOf(own, ({ count, slots }) => count * slots) > attachLimitOf(installation)
  const searched = ({ sample, workload: member }: Tenant): Workload => {
    const template = { ...member!.spec.template, spec: sample.spec }
    return canLackSlots ? patched(member!, { spec: { template } }) : member!
  }
  const workloads = versions.map(([first]) => searched(first!))
  const remaining = new Set(workloadsIn(later ?? installation).map(nameOf))
  const next = versions.map((all) => {
    const last = searched(all.at(-1)!)
    return remaining.has(nameOf(last)) ? last : withoutPods(last)
  })
  const samples = tenants.map(({ sample }) => sample)
  return {
    subject,
    workloads,
    next,
    added: workloads.filter((_, index) => versions[index]![0]!.installation !== installation),
    nodes: nodesFor(installation, [...workloads, ...next]),
    pods: own.flatMap(({ pods }) => pods),
    strangers,
    autoscalers: workloads.flatMap((member) => autoscalerFor(installation.application, member) ?? []),
    setting: { nodes: nodesFor(installation, samples), own, others: tenants.filter(({ name }) => !names.has(name)) }
  }
}
