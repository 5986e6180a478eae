/**
 * Pairs the entries of a history into operations. A failed operation is left out, because :fail means that it did not
 * happen. One with an unknown outcome (:info, or no completion) may take effect at any time after its invocation, or
 * never, and its reads are unknown.
 */
import { BadHistory } from "#harness/modes/judge/jepsen/edn-split.ts"
import { nameOf, textOf, vectorOf, type Edn } from "#harness/modes/judge/jepsen/edn.ts"
import { describeEntry, type Entry, isTransaction } from "#harness/modes/judge/jepsen/entries.ts"
import type { Step } from "#properties/kubernetes/cluster/linearizability/transactions.ts"

export interface HistoryOperation {
  readonly begun: Entry
  readonly invoked: number
  /** Undefined if the outcome is unknown. */
  readonly answer: Entry | undefined
  readonly answered: number | undefined
  readonly steps: ReadonlyArray<Step>
}
export interface History {
  readonly model: "register" | "cas-register" | "append" | "transactions"
  /** Whether keys hold lists rather than registers. */
  readonly hasLists: boolean
  readonly operations: ReadonlyArray<HistoryOperation>
  readonly failed: number
  readonly unknown: number
}

interface Pair { readonly begun: Entry; readonly invoked: number; readonly answer: Entry | undefined
  readonly answered: number | undefined }

const pairEntries = (entries: ReadonlyArray<Entry>): ReadonlyArray<Pair> => {
  const pending = new Map<string, { readonly begun: Entry; readonly invoked: number }>()
  const pairs: Array<Pair> = []
  entries.forEach((entry, at) => {
    const { process, type, where } = entry
    const before = pending.get(process)
    if (type === "invoke") {
      if (before !== undefined) {
        throw new BadHistory(`${where}: process ${process} invokes an operation while that of ` +
          `${before.begun.where} is still open`)
      }
      pending.set(process, { begun: entry, invoked: at })
      return
    }
    if (before === undefined) {
      throw new BadHistory(`${where}: process ${process} completes an operation that it did not invoke; ` +
        "the check needs the :invoke entries to know the real-time order")
    }
    pending.delete(process)
    if (before.begun.f !== entry.f) {
      throw new BadHistory(`${where}: process ${process} completes :${entry.f}, but invoked :${before.begun.f}`)
    }
    pairs.push({ ...before, answer: entry, answered: at })
  })
  return [...pairs, ...[...pending.values()].map((one) => ({ ...one, answer: undefined, answered: undefined }))]
}

/** True if every value is a pair of a key and the value for that key, as with jepsen.independent. */
const isKeyed = (pairs: ReadonlyArray<Pair>): boolean => pairs.every(({ begun: { f, value } }) => {
  const pair = vectorOf(value)
  return pair?.length === 2 && (f !== "cas" || vectorOf(pair[1])?.length === 2)
})

const valueOf = (value: Edn | undefined): string | undefined =>
  value === null || value === undefined ? undefined : textOf(value)
const listOf = (value: Edn | undefined, { where }: Entry): ReadonlyArray<string> => {
  const list = value === null || value === undefined ? [] : vectorOf(value)
  if (list === undefined) throw new BadHistory(`${where}: expected a read of a list to return a vector`)
  return list.map(textOf)
}

/** Converts one step of a transaction, or a whole operation. */
const stepOf = (
  f: string, key: string, argument: Edn | undefined, result: Edn | undefined, areLists: boolean, entry: Entry
): Step => {
  switch (f) {
    case "read": case "r":
      return areLists ? { type: "readList", key, holds: listOf(result, entry) }
        : { type: "read", key, holds: valueOf(result) }
    case "write": case "w": return { type: "write", key, value: valueOf(argument) }
    case "append": return { type: "append", key, element: textOf(argument ?? null) }
    case "cas": {
      const [from, to] = vectorOf(argument) ?? []
      if (from === undefined || to === undefined) throw new BadHistory(`${entry.where}: :cas expects [old new]`)
      return { type: "cas", key, from: valueOf(from), to: valueOf(to) }
    }
    default:
      throw new BadHistory(`${entry.where}: :${f} is not supported; expected :read, :write, :cas, :append, or ` +
        "a :txn of [:r k v], [:w k v] and [:append k v]")
  }
}

const stepsOfTransaction = ({ answer, begun }: Pair, areLists: boolean): ReadonlyArray<Step> => {
  const entry = answer?.type === "ok" ? answer : begun
  const steps = vectorOf(entry.value)
  if (steps === undefined) {
    throw new BadHistory(`${entry.where}: expected a transaction, such as [[:append k v]], or an :f other than :txn`)
  }
  return steps.map((step) => {
    const [f, key, value] = vectorOf(step) ?? []
    if (nameOf(f) === undefined || key === undefined) {
      throw new BadHistory(`${entry.where}: ${textOf(step)} is not a step such as [:append k v]`)
    }
    return stepOf(nameOf(f)!, textOf(key), value, value, areLists, entry)
  })
}

const isRead = ({ type }: Step): boolean => type === "read" || type === "readList"

/** The :f of every operation, and the names of the steps of every transaction. */
const namesOf = (pairs: ReadonlyArray<Pair>): ReadonlySet<string> => new Set(pairs.flatMap(({ begun }) =>
  !isTransaction(begun) ? [begun.f]
    : ["txn", ...(vectorOf(begun.value) ?? []).map((step) => nameOf(vectorOf(step)?.[0]) ?? "")]))

/** True if all operations are transactions whose steps have vectors or nil as values. */
const readsOnlyLists = (pairs: ReadonlyArray<Pair>): boolean =>
  pairs.every(({ answer, begun }) => isTransaction(begun) &&
  (vectorOf(answer?.value) ?? []).every((step) => {
    const value = vectorOf(step)?.[2]
    return value === undefined || value === null || vectorOf(value) !== undefined
  }))

/** `hasInitial` says that the user gave an initial value, which only registers have. */
export const historyOf = (entries: ReadonlyArray<Entry>, hasInitial = false): History => {
  const pairs = pairEntries(entries)
  const names = namesOf(pairs)
  const hasWrites = ["w", "write", "cas"].some((name) => names.has(name))
  const areLists = names.has("append") || (!hasWrites && !hasInitial && readsOnlyLists(pairs))
  if (areLists && hasWrites) throw new BadHistory("a history with both appends and writes is not supported")
  if (areLists && hasInitial) throw new BadHistory("--initial applies to registers, and this history appends to lists")
  const hasKeys = !names.has("txn") && isKeyed(pairs)
  const stepsOf = (pair: Pair): ReadonlyArray<Step> => {
    const { answer, begun } = pair
    if (isTransaction(begun)) return stepsOfTransaction(pair, areLists)
    const [key, argument] = hasKeys ? vectorOf(begun.value)! : [undefined, begun.value]
    if (hasKeys && answer?.type === "ok" && /^r(ead)?$/.test(begun.f) && vectorOf(answer.value)?.length !== 2) {
      throw new BadHistory(`${answer.where}: expected [key value], as in the invocation`)
    }
    const result = answer?.type !== "ok" ? undefined : hasKeys ? vectorOf(answer.value)?.[1] : answer.value
    return [stepOf(begun.f, key === undefined ? "" : textOf(key), argument, result, areLists, begun)]
  }
  const operations = pairs.filter(({ answer }) => answer?.type !== "fail").flatMap((pair): Array<HistoryOperation> => {
    const isOk = pair.answer?.type === "ok"
    const steps = stepsOf(pair).filter((step) => isOk || !isRead(step))
    return steps.length === 0 ? []
      : [{ ...pair, answered: isOk ? pair.answered : undefined, answer: isOk ? pair.answer : undefined, steps }]
  })
  return {
    model: names.has("txn") ? "transactions" : areLists ? "append" : names.has("cas") ? "cas-register" : "register",
    hasLists: areLists, operations, failed: pairs.filter(({ answer }) => answer?.type === "fail").length,
    unknown: pairs.filter(({ answer }) => answer === undefined || answer.type === "info").length
  }
}

/** The operation as it is known before it completes, or undefined if it only reads. */
export const withoutCompletion = (op: HistoryOperation): HistoryOperation | undefined => {
  const steps = op.steps.filter((step) => !isRead(step))
  return steps.length === 0 ? undefined : { ...op, steps, answer: undefined, answered: undefined }
}

export const describeOperation = ({ answer, begun }: HistoryOperation): string =>
  `${answer?.where ?? begun.where}: ${describeEntry(answer ?? begun)}`
