/**
 * A scope of the rules as a transition system: its initial state, the actions in a state, and the next state.
 * Memoization and the reductions are passed in. None of them changes a verdict.
 */
import type { Mover, Observed, Process, Sync } from "#model/composition/mover.ts"
import type { Request, Result, Stored } from "#model/composition/requests.ts"
import type { Change, Moment, RuleScope } from "#model/composition/scope.ts"
import { checkRequestFields } from "#model/composition/design/request-fields.ts"
import { withVersion } from "#model/composition/resource-versions.ts"
import { valueText, wrongResult } from "#model/composition/design/user-results.ts"
import { keyOf } from "#model/kinds.ts"
import {
  type UsedNames,
  usedAfter,
  withGeneratedNames,
  withNewUids
} from "#harness/model-check/explore/composition/generated-names.ts"
import type { Memoization } from "#harness/model-check/explore/composition/memoization.ts"
import * as memory from "#harness/model-check/explore/composition/memories.ts"
import { keyOfNumbers, type Pool } from "#harness/model-check/explore/composition/pool.ts"
import { type Read, resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import type { Rows } from "#harness/model-check/explore/composition/rows.ts"
import type { Symmetry } from "#harness/model-check/explore/composition/symmetry.ts"
import {
  type Behind,
  type Commit,
  type Store,
  Tables,
  versionsIn
} from "#harness/model-check/explore/composition/tables.ts"
import { forEachView, isStale } from "#harness/model-check/explore/composition/views.ts"
import { isWait, type UserCode, WakeUpRules } from "#harness/model-check/explore/composition/wake-ups.ts"
import { lateGenerations } from "#model/composition/whole-cluster/api-server.ts"

/**
 * Keeps the number of states finite although a spec changes for ever. After an object's first few generations, the
 * search counts on from the large number L = `lateGenerations`, so it can find these values in any object or memory.
 * It renumbers them without gaps: a state that mentions only L + 3 and L + 5 becomes one with L and L + 1. That keeps
 * their order, which is all that a controller compares.
 */
const anyLate = new RegExp(`(?<!\\d)${`${lateGenerations}`.slice(0, -3)}\\d{3}(?!\\d)`, "g")

/** Returns the function that renumbers each of the values, or undefined if their numbers are consecutive. */
const renumbering = (values: ReadonlyArray<object>): (<Value extends object>(value: Value) => Value) | undefined => {
  const mentioned = [...new Set(JSON.stringify(values).match(anyLate))].toSorted()
  if (mentioned.every((text, rank) => Number(text) === lateGenerations + rank)) return undefined
  const renumbered = (text: string): string => `${lateGenerations + mentioned.indexOf(text)}`
  return (value) => JSON.parse(JSON.stringify(value).replace(anyLate, renumbered))
}

export interface State {
  /** The stored objects, and the earlier versions that a cache may still show. */
  readonly store: Store
  readonly memories: memory.Memories
  /** It stays empty without a user's controller. */
  readonly used: UsedNames
  /** For each sequence of changes, how many have been made. */
  readonly done: ReadonlyArray<number>
  readonly crashes: number
}

/** A mover acts on one subject, in one of the views that its caches may give it. */
export interface SyncAction {
  readonly type: "sync"
  readonly mover: Mover
  readonly subject: Stored
  readonly behind: Behind
  readonly sync: Sync
}

export type Action =
  | SyncAction
  | { readonly type: "change"; readonly sequence: number; readonly change: Change }
  | { readonly type: "crash"; readonly process: Process }
  /** Every cache of the table reaches its last commit. */
  | { readonly type: "catch-up"; readonly table: string }

export interface Step {
  readonly action: Action
  readonly to: State
  readonly commits: ReadonlyArray<Commit>
  /** True if the API server refused the request, and only the mover's memory changed. */
  readonly isRefused?: boolean
  /** For a sync: the mover's memory and description after the response. */
  readonly outcome?: Pick<Sync, "memory" | "says"> | undefined
}

/** The cluster around a user's design. See ../whole-cluster.ts. */
export interface Surroundings extends UserCode {
  /** The resources with an object so far. It is a new array whenever it grows. */
  readonly resources: ReadonlyArray<string>
  readonly hasLateGenerations: boolean
  apply(before: Stored | undefined, request: Request): Result
  /** Receives the stored objects of every state. */
  survey(objects: Observed): void
  /** Ends a search that lacks something. */
  throwIfOutdated(): void
  isOfUser(mover: Mover): boolean
  /** Receives the requests of a user's mover. */
  noteRequests(mover: Mover, requests: ReadonlyArray<Request>): void
}

export interface ModelOptions {
  readonly surroundings?: Surroundings | undefined
  readonly rows: Rows
  readonly memoization: Memoization
  readonly symmetry: Symmetry | undefined
  /** See anonymity.ts. */
  readonly isAnonymous: boolean
  /**
   * A sync may always read the last commit, so a catch-up leads to no other objects, and matters only to fairness.
   * Unless this is true, it is an action only where every sync needs a stale cache.
   */
  readonly hasAllCatchUps: boolean
}

export type OfState<Result> = (state: State, isQuiescent: boolean) => Result

interface Sent {
  readonly store: Store
  readonly commits: ReadonlyArray<Commit>
}

const noRequests: ReadonlyArray<Request> = []

/** The changes that may come next in a sequence. Throws a TypeError if the user's function returns something else. */
export const changesOf = ({ sequences }: RuleScope, sequence: number, moment: Moment): ReadonlyArray<Change> => {
  const position = moment.done[sequence]!
  const item = sequences[sequence]![position]
  const changes: ReadonlyArray<Change> = item === undefined ? [] : item(moment)
  const source = `sequences[${sequence}][${position}]`
  if (!Array.isArray(changes)) throw wrongResult(source, changes, "an array of changes")
  for (const change of changes) {
    if (!Array.isArray(change?.requests)) {
      throw new TypeError(`${source} returned ${valueText(change)} as a change; expected { says, requests: […] }`)
    }
    for (const { verb, ...fields } of change.requests) checkRequestFields(verb, fields, `${source} requests`)
  }
  return changes
}

export class RuleModel {
  readonly scope: RuleScope
  readonly options: ModelOptions
  readonly tables: Tables
  readonly initial: State
  /** The movers with a step whose request the API server has refused. */
  readonly refused = new Set<Mover>()
  readonly #pool: Pool
  readonly #usersMovers: ReadonlySet<Mover>
  readonly #survey: (read: Read, resources: ReadonlyArray<string>) => void
  readonly #decide: (read: Read, mover: Mover, remembered: object | undefined, subject: Stored) => ReadonlyArray<Sync>
  readonly #changesIn: OfState<ReadonlyArray<Action>>
  readonly #hasDesign: boolean
  readonly #wakeUps: WakeUpRules
  readonly #aged: (commit: Commit, memories: memory.Memories) => memory.Memories
  readonly #byTable: (requests: ReadonlyArray<Request>) => ReadonlyMap<string, ReadonlyArray<Request>>

  constructor(scope: RuleScope, options: ModelOptions) {
    const { memoization, rows, surroundings } = options
    const { pool } = rows
    this.scope = scope
    this.options = options
    this.tables = new Tables(scope, options)
    this.#pool = pool
    this.#hasDesign = scope.movers.some(({ chartSteps }) => chartSteps !== undefined)
    this.#wakeUps = new WakeUpRules(scope.movers, this.tables, pool, options)
    const age_max = 1 + Math.max(0, ...Object.values(scope.lag ?? {}).map((commits) => commits ?? 0))
    this.#aged = memoization.byArguments((commit: Commit, memories: memory.Memories) =>
      pool.shared(memory.afterCommit(memories, commit, age_max))
    )
    const creations = scope.objects.map((target): Request => ({ verb: "create", target }))
    const named = options.isAnonymous ? creations : withGeneratedNames(pool, { store: [], memories: {} }, creations)
    this.initial = {
      store: this.tables.storeOf(named.map(({ target }) => target)),
      memories: pool.shared({}),
      used: usedAfter(pool, pool.shared({}), this.#hasDesign ? creations : noRequests),
      done: pool.shared(scope.sequences.map(() => 0)),
      crashes: 0
    }
    this.#usersMovers = new Set(scope.movers.filter((mover) => surroundings?.isOfUser(mover)))
    this.#survey = memoization.byReads((objects, _: ReadonlyArray<string>) => surroundings!.survey(objects))
    this.#decide = memoization.byReads((objects, mover: Mover, remembered: object | undefined, subject: Stored) =>
      this.#syncsOf(objects, mover, remembered, subject).map((sync) => pool.shared(sync))
    )
    this.#changesIn = this.ofState((moment) =>
      scope.sequences.flatMap((_, sequence) => {
        const changes = changesOf(scope, sequence, moment)
        return changes.map((change): Action => ({ type: "change", sequence, change: pool.shared(change) }))
      })
    )
    this.#byTable = memoization.byArguments((requests: ReadonlyArray<Request>) =>
      Map.groupBy(requests, ({ target }) => this.tables.tableOf(resourceOf(target)))
    )
  }

  /** The actions that have a next state. The syncs come first, because a change may wait until there is none. */
  stepsFrom(state: State): ReadonlyArray<Step> {
    const syncs = this.#stepsOf(state, this.#syncsIn(state))
    const others = [
      ...this.#changesIn(state, syncs.length === 0),
      ...this.#crashesIn(state),
      ...this.#catchUpsIn(state, syncs)
    ]
    return syncs.concat(this.#stepsOf(state, others))
  }

  isQuiescent(state: State): boolean {
    return this.#syncsIn(state).every((action) => this.next(state, action) === undefined)
  }

  /** Undefined if the action is refused, or changes nothing. */
  next(state: State, action: Action): Step | undefined {
    switch (action.type) {
      case "sync":
        return this.#afterSync(state, action)
      case "change": {
        const sent = this.#send(state, action.change.requests)
        if (sent === undefined || sent.commits.length === 0) return undefined
        const done = this.#pool.shared(state.done.with(action.sequence, state.done[action.sequence]! + 1))
        return {
          action,
          to: this.#afterWrites({ ...state, done }, action.change.requests, sent),
          commits: sent.commits
        }
      }
      case "crash": {
        const store = this.tables.restarted(state.store, action.process)
        const memories = this.#pool.shared(memory.withoutProcess(state.memories, action.process))
        if (store === state.store && memories === state.memories) return undefined
        return { action, to: this.#withStore({ ...state, memories, crashes: state.crashes + 1 }, store), commits: [] }
      }
      case "catch-up":
        return { action, to: this.#withStore(state, this.tables.caughtUp(state.store, action.table)), commits: [] }
    }
  }

  /** Two states have the same fingerprint only if they are equal. */
  fingerprint({ crashes, done, memories, store, used }: State): string {
    const numbers = [crashes, this.#pool.idOf(done), this.#pool.idOf(memories)]
    if (this.#hasDesign) numbers.push(this.#pool.idOf(used))
    for (const table of store) numbers.push(table.id)
    return keyOfNumbers(numbers)
  }

  /** Turns a function of a moment, such as a property, into one of a state. */
  ofState<Result>(compute: (moment: Moment) => Result): OfState<Result> {
    const { memoization, surroundings } = this.options
    const ofReads = memoization.byReads((objects: Observed, done: State["done"], isQuiescent: boolean) => {
      const moment = { objects, done, isQuiescent }
      return surroundings === undefined ? compute(moment) : surroundings.asUser(() => compute(moment))
    })
    return ({ done, store }, isQuiescent) => {
      const read = this.#readOf(store)
      return ofReads(surroundings?.watchedRead(read) ?? read, done, isQuiescent)
    }
  }

  #readOf(store: Store): Read {
    return (resource) => this.tables.read(store, resource).listing
  }

  #syncsOf(objects: Observed, mover: Mover, remembered: object | undefined, subject: Stored): ReadonlyArray<Sync> {
    // A delay ends early unless the scope assumes that the caches catch up during it.
    const excluded = this.scope.delaysOutlastLag === true ? "early" : "catch-up"
    const syncsFor = (seen: Stored): ReadonlyArray<Sync> =>
      [...mover.syncs(objects, seen as never, remembered)].filter(({ delays }) => delays?.stage !== excluded)
    if (!this.#usersMovers.has(mover)) return syncsFor(subject)
    const surroundings = this.options.surroundings!
    const syncs = surroundings.asUser(() => syncsFor(surroundings.watchedObject(subject)))
    for (const { requests } of syncs) surroundings.noteRequests(mover, requests)
    return syncs
  }

  #stepsOf(state: State, actions: ReadonlyArray<Action>): ReadonlyArray<Step> {
    return actions.map((action) => this.next(state, action)).filter((step) => step !== undefined)
  }

  #syncsIn(state: State): ReadonlyArray<Action> {
    const { memories, store } = state
    const { surroundings } = this.options
    if (surroundings !== undefined) {
      this.#survey(this.#readOf(store), surroundings.resources)
      surroundings.throwIfOutdated()
    }
    const actions: Array<SyncAction> = []
    for (const mover of this.scope.movers) {
      const isOfUser = this.#usersMovers.has(mover)
      forEachView(this.tables, store, mover, (subject, view) => {
        if (memory.isWaiting(memories, mover, subject)) return
        const read = isOfUser ? surroundings!.watchedRead(view.read) : view.read
        const remembered = memory.recalled(memories, mover, subject)
        const first = actions.length
        for (const sync of this.#decide(read, mover, remembered, subject)) {
          actions.push({ type: "sync", mover, subject, behind: view.behind, sync })
        }
        if (mover.wakeUps === undefined || actions.slice(first).some((action) => this.#isWork(state, action))) return
        const sync = this.#wakeUps.waitIn(store, view, mover, subject, remembered!)
        if (sync !== undefined) actions.push({ type: "sync", mover, subject, behind: view.behind, sync })
      })
    }
    return actions
  }

  /** A refusal that the chart does not handle is work too, because an error requeues the subject. */
  #isWork(state: State, action: SyncAction): boolean {
    const isRetried = action.sync.ifRefused === undefined && this.#sendSync(state, action) === undefined
    return isRetried || this.#afterSync(state, action) !== undefined
  }

  #sendSync(state: State, action: SyncAction): Sent | undefined {
    return action.sync.isRefused === true ? undefined : this.#send(state, action.sync.requests, action)
  }

  #crashesIn({ crashes }: State): ReadonlyArray<Action> {
    if (crashes >= (this.scope.crashes ?? 0)) return []
    return this.tables.processes.map((process) => ({ type: "crash", process }))
  }

  #catchUpsIn({ store }: State, syncs: ReadonlyArray<Step>): ReadonlyArray<Action> {
    const areAllStale = syncs.length > 0 && syncs.every(({ action }) => isStale((action as SyncAction).behind))
    if (!areAllStale && !this.options.hasAllCatchUps) return []
    return store.filter(({ authors }) => authors.length > 0).map(({ name }) => ({ type: "catch-up", table: name }))
  }

  #afterSync(state: State, action: SyncAction): Step | undefined {
    const { mover, subject, sync } = action
    const sent = this.#sendSync(state, action)
    if (isWait(sync)) {
      const memories = memory.waiting(this.#pool, state.memories, mover, subject)
      return { action, to: this.#withStore({ ...state, memories }, sent!.store), commits: [], outcome: sync }
    }
    const isRefused = sent === undefined
    if (isRefused) this.refused.add(mover)
    const outcome = isRefused ? sync.ifRefused : (sync.ifAccepted?.(this.#responseTo(sync, sent)) ?? sync)
    const remembered = outcome?.memory
    const memories =
      remembered === undefined ? state.memories : memory.stored(this.#pool, state.memories, mover, subject, remembered)
    const commits = sent?.commits ?? []
    if (commits.length === 0 && memories === state.memories) return undefined
    const requests = isRefused ? noRequests : sync.requests
    const to = this.#afterWrites({ ...state, memories }, requests, sent ?? this.#send(state, requests, action)!)
    const isCatchUp = sync.delays?.stage === "catch-up"
    return { action, to: isCatchUp ? this.#caughtUp(to) : to, commits, isRefused, outcome }
  }

  /** The object in the response to a chart's write. The memory that keeps its version has yet to count that write. */
  #responseTo({ requests }: Sync, { commits, store }: Sent): Stored | undefined {
    const written = commits.at(-1)
    if (written !== undefined) return written.after && withVersion(written.after, written.before === undefined ? 0 : -1)
    const { target } = requests.at(-1)!
    const stored = this.#readOf(store)(resourceOf(target)).objects.find((object) => keyOf(object) === keyOf(target))
    return stored && withVersion(stored, 0)
  }

  #caughtUp(state: State): State {
    return this.#withStore(
      state,
      state.store.reduce((store, { name }) => this.tables.caughtUp(store, name), state.store)
    )
  }

  #renumbered(state: State): State {
    // The labels of anonymous objects in a path rest on versions that never change.
    if (this.options.surroundings?.hasLateGenerations !== true || this.options.isAnonymous) return state
    const renumber = renumbering([state.memories, ...versionsIn(this.#pool, state.store)])
    if (renumber === undefined) return state
    return {
      ...state,
      store: this.tables.mapped(state.store, renumber),
      memories: this.#pool.shared(renumber(state.memories))
    }
  }

  #afterWrites(state: State, requests: ReadonlyArray<Request>, { commits, store }: Sent): State {
    if (!this.#hasDesign) return this.#withStore(state, store)
    const aged = commits.reduce((all, commit) => this.#aged(commit, all), state.memories)
    const memories = this.#wakeUps.afterCommits(aged, state.store, commits)
    return this.#withStore({ ...state, memories, used: usedAfter(this.#pool, state.used, requests) }, store)
  }

  /** Undefined if the API server refuses one of the requests. */
  #send(state: State, given: ReadonlyArray<Request>, sender?: SyncAction): Sent | undefined {
    const renewed = this.#hasDesign ? withNewUids(this.#pool, state, given) : given
    const requests = this.options.isAnonymous ? renewed : withGeneratedNames(this.#pool, state, renewed)
    return this.tables.send(state.store, this.#byTable(requests), sender?.mover, sender?.behind)
  }

  #withStore({ crashes, done, memories, used }: State, store: Store): State {
    const kept = memory.ofExistingSubjects(this.#pool, memories, store)
    return this.#renumbered({ store, memories: kept, used, done, crashes })
  }
}
