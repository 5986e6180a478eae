/**
 * Liveness under weak fairness: every fair run from a state that satisfies a premise must reach the goal.
 *
 * Consider the states that are reachable from the premise without passing the goal. The property is violated if they
 * contain a fair strongly connected component: one in which every fair action that is enabled in all its states is also
 * taken. A single state with no enabled fair action, a quiescent state, is such a component.
 */
import { endsSlice, type Sliced } from "#harness/processes/slices.ts"

/** Compressed rows: the edges of state s are offsets[s] … offsets[s + 1]. An edge to -1 was cut. */
export interface Graph {
  readonly states: number
  readonly offsets: Int32Array
  readonly to: Int32Array
  readonly actions: Int32Array
  /** Bit 0 says that the state satisfies the premise, and bit 1 the goal. */
  readonly marks: Uint8Array
}
export interface Edge {
  readonly from: number
  readonly to: number
  readonly action: number
}
/** A violating run: a path to `state`, then `loop` for ever. An empty loop means that the state is quiescent. */
export interface Lasso {
  readonly state: number
  readonly loop: ReadonlyArray<Edge>
}

export function* findUnfulfilled(graph: Graph, fair: ReadonlyArray<boolean>):
  Sliced<{ readonly lasso: Lasso | undefined; readonly cut: boolean }> {
  const waiting = waitingStates(graph)
  let cut = false
  for (let s = 0; s < graph.states && !cut; s++) {
    if (waiting[s] === 0) continue
    for (let e = graph.offsets[s]!; e < graph.offsets[s + 1]!; e++) if (graph.to[e] === -1) cut = true
  }
  let lasso: Lasso | undefined
  yield* forEachComponent(graph, waiting, (members, component) => {
    const missed = neverTaken(graph, members, component, waiting, fair)
    if (missed) return true
    lasso = { state: members[0]!, loop: fairCycle(graph, members, component, fair) }
    return false
  })
  return { lasso, cut }
}

/** A shortest path to a waiting state from one that satisfies the premise, on which no state satisfies the goal. */
export const waitingPathTo = ({ marks, offsets, states, to }: Graph, target: number): ReadonlyArray<number> => {
  const parents = new Map<number, number | undefined>()
  for (let s = 0; s < states; s++) if (marks[s] === 1) parents.set(s, undefined)
  // The map grows while it is read.
  for (const s of parents.keys()) {
    if (parents.has(target)) break
    for (const next of to.subarray(offsets[s], offsets[s + 1])) {
      if (marks[next] === 0 && !parents.has(next)) parents.set(next, s)
    }
  }
  const path = [target]
  while (parents.get(path[0]!) !== undefined) path.unshift(parents.get(path[0]!)!)
  return path
}

/** The states in which, on some run, the premise has held and the goal has not yet. */
const waitingStates = (graph: Graph): Uint8Array => {
  const opens = 1
  const fulfils = 2
  const waiting = new Uint8Array(graph.states)
  const queue: Array<number> = []
  for (let s = 0; s < graph.states; s++) {
    if ((graph.marks[s]! & opens) !== 0 && (graph.marks[s]! & fulfils) === 0) {
      waiting[s] = 1
      queue.push(s)
    }
  }
  while (queue.length > 0) {
    const s = queue.pop()!
    for (let e = graph.offsets[s]!; e < graph.offsets[s + 1]!; e++) {
      const to = graph.to[e]!
      if (to < 0 || waiting[to] === 1 || (graph.marks[to]! & fulfils) !== 0) continue
      waiting[to] = 1
      queue.push(to)
    }
  }
  return waiting
}

/** Whether some fair action is enabled in every member but taken in none. If so, no fair run stays in the component. */
const neverTaken = (graph: Graph, members: ReadonlyArray<number>, component: Int32Array, waiting: Uint8Array,
  fair: ReadonlyArray<boolean>): boolean => {
  const possibleIn = new Map<number, number>()
  const taken = new Set<number>()
  const seen = new Set<number>()
  const componentId = component[members[0]!]
  for (const s of members) {
    seen.clear()
    for (let e = graph.offsets[s]!; e < graph.offsets[s + 1]!; e++) {
      const action = graph.actions[e]!
      if (!fair[action]) continue
      seen.add(action)
      const to = graph.to[e]!
      if (to >= 0 && waiting[to] === 1 && component[to] === componentId) taken.add(action)
    }
    for (const action of seen) possibleIn.set(action, (possibleIn.get(action) ?? 0) + 1)
  }
  for (const [action, times] of possibleIn) if (times === members.length && !taken.has(action)) return true
  return false
}

/**
 * Tarjan's strongly connected components of the waiting states, without recursion. `visit` returns whether to continue.
 */
function* forEachComponent(graph: Graph, waiting: Uint8Array,
  visit: (members: ReadonlyArray<number>, component: Int32Array) => boolean): Sliced<void> {
  const { states, offsets, to } = graph
  const index = new Int32Array(states).fill(-1)
  const low = new Int32Array(states)
  const cursor = new Int32Array(states)
  const component = new Int32Array(states).fill(-1)
  const path: Array<number> = []
  const stack: Array<number> = []
  let counter = 0
  let components = 0
  const enter = (s: number): void => {
    index[s] = low[s] = counter++
    cursor[s] = offsets[s]!
    path.push(s)
    stack.push(s)
  }
  for (let root = 0; root < states; root++) {
    if (waiting[root] === 0 || index[root] !== -1) continue
    enter(root)
    while (path.length > 0) {
      const s = path[path.length - 1]!
      if (cursor[s]! < offsets[s + 1]!) {
        const next = to[cursor[s]!++]!
        if (next < 0 || waiting[next] === 0) continue
        if (index[next] === -1) enter(next)
        else if (component[next] === -1) low[s] = Math.min(low[s]!, index[next]!)
        continue
      }
      path.pop()
      if (endsSlice(s)) yield
      const up = path[path.length - 1]
      if (up !== undefined) low[up] = Math.min(low[up]!, low[s]!)
      if (low[s] !== index[s]) continue
      const members = stack.splice(stack.lastIndexOf(s))
      for (const member of members) component[member] = components
      components++
      if (!visit(members, component)) return
    }
  }
}

/** A cycle through the first member in which every fair action is taken, or is disabled at some state. */
const fairCycle = (graph: Graph, members: ReadonlyArray<number>, component: Int32Array, fair: ReadonlyArray<boolean>):
  ReadonlyArray<Edge> => {
  const start = members[0]!
  const componentId = component[start]!
  const inside = (s: number): Array<Edge> => {
    const edges: Array<Edge> = []
    for (let e = graph.offsets[s]!; e < graph.offsets[s + 1]!; e++) {
      const to = graph.to[e]!
      if (to >= 0 && component[to] === componentId) edges.push({ from: s, to, action: graph.actions[e]! })
    }
    return edges
  }
  const possible = (s: number): Set<number> =>
    new Set(graph.actions.subarray(graph.offsets[s]!, graph.offsets[s + 1]!))
  const loop: Array<Edge> = []
  let here = start
  let pendingActions = [...possible(start)].filter((action) => fair[action])
  const go = (isGoal: (edge: Edge) => boolean): boolean => {
    const found = shortest(here, inside, isGoal)
    if (found === undefined) return false
    for (const edge of found) {
      loop.push(edge)
      const enabled = possible(edge.to)
      pendingActions = pendingActions.filter((action) => action !== edge.action && enabled.has(action))
      here = edge.to
    }
    return true
  }
  while (pendingActions.length > 0) {
    const [action] = pendingActions
    if (!go((edge) => edge.action === action || !possible(edge.to).has(action!))) break
  }
  if (here !== start || (loop.length === 0 && inside(start).length > 0)) go((edge) => edge.to === start)
  return loop
}

const shortest = (from: number, edgesOf: (s: number) => Array<Edge>, isGoal: (edge: Edge) => boolean):
  Array<Edge> | undefined => {
  const cameBy = new Map<number, Edge | undefined>([[from, undefined]])
  const queue = [from]
  for (let i = 0; i < queue.length; i++) {
    for (const edge of edgesOf(queue[i]!)) {
      if (isGoal(edge)) {
        const path = [edge]
        for (let back = cameBy.get(edge.from); back !== undefined; back = cameBy.get(back.from)) path.unshift(back)
        return path
      }
      if (!cameBy.has(edge.to)) {
        cameBy.set(edge.to, edge)
        queue.push(edge.to)
      }
    }
  }
  return undefined
}
