/**
 * The store of a state. Its objects are split into tables, whose caches lag independently. A table has a row for each
 * object, a column for the stored versions, and one for each earlier commit that a cache may still show. Equal tables
 * are one object.
 */
import type { Mover, Process } from "#model/composition/mover.ts"
import { apply, type Request, type Result, type Stored } from "#model/composition/requests.ts"
import { isSymmetric, type RuleScope } from "#model/composition/scope.ts"
import { keyOf } from "#model/kinds.ts"
import { isAnonymous, refuseKeptNames, withStoredNames } from "#harness/model-check/explore/composition/anonymity.ts"
import { Listings, type Reading, writesAfter } from "#harness/model-check/explore/composition/listings.ts"
import type { Memoization } from "#harness/model-check/explore/composition/memoization.ts"
import { absent, keyOfNumbers, memo, type Pool } from "#harness/model-check/explore/composition/pool.ts"
import { placementTable, resourceOf, symmetricTableOf } from "#harness/model-check/explore/composition/reads.ts"
import type { Row, Rows } from "#harness/model-check/explore/composition/rows.ts"
import type { Symmetry } from "#harness/model-check/explore/composition/symmetry.ts"

interface History {
  readonly name: string
  readonly rows: ReadonlyArray<Row>
  /** For each column after the first: the mover that remembers the commit, until its process has observed it. */
  readonly authors: ReadonlyArray<Mover | undefined>
  /** For each process, the column that its cache has reached. */
  readonly cursors: ReadonlyArray<number>
}

export interface Table extends History {
  readonly id: number
}

/** The tables that have a row, in the order of their names. */
export type Store = ReadonlyArray<Table>

/** For each lagging table that a mover has read, how many of the last commits it has not observed. */
export type Behind = ReadonlyArray<{ readonly table: string; readonly commits: number }>

/** An absent version stands for the object's absence. */
export interface Commit {
  readonly before: Stored | undefined
  readonly after: Stored | undefined
}

interface TablesOptions {
  readonly memoization: Memoization
  readonly rows: Rows
  readonly symmetry: Symmetry | undefined
  /** Its API server replaces the plain one. */
  readonly surroundings?: { apply(before: Stored | undefined, request: Request): Result } | undefined
}

type Requests = ReadonlyArray<Request>
type Sent = { readonly table: Table; readonly commits: ReadonlyArray<Commit> } | undefined

const none: ReadonlyArray<never> = []
const noTable: Table = { id: -1, name: "", rows: none, authors: none, cursors: none }

const tableIn = (store: Store, name: string): Table | undefined => store.find((table) => table.name === name)

const withTable = (store: Store, table: Table): Store => {
  const index = store.findIndex(({ name }) => name === table.name)
  if (table.rows.length === 0) return index < 0 ? store : store.toSpliced(index, 1)
  if (index < 0) return [...store, table].sort((a, b) => (a.name < b.name ? -1 : 1))
  return store[index] === table ? store : store.with(index, table)
}

/** True if the row has been written since the column that a mover without resourceVersions has read. */
const isOutdated = ({ authors, rows }: Table, position: number | undefined, behind = 0): boolean =>
  behind > 0 && position !== undefined && writesAfter(rows[position]!, authors.length - behind) > 0

/** Every version that is stored, or that a cache may show. */
export const versionsIn = (pool: Pool, store: Store): ReadonlyArray<Stored> => {
  const versions = new Set<number>()
  for (const { rows } of store) {
    for (const { cells } of rows) cells.forEach((cell) => versions.add(cell))
  }
  versions.delete(absent)
  return Array.from(versions, (version) => pool.objectOf(version)!)
}

export class Tables {
  readonly processes: ReadonlyArray<Process>
  /** The name of the table that has a resource. */
  readonly tableOf: (resource: string) => string
  readonly #scope: RuleScope
  readonly #rows: Rows
  readonly #lags: ReadonlyArray<number>
  readonly #symmetry: Symmetry | undefined
  readonly #tables = new Map<string, Table>()
  readonly #read: (behind: number, resource: string, table: Table) => Reading
  readonly #readVersioned: (behind: number, resource: string, table: Table) => Reading
  readonly #send: (mover: Mover | undefined, behind: number | undefined, requests: Requests, table: Table) => Sent
  readonly #restart: (process: Process, table: Table) => Table
  /** Undefined for a refusal. */
  readonly #apply: (request: Request, before: Stored | undefined) => Commit | undefined

  constructor(scope: RuleScope, { memoization, rows, surroundings, symmetry }: TablesOptions) {
    const listings = new Listings(rows.pool, memoization)
    this.processes = [...new Set(scope.movers.flatMap(({ process }) => process ?? []))]
    this.tableOf = isSymmetric(scope) ? symmetricTableOf : (resource) => resource
    this.#scope = scope
    this.#rows = rows
    this.#lags = this.processes.map((process) => scope.lag?.[process] ?? 0)
    this.#symmetry = symmetry
    this.#read = memoization.byArguments((behind: number, resource: string, table: Table) =>
      listings.read(table, table.authors.length - behind, resource)
    )
    this.#readVersioned = memoization.byArguments((behind: number, resource: string, table: Table) =>
      listings.readVersioned(table, table.authors.length - behind, resource)
    )
    this.#send = memoization.byArguments(this.#afterRequests.bind(this))
    this.#restart = memoization.byArguments(this.#afterRestart.bind(this))
    const mayKeepNames = !isSymmetric(scope)
    this.#apply = memoization.byArguments((request: Request, before: Stored | undefined) => {
      const result = (surroundings ?? { apply }).apply(before, withStoredNames(request))
      if (result.isRefused) return undefined
      if (mayKeepNames && result.object !== undefined) refuseKeptNames(result.object, listings.viewedNames)
      return { before, after: result.object && rows.pool.shared(result.object) }
    })
  }

  storeOf(objects: ReadonlyArray<Stored>): Store {
    const byTable = Map.groupBy(objects, (object) => this.tableOf(resourceOf(object)))
    return Array.from(byTable, ([name, own]) => this.#withoutHistory(name, own)).reduce(withTable, [])
  }

  /** Forgets what no cache can show any more. */
  of(history: History): Table {
    const { name } = history
    const last = history.authors.length
    const reached = history.cursors.map((cursor, index) => Math.max(cursor, last - this.#lags[index]!))
    const first = Math.min(last, ...reached)
    const kept = history.rows.map((row) => this.#rows.trimmed(row, first)).filter(({ kind }) => kind !== undefined)
    const rows = name === placementTable && this.#symmetry ? this.#symmetry.canonical(kept) : kept
    rows.sort((a, b) => a.id - b.id)
    const cursors = reached.map((cursor) => cursor - first)
    const authors = history.authors
      .slice(first)
      .map((author, index) => (author && index >= cursors[this.#cursorOf(author)]! ? author : undefined))
    const numbers = [authors.length, ...cursors]
    for (const author of authors) numbers.push(author === undefined ? 0 : 1 + this.#scope.movers.indexOf(author))
    for (const { id } of rows) numbers.push(id)
    const key = rows.length === 0 ? name : keyOfNumbers(numbers)
    return memo(this.#tables, key, () => ({ id: this.#tables.size, name, rows, authors, cursors }))
  }

  /** The objects of the resource without the last `behind` commits of their table. */
  read(store: Store, resource: string, behind = 0, reader?: Mover): Reading {
    const table = tableIn(store, this.tableOf(resource)) ?? noTable
    if (reader?.chartSteps === undefined) return this.#read(behind, resource, table)
    return this.#readVersioned(behind, resource, table)
  }

  /** How many of the table's commits the mover's cache may lack. */
  lagOf(store: Store, name: string, mover: Mover): number {
    const table = mover.process === undefined ? undefined : tableIn(store, name)
    return table === undefined ? 0 : table.authors.length - table.cursors[this.#cursorOf(mover)]!
  }

  /** `requests` are by table. Undefined if the API server refuses one of them. */
  send(
    before: Store,
    requests: ReadonlyMap<string, Requests>,
    mover: Mover | undefined,
    behind: Behind = none
  ): { readonly store: Store; readonly commits: ReadonlyArray<Commit> } | undefined {
    let store = before
    let commits: ReadonlyArray<Commit> = none
    for (const [name, own] of requests) {
      const lacking = behind.find(({ table }) => table === name)?.commits
      const sent = this.#send(mover, lacking, own, tableIn(store, name) ?? this.#withoutHistory(name, none))
      if (sent === undefined) return undefined
      store = withTable(store, sent.table)
      commits = commits.length === 0 ? sent.commits : [...commits, ...sent.commits]
    }
    // A cache never goes back, so a read also changes its table.
    for (const { commits: lacking, table } of behind) {
      if (!requests.has(table))
        store = withTable(store, this.#send(mover, lacking, none, tableIn(store, table)!)!.table)
    }
    return { store, commits }
  }

  /** The store after a process has started again. It is the same object if the process has lost nothing. */
  restarted(store: Store, process: Process): Store {
    return store.map((table) => this.#restart(process, table)).reduce(withTable, store)
  }

  caughtUp(store: Store, name: string): Store {
    const table = tableIn(store, name)!
    return withTable(store, this.of({ ...table, cursors: table.cursors.map(() => table.authors.length) }))
  }

  /** The store with each version replaced by the result of `change`. */
  mapped(store: Store, change: (version: Stored) => Stored): Store {
    const { pool } = this.#rows
    const changed = ({ cells }: Row): Row =>
      this.#rows.of(cells.map((cell) => (cell === absent ? absent : pool.idOf(change(pool.objectOf(cell)!)))))
    return store.map((table) => this.of({ ...table, rows: table.rows.map(changed) }))
  }

  #cursorOf({ process }: Mover): number {
    return this.processes.indexOf(process!)
  }

  #withoutHistory(name: string, objects: ReadonlyArray<Stored>): Table {
    const rows = objects.map((object) => this.#rows.of([this.#rows.pool.idOf(object)]))
    return this.of({ name, rows, authors: [], cursors: this.processes.map(() => 0) })
  }

  #afterRestart(process: Process, table: Table): Table {
    const isRelisted = (index: number): boolean => this.processes[index] === process && !this.#scope.hasStaleRelist
    return this.of({
      ...table,
      authors: table.authors.map((author) => (author?.process === process ? undefined : author)),
      cursors: table.cursors.map((cursor, index) => (isRelisted(index) ? table.authors.length : cursor))
    })
  }

  #afterRequests(mover: Mover | undefined, behind: number | undefined, requests: Requests, table: Table): Sent {
    const { pool } = this.#rows
    const authors = [...table.authors]
    const commits: Array<Commit> = []
    let { cursors, rows } = table
    if (behind !== undefined) cursors = cursors.with(this.#cursorOf(mover!), authors.length - behind)
    for (const request of requests) {
      const position = this.#positionOf(table, behind ?? 0, request)
      if (request.verb === "update" && mover?.chartSteps === undefined && isOutdated(table, position, behind)) {
        return undefined
      }
      const commit = this.#apply(request, position === undefined ? undefined : pool.objectOf(rows[position]!.latest))
      if (commit === undefined) return undefined
      if (commit.after === commit.before) continue
      const after = pool.idOf(commit.after)
      const next = rows.map((row, index) => this.#rows.extended(row, index === position ? after : row.latest))
      if (position === undefined) next.push(this.#rows.of([...authors.map(() => absent), absent, after]))
      rows = next
      authors.push(mover?.remembers === true ? mover : undefined)
      commits.push(commit)
    }
    return { table: this.of({ name: table.name, rows, authors, cursors }), commits: commits.slice() }
  }

  /** The row that the request is about. An anonymous object is found by the name that its sender has seen. */
  #positionOf(table: Table, behind: number, { target, verb }: Request): number | undefined {
    if (isAnonymous(target) && verb === "create") return undefined
    const { listing, rows } = this.#read(isAnonymous(target) ? behind : 0, resourceOf(target), table)
    const index = listing.objects.findIndex(
      (object) => object.metadata.name === target.metadata.name && keyOf(object) === keyOf(target)
    )
    if (index < 0) return undefined
    // Equal rows are adjacent in both lists.
    const row = rows[index]!
    return table.rows.indexOf(row) + index - rows.indexOf(row)
  }
}
