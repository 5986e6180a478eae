/**
 * The scheduler in the exhaustive search. It binds a pod to any feasible node with the highest score.
 * Deviates: The scheduler of the search neither preempts nor reports that a pod is unschedulable. No verdict rests on
 * this, because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
import type { Caches } from "#model/caches.ts"
import { type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { topologyLabelsOf } from "#model/composition/requests.ts"
import type { Pod } from "#model/objects/pod.ts"
import { specification } from "#model/scheduler/decision.ts"
import { ideal } from "#model/scheduler/cycle.ts"
import { spreadSetOf } from "#model/scheduler/preferred-placement.ts"
import { type Binding, Cluster, isWaiting, type View, type Write } from "#model/scheduler/view.ts"
import { nodesFor, provisioning } from "#model/composition/zonal-volumes.ts"

const name = "the scheduler"

type CachedView = View & { readonly caches: Caches }

/** The view of a scheduler that has nominated no pod. `assumed` are the pods whose bindings the caches lack. */
export const viewIn = (caches: Caches, pod: Pod, assumed: ReadonlyArray<Pod> = []): CachedView => {
  const all = nodesFor(caches, pod)
  const nodes = { all: () => all, named: (node: string) => all.find(({ metadata }) => metadata.name === node) }
  return {
    caches,
    pod,
    cluster: new Cluster({ nodes, pods: caches.pods }, { assumed }),
    unconfirmed: [],
    nominatedTo: () => [],
    storage: { versions: () => [], attachmentsOn: () => 0 },
    budgets: () => []
  }
}

const viewOf = (objects: Observed, pod: Pod): CachedView | undefined => {
  if (!isWaiting(pod)) return undefined
  const assumed = objects.unobserved("pods").flatMap(({ after, author }) => (author === name ? (after as Pod) : []))
  return assumed.some(({ metadata }) => metadata.uid === pod.metadata.uid) ? undefined : viewIn(objects, pod, assumed)
}

/** The rules allow the best nodes with and without the default spread constraints. These are best only without. */
const outranked = ({ cluster, pod }: View): ReadonlyArray<string> => {
  const spreadSet = spreadSetOf(pod)
  if (spreadSet === undefined) return []
  const others = cluster.placed.map((other) => other.pod)
  const { scores } = ideal(pod, cluster.nodes, others, spreadSet)
  const highest = Math.max(...scores.values())
  return [...scores].flatMap(([node, score]) => (score < highest ? node : []))
}

const candidates = (view: View, spreadsByDefault: boolean): ReadonlyArray<Write> => {
  const excluded = spreadsByDefault ? outranked(view) : []
  const nodes = view.cluster.nodes.map(({ metadata }) => metadata.name).filter((node) => !excluded.includes(node))
  return nodes.map((node) => ({ type: "pod.bound", node }))
}

/** Without `spreadsByDefault`, it is left open whether the profile has the default spread constraints. */
export const schedulerMover = (spreadsByDefault: boolean): Mover =>
  moverOf<CachedView, Write>({
    name,
    process: "scheduler",
    of: "pods",
    remembers: true,
    specification,
    view: viewOf,
    candidates: (view) => candidates(view, spreadsByDefault),
    choices: (write) => [{ ...write, type: "node.preferred" }],
    requests: ({ caches, pod }, write) => {
      const { node } = write as Binding
      const labels = topologyLabelsOf(caches.nodes.named(node))
      return [...provisioning(caches, pod, node), { verb: "bind", target: pod, node, labels }]
    }
  })
