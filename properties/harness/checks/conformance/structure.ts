/**
 * The tree of a chart's states and its transitions, and the states that a transition exits and enters. Nothing here
 * depends on context.
 *
 * Charts use a subset of XState: nested states, parallel regions, and transitions on named events with at most one
 * target. Other features are rejected with the reason, since no chart needs them and each would have to be implemented
 * here and in the diagrams.
 */
import type { AnyStateMachine, StateNode } from "xstate"
import { UnsupportedChart } from "#harness/checks/conformance/guards-and-actions.ts"

export interface Node {
  readonly state: StateNode
  readonly order: number
  /** Keys from the root, joined by dots; "" for the root. */
  readonly path: string
  readonly parent: Node | undefined
  readonly children: Array<Node>
  /** True if this state is a proper descendant of `ancestor`. */
  readonly isWithin: (ancestor: Node) => boolean
}
export interface Transition {
  /** Unique in its chart. */
  readonly index: number
  readonly source: Node
  /** The event's type. */
  readonly descriptor: string
  /** Undefined for a targetless transition. */
  readonly target: Node | undefined
  readonly guard: unknown
  readonly actions: ReadonlyArray<unknown>
}

/** The unit of coverage: a leaf state, and an event for which it or an ancestor has a transition. */
export interface Triple {
  readonly leaf: Node
  readonly descriptor: string
}

export class Structure {
  readonly machine: AnyStateMachine
  readonly nodes: Array<Node> = []
  readonly transitions: Array<Transition> = []
  readonly triples: Array<Triple> = []
  readonly root: Node
  readonly #tripleIndex = new Map<string, number>()
  readonly #byState = new Map<StateNode, Node>()
  readonly #bySource = new Map<Node, Map<string, Array<Transition>>>()

  constructor(machine: AnyStateMachine) {
    this.machine = machine
    this.root = this.#add(machine.root as StateNode, undefined)
    for (const node of this.nodes) this.#addTransitions(node)
    for (const leaf of this.nodes) {
      if (leaf.children.length > 0) continue
      for (let node: Node | undefined = leaf; node !== undefined; node = node.parent) this.#addTriples(leaf, node)
    }
  }

  #reject(node: Node, what: string): never {
    throw new UnsupportedChart(`${this.machine.id}: state "${node.path}" ${what}`)
  }

  #add(state: StateNode, parent: Node | undefined): Node {
    const node: Node = { state, order: state.order, path: state.path.join("."), parent, children: [],
      isWithin: (ancestor) => {
        for (let enclosing = parent; enclosing !== undefined; enclosing =
          enclosing.parent) if (enclosing === ancestor) return true
        return false
      } }
    if (state.type === "history") this.#reject(node, "is a history state: its past is not part of the state value")
    if (state.invoke.length > 0) this.#reject(node, "invokes an actor")
    if (state.after.length > 0) this.#reject(node, "has a delayed transition: write the timeout as an event")
    if (state.always !== undefined) this.#reject(node, "has an eventless transition: every step needs an event")
    if (state.output !== undefined) this.#reject(node, "has an output")
    if (state.type === "final" && (parent?.parent !== undefined || parent?.state.type !== "compound")) {
      this.#reject(node, "is final within the chart: only the whole chart ends")
    }
    if (state.entry.length + state.exit.length > 0) {
      this.#reject(node, "has entry or exit actions: put them on the transitions")
    }
    this.nodes.push(node)
    this.#byState.set(state, node)
    for (const child of Object.values(state.states)) node.children.push(this.#add(child as StateNode, node))
    if (state.type === "compound") {
      const { actions, target } = state.initial
      if (actions.length > 0) this.#reject(node, "has actions on its initial transition")
      const isChild = node.children.some((child) => child.state === target?.[0])
      if (!isChild) this.#reject(node, "has an initial state that is not its child")
    }
    return node
  }

  #addTransitions(node: Node): void {
    const own = new Map<string, Array<Transition>>()
    this.#bySource.set(node, own)
    for (const [descriptor, definitions] of node.state.transitions as Map<string, ReadonlyArray<any>>) {
      if (descriptor.startsWith("xstate.")) this.#reject(node, `listens to ${descriptor}: every step needs an event`)
      if (descriptor.includes("*")) this.#reject(node, `listens to ${descriptor}: name the events`)
      own.set(descriptor, definitions.map((definition) => {
        const on = `on ${descriptor}`
        const targets: ReadonlyArray<StateNode> = definition.target ?? []
        const target = targets.length === 0 ? undefined : this.#byState.get(targets[0]!)!
        if (targets.length > 1) this.#reject(node, `${on} goes to several states at once`)
        if (definition.reenter) this.#reject(node, `${on} re-enters a state, which has no effect without entry actions`)
        if (target === undefined && definition.actions.length === 0) {
          this.#reject(node, `${on} does nothing: name an action to allow the event, or omit it to forbid it`)
        }
        const transition: Transition = { index: this.transitions.length, source: node, descriptor, target,
          guard: definition.guard, actions: definition.actions }
        if (target !== undefined) this.#checkRegionBoundaries(transition, target)
        this.transitions.push(transition)
        return transition
      }))
    }
  }

  /** Rejects a transition that crosses the boundary of a parallel region. */
  #checkRegionBoundaries({ descriptor, source }: Transition, target: Node): void {
    const domain = domainOf(source, target)
    const on = `on ${descriptor}`
    if (domain.state.type === "parallel") this.#reject(source, `${on} leaves a region, or enters one from outside`)
    for (let enclosing = target.parent; target !== domain && enclosing !== undefined
      && enclosing !== domain; enclosing = enclosing.parent) {
      if (enclosing.state.type === "parallel") this.#reject(source, `${on} enters a region from outside`)
    }
    if (source === this.root && this.root.children.some(({ state }) => state.type === "final")) {
      this.#reject(source, `${on} would leave the final state`)
    }
  }

  #addTriples(leaf: Node, node: Node): void {
    for (const descriptor of this.#bySource.get(node)!.keys()) {
      const key = `${leaf.order} ${descriptor}`
      if (this.#tripleIndex.has(key)) continue
      this.#tripleIndex.set(key, this.triples.length)
      this.triples.push({ leaf, descriptor })
    }
  }

  /** The indexes of the triples that these transitions cover from a configuration with these leaves. */
  reached(transitions: ReadonlyArray<Transition>, leaves: ReadonlyArray<Node>): ReadonlyArray<number> {
    return transitions.flatMap(({ source, descriptor }) =>
      leaves.filter((leaf) => leaf === source || leaf.isWithin(source))
        .flatMap((leaf) => this.#tripleIndex.get(`${leaf.order} ${descriptor}`) ?? []))
  }

  /** The state's own transitions for an event, in the order in which they are tried. */
  candidates(node: Node, type: string): ReadonlyArray<Transition> {
    return this.#bySource.get(node)!.get(type) ?? []
  }
}

/** The state that the transition stays within. */
const domainOf = (source: Node, target: Node): Node => {
  if (target === source || target.isWithin(source)) return source
  let enclosing = target.parent!
  while (!source.isWithin(enclosing)) enclosing = enclosing.parent!
  return enclosing
}

/** The active states that the transition leaves. */
export const exits = ({ source, target }: Transition, active: ReadonlySet<Node>): ReadonlyArray<Node> => {
  if (target === undefined) return []
  const domain = domainOf(source, target)
  return [...active].filter((node) => node.isWithin(domain))
}

/** The states that the transition enters. */
export const entries = ({ source, target }: Transition): ReadonlyArray<Node> => {
  if (target === undefined) return []
  const domain = domainOf(source, target)
  const entered = defaultDescendants(target)
  for (let enclosing = target; enclosing !== domain; enclosing = enclosing.parent!) entered.push(enclosing)
  return entered
}

/** The descendants that are entered with a state: its initial child or all its regions, recursively. */
const defaultDescendants = (node: Node): Array<Node> => {
  const { state } = node
  const first = state.type === "parallel" ? node.children
    : node.children.filter((child) => child.state === state.initial.target![0])
  return first.flatMap((child) => [child, ...defaultDescendants(child)])
}
