/**
 * Checks the linearizability of one key by search (Wing and Gong, with Lowe's cache of visited configurations).
 *
 * A configuration is the key's state and the operations of unknown outcome that may still take effect. Responses carry
 * the store's revision, which orders the known operations, so the search branches only where an unknown one may have
 * taken effect. An unknown write has an unobserved revision: between the previous one and that of the next response,
 * and different from every known change. Of unknown operations with the same condition only one is tried, since the
 * others can still happen later. A configuration with more unknown operations left subsumes one with fewer. A budget
 * bounds the rest; beyond it the key is inconclusive.
 */

export interface Known {
  readonly kind: "write" | "delete" | "read" | "failed"
  /** The mod revision that its condition requires, if it has one. 0 requires the key to be absent. */
  readonly expected: number | undefined
  /** The mod revision that it read, or that its failed condition found; undefined if not reported. */
  readonly modRevision: number | undefined
  /** The store's revision in the response. For a change, that is the change's own revision. */
  readonly revision: number
  readonly invoked: number
  readonly returned: number
}
/** An operation without a response. It takes effect at any time after `invoked`, or never. */
export interface Unknown {
  readonly id: number
  readonly kind: "write" | "delete"
  readonly expected: number | undefined
  readonly invoked: number
}
export interface Configuration {
  /** 0: absent. -1: written by an unknown operation, at an unobserved revision from `from` to `until`. */
  readonly mod: number
  readonly from: number
  readonly until: number
  /** The revisions that are ruled out, because a condition that required them failed. */
  readonly isnt: ReadonlyArray<number>
  /** The store's revision is at least this one. */
  readonly least: number
  readonly unknown: ReadonlyArray<Unknown>
}
export const beginning: Configuration = {
  mod: 0, from: 0, until: 0, isnt: [], least: 0, unknown: []
}

export type Verdict =
  | { readonly type: "linearizable"; readonly configurations: ReadonlyArray<Configuration> }
  | { readonly type: "violation"; readonly reason: string }
  | { readonly type: "outOfBudget" }

const unseen = -1
const describe = (op: Known): string => {
  const condition = op.expected === undefined ? "" : ` if mod revision is ${op.expected}`
  const found = op.modRevision === undefined ? "" : ` with mod revision ${op.modRevision}`
  return `${op.kind}${condition} answered${found} at revision ${op.revision}`
}

/** The revisions of all known changes. An unobserved revision is none of them. */
export type Revisions = Pick<ReadonlySet<number>, "has">

const mayBe = ({ mod, from, until, isnt }: Configuration, seen: number, changeRevisions: Revisions): boolean =>
  mod === seen || (mod === unseen && seen >= from && seen <= until && !changeRevisions.has(seen)
    && !isnt.includes(seen))

/** The least revision after this one that no known change has. */
const freeAfter = (revision: number, changeRevisions: Revisions): number => {
  let free = revision + 1
  while (changeRevisions.has(free)) free++
  return free
}

/** The configuration after a response at `revision`, which caps an unobserved one. `seen` is the key's new state. */
const after = (
  { mod, from, until, isnt, least, unknown }: Configuration, changeRevisions: Revisions, revision: number, seen = mod,
  own = false
): Configuration | undefined => {
  if (least > (own ? revision - 1 : revision)) return undefined
  if (seen !== unseen) return { mod: seen, from: 0, until: 0, isnt: [], least: revision, unknown }
  const successor = { mod, from, until: Math.min(until, revision), isnt, least: revision, unknown }
  for (let one = from; one <= successor.until; one++) if (mayBe(successor, one, changeRevisions)) return successor
  return undefined
}

/** Applies a failed condition on `expected` whose response did not say what it found. */
const not = (current: Configuration, expected: number, revision: number,
  changeRevisions: Revisions): Configuration | undefined => {
  if (current.mod === expected) return undefined
  return after(mayBe(current, expected, changeRevisions) ? { ...current, isnt: [...current.isnt, expected] } : current,
    changeRevisions, revision)
}

const holdsNow = (current: Configuration, expected: number | undefined, changeRevisions: Revisions): boolean =>
  expected === undefined || mayBe(current, expected, changeRevisions)

/** Returns the next configuration, or undefined if the operation is impossible here. */
const apply = (current: Configuration, op: Known, changeRevisions: Revisions): Configuration | undefined => {
  const { expected, modRevision, revision } = op
  // The revision that a condition matches must be older than the revision that the operation creates.
  const isMet = holdsNow(current, expected, changeRevisions) && (expected === undefined || expected < revision)
  switch (op.kind) {
    case "write":
      return isMet ? after(current, changeRevisions, revision, revision, true) : undefined
    case "delete":
      return isMet ? after(current, changeRevisions, revision, 0, current.mod !== 0) : undefined
    case "read":
      if (modRevision === undefined) return after(current, changeRevisions, revision)
      if (modRevision > revision || !mayBe(current, modRevision, changeRevisions)) return undefined
      return after(current, changeRevisions, revision, modRevision)
    case "failed":
      if (modRevision === undefined) return not(current, expected!, revision, changeRevisions)
      if (modRevision === expected || modRevision > revision) return undefined
      return mayBe(current, modRevision, changeRevisions) ? after(current, changeRevisions, revision, modRevision)
        : undefined
  }
}

/** Applies the unknown operation now. A condition on an unobserved revision determines that revision. */
const happened = (current: Configuration, op: Unknown, changeRevisions: Revisions): Configuration | undefined => {
  if (!holdsNow(current, op.expected, changeRevisions)) return undefined
  const unknown = current.unknown.filter((other) => other !== op)
  const least = Math.max(current.least, op.expected ?? 0)
  // Deleting an absent key changes nothing, which is the same as never taking effect.
  if (op.kind === "delete" && current.mod === 0) return undefined
  const own = freeAfter(least, changeRevisions)
  return op.kind === "delete" ? { mod: 0, from: 0, until: 0, isnt: [], least: own, unknown }
    : { mod: unseen, from: own, until: Infinity, isnt: [], least: own, unknown }
}

/** Drops the unknown operations whose condition requires a revision that has passed. */
const stillPossible = (current: Configuration): Configuration => {
  const isDead = ({ expected }: Unknown): boolean => expected !== undefined && expected > 0 &&
    expected <= current.least && expected !== current.mod && !(current.mod === unseen && expected >= current.from)
  return current.unknown.some(isDead) ? { ...current, unknown: current.unknown.filter((op) => !isDead(op)) } : current
}

const demandOf = ({ kind, expected }: Unknown): string => `${kind[0]!}${expected ?? ""}`

/**
 * Sorts by revision. The operation that created a revision precedes those that only read it or found nothing to delete.
 * If no write has a revision, one of the deletes with it may have created it, unless another response with that
 * revision came before the delete began.
 */
const inOrder = (window: ReadonlyArray<Known>): ReadonlyArray<Known> => {
  const sorted = [...window].sort((a, b) => a.revision - b.revision || a.invoked - b.invoked)
  for (let from = 0, to = 0; from < sorted.length; from = to) {
    while (to < sorted.length && sorted[to]!.revision === sorted[from]!.revision) to++
    if (to - from === 1) continue
    const group = sorted.slice(from, to)
    const maker = group.find(({ kind }) => kind === "write") ??
      group.find(({ kind, expected }) => kind === "delete" && expected !== undefined && expected > 0) ??
      group.find((op) => op.kind === "delete" && op.expected === undefined &&
        group.every(({ returned }) => returned >= op.invoked))
    if (maker !== undefined) sorted.splice(from, to - from, maker, ...group.filter((op) => op !== maker))
  }
  return sorted
}

/** Revision order is the only possible order. Describes what contradicts it, if anything. */
const disorder = (sorted: ReadonlyArray<Known>, floor: number): string | undefined => {
  let before: Known | undefined
  for (const op of sorted) {
    const least = before?.revision ?? floor
    if (op.revision < least || (op.kind === "write" && op.revision === least)) {
      return `${describe(op)}, but ${before === undefined ? `revision ${floor} was answered before` : describe(before)}`
    }
    before = op
  }
  let earliest: Known | undefined
  for (let i = sorted.length - 1; i >= 0; i--) {
    const op = sorted[i]!
    if (earliest !== undefined && earliest.returned < op.invoked) {
      return `${describe(op)} although it began after this was answered: ${describe(earliest)}`
    }
    if (earliest === undefined || op.returned < earliest.returned) earliest = op
  }
  return undefined
}

/** The visited configurations, keeping for each state those with the most unknown operations left. */
class Visited {
  size = 0
  readonly #left = new Map<string, Array<ReadonlyArray<number>>>()

  /** Returns false if an earlier configuration subsumes this one. */
  isNew(at: number, { mod, from, until, isnt, least, unknown }: Configuration): boolean {
    const key = `${at}|${mod}|${from}|${until}|${isnt.join()}|${least}`
    const ids = unknown.map(({ id }) => id)
    const before = this.#left.get(key)
    this.size++
    if (before === undefined) this.#left.set(key, [ids])
    else if (before.some((other) => ids.every((id) => other.includes(id)))) return false
    else before.push(ids)
    return true
  }
}

/** The fast path for one operation and no unknown ones. Undefined leaves the explanation to the full search. */
const oneByOne = (start: Configuration, op: Known, floor: number, changeRevisions: Revisions): Verdict | undefined => {
  if (op.revision < floor || (op.kind === "write" && op.revision === floor)) return undefined
  const successor = apply(start, op, changeRevisions)
  return successor === undefined ? undefined : { type: "linearizable", configurations: [successor] }
}

/**
 * Checks a window of operations that begins and ends with no operation of known outcome pending. `start` has the key's
 * possible configurations, `floor` is the highest earlier revision, and `changeRevisions` the revisions of known
 * changes.
 */
export const search = (
  start: ReadonlyArray<Configuration>, window: ReadonlyArray<Known>, floor: number, changeRevisions: Revisions,
  budget: number
): Verdict => {
  if (window.length === 1 && start.length === 1 && start[0]!.unknown.length === 0) {
    const alone = oneByOne(start[0]!, window[0]!, floor, changeRevisions)
    if (alone !== undefined) return alone
  }
  const sorted = inOrder(window)
  const wrong = disorder(sorted, floor)
  if (wrong !== undefined) return { type: "violation", reason: wrong }
  /** The earliest response from each position on. An operation that began after it cannot take effect there. */
  const firstResponse: Array<number> = Array.from({ length: sorted.length + 1 }, () => Infinity)
  for (let i = sorted.length - 1; i >= 0; i--) firstResponse[i] = Math.min(firstResponse[i + 1]!, sorted[i]!.returned)
  const ends: Array<Configuration> = []
  const visited = new Visited()
  const stack: Array<{ readonly at: number; readonly now: Configuration }> = []
  let furthest = 0
  const visit = (at: number, raw: Configuration): void => {
    const current = stillPossible(raw)
    if (visited.isNew(at, current)) stack.push({ at, now: current })
  }
  for (const current of start) visit(0, current)
  while (stack.length > 0) {
    if (visited.size > budget) return { type: "outOfBudget" }
    const { at, now: current } = stack.pop()!
    furthest = Math.max(furthest, at)
    if (at === sorted.length) {
      // The remaining unknown operations can still happen later, so try them only when a response requires it.
      ends.push(current)
      continue
    }
    const tried = new Set<string>()
    for (const op of current.unknown) {
      if (op.invoked > firstResponse[at]! || tried.has(demandOf(op))) continue
      tried.add(demandOf(op))
      const next = happened(current, op, changeRevisions)
      if (next !== undefined && next.least <= sorted[at]!.revision) visit(at, next)
    }
    const successor = apply(current, sorted[at]!, changeRevisions)
    if (successor !== undefined) visit(at + 1, successor)
  }
  if (ends.length > 0) return { type: "linearizable", configurations: ends }
  const holds = [...new Set(start.map(({ mod }) => mod === unseen ? "an unseen revision" : `mod revision ${mod}`))]
  return { type: "violation", reason: `${describe(sorted[furthest]!)}, but the key held ${
    furthest === 0 ? holds.join(" or ") : `the result of: ${describe(sorted[furthest - 1]!)}`}` }
}
