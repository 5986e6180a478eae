/**
 * What a scheduler decides on the snapshot from the start of its cycle, and what it reports about that.
 *
 * Checked on the cache rebuilt from its own events: the nodes as it last read them, and the pods as it counts them.
 */
import type { Line } from "#model/events.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf, scoredRequestsOf } from "#model/objects/requests.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/history.ts"
import type { Around } from "#properties/scheduler/inter-pod-constraints.ts"
import { claimsFor, rejectionOf } from "#properties/scheduler/claims.ts"
import { add, allocatableOf, nodeOf, type Sums } from "#properties/scheduler/fit.ts"
import { type KnownNode, type Refusal, refusing } from "#properties/scheduler/plugins.ts"
import { SeenImages } from "#properties/scheduler/images.ts"
import { type Candidate, scoresOf } from "#properties/scheduler/scores.ts"
import { type Place, type Snapshot, Snapshots } from "#properties/scheduler/snapshot.ts"

/** In a smaller cluster all nodes are evaluated. Source: schedule_one.go minFeasibleNodesToFind. */
const minFeasibleNodes = 100

export interface Cycle {
  readonly uid: string
  readonly pod: Pod
  readonly around: Around
  readonly nodes: number
  readonly feasible: ReadonlyArray<Candidate>
  /** How many nodes each plugin rejected first, in the order of the default plugins. */
  readonly refused: ReadonlyMap<string, number>
  /** And how many for each reason. */
  readonly reasons: ReadonlyMap<string, number>
  /** Why no node was evaluated: the pod's claims are unusable. */
  readonly rejected: string | undefined
  /** The pod's nominated node, if it is feasible. No other node is evaluated then. */
  readonly kept: string | undefined
  readonly coming: Coming
  /** If no node is feasible: all nodes, with the pods that preemption could remove. */
  readonly places: ReadonlyMap<string, Place>
}

const noSums: Sums = new Map()
const noPlaces: ReadonlyMap<string, Place> = new Map()
const count = (counts: Map<string, number>, one: string): Map<string, number> =>
  counts.set(one, (counts.get(one) ?? 0) + 1)

type Known = Pick<Snapshot, "nodes" | "used" | "scored">
/** The nominated pods that count on a node for this pod. */
type Coming = (name: string) => ReadonlyArray<Pod>
const noNominees: Coming = () => []

/** Why a node rejects the pod, evaluated both with and without the nominated pods. */
export const refusalOn = (pod: Pod, around: Around, coming: Coming) => {
  const alone = refusing(pod, around)
  return (known: KnownNode, used: Sums): Refusal | undefined => {
    const others = coming(known.node.metadata.name)
    if (others.length === 0) return alone(known, used)
    const then: Sums = new Map(used)
    for (const { spec } of others) add(then, requestsOf(spec), 1)
    const placed = others.map((other) => ({ pod: other, node: known.node }))
    const beside = { ...around, placed: [...around.placed, ...placed] }
    return refusing(pod, beside)(known, then) ?? alone(known, used)
  }
}

const evaluate = ({ nodes, scored, used }: Known, pod: Pod, around: Around, coming: Coming): Cycle => {
  const feasible: Array<Candidate> = []
  const refused = new Map<string, number>()
  const reasons = new Map<string, number>()
  const rejection = around.claims && rejectionOf(around.claims)
  const refusal = rejection === undefined ? refusalOn(pod, around, coming) : () => rejection
  for (const [name, known] of nodes) {
    const sum = used.get(name) ?? noSums
    const why = refusal(known, sum)
    if (why !== undefined) {
      count(refused, why.plugin)
      for (const reason of why.reasons) count(reasons, reason)
      continue
    }
    // The sums keep changing, so copy the values that the cycle saw.
    const sums = { cpu: sum.get("cpu") ?? 0, memory: sum.get("memory") ?? 0 }
    feasible.push({ name, ...known, used: sums, scored: scored.get(name) ?? { cpu: 0, memory: 0 } })
  }
  const kept = pod.status.nominatedNodeName
  return { uid: pod.metadata.uid, pod, around, nodes: nodes.size, feasible, refused, reasons,
    rejected: rejection?.reasons[0],
    kept: feasible.find(({ name }) => name === kept)?.name, coming, places: noPlaces }
}

/** The expected result for a pod in a small cluster: the feasible nodes' scores, and the reasons for the others. */
export const ideal = (pod: Pod, nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>) => {
  const known = new Map(nodes.map((node) => [node.metadata.name, { node, allocatable: allocatableOf(node) }]))
  const placed = pods.flatMap((other) => {
    const node = known.get(nodeOf(other))?.node
    return node === undefined ? [] : [{ pod: other, node }]
  })
  const used = new Map(nodes.map(({ metadata }) => [metadata.name, new Map() as Sums]))
  const scored = new Map(nodes.map(({ metadata }) => [metadata.name, { cpu: 0, memory: 0 }]))
  for (const { node: { metadata: { name } }, pod: { spec } } of placed) {
    add(used.get(name)!, requestsOf(spec), 1)
    const { cpu, memory } = scoredRequestsOf(spec)
    const before = scored.get(name)!
    scored.set(name, { cpu: before.cpu + cpu, memory: before.memory + memory })
  }
  const around = { nodes, placed }
  const { feasible, reasons } = evaluate({ nodes: known, used, scored }, pod, around, noNominees)
  return { reasons, scores: scoresOf(pod, feasible, around, nodes) }
}

/** The expected result of each scheduler's current cycle. */
export class Cycles {
  readonly #history: History
  readonly #snapshots: Snapshots
  readonly #byActor = new Map<string, Cycle>()

  constructor(history: History) {
    this.#history = history
    this.#snapshots = new Snapshots(history)
  }

  /** Returns the cycle that the event ends, if any. */
  line(line: Line): Cycle | undefined {
    const { actor, at_ms, event } = line
    this.#snapshots.line(line)
    switch (event.type) {
      case "scheduling.began": {
        const cycle = this.of(actor, event.uid, event.revision, at_ms)
        if (cycle === undefined) this.#byActor.delete(actor)
        else this.#byActor.set(actor, cycle)
        return undefined
      }
      case "scheduling.placed":
      case "scheduling.failed":
      case "scheduling.skipped": {
        const cycle = this.#byActor.get(actor)
        this.#byActor.delete(actor)
        return cycle?.uid === event.uid ? cycle : undefined
      }
      case "process.crashed":
      case "process.stopped":
        this.#byActor.delete(event.process)
        return undefined
      default:
        return undefined
    }
  }

  /** The expected result of a cycle that begins now and has observed pods up to that revision. */
  of(actor: string, uid: string, revision: number, now_ms: number): Cycle | undefined {
    const pod = this.#history.at(revision).pods.get(uid)
    const snapshot = this.#snapshots.of(actor)
    if (pod === undefined || snapshot.nodes.size >= minFeasibleNodes) return undefined
    const around = this.#around(actor, pod, revision, now_ms)
    if (around === undefined) return undefined
    const cycle = evaluate(snapshot, pod, around, this.#snapshots.coming(actor, pod, revision))
    return cycle.feasible.length > 0 ? cycle : { ...cycle, places: this.#snapshots.places(actor, revision) }
  }

  /** Undefined if the scheduler's view of the pod's claims is unknown. */
  #around(actor: string, pod: Pod, revision: number, at_ms: number): Around | undefined {
    const around = this.#snapshots.around(actor, pod, revision)
    if (!hasClaims(pod)) return around
    const { nodes, pods } = this.#snapshots.of(actor)
    // A claim's node is decided with the first pod that uses it and written slightly later, even if that node has been
    // deleted meanwhile.
    const isDeciding = [...pods].some(([uid, { isAssumed }]) => {
      const other = isAssumed ? this.#history.now.pods.known(uid) : undefined
      return other !== undefined && sharesClaim(pod, other)
    })
    const claims = isDeciding ? undefined : claimsFor(this.#history, pod, nodes.keys(), at_ms)
    return claims && { ...around, claims }
  }
}

const sharesClaim = (pod: Pod, other: Pod): boolean => claimsOf(pod).some((key) => claimsOf(other).includes(key))

const summary = (refused: ReadonlyArray<readonly [string, number]>): string =>
  refused.map(([plugin, count]) => `${count} ${plugin}`).sort().join(", ")

/** The converse of invariant 65: a failed cycle was rejected by every node, and a successful one evaluated them all. */
export const filterResultsAreCorrect = (history: History): (line: Line) => string | undefined => {
  const cycles = new Cycles(history)
  return (line) => {
    const { actor, event } = line
    const cycle = cycles.line(line)
    if (cycle === undefined) return undefined
    const name = cycle.pod.metadata.name
    if (event.type === "scheduling.failed") {
      const said = summary([...Object.entries(event.refused), ...Object.entries(event.reasons)])
      const were = summary([...cycle.refused, ...cycle.reasons])
      const isTrue = event.nodes === cycle.nodes && cycle.feasible.length === 0 && said === were
      return isTrue ? undefined
        : `${actor} found none of ${event.nodes} nodes feasible for ${name}, rejected by ${said}; ` +
        `expected ${cycle.feasible.length} of ${cycle.nodes} feasible, rejected by ${were}`
    }
    if (event.type !== "scheduling.placed") return undefined
    if (cycle.kept !== undefined) {
      return event.node === cycle.kept && event.evaluated === 1 ? undefined
        : `${actor} chose ${event.node} for ${name} after evaluating ${event.evaluated} nodes; ` +
          `expected only its nominated node ${cycle.kept}`
    }
    if (event.evaluated !== cycle.nodes || event.feasible !== cycle.feasible.length) {
      return `${actor} found ${event.feasible} of ${event.evaluated} nodes feasible for ${name}; ` +
        `expected ${cycle.feasible.length} of ${cycle.nodes}`
    }
    return undefined
  }
}

/** No feasible node has a higher score than the chosen one. Ties may be broken either way. */
export const choosesHighestScore = (history: History): (line: Line) => string | undefined => {
  const cycles = new Cycles(history)
  const images = new SeenImages(history)
  return (line) => {
    images.line(line)
    const cycle = cycles.line(line)
    const { actor, at_ms, event } = line
    if (event.type !== "scheduling.placed" || cycle === undefined || cycle.kept !== undefined) return undefined
    if (cycle.feasible.length < 2) return undefined
    const withImages = images.on(cycle.pod, cycle.nodes, at_ms)
    if (withImages === undefined) return undefined
    const scores = scoresOf(cycle.pod, cycle.feasible, cycle.around, withImages)
    const chosen = scores.get(event.node)
    if (chosen === undefined) return undefined
    const better = [...scores].find(([, score]) => score > chosen)
    return better === undefined ? undefined : `${actor} chose ${event.node} with score ${chosen} for ` +
      `${cycle.pod.metadata.name}; ${better[0]} has ${better[1]}`
  }
}

/** How many feasible nodes suffice in a large cluster. Source: numFeasibleNodesToFind in schedule_one.go, v1.36. */
const enoughOf = (nodes: number): number => nodes < minFeasibleNodes ? nodes
  : Math.max(minFeasibleNodes, Math.floor(nodes * Math.max(5, 50 - Math.floor(nodes / 125)) / 100))

/** Invariant 65 for large clusters: the scheduler evaluates nodes until it has found enough or has seen them all. */
export const evaluatesEnough = ({ now }: History): (line: Line) => string | undefined => {
  const nodes = new Map<string, Set<string>>()
  const begun = new Map<string, number>()
  const countOf = (actor: string): number => nodes.get(actor)?.size ?? 0
  const wasNominated = (uid: string, node: string): boolean =>
    now.pods.versions(uid).some(({ object }) => object?.status.nominatedNodeName === node)
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "schedulerNode.changed":
        nodes.set(actor, (nodes.get(actor) ?? new Set()).add(entity))
        return undefined
      case "schedulerNode.removed":
        nodes.get(actor)?.delete(entity)
        return undefined
      case "scheduling.began":
        begun.set(actor, countOf(actor))
        return undefined
      case "scheduling.placed": {
        const count = begun.get(actor) ?? 0
        const enough = enoughOf(count)
        if (event.feasible === 1 && event.evaluated === 1 && wasNominated(event.uid, event.node)) return undefined
        return event.feasible === enough || event.feasible < enough && event.evaluated === count ? undefined
          : `${actor} stopped after evaluating ${event.evaluated} of ${count} nodes with ${event.feasible} feasible; ` +
            `expected ${enough}`
      }
      case "scheduling.failed":
        return event.nodes === (begun.get(actor) ?? 0) ? undefined
          : `${actor} reported ${event.nodes} nodes, but its cache has ${begun.get(actor)}`
      case "process.crashed":
      case "process.stopped":
        nodes.delete(event.process)
        return undefined
      default:
        return undefined
    }
  }
}
