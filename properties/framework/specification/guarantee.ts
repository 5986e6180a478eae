/**
 * The guarantees of the whole cluster. An object is at its goal, or an obstacle says why it cannot be. Nothing that
 * the responsible component says or does counts as an obstacle, so a request that is refused for its own content
 * extends no deadline here.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject, Objects, Resource } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { AnyWrite } from "#model/specification.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { obstacles, type Step } from "#properties/framework/obstacles.ts"
import { appliesTo, firstObstacle, obstacleUnknown } from "#properties/framework/obstacles/coverage.ts"
import type { Obstacle } from "#properties/framework/obstacles/obstacle.ts"
import { leadsTo, type LeadsTo, type Unless } from "#properties/framework/property.ts"
import type { LeadsToDeclaration } from "#properties/framework/property/leads-to.ts"
import {
  type Claim,
  erased,
  obligationDespiteRefusals,
  overDeadlines
} from "#properties/framework/specification/checks.ts"
import type { Component } from "#properties/framework/specification/component.ts"
import type { Duty } from "#properties/framework/specification/deadlines.ts"
import { deadlineOf_ms, type Watch } from "#properties/framework/specification/watch.ts"

interface Guarantee<View, Write extends AnyWrite> extends Claim {
  /** The component whose subjects have the goal. Its clock runs in every phase. */
  readonly by: Component<View, Write>
  /** Describes what the subject lacks. Undefined if it is at its goal. */
  readonly lacks: (view: View) => string | undefined
  /** The write that brings it closer, the name of that step, and what can prevent it. */
  readonly write: Write["type"]
  readonly step: string
  readonly unless: ReadonlyArray<Obstacle<never>>
  /** The Unix time before which the rules do not allow the write. */
  readonly from_ms?: (view: View) => number
  readonly within_ms: number
}

/** The subjects for which a commit may begin or end an obstacle. */
const obstructedBy = (
  unless: ReadonlyArray<Obstacle<never>>,
  of: Resource,
  { event }: Line,
  now: Stored
): ReadonlyArray<ApiObject> => {
  if (!isChange(event)) return []
  const resource = event.resource as Resource
  const scope = unless.find(({ reads }) => reads?.[resource])?.reads?.[resource]
  const { name, namespace = name } = (event.object as ApiObject).metadata
  if (scope === undefined) return []
  return scope === "cluster" ? now[of].all() : now[of].by(scope, scope === "node" ? name : namespace)
}

export const guarantee = <View, Write extends AnyWrite>(declared: Guarantee<View, Write>): LeadsTo => {
  const { from_ms, lacks, step, unless, within_ms, write } = declared
  const component = erased(declared.by)
  const dutyOf = (watch: Watch, history: History): Duty => ({
    of: component.of,
    isWaiting: watch.observer.isWaiting,
    subjectsAt: (line) => {
      const own = watch.observer.subjectsAt(line)
      const obstructed = obstructedBy(unless, component.of, line, history.now)
      return own === "all" || obstructed.length === 0
        ? own
        : [...own, ...obstructed.map(({ metadata }) => metadata.uid)]
    },
    owed: (store, subject, changes) => {
      const view = watch.observer.viewOf(store, subject) as View
      const detail = lacks(view)
      if (detail === undefined) return []
      const obstacle = firstObstacle(unless, subject as never, { history, now: store, changes })
      return [{ name: step, write, detail, obstacle, ...(from_ms && { from_ms: from_ms(view) }) }]
    },
    obligationOf: (subject, item) => ({
      ...obligationDespiteRefusals(watch, subject, item, within_ms),
      isRefused: false
    }),
    done_ms: (subject) => watch.written_ms(subject, write)
  })
  const follow = (watch: Watch, history: History): ReturnType<Watch["follow"]> => watch.follow(dutyOf(watch, history))
  const property = overDeadlines(component, declared, follow, () => true)
  return { ...property, deadline_ms: deadlineOf_ms(component) + within_ms, exemptions: unless }
}

/** The obstacles as the exemptions of a declared property. */
export const unlessAny = (all: ReadonlyArray<Obstacle<Pod>>): ReadonlyArray<Unless<Pod>> => {
  const known = all.map((obstacle): Unless<Pod> => {
    const { applies: _, undecidedBy: __, ...exemption } = obstacle
    return {
      ...exemption,
      when: (pod, { history }) => appliesTo(obstacle, pod, { history, now: history.now }) === true
    }
  })
  const uncertain = all.filter(({ undecidedBy }) => undecidedBy !== undefined)
  if (uncertain.length === 0) return known
  const unknown: Unless<Pod> = {
    ...obstacleUnknown,
    when: (pod, { history }) =>
      !history.coverage.isComplete && firstObstacle(uncertain, pod, { history, now: history.now }) !== undefined
  }
  return [...known, unknown]
}

/** A guarantee of a component without a specification. Its deadline counts from the end of the faults. */
export const guaranteeAfterFaults = (
  declared: Omit<LeadsToDeclaration<"pods">, "each" | "related"> & { readonly step: Step }
): LeadsTo => {
  const all = obstacles[declared.step]
  const reads = Object.assign({}, ...all.map((obstacle) => obstacle.reads)) as Record<
    string,
    "cluster" | "namespace" | "node"
  >
  const related = Object.entries(reads).map(([resource, scope]) => [
    resource,
    ({ metadata: { name, namespace = name } }: Objects[Resource], { now }: { readonly now: Stored }) =>
      scope === "cluster" ? now.pods.all() : now.pods.by(scope, scope === "node" ? name : namespace)
  ])
  return leadsTo({
    ...declared,
    each: "pods",
    related: Object.fromEntries(related),
    uses: [...all, declared].flatMap(({ uses = [] }) => uses),
    unless: [...unlessAny(all as ReadonlyArray<Obstacle<Pod>>), ...(declared.unless ?? [])]
  })
}
