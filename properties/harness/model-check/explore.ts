/**
 * Exhaustive search of a scope. It is breadth first, so that a counterexample is a shortest one. Safety is checked at
 * every state, and liveness afterwards on the state graph (search/liveness.ts).
 */
import type { At, Scope, View } from "#model/cluster/scope.ts"
import { endsSlice, runBlocking, type Sliced, unlessAborted } from "#harness/processes/slices.ts"
import { Batch } from "#harness/model-check/explore/batch.ts"
import { expand } from "#harness/model-check/explore/expand.ts"
import { GraphBuilder } from "#harness/model-check/explore/graph.ts"
import { findUnfulfilled, type Lasso } from "#harness/model-check/explore/liveness.ts"
import { lowFields, sampleSize } from "#harness/model-check/explore/low-fields.ts"
import { makeStateSet, type StateSet, repacked, roomyLayout } from "#harness/model-check/explore/state-set.ts"
import { Successors, Widen } from "#harness/model-check/explore/successors.ts"
import { brief } from "#harness/model-check/explore/format-event.ts"

/** One step of a counterexample: the action, and the components whose state it changed. */
export interface Move {
  readonly action: string
  readonly changed: Readonly<Record<string, { readonly before: View; readonly after: View }>>
}
export interface Counterexample {
  /** The state of each component before the first step. */
  readonly initial: Readonly<Record<string, View>>
  readonly prefix: ReadonlyArray<Move>
  /** For liveness: the loop that repeats for ever. It is empty if the run ends in a quiescent state. */
  readonly loop?: ReadonlyArray<Move>
  /** What is wrong at its end, if the scope says so. */
  readonly problem?: string
}
export interface Verdict {
  /** The property's stable id, and its current sentence; both are `sentence` unless the scope labels the property. */
  readonly id: string
  readonly says: string
  /** The property's key in the scope. */
  readonly sentence: string
  readonly kind: "always" | "sometimes" | "leadsTo"
  /** "unknown": the search was cut off where the property would be decided, or no state has its premise. */
  readonly verdict: "holds" | "broken" | "unknown"
  /** For a `leadsTo` without a counterexample: the reachable states that satisfy `from`. */
  readonly premises?: number
  readonly counterexample?: Counterexample
}
export interface Report {
  readonly scope: string
  readonly states: number
  readonly transitions: number
  /** Steps that a bound of the scope cut off. */
  readonly cut: number
  /** The number of local states of each component, and of distinct contents of each channel. */
  readonly tables: Readonly<Record<string, number>>
  readonly verdicts: ReadonlyArray<Verdict>
  /** False if the search stopped at a violation, at `states_max` or at the signal. */
  readonly complete: boolean
}

interface Sentence {
  readonly sentence: string
  readonly question: number
}

const labelOf = ({ labels = {} }: Scope, sentence: string): Pick<Verdict, "id" | "says"> => {
  const label = Object.hasOwn(labels, sentence) ? labels[sentence] : undefined
  return { id: label?.id ?? sentence, says: label?.says ?? sentence }
}

export interface SearchOptions {
  readonly states_max?: number
  /** Stops the search. A property that is not decided by then is "unknown". */
  readonly signal?: AbortSignal
}

export const slicedSearch = (scope: Scope, options: SearchOptions = {}): Sliced<Report> =>
  new Search(scope, options.states_max ?? 50_000_000).run(options.signal)

export const search = (scope: Scope, options?: SearchOptions): Report => runBlocking(slicedSearch(scope, options))

class Search {
  readonly #scope: Scope
  readonly #states_max: number
  readonly #successors: Successors
  #pool: StateSet
  #batch: Batch
  #transitions = 0
  #cut = 0
  /** The state that is being checked and expanded. */
  #current = 0
  #isAtStateLimit = false
  #hasLowFields = false
  readonly #graph: GraphBuilder | undefined
  /** The properties with the indexes of their predicates. A `leadsTo` has two: its premise, then its goal. */
  readonly #always: ReadonlyArray<Sentence>
  #unreached: ReadonlyArray<Sentence>
  readonly #leadsTo: ReadonlyArray<number>
  readonly #reached = new Set<string>()
  #broken: { readonly sentence: string; readonly state: number } | undefined

  constructor(scope: Scope, states_max: number) {
    this.#scope = scope
    this.#states_max = states_max
    const questions: Array<(at: At) => boolean> = []
    const ask = (question: (at: At) => boolean): number => questions.push(question) - 1
    const askAll = (sentences: Scope["always"]): ReadonlyArray<Sentence> =>
      Object.entries(sentences).map(([sentence, holds]) => ({ sentence, question: ask(holds) }))
    this.#always = askAll(scope.always)
    this.#unreached = askAll(scope.sometimes ?? {})
    this.#leadsTo = Object.values(scope.leadsTo ?? {}).flatMap(({ from, to }) => [ask(from), ask(to)])
    this.#successors = new Successors(scope, questions)
    for (const { question } of this.#always) this.#successors.watch(question, true)
    for (const { question } of this.#unreached) this.#successors.watch(question, false)
    this.#graph = this.#leadsTo.length === 0 ? undefined : new GraphBuilder()
    this.#pool = makeStateSet(this.#successors.layout, this.#graph !== undefined)
    this.#batch = new Batch(this.#successors.layout.words)
  }

  *run(signal: AbortSignal | undefined): Sliced<Report> {
    this.#begin()
    const complete = yield* unlessAborted(this.#explore(), signal)
    return yield* this.#report(complete === true, signal)
  }

  /** Returns true if it has visited every state. */
  *#explore(): Sliced<boolean> {
    while (!this.#done) {
      yield
      try {
        this.#expandBatch()
        if (!this.#hasLowFields && this.#canChooseLowFields && !this.#done) {
          this.#repack(this.#successors.widths)
        }
      } catch (error) {
        if (!(error instanceof Widen)) throw error
        // A field overflowed. This state is expanded again in a wider layout.
        this.#takeBatch()
        this.#widenLayout()
      }
    }
    while (this.#current < this.#pool.count && this.#broken === undefined) {
      this.#checkState(this.#current++)
      if (endsSlice(this.#current)) yield
    }
    if (this.#isAtStateLimit || this.#broken !== undefined) return false
    return true
  }

  #begin(): void {
    for (;;) {
      try {
        this.#batch.states.set(this.#successors.initial())
        this.#batch.from[0] = -1
        this.#pool.add(this.#batch, 0, 1)
        return
      } catch (error) {
        if (!(error instanceof Widen)) throw error
        this.#widenLayout()
      }
    }
  }

  #widenLayout(): void {
    const widths = this.#successors.neededWidths()
    const { layout } = this.#pool
    if (widths.some((width, field) => width > layout.widths[field]!)) return this.#repack(widths)
    this.#successors.widen(layout, widths)
    // The changes are discarded with the tables.
    this.#pool.via.fill(0, 0, this.#pool.count)
  }

  /** Whether the set keeps neighbouring states together, and has enough of them to tell which are neighbours. */
  get #canChooseLowFields(): boolean {
    return this.#graph === undefined && this.#pool.count >= sampleSize
  }

  #repack(widths: ReadonlyArray<number>): void {
    this.#hasLowFields = this.#canChooseLowFields
    const layout = roomyLayout(widths, this.#hasLowFields ? lowFields(this.#pool, widths) : [])
    this.#successors.widen(layout, widths)
    this.#pool = repacked(this.#pool, layout, this.#graph !== undefined)
    this.#batch = new Batch(layout.words)
  }

  get #done(): boolean {
    return this.#current >= this.#pool.count || this.#broken !== undefined || this.#isAtStateLimit
  }

  /** Whether the next batch could reach `states_max`. */
  get #isNearStateLimit(): boolean {
    return this.#pool.count + this.#batch.capacity >= this.#states_max
  }

  /** Expands states until the batch is full or none is left, and takes the batch. A violation ends it early. */
  #expandBatch(): void {
    const successors = this.#successors
    const pool = this.#pool
    const batch = this.#batch
    const isBatchDue = (): boolean => batch.isFull || this.#current === pool.count
    const expandUpTo = (end: number, isChecked: boolean): void => {
      // The graph needs every edge, and at the limit the count of steps ends with the step that reaches it.
      const everyStep = this.#graph !== undefined || this.#isNearStateLimit
      this.#current = expand(successors.tables, pool, batch, { first: this.#current, end, everyStep, isChecked })
    }
    while (!this.#done) {
      expandUpTo(pool.count, false)
      if (!isBatchDue()) {
        this.#checkState(this.#current)
        const steps = successors.learn()
        while (batch.count + steps > batch.capacity) batch.grow()
        expandUpTo(this.#current + 1, true)
      }
      if (isBatchDue()) return this.#takeBatch()
    }
  }

  /** Adds the batch's steps as states and edges. */
  #takeBatch(): void {
    const batch = this.#batch
    const successors = this.#successors
    if (this.#isNearStateLimit) this.#addUpToStateLimit()
    else this.#pool.add(batch, 0, batch.count)
    this.#transitions += batch.steps - batch.cut
    this.#cut += batch.cut
    const graph = this.#graph
    if (graph !== undefined) {
      const { from, to, changes, count } = batch
      for (let i = 0; i < count; i++) {
        graph.begin(from[i]!)
        graph.edge(successors.isCut(changes[i]!) ? -1 : to[i]!, successors.actionOf(changes[i]!))
      }
      graph.begin(this.#current)
    }
    batch.clear()
  }

  /** Adds one step at a time, and removes the steps beyond the limit from the batch. */
  #addUpToStateLimit(): void {
    const batch = this.#batch
    const { changes, count } = batch
    for (let i = 0; i < count; i++) {
      const isCut = this.#successors.isCut(changes[i]!)
      if (this.#isAtStateLimit) {
        batch.count--
        batch.steps--
        if (isCut) batch.cut--
      } else if (!isCut) {
        this.#pool.add(batch, i, i + 1)
        this.#isAtStateLimit = this.#pool.count >= this.#states_max
      }
    }
  }

  /** Loads and checks a state. States are checked in BFS order, so the first violation is the nearest. */
  #checkState(state: number): void {
    const successors = this.#successors
    successors.load(this.#pool.data, state * successors.layout.words)
    for (let i = 0; i < this.#always.length; i++) {
      const { sentence, question } = this.#always[i]!
      if (!successors.holds(question)) this.#broken ??= { sentence, state }
    }
    for (const one of this.#unreached) {
      if (!successors.holds(one.question)) continue
      this.#reached.add(one.sentence)
      successors.watch(one.question, undefined)
      this.#unreached = this.#unreached.filter((other) => other !== one)
    }
  }

  /** Notes in the graph which states satisfy one property's premise and goal. Returns the number with the premise. */
  *#markStates(graph: GraphBuilder, propertyIndex: number): Sliced<number> {
    const successors = this.#successors
    const { data, count, layout: { words } } = this.#pool
    const [premise, goal] = this.#leadsTo.slice(2 * propertyIndex)
    let premises = 0
    for (let state = 0; state < count; state++) {
      successors.load(data, state * words)
      const premiseBit = successors.holds(premise!) ? 1 : 0
      premises += premiseBit
      graph.mark(state, premiseBit | (successors.holds(goal!) ? 2 : 0))
      if (endsSlice(state)) yield
    }
    return premises
  }

  *#report(complete: boolean, signal: AbortSignal | undefined): Sliced<Report> {
    const { components, wires } = this.#successors.rules
    const bounded = complete && this.#cut === 0
    const verdicts: Array<Omit<Verdict, "id" | "says">> = []
    for (const sentence of Object.keys(this.#scope.always)) {
      if (this.#broken?.sentence === sentence) {
        verdicts.push({ sentence, kind: "always", verdict: "broken",
          counterexample: this.#pathTo(this.#broken.state) })
      } else verdicts.push({ sentence, kind: "always", verdict: complete ? "holds" : "unknown" })
    }
    for (const sentence of Object.keys(this.#scope.sometimes ?? {})) {
      verdicts.push({ sentence, kind: "sometimes",
        verdict: this.#reached.has(sentence) ? "holds" : bounded ? "broken" : "unknown" })
    }
    for (const [i, sentence] of Object.keys(this.#scope.leadsTo ?? {}).entries()) {
      const decided = complete ? yield* unlessAborted(this.#checkLeadsTo(i), signal) : undefined
      verdicts.push({ sentence, kind: "leadsTo", verdict: "unknown", ...decided })
    }
    return { scope: this.#scope.name, states: this.#pool.count, transitions: this.#transitions, cut: this.#cut,
      complete,
      tables: Object.fromEntries([...components, ...wires].map((table) => [table.name, table.size])),
      verdicts: verdicts.map((verdict) => ({ ...labelOf(this.#scope, verdict.sentence), ...verdict })) }
  }

  *#checkLeadsTo(propertyIndex: number): Sliced<Pick<Verdict, "verdict" | "counterexample" | "premises">> {
    const premises = yield* this.#markStates(this.#graph!, propertyIndex)
    const fair = this.#successors.rules.actions.map((action) => action.fair)
    const { lasso, cut } = yield* findUnfulfilled(this.#graph!.graph(this.#pool.count), fair)
    if (lasso === undefined) return { verdict: cut || premises === 0 ? "unknown" : "holds", premises }
    return { verdict: "broken", counterexample: { ...this.#pathTo(lasso.state), loop: this.#loop(lasso) } }
  }

  #pathTo(state: number): Counterexample {
    const states = [state]
    for (let up = this.#pool.parent[state]!; up >= 0; up = this.#pool.parent[up]!) states.unshift(up)
    const { layout, rules: { components } } = this.#successors
    return {
      initial: Object.fromEntries(components.map(({ name, views }, c) =>
        [name, views[layout.get(this.#pool.data, states[0]! * layout.words, c)]!])),
      prefix: states.slice(1).map((to, i) => this.#move(states[i]!, to))
    }
  }
  #loop(lasso: Lasso): ReadonlyArray<Move> {
    return lasso.loop.map(({ from, to, action }) => this.#move(from, to, action))
  }

  #move(from: number, to: number, action?: number): Move {
    const { layout, rules: { components, actions } } = this.#successors
    const words = layout.words
    const found = action ?? this.#actionBetween(from, to)
    const changed: Record<string, { before: View; after: View }> = {}
    for (const [c, table] of components.entries()) {
      const [before, after] = [from, to].map((state) => layout.get(this.#pool.data, state * words, c))
      if (before !== after) changed[table.name] = { before: table.views[before!]!, after: table.views[after!]! }
    }
    return { action: actions[found]!.name, changed }
  }

  #actionBetween(from: number, to: number): number {
    const successors = this.#successors
    const { data, layout: { words } } = this.#pool
    const batch = new Batch(words)
    successors.load(data, from * words)
    for (const steps = successors.learn(); steps > batch.capacity;) batch.grow()
    expand(successors.tables, this.#pool, batch, { first: from, end: from + 1, everyStep: true, isChecked: true })
    const target = data.subarray(to * words, (to + 1) * words)
    return successors.actionOf(batch.changes.subarray(0, batch.count).find((change, i) => !successors.isCut(change)
      && target.every((word, k) => word === batch.states[i * words + k]))!)
  }
}

/** Formats a counterexample: each action, followed by the state changes that it caused. */
export const render = ({ prefix, loop }: Counterexample): string => {
  const lines = (moves: ReadonlyArray<Move>): Array<string> => moves.map(({ action, changed }, i) =>
    `${String(i + 1).padStart(4)}  ${action}\n` + Object.entries(changed).map(([name, { before, after }]) =>
      `        ${name}: ${difference(before, after)}\n`).join(""))
  return lines(prefix).join("") + (loop === undefined ? "" : loop.length === 0 ? "      and nothing more happens\n"
    : `      and then for ever\n${lines(loop).join("")}`)
}

/** The changes of a component's state and context. */
export const difference = (before: View, after: View): string => {
  const state = JSON.stringify(before.state) === JSON.stringify(after.state) ? []
    : [`${JSON.stringify(before.state)} -> ${JSON.stringify(after.state)}`]
  const fields = Object.keys(after.context ?? {}).filter((field) =>
    JSON.stringify(before.context[field]) !== JSON.stringify(after.context[field]))
  return [...state, ...fields.map((field) => `${field} ${brief(after.context[field])}`)].join(", ")
}
