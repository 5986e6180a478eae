/** What two trials without faults agree on, and how another trial differs from that. */
import { groupBy } from "#properties/group-by.ts"
import type { Entry, State } from "#properties/harness/operator/state.ts"
import type { OperatorProperty } from "#properties/operator.ts"

export interface Violation {
  readonly id: OperatorProperty
  readonly message: string
}

/** What a trial saw in one step. */
export interface StepRecord {
  readonly state: State
  /** The controller's writes in order, as "create secrets default/db". */
  readonly writes: ReadonlyArray<string>
  /** Those of them that had a precondition. */
  readonly conditional: ReadonlyArray<string>
  /** By key: how many objects the controller has deleted since the trial began. */
  readonly deletions: ReadonlyMap<string, number>
  /** The resources that the step itself wrote, those of which the controller got events, and the nodes with pods. */
  readonly changed: ReadonlyArray<string>
  readonly watched: ReadonlyArray<string>
  readonly nodes: ReadonlyArray<string>
  readonly holdsLease: boolean
}

const shown_max = 4
const clipped = (value: string | undefined): string =>
  value === undefined ? "absent" : JSON.stringify(value.length > 60 ? `${value.slice(0, 59)}…` : value)
const joined = (all: ReadonlyArray<string>): string =>
  [...all.slice(0, shown_max), ...all.length > shown_max ? [`and ${all.length - shown_max} more`] : []].join("; ")

/** The values of each field over the objects of one key. */
const fieldsOf = (entries: ReadonlyArray<Entry> = []): ReadonlyMap<string, string> =>
  new Map([...groupBy(entries.flatMap(({ fields }) => [...fields]), ([path]) => path)]
    .map(([path, all]) => [path, all.map(([, value]) => value).sort().join(", ")]))
const differingPaths = (a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): ReadonlyArray<string> =>
  [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path))

export const blockedIn = (state: State): Violation | undefined => {
  const blocked = state.filter(({ blockedBy }) => blockedBy.length > 0)
  return blocked.length === 0 ? undefined : { id: "operator.finalizer-removed", message: joined(blocked
    .map(({ blockedBy, key }) => `${key} is still terminating, with the finalizer ${blockedBy.join(", ")}`)) }
}

export class Reference {
  /** The keys, and "KEY PATH" of the fields, that differ without a fault. They are not compared. */
  readonly unstable = new Set<string>()
  readonly trials: readonly [ReadonlyArray<StepRecord>, ReadonlyArray<StepRecord>]
  /** The families in which names differ. Their objects are only counted, unless both trials have the name. */
  readonly #unnamed = new Set<string>()
  readonly #named: ReadonlySet<string>

  constructor(first: ReadonlyArray<StepRecord>, second: ReadonlyArray<StepRecord>) {
    this.trials = [first, second]
    const [a = [], b = []] = this.trials.map((steps) => steps.flatMap(({ state }) => state))
    const keys = new Set(b.map(({ key }) => key))
    this.#named = new Set(a.map(({ key }) => key).filter((key) => keys.has(key)))
    for (const { family, key } of [...a, ...b]) if (!this.#named.has(key)) this.#unnamed.add(family)
    for (const [step, { state }] of first.entries()) {
      const [ours, theirs] = [this.#grouped(state), this.#grouped(second[step]!.state)]
      for (const key of new Set([...ours.keys(), ...theirs.keys()])) {
        if (ours.get(key)?.length !== theirs.get(key)?.length) this.unstable.add(key)
        else {
          const paths = differingPaths(fieldsOf(ours.get(key)), fieldsOf(theirs.get(key)))
          for (const path of paths) this.unstable.add(`${key} ${path}`)
        }
      }
    }
  }

  #grouped(state: State): ReadonlyMap<string, ReadonlyArray<Entry>> {
    return groupBy(state.map((entry) => this.#named.has(entry.key) || !this.#unnamed.has(entry.family) ? entry
      : { ...entry, key: entry.family, fields: new Map() }), ({ key }) => key)
  }

  /** Compares a state with that after the step, which counts from 0. */
  differenceAt(step: number, state: State): Violation | undefined {
    const [expected, found] = [this.#grouped(this.trials[0][step]!.state), this.#grouped(state)]
    const [twice, leaked, others] = [new Array<string>(), new Array<string>(), new Array<string>()]
    for (const key of new Set([...expected.keys(), ...found.keys()])) {
      const [should, does] = [expected.get(key)?.length ?? 0, found.get(key)?.length ?? 0]
      if (this.unstable.has(key)) continue
      if (does > should && should > 0) twice.push(`there are ${does} ${key}, and ${should} without faults`)
      else if (does > should) leaked.push(`${key} exists, and does not without faults`)
      else if (does < should) others.push(does === 0 ? `${key} is missing` : `${should - does} of ${key} are missing`)
      else {
        const [wanted, actual] = [fieldsOf(expected.get(key)), fieldsOf(found.get(key))]
        const isFalse = (path: string): boolean => wanted.get(path) === "False"
        // A controller may add a condition only once it has been true, or after an error.
        others.push(...differingPaths(wanted, actual).filter((path) => !this.unstable.has(`${key} ${path}`)
          && !(path.startsWith("status.conditions.") && (!wanted.has(path) || (!actual.has(path) && isFalse(path)))))
          .map((path) =>
          `${key} ${path} is ${clipped(actual.get(path))}, and ${clipped(wanted.get(path))} without faults`))
      }
    }
    const message = joined([...twice, ...leaked, ...others])
    return message === "" ? undefined : blockedIn(state) ?? { message, id: twice.length > 0
      ? "operator.nothing-created-twice" : leaked.length > 0 ? "operator.nothing-leaked"
        : "operator.end-state-matches" }
  }

  /** Pods and Jobs are replaced in the normal course of things, and so are duplicates with generated names. */
  extraDeletionAt(step: number, deletions: StepRecord["deletions"]): Violation | undefined {
    const extra = [...deletions].flatMap(([key, times]) => {
      const usual = Math.max(...this.trials.map((steps) => steps[step]!.deletions.get(key) ?? 0))
      return times <= usual || !this.#named.has(key) || /^(pods|jobs) |\*$/.test(key) ? []
        : [`the controller deleted ${key} ${times === 1 ? "once" : `${times} times`}, and ${
          usual === 0 ? "never" : usual === 1 ? "once" : `${usual} times`} without faults`]
    })
    return extra.length === 0 ? undefined : { id: "operator.no-extra-deletion", message: joined(extra) }
  }
}
