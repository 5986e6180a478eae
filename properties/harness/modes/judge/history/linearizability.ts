/**
 * Checks a history. Linearizability is compositional, so each key is checked as an object of its own. Keys that a
 * transaction joins form one object, for which the same search checks strict serializability.
 */
import { search, type Operation, type Verdict } from "#properties/kubernetes/cluster/linearizability/any-model.ts"
import { Transactions } from "#properties/kubernetes/cluster/linearizability/transactions.ts"
import { type Sliced, unlessAborted } from "#harness/processes/slices.ts"
import { describeOperation, withoutCompletion, type History, type HistoryOperation }
  from "#harness/modes/judge/jepsen/operations.ts"

/** The most configurations to search for one object: a few seconds, and less than 1 GB. */
export const budget = 2_000_000

export interface Broken {
  readonly keys: ReadonlyArray<string>
  /** The first completion that no valid order includes. */
  readonly answer: string
  /** Where that operation was invoked. */
  readonly begun: string
  /** The value that it read, if no operation invoked by then writes that value. */
  readonly unwritten: string | undefined
  /** The states that the object can have had since the previous completions. */
  readonly held: ReadonlyArray<string>
  /** The operations that completed last before it, in order. */
  readonly before: ReadonlyArray<string>
  readonly underWay: ReadonlyArray<string>
  readonly unknown: ReadonlyArray<string>
  /** False if the search of a shorter prefix ran out of budget. */
  readonly isShortest: boolean
}
export interface JudgedObjects {
  /** An object is one key, or all the keys that transactions join. */
  readonly objects: number
  readonly broken: ReadonlyArray<Broken>
  /** The keys of each object whose search ran out of budget or was stopped. */
  readonly undecided: ReadonlyArray<ReadonlyArray<string>>
}

/** Groups the operations by object, with a union-find over their keys. */
const objectsOf = (operations: ReadonlyArray<HistoryOperation>): ReadonlyArray<ReadonlyArray<HistoryOperation>> => {
  const parents = new Map<string, string>()
  const rootOf = (key: string): string => {
    let at = key
    while ((parents.get(at) ?? at) !== at) at = parents.get(at)!
    parents.set(key, at)
    return at
  }
  for (const { steps } of operations) for (const { key } of steps) parents.set(rootOf(key), rootOf(steps[0]!.key))
  return [...Map.groupBy(operations, ({ steps }) => rootOf(steps[0]!.key)).values()]
}

interface SearchResult { readonly model: Transactions; readonly verdict: Verdict<Operation & { op: HistoryOperation }> }

function* searchOf(
  operations: ReadonlyArray<HistoryOperation>, initial: string | undefined, searchBudget: number
): Sliced<SearchResult> {
  const model = new Transactions(operations.map(({ steps }) => steps), initial)
  const searchOperations = operations.map((op) => ({ op, what: model.whatOf(op.steps), invoked: op.invoked,
    answered: op.answered }))
  return { model, verdict: yield* search(model, searchOperations, searchBudget) }
}

/** The prefix of the history that ends with the completion at `last`. */
const prefixUntil = (operations: ReadonlyArray<HistoryOperation>, last: number): ReadonlyArray<HistoryOperation> =>
  operations.flatMap((op) => op.invoked > last ? []
    : op.answered === undefined || op.answered <= last ? [op] : withoutCompletion(op) ?? [])

interface Breach { readonly last: number; readonly isShortest: boolean; readonly unwritten?: string }

/** Bisects for the shortest invalid prefix. It may end after `first`, since the full search knows later results. */
function* shortestInvalidPrefix(
  operations: ReadonlyArray<HistoryOperation>, first: number, initial: string | undefined, searchBudget: number
): Sliced<Breach> {
  const completions = operations.map(({ answered }) => answered).filter((at) => at !== undefined && at >= first)
    .sort((a, b) => a! - b!) as ReadonlyArray<number>
  let [from, to, isShortest] = [0, completions.length - 1, true]
  while (from < to) {
    const middle = (from + to) >> 1
    const { verdict: { type } } = yield* searchOf(prefixUntil(operations, completions[middle]!), initial, searchBudget)
    if (type === "outOfBudget") isShortest = false
    if (type === "violation") to = middle
    else from = middle + 1
  }
  return { last: completions[to]!, isShortest }
}

/** The first read of a value that no operation invoked by then writes. Finding it needs no search. */
const unwrittenIn = (operations: ReadonlyArray<HistoryOperation>, initial: string | undefined) => {
  const firstWriteAt = new Map<string, number>()
  for (const { invoked, steps } of operations) {
    for (const step of steps) {
      const value = step.type === "write" ? step.value : step.type === "cas" ? step.to : undefined
      const name = `${step.key} ${value}`
      if (value !== undefined) firstWriteAt.set(name, Math.min(invoked, firstWriteAt.get(name) ?? Infinity))
    }
  }
  const found = operations.flatMap(({ answered, steps }) => answered === undefined ? [] : steps.flatMap((step) => {
    if (step.type !== "read" || step.holds === undefined || step.holds === initial) return []
    const isWritten = (firstWriteAt.get(`${step.key} ${step.holds}`) ?? Infinity) < answered
    return isWritten ? [] : [{ last: answered, value: step.holds }]
  }))
  return found.sort((a, b) => a.last - b.last)[0]
}

/** The first violation in the object's history, if it has one. */
function* findViolation(
  object: ReadonlyArray<HistoryOperation>, initial: string | undefined, searchBudget: number
): Sliced<Breach | "undecided" | "valid"> {
  const unwritten = unwrittenIn(object, initial)
  const prefix = unwritten === undefined ? object : prefixUntil(object, unwritten.last - 1)
  const { verdict } = yield* searchOf(prefix, initial, searchBudget)
  if (verdict.type === "violation") return yield* shortestInvalidPrefix(prefix, verdict.answer.answered!, initial,
    searchBudget)
  if (unwritten !== undefined) {
    return { last: unwritten.last, isShortest: verdict.type === "linearizable", unwritten: unwritten.value }
  }
  return verdict.type === "outOfBudget" ? "undecided" : "valid"
}

const listed_max = 8

function* explain(
  keys: ReadonlyArray<string>, operations: ReadonlyArray<HistoryOperation>,
  { isShortest, last, unwritten }: Breach, initial: string | undefined, searchBudget: number
): Sliced<Broken> {
  const prefix = prefixUntil(operations, last)
  const { model, verdict } = yield* searchOf(prefix, initial, unwritten === undefined ? searchBudget : 0)
  const answer = prefix.find(({ answered }) => answered === last)!
  const later = new Set(operations.filter(({ answered }) => answered !== undefined && answered > last)
    .map(({ invoked }) => invoked))
  const [completions, others] = [prefix.filter(({ answered }) => answered !== undefined && answered < last),
    prefix.filter(({ answered }) => answered === undefined)]
  return {
    keys, answer: describeOperation(answer), begun: answer.begun.where, isShortest, unwritten,
    held: verdict.type === "violation" ? verdict.states.map((state) => model.text(state)).sort() : [],
    before: completions.sort((a, b) => a.answered! - b.answered!).slice(-listed_max).map(describeOperation),
    underWay: others.filter(({ invoked }) => later.has(invoked)).map(describeOperation),
    unknown: others.filter(({ invoked }) => !later.has(invoked)).map(describeOperation)
  }
}

/** `initial` is the canonical text of every register's first value; undefined means nil. */
export function* judgeObjects(
  { operations }: Pick<History, "operations">, initial?: string, searchBudget: number = budget, signal?: AbortSignal
): Sliced<JudgedObjects> {
  const broken: Array<Broken> = []
  const undecided: Array<ReadonlyArray<string>> = []
  const objects = objectsOf(operations)
  for (const object of objects) {
    const keys = [...new Set(object.flatMap(({ steps }) => steps.map(({ key }) => key)))].sort()
    const found = yield* unlessAborted(findViolation(object, initial, searchBudget), signal)
    if (found === undefined || found === "undecided") undecided.push(keys)
    else if (found !== "valid") broken.push(yield* explain(keys, object, found, initial, searchBudget))
    yield
  }
  return { objects: objects.length, broken, undecided }
}
