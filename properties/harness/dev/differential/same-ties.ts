/** Lets the simulated scheduler choose among nodes with equal scores as the real one did. */
import { defaultParts, type Parts } from "#impl/scheduler.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { committed } from "#properties/framework/history.ts"

/** The pods of a workload have other names in each cluster, but the same label. */
const groupOf = ({ metadata: { generateName, labels, name, namespace } }: Pod): string =>
  `${namespace}/${generateName === undefined ? name : `*${labels?.["app"] ?? generateName}`}`

/** By group: the nodes to which its pods were bound, in that order. */
const bindingsIn = (lines: ReadonlyArray<Line>): Map<string, Array<string>> => {
  const bindings = new Map<string, Array<string>>()
  for (const line of lines) {
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || change.previous.spec.nodeName !== undefined) continue
    const [group, node] = [groupOf(change.object), change.object.spec.nodeName]
    if (node !== undefined) bindings.set(group, [...(bindings.get(group) ?? []), node])
  }
  return bindings
}

/** For one run. The filters and scores stay those of the simulator, so a node with a lower score is never chosen. */
export const withSameTies = (realLines: ReadonlyArray<Line>): Parts["best"] => {
  const remaining = bindingsIn(realLines)
  /** By uid: a pod whose binding has failed is tried again. */
  const chosenFor = new Map<string, string>()
  return (plugins, pod, feasible, snapshot) => {
    const best = defaultParts.best(plugins, pod, feasible, snapshot)
    const again = best.filter(({ name }) => name === chosenFor.get(pod.uid))
    if (again.length > 0) return again
    const names = remaining.get(groupOf(pod.pod)) ?? []
    const index = names.findIndex((name) => best.some((node) => node.name === name))
    if (index < 0) return best
    const [chosen] = names.splice(index, 1)
    chosenFor.set(pod.uid, chosen!)
    return best.filter(({ name }) => name === chosen)
  }
}
