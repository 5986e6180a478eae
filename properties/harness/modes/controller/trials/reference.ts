/** What two trials without faults agree on, and how another trial differs from that. */
import type { ApiObject } from "#model/kinds.ts"
import {
  countsFailures,
  isProblem,
  isReplacedRoutinely,
  pooledFamilies
} from "#harness/modes/controller/trials/checks/conventions.ts"
import { differingPaths, type Entry, type State } from "#harness/modes/controller/trials/state.ts"
import { keyOfRef, type ObjectRef } from "#properties/framework/object-ref.ts"
import type { OperatorProperty } from "#properties/operator.ts"
import { type CallRecord, differingParts } from "#harness/modes/controller/trials/world/calls.ts"

export interface Violation {
  readonly id: OperatorProperty
  readonly message: string
  /** Without uids and generated names, so that two trials can agree on them. */
  readonly objects?: ReadonlyArray<ObjectRef>
  readonly field?: string
  /** True if it gives only a warning, although its property is not advisory. */
  readonly isAdvice?: boolean
}

/** One object or field that violates a property. */
interface Difference {
  readonly id: OperatorProperty
  readonly ref: ObjectRef
  readonly text: string
  readonly field?: string
}

/** What a trial saw in one step. */
export interface StepRecord {
  readonly state: State
  readonly isFailing: boolean
  readonly isCutOff: boolean
  readonly stopsAtServer?: boolean
  /** The errors that the controller still logged when the state had stopped changing. */
  readonly errors: ReadonlyArray<string>
  /** The user's objects, as they were stored at the end of the step. */
  readonly stored: ReadonlyArray<ApiObject>
  /** Its commands in pods and, on virtual time, its requests to other servers. */
  readonly calls?: CallRecord | undefined
  /** The blocks of its source that have run since the trial began. */
  readonly covered?: Uint8Array
  /** The objects for which the API server refused a generated step. */
  readonly refusals: ReadonlyArray<{ readonly subject: string; readonly message: string }>
  /** The objects that the controller created in this step, as they were stored at its end. */
  readonly created: ReadonlyArray<{ readonly key: string; readonly object: ApiObject }>
  /** The controller's writes in order, as "create secrets default/db". */
  readonly writes: ReadonlyArray<string>
  /** Those of them that had a precondition. */
  readonly conditional: ReadonlyArray<string>
  /** How often the controller sent each read, such as "list secrets default/*". */
  readonly reads: ReadonlyMap<string, number>
  /** By key: how many objects the controller has deleted since the trial began. */
  readonly deletions: ReadonlyMap<string, number>
  /** The resources that the step itself wrote, those of which the controller got events, and the nodes with pods. */
  readonly changed: ReadonlyArray<string>
  readonly watched: ReadonlyArray<string>
  readonly nodes: ReadonlyArray<string>
  readonly holdsLease: boolean
  readonly identity?: string | undefined
  /** The time from the start of the trial to the end of the step. */
  readonly ended_ms?: number
  /** On virtual time: how long after the step a timer of the controller last changed the state. */
  readonly timedChange_ms?: number | undefined
  /** On virtual time: how long after the step the first timer beyond the horizon is due, apart from resyncs. */
  readonly laterTimer_ms?: number | undefined
  /** On virtual time: the families, and "KEY PATH" of the fields, that changed on a schedule. */
  readonly scheduled?: ReadonlyArray<string>
}

/** What has turned out to differ without a fault: a field of a kind, one object, or all objects of a kind. */
export interface Varying {
  readonly kind: string
  /** "default/db". */
  readonly key?: string | undefined
  readonly field?: string | undefined
}

/** As the field of a Varying, it stands for all fields. The objects are still counted. */
export const anyField = "*"

export const varyingText = ({ field, key, kind }: Varying): string =>
  (field ?? key) === undefined ? `each ${kind}` : `${kind} ${field ?? key}`

const message_max = 200
const clipped = (value: string | undefined): string =>
  value === undefined ? "absent" : JSON.stringify(value.length > 60 ? `${value.slice(0, 59)}…` : value)

/** The first text, and as many others as fit. */
const joined = (all: ReadonlyArray<string>): string => {
  const shown = all.filter((_, index) => index === 0 || all.slice(0, index + 1).join("; ").length <= message_max)
  return [...shown, ...(shown.length < all.length ? [`and ${all.length - shown.length} more`] : [])].join("; ")
}

/** The values of each field over the objects of one key. */
const fieldsOf = (entries: ReadonlyArray<Entry> = []): ReadonlyMap<string, string> =>
  new Map(
    [
      ...Map.groupBy(
        entries.flatMap(({ fields }) => [...fields]),
        ([path]) => path
      )
    ].map(([path, all]) => [
      path,
      all
        .map(([, value]) => value)
        .sort()
        .join(", ")
    ])
  )

/** The first difference decides the property and the field. */
const violationOf = (differences: ReadonlyArray<Difference>): Violation | undefined => {
  const [first] = differences
  if (first === undefined) return undefined
  const objects = [...new Set(differences.map(({ ref }) => ref))]
  const message = joined(differences.map(({ text }) => text))
  return { id: first.id, message, objects, ...(first.field === undefined ? {} : { field: first.field }) }
}

export const blockedIn = (state: State): Violation | undefined =>
  violationOf(
    state
      .filter(({ blockedBy }) => blockedBy.length > 0)
      .map(({ blockedBy, key, ref }) => ({
        id: "operator.finalizer-removed",
        ref,
        field: "metadata.finalizers",
        text: `${key} is still terminating, with the finalizer ${blockedBy.join(", ")}`
      }))
  )

const countDifference = ({ key, ref }: Entry, should: number, does: number): Difference => {
  if (does < should) {
    const text = does === 0 ? `${key} is missing` : `${should - does} of ${key} are missing`
    return { id: "operator.end-state-matches", ref, text }
  }
  if (should === 0) return { id: "operator.nothing-leaked", ref, text: `${key} exists, and does not without faults` }
  return { id: "operator.nothing-created-twice", ref, text: `there are ${does} ${key}, and ${should} without faults` }
}

/** The values of a Secret are never shown. */
const valuesText = ({ kind }: ObjectRef, actual: string | undefined, wanted: string | undefined): string => {
  if (kind !== "Secret") return `is ${clipped(actual)}, and ${clipped(wanted)} without faults`
  if (actual === undefined) return "is absent, and set without faults"
  return wanted === undefined ? "is set, and absent without faults" : "has another value than without faults"
}

/** The properties that compare states, the most specific first. */
export const precedence: ReadonlyArray<OperatorProperty> = [
  "operator.nothing-created-twice",
  "operator.nothing-leaked",
  "operator.end-state-matches"
]

const timesText = (times: number): string => ["never", "once"][times] ?? `${times} times`

export class Reference {
  /** The keys, and "KEY PATH" of the fields, that differ without a fault. They are not compared. */
  readonly unstable = new Set<string>()
  readonly trials: readonly [ReadonlyArray<StepRecord>, ReadonlyArray<StepRecord>]
  /** The families in which names differ. Their objects are only counted, unless both trials have the name. */
  readonly #unnamed = new Set<string>()
  readonly #named: ReadonlyMap<string, ObjectRef>
  readonly #scheduled: ReadonlySet<string>
  readonly #varying: ReadonlyArray<Varying>

  constructor(
    first: ReadonlyArray<StepRecord>,
    second: ReadonlyArray<StepRecord>,
    varying: ReadonlyArray<Varying> = []
  ) {
    this.#varying = varying
    this.#scheduled = new Set([...first, ...second].flatMap(({ scheduled = [] }) => scheduled))
    for (const part of this.#scheduled) this.unstable.add(part)
    this.trials = [first, second]
    const [a = [], b = []] = this.trials.map((steps) => steps.flatMap(({ state }) => state))
    const keys = new Set(b.map(({ key }) => key))
    this.#named = new Map(a.filter(({ key }) => keys.has(key)).map(({ key, ref }) => [key, ref]))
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

  /** `unstable`, and the families in which names differ. */
  get instability(): ReadonlySet<string> {
    return new Set([...this.unstable, ...this.#unnamed])
  }

  /** "REQUEST PATH" of what differs in the requests to other servers. */
  get unstableCalls(): ReadonlySet<string> {
    const [first, second] = this.trials
    return new Set(
      first.flatMap(({ calls }, step) => (calls ? differingParts(calls.sent, second[step]!.calls!.sent) : []))
    )
  }

  /** True if no object that the controller created can be compared, because the two trials disagree on each. */
  get comparesNoChild(): boolean {
    const children = this.trials.flat().flatMap(({ state }) => state.filter(({ isCreated }) => isCreated))
    const isOff = ({ family, key }: Entry): boolean => this.unstable.has(key) || this.unstable.has(family)
    return children.length > 0 && children.every(isOff)
  }

  get scheduled(): ReadonlyArray<string> {
    return [...this.#scheduled]
  }

  /** True if the controller elects a leader, and each of its processes has an identity of its own. */
  get hasReplicas(): boolean {
    return this.trials[0].at(-1)?.identity !== this.trials[1].at(-1)?.identity
  }

  get hasTimedChange(): boolean {
    return this.trials.flat().some(({ timedChange_ms }) => timedChange_ms !== undefined)
  }

  #varies(ref: ObjectRef, path?: string): boolean {
    return this.#varying.some(
      ({ field, key = keyOfRef(ref), kind }) =>
        kind === ref.kind && key === keyOfRef(ref) && (field === path || (field === anyField && path !== undefined))
    )
  }

  #grouped(state: State): ReadonlyMap<string, ReadonlyArray<Entry>> {
    const compared = state.filter(({ family, ref }) => !this.#scheduled.has(family) && !this.#varies(ref))
    return Map.groupBy(
      compared.map((entry) =>
        this.#named.has(entry.key) || !this.#unnamed.has(entry.family)
          ? entry
          : { ...entry, key: entry.family, ref: { ...entry.ref, name: "*" }, fields: new Map() }
      ),
      ({ key }) => key
    )
  }

  /** Compares a state with that after the step, which counts from 0. The objects with these keys may be absent. */
  differenceAt(
    step: number,
    state: State,
    optional: ReadonlySet<string> = new Set(),
    isIgnored: (key: string) => boolean = () => false
  ): Violation | undefined {
    const { isCutOff, state: whole } = this.trials[0][step]!
    const usual = whole.filter(({ key }) => !optional.has(key) || state.some((entry) => entry.key === key))
    const pooled = pooledFamilies(usual, state)
    const isFixed = ({ family }: Entry): boolean => !pooled.has(family)
    const expected = this.#grouped(usual.filter(isFixed))
    const found = this.#grouped(state.filter(isFixed))
    const differences = [...new Set([...expected.keys(), ...found.keys()])]
      .filter((key) => !this.unstable.has(key) && !isIgnored(key))
      .flatMap((key) => this.#differences(expected.get(key) ?? [], found.get(key) ?? [], isCutOff))
      // A status, a label or an annotation names the object that was taken from a pool.
      .filter(
        ({ field = "" }) =>
          pooled.size === 0 || !/^status\.(?!conditions\.)|^metadata\.(labels|annotations)\./.test(field)
      )
      .sort((a, b) => precedence.indexOf(a.id) - precedence.indexOf(b.id))
    return differences.length === 0 ? undefined : (blockedIn(state) ?? violationOf(differences))
  }

  /** Compares the objects of one key. */
  #differences(
    expected: ReadonlyArray<Entry>,
    found: ReadonlyArray<Entry>,
    isCutOff: boolean
  ): ReadonlyArray<Difference> {
    const entry = expected[0] ?? found[0]!
    if (expected.length !== found.length) return [countDifference(entry, expected.length, found.length)]
    const { key, ref } = entry
    const wanted = fieldsOf(expected)
    const actual = fieldsOf(found)
    // A controller may add a condition only once it has been true, or after an error.
    const isOptional = (path: string): boolean =>
      path.startsWith("status.conditions.") &&
      (!wanted.has(path) || (!actual.has(path) && wanted.get(path) === "False"))
    // A controller that never satisfies its server never clears its earlier errors. Only a lost success counts then.
    const mayBeOldError = (path: string): boolean =>
      isCutOff && path.startsWith("status.") && (wanted.get(path) !== "True" || isProblem(path, "True"))
    return differingPaths(wanted, actual)
      .filter((field) => !this.unstable.has(`${key} ${field}`) && !isOptional(field) && !this.#varies(ref, field))
      .filter((field) => !countsFailures(field) && !mayBeOldError(field))
      .map((field) => ({
        id: "operator.end-state-matches",
        ref,
        field,
        text: `${key} ${field} ${valuesText(ref, actual.get(field), wanted.get(field))}`
      }))
  }

  extraDeletionAt(step: number, deletions: StepRecord["deletions"]): Violation | undefined {
    const extra = [...deletions].flatMap(([key, times]): ReadonlyArray<Difference> => {
      const usual = Math.max(...this.trials.map((steps) => steps[step]!.deletions.get(key) ?? 0))
      const ref = this.#named.get(key)
      if (times <= usual || ref === undefined || this.#varies(ref)) return []
      if (isReplacedRoutinely(ref)) return []
      const text = `the controller deleted ${key} ${timesText(times)}, and ${timesText(usual)} without faults`
      return [{ id: "operator.no-extra-deletion", ref, text }]
    })
    return violationOf(extra)
  }
}
