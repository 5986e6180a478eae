/** The steps of a scope of the rules: those of its movers in each view that they may have, its changes, and crashes. */
import { type Judgement, type Mover, type Process, processes, type Sync } from "#model/composition/mover.ts"
import type { Request, Stored } from "#model/composition/requests.ts"
import { type Change, isSymmetric, type Moment, type RuleScope, type UpdateProperty } from "#model/composition/scope.ts"
import { memo, Pool } from "#properties/harness/engine/search/composition/pool.ts"
import {
  kindOf,
  learn,
  observedBy,
  placementTable,
  type ReadTree,
  recall,
  resourceOf,
  tableCount,
  tableOf
} from "#properties/harness/engine/search/composition/reads.ts"
import { Rows } from "#properties/harness/engine/search/composition/rows.ts"
import { Symmetry } from "#properties/harness/engine/search/composition/symmetry.ts"
import {
  type Author,
  type Commit,
  type Outcome,
  type Snapshot,
  type Table,
  Tables
} from "#properties/harness/engine/search/composition/tables.ts"

export interface State {
  readonly tables: ReadonlyArray<Table>
  /** How many changes of each sequence and how many crashes have happened, as the digits of one number. */
  readonly progress: number
}

/** What happens in a step. Equal actions are one object. */
export interface Action {
  readonly id: number
  /** The position of its mover. A change and a crash have none, and need never happen. */
  readonly mover: number | undefined
  /** By table. */
  readonly requests: ReadonlyArray<ReadonlyArray<Request>>
  readonly judgements: ReadonlyArray<Judgement>
  readonly change?: Change
  readonly crashed?: Process
}

export interface Step {
  readonly action: Action
  readonly to: State
  /** By table: the column that the mover has read, if it has read one. */
  readonly columns: ReadonlyArray<number | undefined>
  /** The cases of the properties about updates. */
  readonly judgements: ReadonlyArray<Judgement>
}

interface Moving extends Mover {
  readonly position: number
  readonly author: Author | undefined
  readonly kind: string
  readonly table: number
  /** The position of its process in a table's cursors. Absent if its caches never lag. */
  readonly cursor: number | undefined
  readonly trees: Map<Stored, ReadTree<ReadonlyArray<Action>>>
  /** By the id of a snapshot of its table: its subjects, without those for which it surely has no step. */
  readonly subjects: Array<ReadonlyArray<Subject> | undefined>
}

interface Subject {
  readonly object: Stored
  readonly tree: ReadTree<ReadonlyArray<Action>>
}

type Judged = Outcome & { readonly judgements: ReadonlyArray<Judgement> }

const none: ReadonlyArray<never> = []
const tableIndexes = Array.from({ length: tableCount }, (_, index) => index)

/** Throws an Error if no rule has the condition. */
const moversOf = ({ movers, without }: RuleScope): ReadonlyArray<Mover> => {
  if (without === undefined) return movers
  const has = ({ conditions }: Mover): boolean => conditions?.has(without) === true
  if (!movers.some(has)) throw new Error(`no rule of the scope has the condition "${without}"`)
  return movers.map((mover) => (has(mover) ? mover.without!(without) : mover))
}

export class Steps {
  readonly scope: RuleScope
  readonly rows: Rows
  readonly tables: ReadonlyArray<Tables>
  readonly first: State
  readonly #movers: ReadonlyArray<Moving>
  readonly #updates: ReadonlyArray<UpdateProperty>
  readonly #actions = new Map<number, Action>()
  readonly #crashes: Partial<Record<Process, Action>> = {}
  readonly #changes = new Map<number, ReadTree<ReadonlyArray<{ action: Action; sequence: number }>>>()
  /** The base of the digits of `progress`, and the number of columns that a table may have. */
  readonly #base: number
  readonly #columns_max: number

  /** With `exact`, nodes keep their names. Its states can then be compared with those of that other search. */
  constructor(scope: RuleScope, exact?: { readonly beside: Steps }) {
    this.scope = scope
    this.rows = exact?.beside.rows ?? new Rows(new Pool())
    const mentioning = [...scope.objects, ...(scope.symmetry?.laterObjects ?? [])]
    const symmetry = exact === undefined && isSymmetric(scope) ? new Symmetry(this.rows, mentioning) : undefined
    this.tables = tableIndexes.map(
      (table) => new Tables(this.rows, scope.lag, table === placementTable ? symmetry : undefined)
    )
    const objectsIn = (table: number): ReadonlyArray<Stored> =>
      scope.objects.filter((object) => tableOf(resourceOf(object)) === table)
    this.first = { tables: this.tables.map((tables, table) => tables.first(objectsIn(table))), progress: 0 }
    this.#movers = moversOf(scope).map((mover, position) => this.#moving(mover, position))
    this.#updates = scope.properties.filter((property) => property.kind === "update")
    this.#base = 1 + Math.max(scope.crashes ?? 0, ...scope.sequences.map(({ length }) => length))
    this.#columns_max = 1 + Math.max(0, ...Object.values(scope.lag ?? {}))
  }

  /** The fair steps come first. */
  from(state: State): ReadonlyArray<Step> {
    const steps: Array<Step> = []
    for (const mover of this.#movers) this.#addMoves(state, mover, steps)
    this.#addChanges(state, steps.length === 0, steps)
    this.#addCrashes(state, steps)
    return steps
  }

  /** The commits of a step, which the search itself does not keep. */
  commitsOf(state: State, { action, columns }: Step): ReadonlyArray<Commit> {
    const commits: Array<Commit> = []
    for (const table of tableIndexes) {
      const sending = { requests: action.requests[table]!, column: columns[table] }
      this.tables[table]!.send(state.tables[table]!, sending, (commit) => commits.push(commit))
    }
    return commits
  }

  momentOf(state: State, isQuiescent: boolean, objects = observedBy(this.#stored(state))): Moment {
    return { objects, isQuiescent, done: this.scope.sequences.map((_, digit) => this.#digit(state, digit)) }
  }

  /** Computes a function of a moment once for all moments that it cannot tell apart. */
  evaluate<Result>(
    trees: Map<number, ReadTree<Result>>,
    state: State,
    isQuiescent: boolean,
    compute: (moment: Moment) => Result
  ): Result {
    const tree = memo(trees, 2 * state.progress + Number(isQuiescent), () => ({}))
    const stored = this.#stored(state)
    return recall(tree, stored) ?? learn(tree, stored, (objects) => compute(this.momentOf(state, isQuiescent, objects)))
  }

  #stored(state: State): (table: number) => Snapshot {
    return (table) => this.tables[table]!.snapshot(state.tables[table]!)
  }

  #digit({ progress }: State, digit: number): number {
    return Math.floor(progress / this.#base ** digit) % this.#base
  }

  #moving(mover: Mover, position: number): Moving {
    const { name, of, process, remembers } = mover
    const lags = process !== undefined && (this.scope.lag?.[process] ?? 0) > 0
    return {
      ...mover,
      position,
      author: lags && remembers === true ? { id: position, name, process } : undefined,
      kind: kindOf(of),
      table: tableOf(of),
      cursor: lags ? processes.indexOf(process) : undefined,
      trees: new Map(),
      subjects: []
    }
  }

  #actionOf(mover: number | undefined, sync: Sync, more: Pick<Action, "change" | "crashed"> = {}): Action {
    const { judgements = none } = sync
    return memo(this.#actions, this.rows.pool.idOf([mover, sync.requests, judgements, more]), () => ({
      ...more,
      id: this.#actions.size,
      mover,
      judgements,
      requests: tableIndexes.map((table) => sync.requests.filter(({ target }) => tableOf(resourceOf(target)) === table))
    }))
  }

  #subjectsIn(mover: Moving, snapshot: Snapshot): ReadonlyArray<Subject> {
    return (mover.subjects[snapshot.id] ??= snapshot.objects
      .filter(({ kind }) => kind === mover.kind)
      .map((object) => ({ object, tree: memo(mover.trees, object, () => ({})) }))
      .filter(({ tree }: Subject) => tree.result?.length !== 0))
  }

  #oldestColumn(mover: Moving, table: Table): number {
    return mover.cursor === undefined ? table.authors.length : table.cursors[mover.cursor]!
  }

  #addMoves(state: State, mover: Moving, steps: Array<Step>): void {
    const table = state.tables[mover.table]!
    const columns: Array<number | undefined> = []
    for (let column = table.authors.length; column >= this.#oldestColumn(mover, table); column--) {
      columns[mover.table] = column
      const snapshot = this.tables[mover.table]!.snapshot(table, column)
      for (const subject of this.#subjectsIn(mover, snapshot))
        this.#visit({ state, mover, subject, columns, steps }, subject.tree)
    }
  }

  /** Follows the tree, and tries each column of a table that the mover reads. */
  #visit(
    walk: { state: State; mover: Moving; subject: Subject; columns: Array<number | undefined>; steps: Array<Step> },
    node: ReadTree<ReadonlyArray<Action>>
  ): void {
    const { columns, mover, state, subject } = walk
    if (node.result === undefined && node.table === undefined) {
      const snapshotOf = (table: number): Snapshot => this.tables[table]!.snapshot(state.tables[table]!, columns[table])
      learn(subject.tree, snapshotOf, (objects) =>
        Array.from(mover.syncs(objects, subject.object as never), (sync) => this.#actionOf(mover.position, sync))
      )
    }
    if (node.result !== undefined) {
      for (const action of node.result) this.#add(state, action, columns, state.progress, walk.steps)
      return
    }
    const index = node.table!
    const table = state.tables[index]!
    const chosen = columns[index]
    const oldest = chosen ?? this.#oldestColumn(mover, table)
    for (let column = chosen ?? table.authors.length; column >= oldest; column--) {
      columns[index] = column
      const { id } = this.tables[index]!.snapshot(table, column)
      this.#visit(walk, node.children!.get(id) ?? memo(node.children!, id, () => ({})))
    }
    columns[index] = chosen
  }

  #add(state: State, action: Action, columns: Step["columns"], progress: number, steps: Array<Step>): void {
    const tables = [...state.tables]
    let isChange = false
    let judgements: ReadonlyArray<Judgement> = none
    for (let index = 0; index < tableCount; index++) {
      const table = tables[index]!
      if (action.requests[index]!.length === 0 && (columns[index] === undefined || table.authors.length === 0)) continue
      const outcome = this.#outcome(index, table, action, columns[index])
      if (outcome === null) return
      tables[index] = outcome.table
      isChange ||= outcome.isChange
      if (outcome.judgements.length > 0) judgements = [...judgements, ...outcome.judgements]
    }
    if (isChange) steps.push({ action, to: { tables, progress }, columns: [...columns], judgements })
  }

  #outcome(index: number, table: Table, action: Action, column: number | undefined): Judged | null {
    const requests = action.requests[index]!
    const mover = action.mover === undefined ? undefined : this.#movers[action.mover]!
    // Without a request, only the cursor of the mover's process moves.
    const sender = requests.length > 0 ? processes.length + 1 + action.id : (mover?.cursor ?? processes.length)
    const key = sender * (this.#columns_max + 1) + (column ?? this.#columns_max)
    const known = table.outcomes.get(key)
    if (known !== undefined) return known as Judged | null
    const judgements: Array<Judgement> = []
    const sending = { requests, column, process: mover?.process, author: mover?.author }
    const outcome = this.tables[index]!.send(table, sending, ({ after, before }) => {
      for (const { applies, id, problem } of this.#updates) {
        if (before && after && applies(before)) judgements.push({ property: id, problem: problem(after) })
      }
    })
    const judged = outcome && { ...outcome, judgements: judgements.length > 0 ? judgements : none }
    table.outcomes.set(key, judged)
    return judged
  }

  #addChanges(state: State, isQuiescent: boolean, steps: Array<Step>): void {
    const changes = this.evaluate(this.#changes, state, isQuiescent, (moment) =>
      this.scope.sequences.flatMap((all, sequence) =>
        (all[moment.done[sequence]!]?.(moment) ?? none).map((change) => ({
          action: this.#actionOf(undefined, change, { change }),
          sequence
        }))
      )
    )
    for (const { action, sequence } of changes)
      this.#add(state, action, none, state.progress + this.#base ** sequence, steps)
  }

  /** A process whose caches are up to date loses nothing in a crash. */
  #addCrashes(state: State, steps: Array<Step>): void {
    const { crashes = 0, hasStaleRelist = false, sequences } = this.scope
    if (this.#digit(state, sequences.length) >= crashes) return
    const progress = state.progress + this.#base ** sequences.length
    for (const crashed of processes) {
      const action = (this.#crashes[crashed] ??= this.#actionOf(undefined, { requests: none }, { crashed }))
      const tables = state.tables.map((table, index) => {
        const restart = (): Outcome => ({
          table: this.tables[index]!.restarted(table, crashed, hasStaleRelist),
          isChange: true
        })
        return memo(table.outcomes, -1 - action.id, restart)!.table
      })
      if (tables.every((table, index) => table === state.tables[index])) continue
      steps.push({ action, to: { tables, progress }, columns: none, judgements: none })
    }
  }
}
