/** Compares the search with an exhaustive oracle, and runs it on histories that are too concurrent for the oracle. */
import { describe, expect, it } from "vitest"
import {
  beginning, search, type Configuration, type Known, type Unknown
} from "#properties/kubernetes/cluster/linearizability/search.ts"

interface History {
  readonly known: ReadonlyArray<Known>
  readonly unknown: ReadonlyArray<Unknown>
}

/** A small seeded generator, so that a seed determines its history. */
const seededRandom = (seed: number) => {
  let state = seed >>> 0
  return (below: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor(state / 0x1_0000_0000 * below)
  }
}

const writtenRevisions = (known: ReadonlyArray<Known>): ReadonlySet<number> =>
  new Set(known.filter(({ kind, expected }) => kind === "write" || (kind === "delete" && (expected ?? 0) > 0))
    .map(({ revision }) => revision))

const changesKey = (op: Known, keyRevision: number): boolean =>
  op.kind === "write" || (op.kind === "delete" && keyRevision !== 0)

/**
 * Applies a known operation to a key at `keyRevision` in a store at `storeRevision`. Undefined if its response does not
 * match.
 */
const step = (op: Known, keyRevision: number, storeRevision: number): number | undefined => {
  if (op.revision < storeRevision || (changesKey(op, keyRevision) && op.revision === storeRevision)) return undefined
  const isMet = op.expected === undefined || op.expected === keyRevision
  if (op.kind === "read") return op.modRevision === undefined || op.modRevision === keyRevision ? keyRevision
    : undefined
  if (op.kind === "failed") {
    return keyRevision !== op.expected && (op.modRevision === undefined || op.modRevision === keyRevision) ? keyRevision
      : undefined
  }
  return !isMet ? undefined : op.kind === "write" ? op.revision : 0
}

/** Tries every order that real time allows, and every moment and free revision for unknown operations. */
const isLinearizable = ({ known, unknown }: History): boolean => {
  const taken = writtenRevisions(known)
  const last = Math.max(0, ...known.map(({ revision }) => revision))
  const go = (remaining: ReadonlyArray<Known>, pending: ReadonlyArray<Unknown>, keyRevision: number,
    storeRevision: number): boolean => {
    if (remaining.length === 0) return true
    const first = Math.min(...remaining.map(({ returned }) => returned))
    for (const op of remaining) {
      const next = op.invoked <= first ? step(op, keyRevision, storeRevision) : undefined
      if (next !== undefined && go(remaining.filter((one) => one !== op), pending, next, op.revision)) return true
    }
    for (const op of pending) {
      if (op.invoked > first || (op.expected !== undefined && op.expected !== keyRevision)) continue
      const rest = pending.filter((one) => one !== op)
      for (let revision = storeRevision + 1; revision <= last; revision++) {
        if (!taken.has(revision) && go(remaining, rest, op.kind === "delete" ? 0 : revision, revision)) return true
      }
    }
    return false
  }
  return go(known, unknown, 0, 0)
}

const begin = ({ unknown }: History): ReadonlyArray<Configuration> => [{ ...beginning, unknown }]
const budget = 100_000
const verdict = (history: History) =>
  search(begin(history), history.known, 0, writtenRevisions(history.known), budget).type

/** A real register's responses to `size` operations, at most `width` at once. `gap` adds other keys' revisions. */
const generateHistory = (seed: number, size: number, width: number, gap: number): History => {
  const randomBelow = seededRandom(seed)
  const known: Array<Known> = []
  const unknown: Array<Unknown> = []
  interface PendingOperation { readonly id: number; readonly kind: "write" | "delete" | "read"; readonly invoked: number
    readonly expected: number | undefined; done: Omit<Known, "invoked" | "returned" | "expected"> | undefined }
  const pending: Array<PendingOperation> = []
  let [keyRevision, storeRevision, time, begun] = [0, 1, 0, 0]
  const serve = (op: PendingOperation): void => {
    storeRevision += randomBelow(gap)
    if (op.kind === "read") op.done = { kind: "read", modRevision: keyRevision, revision: storeRevision }
    else if (op.expected !== undefined && op.expected !== keyRevision) {
      op.done = { kind: "failed", modRevision: randomBelow(3) > 0 ? keyRevision : undefined, revision: storeRevision }
    } else if (op.kind === "delete") {
      if (keyRevision !== 0) storeRevision++
      keyRevision = 0
      op.done = { kind: "delete", modRevision: undefined, revision: storeRevision }
    } else {
      keyRevision = ++storeRevision
      op.done = { kind: "write", modRevision: keyRevision, revision: keyRevision }
    }
  }
  const end = (op: PendingOperation): void => {
    pending.splice(pending.indexOf(op), 1)
    const { id, invoked, expected, kind } = op
    if (op.done !== undefined && (kind === "read" || randomBelow(4) > 0)) {
      known.push({ ...op.done, expected: kind === "read" ? undefined : expected, invoked, returned: time })
    } else if (kind !== "read") unknown.push({ id, kind, expected, invoked })
  }
  while (begun < size || pending.length > 0) {
    time++
    const which = randomBelow(3)
    const one = pending[randomBelow(pending.length || 1)]
    if (which === 0 && begun < size && pending.length < width) {
      const kind = (["write", "write", "read", "delete"] as const)[randomBelow(4)]!
      pending.push({ id: begun++, kind, invoked: time, done: undefined,
        expected: kind === "read" || randomBelow(4) === 0 ? undefined : randomBelow(5) === 0
          ? randomBelow(storeRevision + 2) : keyRevision })
    } else if (one !== undefined && one.done === undefined && which === 1) serve(one)
    else if (one !== undefined && (one.done !== undefined || (one.kind !== "read" && randomBelow(12) === 0))) end(one)
  }
  return { known, unknown }
}

/** Corrupts one response: its revision, or what it found. */
const corruptResponse = (history: History, seed: number): History => {
  const randomBelow = seededRandom(seed)
  const at = randomBelow(history.known.length)
  return { ...history, known: history.known.map((op, i) => i !== at ? op : randomBelow(2) === 0
    ? { ...op, modRevision: op.kind === "write" ? op.modRevision : randomBelow(op.revision + 2) }
    : { ...op, revision: Math.max(1, op.revision + randomBelow(5) - 2) }) }
}

describe("small histories", () => {
  it("get the same verdict as from an exhaustive oracle", () => {
    const counts = { valid: 0, invalid: 0 }
    for (let seed = 1; seed <= 10_000; seed++) {
      const validHistory = generateHistory(seed, 3 + seed % 4, 1 + seed % 4, 3)
      if (validHistory.known.length === 0) continue
      const history = seed % 2 === 0 ? validHistory : corruptResponse(validHistory, seed)
      const isValid = isLinearizable(history)
      counts[isValid ? "valid" : "invalid"]++
      if ((verdict(history) === "linearizable") !== isValid) {
        const truth = isValid ? "valid" : "invalid"
        expect.fail(`seed ${seed}: ${truth}, found ${verdict(history)}: ${JSON.stringify(history)}`)
      }
    }
    expect(counts.valid).toBeGreaterThan(4_000)
    expect(counts.invalid).toBeGreaterThan(1_000)
  })
})

describe("histories with up to sixteen concurrent operations", () => {
  it("are found linearizable if they are valid, even with unknown outcomes", () => {
    const verdicts: Record<string, number> = {}
    for (let seed = 1; seed <= 1_000; seed++) {
      const one = verdict(generateHistory(seed, 60, 16, 4))
      verdicts[one] = (verdicts[one] ?? 0) + 1
    }
    expect(verdicts).toEqual({ linearizable: 1_000 })
  })
  it("get a verdict within the budget if one response is corrupted", () => {
    const verdicts: Record<string, number> = {}
    for (let seed = 1; seed <= 1_000; seed++) {
      const one = verdict(corruptResponse(generateHistory(seed, 60, 16, 4), seed))
      verdicts[one] = (verdicts[one] ?? 0) + 1
    }
    expect(verdicts["outOfBudget"] ?? 0).toBe(0)
    expect(verdicts["violation"]).toBeGreaterThan(300)
  })
})
