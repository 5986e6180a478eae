/** Decides which searches a workload gets, and notes what they leave out. */
import type { RuleBounds } from "#model/composition/scope.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { controllerOf } from "#model/controller.ts"
import type { Accepted } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { covers, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isAccepted } from "#properties/application/accepted.ts"
import { isSelected } from "#properties/framework/expectations/selection.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Choice } from "#harness/checks/selection.ts"
import type { Requirements } from "#harness/manifests/application/flags.ts"
import type { Plan } from "#harness/manifests/application/plan.ts"
import { upgradeStep } from "#harness/manifests/application/upgrade-steps.ts"
import { competitorsIn } from "#harness/model-check/workloads/competition.ts"
import { budgetsOf, canJoin, type Group, type Grouping, groupOf } from "#harness/model-check/workloads/groups.ts"
import { type Installation, ofKind } from "#harness/model-check/workloads/installation.ts"
import * as scopes from "#harness/model-check/workloads/scopes.ts"
import { workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"
import { pods_max, sizesOf } from "#harness/model-check/workloads/sizes.ts"
import { obstacleOf, unmodelledIn } from "#harness/model-check/workloads/unmodelled.ts"
import {
  isOverSet,
  type OwnProperty,
  propertyInSearch,
  selectionsOf
} from "#harness/model-check/workloads/user-properties.ts"

export interface SearchPlan extends Pick<Plan, "application" | "progress" | "run" | "seed" | "signal" | "upgrade"> {
  readonly requirements: Requirements
  readonly losesNodes: boolean
  /** True if no campaign runs beside the search. Drains are then searched too, and each change is simulated once. */
  readonly isAlone?: boolean
  readonly waived: ReadonlyArray<Accepted>
  readonly choice: Choice
  /** The user's properties and expectations. Each must be searchable. */
  readonly own: ReadonlyArray<OwnProperty>
  /** Receives a violation without a waiver as soon as a run has shown it. */
  readonly announce?: (id: string, subject: string | undefined) => void
  /** Chooses the workloads. */
  readonly includes: (workload: Workload) => boolean
  /** They are tried if fresh views give no violation. */
  readonly bounds?: RuleBounds | undefined
  /** For one search, and for all together. */
  readonly states_max: number
  readonly total_max?: number
}

export interface Job {
  readonly installation: Installation
  readonly group: Group
  readonly scope: scopes.WorkloadScope
}

/** What a group is for. `later` is the installed new version of an upgrade. */
interface Occasion {
  readonly isDrain?: boolean
  readonly later?: Installation
}

const namesShown_max = 3

const namesText = (names: ReadonlyArray<string>): string => {
  const more = names.length > namesShown_max ? ` and ${names.length - namesShown_max} more` : ""
  return names.slice(0, namesShown_max).join(", ") + more
}

const reads = (property: OwnProperty, object: ApiObject): boolean =>
  selectionsOf(property).some((select) => isSelected(select, object))

export class JobPlanner {
  /** Why a workload is not searched, or what its search leaves out. */
  readonly gaps = new Set<string>()
  /** The changes that are not searched, because the manifests rule them out. */
  readonly skipped: Array<string> = []
  readonly #plan: SearchPlan
  readonly #areLinked: Grouping["areLinked"]

  /** `areLinked` puts further workloads into one search. */
  constructor(plan: SearchPlan, areLinked: Grouping["areLinked"] = () => false) {
    this.#areLinked = areLinked
    this.#plan = plan
  }

  /** An expression over a set must see all of its objects, and a drain all pods of a PDB. */
  #linksIn(installation: Installation, isForDrain: boolean): Grouping["areLinked"] {
    const overSets = this.#plan.own.filter(isOverSet)
    const chainOf = (object: ApiObject): ReadonlyArray<ApiObject> => {
      const owner = installation.objects.find(({ metadata }) => metadata.uid === controllerOf(object)?.uid)
      return [object, ...(owner === undefined ? [] : chainOf(owner))]
    }
    const budgets = ofKind(installation, "PodDisruptionBudget").filter(
      (budget) => isForDrain || this.#plan.own.some((property) => reads(property, budget))
    )
    return (...pods: ReadonlyArray<Pod>): boolean =>
      this.#areLinked(pods[0]!, pods[1]!) ||
      overSets.some((property) => pods.every((pod) => chainOf(pod).some((object) => reads(property, object)))) ||
      budgets.some((budget) => pods.every(({ metadata }) => covers(budget, metadata)))
  }

  /** Only these properties ask for a pod to be placed while a node is missing. */
  #nodesLost({ isDrain = false, later }: Occasion): number {
    const { losesNodes, own, requirements } = this.#plan
    const isRequired = own.length > 0 || requirements.some(({ under }) => under === "node")
    return isDrain || (later === undefined && losesNodes && isRequired) ? 1 : 0
  }

  /** Takes in one competitor after the other, until none is left. If the search cannot have them all, it takes none. */
  #groupOf(installation: Installation, workload: Workload, occasion: Occasion): Group {
    const grouping = { areLinked: this.#linksIn(installation, occasion.isDrain === true), later: occasion.later }
    const alone = groupOf(installation, workload, grouping)
    if (this.#plan.isAlone !== true) return alone
    const including: Array<string> = []
    let group = alone
    while (obstacleOf(group) === undefined) {
      const competitors = competitorsIn(group.setting, this.#nodesLost(occasion))
      const joining = competitors.find((tenant) => canJoin(tenant, workload))
      if (joining === undefined) return group
      including.push(joining.name)
      group = groupOf(installation, workload, { ...grouping, including })
    }
    return alone
  }

  #demandsOf(installation: Installation, group: Group): scopes.Demands {
    const budgets = budgetsOf(installation, group)
    const sets = ofKind(installation, "ReplicaSet").filter(({ metadata }) =>
      group.pods.some((pod) => controllerOf(pod)?.uid === metadata.uid)
    )
    const own = [...group.workloads, ...sets, ...group.pods, ...budgets]
    const relevant = this.#plan.own.filter((property) => own.some((object) => reads(property, object)))
    const hasMinReady = group.workloads.some(({ spec }) => "minReadySeconds" in spec && spec.minReadySeconds !== 0)
    const onGap = (gap: string): void => void this.gaps.add(gap)
    const setting = { hasMinReady, hasAllPods: group.setting.others.length === 0, onGap }
    const kinds = relevant.flatMap(selectionsOf).map(({ kind }) => kind)
    const expected = relevant.map((property) => propertyInSearch(property, setting))
    const objects = kinds.includes("PodDisruptionBudget") ? budgets : []
    return { requirements: this.#plan.requirements, expected, kinds, objects }
  }

  /** Notes why there is none. */
  #searchable(installation: Installation, workload: Workload, occasion: Occasion = {}): Group | undefined {
    const group = this.#groupOf(installation, workload, occasion)
    const subjects = group.workloads.map(nameOf)
    const broken = installation.outcome.violations.find(({ subject = "" }) => subjects.includes(subject))
    const obstacle = broken ? `its deployment alone violates ${broken.broken.id}` : obstacleOf(group)
    if (obstacle !== undefined) return void this.gaps.add(`${group.subject} was not searched: ${obstacle}`)
    const versions = occasion.later === undefined ? [installation] : [installation, occasion.later]
    const competitors = new Set(competitorsIn(group.setting, this.#nodesLost(occasion)).map(({ name }) => name))
    const unmodelled = versions.flatMap((version) => [...unmodelledIn(version, group)])
    if (competitors.size > 0) unmodelled.push(`the capacity that ${namesText([...competitors])} can take`)
    for (const thing of unmodelled) this.gaps.add(`${group.subject}: the search does not model ${thing}`)
    return group
  }

  #upgradeJobs(installation: Installation, workload: Workload, old: Installation): ReadonlyArray<Job> {
    const earlier = workloadsIn(old).find((other) => nameOf(other) === nameOf(workload))
    if (equal(earlier?.spec, workload.spec)) return []
    const group = this.#searchable(old, workload, { later: installation })
    if (group === undefined) return []
    const scope = scopes.upgradeOf(group, this.#demandsOf(old, group), group.next, upgradeStep(this.#plan.upgrade!))
    return [{ installation: old, group, scope }]
  }

  /** A waived PDB is known to block a drain. A drain leaves the pods of a DaemonSet alone. */
  #drainJobs(
    installation: Installation,
    workload: Workload,
    budgets: ReadonlyArray<PodDisruptionBudget>
  ): ReadonlyArray<Job> {
    const isWaived = budgets.some((budget) => isAccepted(this.#plan.waived, "app.drain-finishes", nameOf(budget)))
    if (this.#plan.isAlone !== true || budgets.length === 0 || isWaived || workload.kind === "DaemonSet") return []
    const group = this.#searchable(installation, workload, { isDrain: true })
    if (group === undefined) return []
    const demands = { ...this.#demandsOf(installation, group), objects: budgetsOf(installation, group) }
    return [{ installation, group, scope: scopes.drainOf(group, demands) }]
  }

  jobsOf(installation: Installation, workload: Workload, old: Installation | undefined): ReadonlyArray<Job> {
    const group = this.#searchable(installation, workload)
    if (group === undefined) return []
    const demands = this.#demandsOf(installation, group)
    const wanted = sizesOf(installation.application, group.workloads[0]!)
    const sizes = wanted.filter((size) => size <= pods_max + 1)
    if (sizes.length < wanted.length) {
      this.gaps.add(`${group.subject} was not scaled to ${Math.max(...wanted)} replicas, too many for the search`)
    }
    const { spec } = group.workloads[0]!
    if ("replicas" in spec && !wanted.includes(spec.replicas + 1)) {
      this.skipped.push(`${group.subject} was not scaled up: its manifests allow no more replicas on this cluster`)
    }
    const all = [
      scopes.rolloutOf(group, demands),
      ...(sizes.length > 0 ? [scopes.scalingOf(group, demands, sizes)] : []),
      ...(this.#plan.losesNodes ? [scopes.nodeLossOf(group, demands)] : [])
    ]
    const upgrades = old === undefined ? [] : this.#upgradeJobs(installation, workload, old)
    const drains = this.#drainJobs(installation, workload, budgetsOf(installation, group))
    return [...upgrades, ...all.map((scope) => ({ installation, group, scope })), ...drains]
  }
}
