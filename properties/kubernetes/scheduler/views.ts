/**
 * The views in which a scheduler made a decision. A cycle that the facts name has one: its informer caches, its
 * nominations, and the pods that placements.ts computes. Any other decision has each view that its writer could have
 * had.
 */
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { Feasibility } from "#model/scheduler/feasibility.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { Cluster, nominationOf, type Storage, type Unconfirmed, type View } from "#model/scheduler/view.ts"
import type { History } from "#properties/framework/history.ts"
import { namespaceChanges, nodeChanges } from "#properties/framework/obstacles/placement-changes.ts"
import type { PossibleViews, Read } from "#properties/framework/history/possible-views.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { capacityOf } from "#properties/framework/obstacles/storage-capacity.ts"
import type { Exemption } from "#properties/framework/property.ts"
import {
  Constraints,
  dependsOnUnknownNamespace,
  isNominee,
  unknownNamespace
} from "#properties/framework/obstacles/constraints.ts"
import {
  attemptedVersions,
  type Decision,
  hadNamesake,
  podChanges,
  preemptorsOf,
  recreatedPod
} from "#properties/kubernetes/scheduler/decisions.ts"
import { knownInventory } from "#properties/kubernetes/scheduler/devices/known-inventory.ts"
import type { Hindsight } from "#properties/kubernetes/scheduler/hindsight.ts"
import { isProblem, type Problem } from "#properties/kubernetes/scheduler/problem.ts"

/** Which views are tried. */
export interface Search {
  /** Adds the pods that the scheduler may have placed or nominated. */
  readonly hindsight?: Hindsight | undefined
  /** The changes that tell possible views apart. By default all that can matter to a filter do. */
  readonly nodes?: Read<Node>
  readonly pods?: (subject: Pod) => Read<Pod>
  /** True if the conditions read no namespace. */
  readonly ignoresNamespaces?: boolean
  /** Of these placements exactly the `counted` ones were decided earlier, whatever the order of their commits. */
  readonly order?: { readonly placements: ReadonlyArray<Pod>; readonly counted: ReadonlyArray<Pod> }
  /** The uids of the pods that are taken as not placed. */
  readonly ignored?: ReadonlySet<string>
}

type Caches = Pick<Stored, "nodes" | "pods"> & Partial<Pick<Stored, "namespaces">>

const onlyNewest = { atLeast: Infinity }

const uidOf = ({ metadata }: Pod): string => metadata.uid

export const storageOf = ({ now }: History, views: PossibleViews): Storage => ({
  versions: (resource, key) => views.versions(resource, key) as never,
  capacityOf: (storageClass) => capacityOf(now, storageClass, views),
  attachmentsOn: (node) => {
    const all = [...now.volumeattachments.all(), ...views.uncertain("volumeattachments").map(({ object }) => object)]
    return new Set(all.filter(({ spec }) => spec.nodeName === node).map(({ metadata }) => metadata.name)).size
  }
})

const budgetsOf = ({ now }: History, { cycle, views }: Decision): ReturnType<View["budgets"]> => {
  if (cycle !== undefined) return cycle.caches.poddisruptionbudgets.all().map((budget) => [budget])
  const changed = views.uncertain("poddisruptionbudgets").map(({ object }) => object)
  const keys = new Set([...now.poddisruptionbudgets.all(), ...changed].map(keyOf))
  return Array.from(keys, (key) => views.versions("poddisruptionbudgets", key))
}

/** The versions of the pods whose cycle can have made the decision, newest first. */
export const subjectsOf = (history: History, decision: Decision): ReadonlyArray<Pod> => {
  const { cycle, pod, views, write } = decision
  if (cycle !== undefined) return [cycle.caches.pods.named(cycle.sync.key) ?? []].flat()
  return write.type === "victim.deleted" ? preemptorsOf(history, decision) : attemptedVersions(views, pod)
}

/**
 * The pods that the scheduler may have placed before the decision. The requests of a known cycle show them, except for
 * a pod that waits for its volumes, or whose request a fault has held back.
 */
export const unconfirmedPlacements = ({ cycle, write }: Decision, hindsight: Hindsight): ReadonlyArray<Unconfirmed> => {
  const guessed = [...hindsight.assumed, ...(write.type === "victim.deleted" ? hindsight.assumedSubject : [])]
  if (cycle === undefined) return guessed
  const { sure, unconfirmed } = cycle.assumed()
  const settled = new Set(sure.map(uidOf))
  const isUnshown = ({ pod }: Unconfirmed): boolean => {
    const cached = cycle.caches.pods.known(uidOf(pod))
    return (hindsight.isIncomplete || hasAnyClaims(pod)) && cached !== undefined && nodeOf(cached) === ""
  }
  return [...unconfirmed, ...guessed.filter(isUnshown)].filter(({ pod }) => !settled.has(uidOf(pod)))
}

/** The pods that a known cycle had nominated and that `pod` must leave room for. Undefined if no fact shows them. */
const recordedNominees = ({ cycle }: Decision, pod: Pod): ReadonlyArray<Unconfirmed> | undefined => {
  if (cycle?.nominated === undefined) return undefined
  return [...cycle.nominated].flatMap(([uid, node]) => {
    const other = cycle.caches.pods.known(uid)
    return other !== undefined && uid !== uidOf(pod) && priorityOf(other) >= priorityOf(pod) ? { pod: other, node } : []
  })
}

/** Returns a function that makes the view of one pod's cycle from the caches. */
const viewMaker = (history: History, decision: Decision, search: Search, pod: Pod): ((caches: Caches) => View) => {
  const { hindsight, ignored, order } = search
  const constraints = history.part(Constraints)
  const isOther = (other: Pod): boolean => uidOf(other) !== uidOf(pod) && ignored?.has(uidOf(other)) !== true
  const uncounted = new Set(order?.placements.map(uidOf))
  for (const other of order?.counted ?? []) uncounted.delete(uidOf(other))
  const sure = decision.cycle?.assumed().sure ?? []
  const storage = storageOf(history, decision.views)
  const devices = knownInventory(history, decision, pod)
  const recorded = recordedNominees(decision, pod)
  let budgets: ReturnType<View["budgets"]> | undefined
  let unconfirmed: ReadonlyArray<Unconfirmed> | undefined
  return (caches) => {
    // A cache that shows the pod on its node, or shows that it is gone, is newer than the placement.
    const isUnobserved = (other: Pod): boolean => {
      const known = caches.pods.known(uidOf(other))
      return known === undefined || nodeOf(known) === ""
    }
    const assumed = [...sure, ...(order?.counted.filter(isUnobserved) ?? [])].filter(isOther)
    const isAhead = (other: Pod): boolean =>
      isNominee(other) &&
      isOther(other) &&
      !assumed.some((placed) => uidOf(placed) === uidOf(other)) &&
      hindsight?.wasKept(other) !== false
    return {
      pod,
      storage,
      devices,
      cluster: new Cluster(caches, {
        assumed,
        ignores: (other) => !isOther(other) || uncounted.has(uidOf(other)),
        antiAffine: () => constraints.antiAffineIn(caches.pods)
      }),
      get unconfirmed() {
        if (hindsight === undefined) return []
        unconfirmed ??= [
          ...unconfirmedPlacements(decision, hindsight),
          ...(recorded ?? hindsight.nominatedBefore(pod))
        ].filter((other) => isOther(other.pod))
        return unconfirmed
      },
      nominatedTo: (node) => {
        if (recorded !== undefined) return recorded.flatMap((other) => (other.node === node ? other.pod : []))
        return [...(constraints.nominees.get(node) ?? [])]
          .flatMap((uid) => caches.pods.get(uid) ?? [])
          .filter((other) => nominationOf(other) === node && isAhead(other))
      },
      budgets: () => (budgets ??= budgetsOf(history, decision))
    }
  }
}

/** The exact view, or else the newest possible one. Undefined if no pod's cycle can have made the decision. */
export const newestView = (history: History, decision: Decision): View | undefined => {
  const [pod] = subjectsOf(history, decision)
  if (pod === undefined) return undefined
  const viewOf = viewMaker(history, decision, {}, pod)
  if (decision.cycle !== undefined) return viewOf(decision.cycle.caches)
  let view: View | undefined
  decision.views.allow({ namespaces: {}, nodes: {}, pods: {} }, (caches) => {
    view = viewOf(caches)
    return true
  })
  return view
}

/**
 * Returns true if some view has no problem. Otherwise it returns an exemption if there are too many views, or else the
 * problem of the newest.
 */
export const inSomeView = <P extends Problem>(
  history: History,
  decision: Decision,
  search: Search,
  problemIn: (view: View) => P | undefined
): true | P | string | Exemption => {
  const { cycle, views } = decision
  const readsNamespaces = search.ignoresNamespaces !== true && history.part(Constraints).hasNamespaceSelectors
  const namespaces = readsNamespaces ? namespaceChanges : onlyNewest
  let result: P | Exemption | undefined
  for (const pod of subjectsOf(history, decision)) {
    const viewOf = viewMaker(history, decision, search, pod)
    const check = (caches: Caches): true | P => problemIn(viewOf(caches)) ?? true
    const pods = (): Read<Pod> => ({ ...podChanges(history, decision, pod), ...search.pods?.(pod) })
    const nodes = search.nodes ?? nodeChanges
    const own = cycle ? check(cycle.caches) : views.allow({ namespaces, nodes, pods: pods() }, check)
    if (own === true) return true
    if (readsNamespaces && dependsOnUnknownNamespace(history, pod)) return unknownNamespace
    if (!isProblem(own) || result === undefined) result = own
  }
  return result ?? "but no waiting pod of higher priority may preempt"
}

/** Why a report that the pod fits nowhere cannot be checked, if it cannot. */
export const exemptionOfFailure = (failure: Decision): Exemption | undefined =>
  hadNamesake(failure) ? recreatedPod : undefined

/** Returns the name of a node if each view has a feasible one, as if the `ignored` pods had not been placed. */
export const feasibleNodeOf = (
  history: History,
  failure: Decision,
  hindsight: Hindsight,
  ignored: ReadonlySet<string>
): true | string | Exemption => {
  const nodeIn = (view: View): string | undefined => new Feasibility(view).feasibleNode?.metadata.name
  const result = inSomeView(history, failure, { hindsight, ignored }, nodeIn)
  return (typeof result === "string" && exemptionOfFailure(failure)) || result
}
