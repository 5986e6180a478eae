/**
 * Checks the linearizability of any object whose responses carry no revision. States are numbers, and a model gives the
 * state after each operation. (search.ts handles responses that are ordered by revision.)
 *
 * This is Lowe's just-in-time search: it processes responses in order, and an operation takes effect only when a
 * response requires it. A configuration consists of the object's state, the pending operations that have taken effect,
 * and the operations of unknown outcome that have. Of equivalent operations only one is tried: the one with the
 * earliest response, and one of unknown outcome last. A read takes effect as early as it can. A configuration that has
 * used fewer operations of unknown outcome subsumes one that has used more.
 */

export interface Operation {
  /** The model's number for the operation and its result. Operations with the same number are interchangeable. */
  readonly what: number
  readonly invoked: number
  /** Undefined if no response came. The operation then takes effect at any time after `invoked`, or never. */
  readonly answered: number | undefined
}
export interface Model {
  readonly initial: number
  /** Returns the next state, or undefined if the operation is impossible in this state. */
  readonly step: (state: number, what: number) => number | undefined
  /** True if the operation changes no state. (A write of the current value may still matter later.) */
  readonly isRead: (what: number) => boolean
}

export type Verdict<O extends Operation> =
  | { readonly type: "linearizable"; readonly configurations: number }
  | { readonly type: "violation"
    /** The first unexplained response. The history up to it is the shortest prefix that is not linearizable. */
    readonly answer: O
    /** The states that the object can have had after the earlier responses. */
    readonly states: ReadonlyArray<number>
    readonly configurations: number }
  | { readonly type: "outOfBudget"; readonly answered: number }

interface Configuration {
  readonly at: number
  readonly state: number
  /** The slots of the operations that have taken effect and have no response yet. */
  readonly done: bigint
  /** For each kind of operation of unknown outcome, how many have taken effect. */
  readonly used: ReadonlyArray<number>
}

interface Answered<O extends Operation> {
  readonly op: O
  readonly slot: bigint
}

/** The responses in order, each with the operations pending at that time, earliest response first. */
const responsesOf = <O extends Operation>(operations: ReadonlyArray<O>) => {
  const responded =
    operations.filter(({ answered }) => answered !== undefined).sort((a, b) => a.answered! - b.answered!)
  const begun = [...responded].sort((a, b) => a.invoked - b.invoked)
  const free: Array<bigint> = []
  let slots = 0
  let next = 0
  const open: Array<Answered<O>> = []
  return responded.map((op) => {
    for (; next < begun.length && begun[next]!.invoked < op.answered!; next++) {
      const one = { op: begun[next]!, slot: free.pop() ?? 1n << BigInt(slots++) }
      const place = open.findIndex((other) => other.op.answered! > one.op.answered!)
      open.splice(place === -1 ? open.length : place, 0, one)
    }
    const underWay = [...open]
    const own = open.shift()!
    free.push(own.slot)
    return { own, underWay }
  })
}

/** The operations of unknown outcome, grouped by what they do. */
const unknownOf = (operations: ReadonlyArray<Operation>) =>
  [...Map.groupBy(operations.filter(({ answered }) => answered === undefined), ({ what }) => what)]
    .map(([what, all]) => ({ what, invoked: all.map(({ invoked }) => invoked).sort((a, b) => a - b) }))

class Visited {
  size = 0
  readonly #used = new Map<string, Array<ReadonlyArray<number>>>()

  isNew({ at, done, state, used }: Configuration): boolean {
    this.size++
    const key = `${at}|${state}|${done.toString(36)}`
    const before = this.#used.get(key)
    if (before === undefined) this.#used.set(key, [used])
    else if (before.some((other) => other.every((count, i) => count <= used[i]!))) return false
    else before.push(used)
    return true
  }
}

/** Yields now and then, so that its caller can react to signals. */
export function* search<O extends Operation>(
  model: Model, operations: ReadonlyArray<O>, budget: number
): Generator<void, Verdict<O>, void> {
  const responses = responsesOf(operations)
  const unknown = unknownOf(operations)
  const visited = new Visited()
  const stack: Array<Configuration> = []
  let furthest = 0
  let states = new Set<number>()
  const visit = (current: Configuration): void => {
    if (!visited.isNew(current)) return
    stack.push(current)
    if (current.at > furthest) states = new Set()
    furthest = Math.max(furthest, current.at)
    if (current.at === furthest) states.add(current.state)
  }
  visit({ at: 0, state: model.initial, done: 0n, used: unknown.map(() => 0) })
  for (let step = 1; stack.length > 0; step++) {
    if (step % 1_024 === 0) yield
    if (visited.size > budget) return { type: "outOfBudget", answered: furthest }
    const current = stack.pop()!
    if (current.at === responses.length) return { type: "linearizable", configurations: visited.size }
    const { own, underWay } = responses[current.at]!
    let { done } = current
    const changing = new Map<number, { readonly slot: bigint; readonly state: number }>()
    const open = new Set<number>()
    for (const { op, slot } of underWay) {
      if ((done & slot) !== 0n) continue
      const state = model.step(current.state, op.what)
      if (model.isRead(op.what)) done |= state === undefined ? 0n : slot
      else {
        if (state !== undefined && !changing.has(op.what)) changing.set(op.what, { slot, state })
        open.add(op.what)
      }
    }
    if ((done & own.slot) !== 0n) {
      visit({ ...current, at: current.at + 1, done: done & ~own.slot })
      continue
    }
    // The stack pops in reverse: the responding operation first, then other pending ones, then unknown ones.
    unknown.forEach(({ invoked, what }, i) => {
      const count = current.used[i]!
      if (open.has(what) || !(invoked[count]! < own.op.answered!)) return
      const state = model.step(current.state, what)
      if (state === undefined || state === current.state) return
      visit({ ...current, state, done, used: current.used.with(i, count + 1) })
    })
    for (const { slot, state } of [...changing.values()].reverse()) visit({ ...current, state, done: done | slot })
  }
  return { type: "violation", answer: responses[furthest]!.own.op, states: [...states],
    configurations: visited.size }
}
