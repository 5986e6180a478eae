/** Gives a built-in mover a user's condition in place of its own. */
import { type Mover, moverOf, type Observed, type Steps } from "#model/composition/mover.ts"
import { type Condition, type DescribedGuard, guardOf } from "#model/described.ts"
import { bindingRules } from "#model/scheduler/binding-rules.ts"
import { knownFrom } from "#model/scheduler/cycle.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import { scoresOf } from "#model/scheduler/scores.ts"
import type { Binding, View } from "#model/scheduler/view.ts"
import { type AnyWrite, unmetBy } from "#model/specification.ts"

const replacedIn = <Seen, Write extends AnyWrite>(
  steps: Steps<Seen, Write>,
  name: string,
  condition: Condition<never, never>
): Steps<Seen, Write> => {
  const { chart } = steps.specification
  const guards = Object.entries(chart.implementations.guards as Record<string, Partial<DescribedGuard<never, never>>>)
  const replaced = guards.flatMap(([guard, { rule = {} }]) =>
    name in rule ? [[guard, guardOf({ ...rule, [name]: condition })] as const] : []
  )
  const specification = { ...steps.specification, chart: chart.provide({ guards: Object.fromEntries(replaced) }) }
  return { ...steps, specification }
}

const bindingsIn = ({ cluster }: View): ReadonlyArray<Binding> =>
  cluster.nodes.map(({ metadata }) => ({ type: "pod.bound", node: metadata.name }))

/** True if the node has the highest score of these, with or without the default spread constraints. */
const isBestOf = (feasible: ReadonlyArray<Binding>, { cluster, pod }: View, chosen: string): boolean => {
  const placed = cluster.placed.map((other) => other.pod)
  const { around, nodes, scored, used } = knownFrom(cluster.nodes, placed)
  const candidates = feasible.map(({ node: name }) => {
    const { cpu = 0, memory = 0 } = Object.fromEntries(used.get(name)!)
    return { name, ...nodes.get(name)!, used: { cpu, memory }, scored: scored.get(name)! }
  })
  return [spreadSetOf(pod), undefined].some((spreadSet) => {
    const scores = scoresOf(pod, candidates, { ...around, spreadSet }, cluster.nodes)
    return scores.get(chosen) === Math.max(...scores.values())
  })
}

/** The scheduler's own duty and ranking use the default filters. Here the chart says which nodes are feasible. */
const withOwnFilters = (steps: Steps<View, Binding>): Steps<View, Binding> => {
  const { chart } = steps.specification
  const open: Steps<View, Binding> = {
    ...steps,
    specification: { chart, due: () => [{ name: "binding", write: "pod.bound", detail: "it has no node" }] },
    candidates: bindingsIn
  }
  if (steps.replaced?.conditions["hasHighestScore"] !== undefined) return open
  const feasibleIn = (view: View): ReadonlyArray<Binding> =>
    bindingsIn(view).filter((binding) => unmetBy(chart, view, binding).length === 0)
  return replacedIn(open, "hasHighestScore", {
    requires: "no feasible node has a higher score than event.node",
    holds: (view: View, { node }: Binding) => isBestOf(feasibleIn(view), view, node)
  })
}

const omitsWriteOf =
  <Seen, Write extends AnyWrite>(steps: Steps<Seen, Write>, original: Steps<Seen, Write>) =>
  (objects: Observed, subject: never): boolean => {
    const view = steps.view(objects, subject)
    if (view === undefined) return false
    const due = Array.from(steps.specification.due(view), ({ write }) => write)
    const allows = ({ specification }: Steps<Seen, Write>, write: Write): boolean =>
      unmetBy(specification.chart, view, write).length === 0
    return [...steps.candidates(view, [])].some(
      (write) => !due.includes(write.type) && allows(steps, write) && !allows(original, write)
    )
  }

/** Only `moverOf` gives a mover conditions, and it keeps the fields of its argument. */
export const withReplaced = (mover: Mover, name: string, condition: Condition<never, never>): Mover => {
  const { conditions, original = mover } = mover.replaced ?? {}
  const changed = replacedIn(mover as Mover & Steps<View, Binding>, name, condition)
  const changesBindings = mover.process === "scheduler" && (name in bindingRules || name === "hasHighestScore")
  // The scheduler owes a binding to every pod without a node.
  const omitsWrite =
    mover.process === "scheduler" ? () => false : omitsWriteOf(changed, original as Mover & Steps<View, Binding>)
  const steps = {
    ...changed,
    replaced: { original, conditions: { ...conditions, [name]: condition.requires }, omitsWrite },
    isWaiting: () => true
  }
  return moverOf(changesBindings ? withOwnFilters(steps) : steps)
}
