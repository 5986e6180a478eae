/** Applies the rules of a ReplicaSet's controller to a `Written`, for the deprecated export `lawful`. */
import { controllerOf, isSelected, type Written } from "#model/controller.ts"
import { idleView } from "#model/controller/owner-view.ts"
import { specification } from "#model/controllers/replica-set/decision.ts"
import { alone } from "#model/controllers/replica-set/ranking.ts"
import { censusOf, instantsOf, missingPods, type View, type Write } from "#model/controllers/replica-set/rules.ts"
import { apiVersionOf, kinds } from "#model/kinds.ts"
import { burstReplicas_max } from "#model/limits/controllers/replica-set.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { unmetBy } from "#model/specification.ts"

type Resource = "replicasets" | "replicationcontrollers"

/** The writes whose objects are known. Undefined if no rule allows such a request. */
const writesOf = (view: View, { deletions, last }: Written<Pod>, resource: Resource): Array<Write> | undefined => {
  const { owner, pods } = view.cached
  if (last.verb === "update" && last.resource === resource && last.subresource === "status") {
    return last.object === undefined
      ? []
      : [{ type: "status.written", owner: last.object as ReplicaSet, previous: owner }]
  }
  if (last.resource !== "pods" || last.subresource !== undefined) return undefined
  const { object: pod, previous } = last as { readonly object?: Pod; readonly previous?: Pod }
  if (last.verb === "create") return pod === undefined ? [] : [{ type: "pod.created", pod }]
  if (last.verb === "delete") {
    const victims = pods.filter(({ metadata }) => deletions.has(metadata.uid))
    return victims.map((victim) => ({ type: "pod.deleted", pod: victim, previous: victim }))
  }
  if (last.verb !== "patch") return undefined
  if (pod === undefined || previous === undefined) return []
  return [{ type: controllerOf(pod) === undefined ? "pod.released" : "pod.adopted", pod, previous }]
}

const viewOf = (owner: ReplicaSet, pods: ReadonlyArray<Pod>, { hasFailed, last, now_ms }: Written<Pod>): View => {
  const claimed = last.verb === "patch" && last.previous !== undefined ? [last.previous as Pod] : []
  const selects = (pod: Pod): boolean => isSelected(owner.spec.selector, pod)
  const unselected = claimed.filter((pod) => controllerOf(pod)?.uid === owner.metadata.uid && !selects(pod))
  const orphans = claimed.filter((pod) => controllerOf(pod) === undefined && selects(pod))
  const idle = idleView({ owner, pods, unselected, orphans }, now_ms ?? Infinity)
  const sync = { ...idle.sync, hasFailed: { surely: hasFailed, possibly: hasFailed }, hasConfirmedOwner: true }
  return { ...idle, sync, crowd: () => (controllerOf(owner) === undefined ? alone : undefined) }
}

/** The counts of a sync, which `Written` has in place of its earlier writes. */
const wrongCount = (view: View, { creations, deletions, last }: Written<Pod>): string | undefined => {
  if (last.verb !== "create" && last.verb !== "delete") return undefined
  const { active } = censusOf(view)
  const count = last.verb === "create" ? creations : deletions.size
  const needed = last.verb === "create" ? missingPods(view) : -missingPods(view)
  if (view.cached.owner.metadata.deletionTimestamp !== undefined)
    return `${last.verb}s pods although it is being deleted`
  if (count > Math.min(needed, burstReplicas_max)) {
    return `${last.verb}s pod ${count}; it wants ${view.cached.owner.spec.replicas} and saw ${active.length}`
  }
  const other = [...deletions].find((uid) => !active.some(({ metadata }) => metadata.uid === uid))
  return other && `deletes ${other}, which is not one of its active pods`
}

/**
 * Says why the latest write is invalid; undefined if it is valid. `pods` are those that the ReplicaSet controls and
 * selects, and those adopted in this sync.
 * @deprecated Use `unmetBy` with the specification in decision.ts.
 */
export const whyInvalid = (
  set: ReplicaSet,
  pods: ReadonlyArray<Pod>,
  written: Written<Pod>,
  resource: Resource = "replicasets"
): string | undefined => {
  const owner = { ...set, apiVersion: apiVersionOf(kinds[resource]), kind: kinds[resource].kind } as ReplicaSet
  const view = viewOf(owner, pods, written)
  const writes = writesOf(view, written, resource)
  if (writes === undefined) return `${written.last.verb}s ${written.last.resource}`
  const earlier = instantsOf(view).filter((instant_ms) => instant_ms > -Infinity && instant_ms <= view.now_ms)
  const views = [view, ...earlier.map((instant_ms) => ({ ...view, now_ms: instant_ms - 1 }))]
  const unmet = writes.flatMap((write) => {
    const results = views.map((one) => unmetBy(specification.chart, one, write))
    return results.some((conditions) => conditions.length === 0) ? [] : results[0]!
  })
  return wrongCount(view, written) ?? (unmet[0] && `makes a write that requires that ${unmet[0].requires}`)
}
