/**
 * Finds a run that kills each mutant, with few runs.
 *
 * Each mutant first gets its likeliest cases alone. Most later runs kill nothing, so the remaining mutants meet all
 * runs of the suite in groups. Only a run with a single mutant kills it. One mutant of a group may hide another, so the
 * number of kills is a lower bound.
 */
import type { Reach } from "#harness/dev/strength/suite-mutants/probes.ts"

export interface Placed {
  readonly id: string
  readonly file: string
  /** The first and the last line of the code that it replaces. */
  readonly lines: readonly [number, number]
}

/** A run that passes without a mutant. */
export interface Healthy extends Reach {
  readonly events: number
}

export interface Kill<Run> {
  readonly by: Run
  readonly violated: string
}

export interface Failure<Run> {
  /** Undefined if the run has no verdict, as when it does not end. That kills no mutant, but could hide one. */
  readonly violated: string | undefined
  /** The run of only the case that has failed. */
  readonly blamed?: Run | undefined
}

/** Plays the run with these mutants. Returns undefined if it passes. */
export type Trial<Run> = (ids: ReadonlyArray<string>, run: Run) => Promise<Failure<Run> | undefined>

type Group = ReadonlyArray<Placed>

/** ASSUMED: after this many cases, a further one kills too few mutants to be played for one alone. */
const triesAlone = 2

/** ASSUMED: a mutant that has left this many runs without a verdict is not played again, because such runs are slow. */
const undecidedRuns_max = 4

/** ASSUMED: a mutant with more rivals is cheaper to play alone. */
const rivals_max = 2

const overlap = (one: Placed, other: Placed): boolean =>
  one.file === other.file && one.lines[0] <= other.lines[1] && other.lines[0] <= one.lines[1]

export class Search<Run extends Healthy> {
  /** By the id of a mutant. */
  readonly kills = new Map<string, Kill<Run>>()
  readonly #mutants: Group
  readonly #trial: Trial<Run>
  /** By mutant: the others with which it has failed, although it passes alone. */
  readonly #rivals: ReadonlyMap<Placed, Set<Placed>>
  readonly #undecidedRuns = new Map<Placed, number>()

  constructor(mutants: Group, trial: Trial<Run>) {
    this.#mutants = mutants
    this.#trial = trial
    this.#rivals = new Map(mutants.map((mutant) => [mutant, new Set()]))
  }

  /** Plays each mutant alone with the likeliest of these runs, which have one case each. */
  async tryAlone(cases: ReadonlyArray<Run>): Promise<void> {
    const untried = new Map(this.#mutants.map(({ id }) => [id, new Set(cases.filter((one) => one.infected.has(id)))]))
    for (let round = 0; round < triesAlone; round++) {
      for (const mutant of this.#mutants.filter((one) => this.#isOpen(one))) {
        const one = this.#likeliestKiller(mutant, untried.get(mutant.id)!)
        if (one === undefined) continue
        untried.get(mutant.id)!.delete(one)
        await this.#playAlone(mutant, one)
      }
    }
  }

  /** Plays the run with every living mutant that could change it. */
  async tryInGroups(run: Run): Promise<void> {
    let waiting = this.#mutants.filter((mutant) => run.infected.has(mutant.id) && this.#isOpen(mutant))
    while (waiting.length > 0) {
      const group = this.#firstGroup(waiting)
      const done = (await this.#play(group, run)) ? group : []
      waiting = waiting.filter((mutant) => !done.includes(mutant) && this.#isOpen(mutant))
    }
  }

  #isOpen(mutant: Placed): boolean {
    return !this.kills.has(mutant.id) && (this.#undecidedRuns.get(mutant) ?? 0) < undecidedRuns_max
  }

  /** A case that has killed a mutant nearby, or else the shortest one. */
  #likeliestKiller(mutant: Placed, untried: ReadonlySet<Run>): Run | undefined {
    const scores = new Map(Array.from(untried, (one) => [one, 1 / one.events]))
    for (const { file, id, lines } of this.#mutants) {
      const killer = this.kills.get(id)?.by
      if (killer === undefined || file !== mutant.file || !untried.has(killer)) continue
      scores.set(killer, scores.get(killer)! + 1 / (1 + Math.abs(lines[0] - mutant.lines[0])) ** 2)
    }
    return [...untried].toSorted((a, b) => scores.get(b)! - scores.get(a)!)[0]
  }

  #firstGroup(mutants: Group): Group {
    const areRivals = (one: Placed, other: Placed): boolean =>
      this.#rivals.get(one)!.has(other) || this.#rivals.get(other)!.has(one)
    const group: Array<Placed> = []
    for (const mutant of mutants) {
      if (!group.some((member) => overlap(member, mutant) || areRivals(member, mutant))) group.push(mutant)
    }
    return group
  }

  /** Returns true if the run has no more to say about the group. Otherwise the group has lost a member. */
  async #play(group: Group, run: Run): Promise<boolean> {
    if (group.length === 1) {
      await this.#playAlone(group[0]!, run)
      return true
    }
    const failure = await this.#failureOf(group, run)
    if (failure === undefined) return true
    const { blamed = run } = failure
    let rest = group
    // The run of one case is shorter, and often kills several mutants of the group.
    while (blamed !== run && rest.length > 1 && (await this.#failureOf(rest, blamed)) !== undefined) {
      await this.#removeCulprit(rest, blamed)
      rest = this.#firstGroup(rest.filter((mutant) => this.#isOpen(mutant)))
    }
    if (rest === group) await this.#removeCulprit(group, run)
    return false
  }

  /** Kills one mutant of a failing group, or else keeps it from the mutants with which it fails. */
  async #removeCulprit(group: Group, run: Run): Promise<void> {
    const position = await this.#lastNeeded([], group, run)
    const culprit = group[position]!
    if ((await this.#playAlone(culprit, run)) !== undefined || position === 0) return this.#isolate(culprit)
    const rival = group[await this.#lastNeeded([culprit], group.slice(0, position), run)]!
    this.#rivals.get(culprit)!.add(rival)
    this.#rivals.get(rival)!.add(culprit)
    for (const mutant of [culprit, rival]) if (this.#rivals.get(mutant)!.size > rivals_max) this.#isolate(mutant)
  }

  #isolate(mutant: Placed): void {
    for (const other of this.#mutants) this.#rivals.get(mutant)!.add(other)
  }

  /** The last position of the shortest beginning of `others` that fails beside `fixed`. All of them fail. */
  async #lastNeeded(fixed: Group, others: Group, run: Run): Promise<number> {
    let [passing, failing] = [0, others.length]
    while (failing - passing > 1) {
      const middle = Math.ceil((passing + failing) / 2)
      if ((await this.#failureOf([...fixed, ...others.slice(0, middle)], run)) === undefined) passing = middle
      else failing = middle
    }
    return failing - 1
  }

  async #playAlone(mutant: Placed, run: Run): Promise<Failure<Run> | undefined> {
    const failure = await this.#failureOf([mutant], run)
    if (failure === undefined) return undefined
    const { violated } = failure
    if (violated === undefined) this.#undecidedRuns.set(mutant, (this.#undecidedRuns.get(mutant) ?? 0) + 1)
    else this.kills.set(mutant.id, { by: run, violated })
    return failure
  }

  #failureOf(group: Group, run: Run): Promise<Failure<Run> | undefined> {
    const ids = group.map(({ id }) => id)
    return this.#trial(ids, run)
  }
}
