/** Reduces what a quick trial found to a few steps, and confirms it in a trial that waits for every timer. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import type { Snapshot } from "#harness/modes/controller/trials/checks/transition.ts"
import {
  changesFrom,
  type Intent,
  intentAfter,
  intentOf,
  isComplete,
  keyOfIntent,
  objectsOf,
  touchedBetween
} from "#harness/modes/controller/trials/intent.ts"
import { isCustomObject, names } from "#harness/modes/controller/trials/samples.ts"
import { apply } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import type { TrialPlan } from "#harness/modes/controller/trials/trial.ts"
import { type Failed, hasFailed, referenceOf } from "#harness/modes/controller/trials/trials.ts"
import { isAssertion, targetIn, type Workload } from "#harness/modes/controller/trials/workload.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"
import { refText } from "#properties/framework/object-ref.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"

/** A step with what happens around it. */
interface Move {
  readonly step: Step
  readonly faults: ReadonlyArray<ControllerFault>
}

/** The objects are created in one step, and then the moves are made. */
interface Candidate {
  readonly objects: ReadonlyArray<ScriptObject>
  readonly moves: ReadonlyArray<Move>
}

/** ASSUMED: a cause lies within this many steps before its effect, or else needs the whole trial. */
const moves_max = 5
const historyIds = ["operator.history-independent", "operator.corrected-spec-recovers", "operator.nothing-retained"]

/** Namespaces come first, and custom objects after those that they may name. */
export const inCreationOrder = (objects: ReadonlyArray<ScriptObject>): ReadonlyArray<ScriptObject> => {
  const rank = ({ apiVersion, kind }: ScriptObject): number => (kind === "Namespace" ? 0 : apiVersion === "v1" ? 1 : 2)
  return objects.toSorted((a, b) => rank(a) - rank(b))
}

/** The workload that only creates the objects. */
export const freshWorkload = (workload: Workload, intent: Intent): Workload => ({
  ...workload,
  isGenerated: true,
  initial: [],
  steps: [apply(...inCreationOrder(objectsOf(intent)))]
})

/** An edit is easier to read as a patch. */
const asPatch = (step: Step, intent: Intent, { application }: Workload): Step => {
  const [object, other] = step.type === "apply" ? (step.objects ?? []) : []
  const earlier = object && intent.get(subjectOf(object))
  if (object === undefined || other !== undefined || earlier === undefined) return step
  return { type: "patch", target: targetIn(application, object), patch: changesFrom(earlier, object) }
}

/** The candidates with the last 0, 1, 2 and more moves of the trial, and then with all. */
const candidatesOf = ({ plan, records, step: last }: Failed): ReadonlyArray<Candidate> => {
  const { faults, workload } = plan
  let intent = intentOf(workload.initial)
  const moves: Array<Move & { readonly before: Intent }> = []
  for (const [index, step] of workload.steps.slice(0, last - 1).entries()) {
    if (records[index + 1]?.refusals.length || isAssertion(step)) continue
    const own = faults.filter((fault) => fault.step === index + 2)
    moves.push({ step: asPatch(step, intent, workload), faults: own, before: intent })
    intent = intentAfter(intent, step, workload.initial)
  }
  const starts = [...moves.map(({ before }) => before), intent].map((before, index) => ({ before, index }))
  return starts
    .filter(({ before, index }) => isComplete(before) && (index === 0 || moves.length - index <= moves_max))
    .filter(({ before, index }) => before.size > 0 || index === 0)
    .map(({ before, index }) => ({ objects: inCreationOrder(objectsOf(before)), moves: moves.slice(index) }))
    .reverse()
}

/** The patches that lack half of this one's fields, and then those that lack one. */
const smallerPatches = (patch: unknown): ReadonlyArray<object> => {
  if (!isRecord(patch)) return []
  const fields = Object.entries(patch)
  const middle = Math.floor(fields.length / 2)
  const halves = fields.length < 4 ? [] : [fields.slice(0, middle), fields.slice(middle)].map(Object.fromEntries)
  const singles = fields.flatMap(([key, value]) => {
    const { [key]: _dropped, ...others } = patch
    const inner = smallerPatches(value).map((smaller) => ({ ...patch, [key]: smaller }))
    return Object.keys(others).length === 0 ? inner : [others, ...inner]
  })
  return [...halves, ...singles]
}

/** The part of a patch whose innermost keys are among the words. */
const namedPart = (patch: object, words: ReadonlyArray<string>): object | undefined => {
  const fields = Object.entries(patch).flatMap(([key, value]) => {
    if (!isRecord(value)) return words.includes(key) ? [[key, value]] : []
    const inner = namedPart(value, words)
    return inner === undefined ? [] : [[key, inner]]
  })
  return fields.length === 0 ? undefined : Object.fromEntries(fields)
}

/** The part of a patch whose fields another one has too. */
const sharedPart = (patch: unknown, other: unknown): unknown => {
  if (!isRecord(patch) || !isRecord(other)) return patch
  const shared = Object.entries(patch).filter(([key]) => key in other)
  return Object.fromEntries(shared.map(([key, value]) => [key, sharedPart(value, other[key])]))
}

export interface Suspicion {
  readonly suspected: Failed
  readonly samples: ReadonlyArray<ScriptObject>
  /** Ends only the shrinking. */
  readonly shrinking: AbortSignal
}

class Confirmation {
  readonly #session: Session
  readonly #suspected: Failed
  readonly #samples: ReadonlyArray<ScriptObject>
  readonly #shrinking: AbortSignal

  constructor(session: Session, { samples, shrinking, suspected }: Suspicion) {
    this.#samples = samples
    this.#session = session
    this.#suspected = suspected
    this.#shrinking = shrinking
  }

  async run(): Promise<Failed | undefined> {
    const isOfHistory = historyIds.includes(this.#suspected.broken.id)
    for (const candidate of candidatesOf(this.#suspected)) {
      if (isOfHistory && candidate.moves.length === 0) continue
      if ((await this.#attempt(candidate, true)) === undefined) continue
      const smallest = await this.#shrunk(candidate)
      return (
        (await this.#attempt(smallest, false)) ?? (smallest === candidate ? undefined : this.#attempt(candidate, false))
      )
    }
    return undefined
  }

  /** The first has only the fields that the violation names, which saves many trials. */
  #patchesBelow(patch: object): ReadonlyArray<object> {
    const named = namedPart(patch, this.#suspected.broken.field?.split(/\W+/) ?? [])
    return [...(named === undefined || equal(named, patch) ? [] : [named]), ...smallerPatches(patch)]
  }

  #smaller({ moves, objects }: Candidate): ReadonlyArray<Candidate> {
    const named = new Set(this.#suspected.broken.objects.map(refText))
    const involved = objects.filter((object) => named.has(subjectOf(object)))
    const isNeeded = (object: ScriptObject): boolean =>
      object.kind === "Namespace" ||
      involved.some((other) => other === object || names(other, object)) ||
      JSON.stringify(moves.map(({ step }) => step)).includes(JSON.stringify(object.metadata.name))
    const needed = objects.filter(isNeeded)
    const last = moves.at(-1)
    const patches = last?.step.type === "patch" ? this.#patchesBelow(last.step.patch) : []
    return [
      ...(needed.length < objects.length && needed.length > 0 ? [{ objects: needed, moves }] : []),
      ...patches.map((patch) => ({
        objects,
        moves: moves.with(-1, { ...last!, step: { ...last!.step, patch } as Step })
      })),
      ...objects.flatMap((object, index) =>
        this.#nearerSample(object, last?.step).map((nearer) => ({ objects: objects.with(index, nearer), moves }))
      ),
      ...moves.slice(0, -1).map((_, index) => ({ objects, moves: moves.toSpliced(index, 1) }))
    ]
  }

  /**
   * The versions of the object in which more fields are as in its sample. The first keeps those that the step edits.
   */
  #nearerSample(object: ScriptObject, last: Step | undefined): ReadonlyArray<ScriptObject> {
    const sample = this.#samples.find((other) => subjectOf(other) === subjectOf(object))
    if (sample === undefined || !isCustomObject(sample)) return []
    const changes = changesFrom(sample, object)
    return [sharedPart(changes, last?.type === "patch" ? last.patch : {}), ...smallerPatches(changes)]
      .map((patch) => mergePatch(sample, patch) as ScriptObject)
      .filter((nearer) => !equal(nearer, object))
  }

  async #shrunk(candidate: Candidate): Promise<Candidate> {
    for (const smaller of this.#smaller(candidate)) {
      if (this.#shrinking.aborted) break
      if ((await this.#attempt(smaller, true)) !== undefined) return this.#shrunk(smaller)
    }
    return candidate
  }

  /** Returns the trial if it has the suspected cause. */
  async #attempt({ moves, objects }: Candidate, isQuick: boolean): Promise<Failed | undefined> {
    const { broken, plan } = this.#suspected
    const { signal } = this.#session
    const creation = objects.length === 0 ? [] : [apply(...objects)]
    const steps = [...creation, ...moves.map(({ step }) => step)]
    const faults = moves.flatMap((move, index) =>
      move.faults.map((fault) => ({ ...fault, step: creation.length + index + 2 }))
    )
    const workload = { ...plan.workload, initial: [], steps }
    const intents = steps.reduce((all, step) => [...all, intentAfter(all.at(-1)!, step, [])], [intentOf([])])
    const intent = intents.at(-1)!
    const isCompared = historyIds.includes(broken.id) && isComplete(intent)
    const fresh = isCompared ? await this.#fresh(freshWorkload(workload, intent), isQuick) : undefined
    if (signal.aborted || (isCompared && fresh === undefined)) return undefined
    const unstable = new Set([...plan.examined!.unstable, ...(fresh?.unstable ?? [])])
    const known = new Set(isQuick ? [causeOf(broken)] : [])
    const examined = { isQuick, unstable, known, fresh: new Map(fresh && [[keyOfIntent(intent), fresh.snapshot]]) }
    const [trial] = await runAll(this.#session, [{ workload, seed: this.#session.seed, faults, examined }], signal)
    const isSame = hasFailed(trial!) && causeOf(trial.broken) === causeOf(broken)
    return isSame && !trial.records.some(({ refusals }) => refusals.length > 0) ? trial : undefined
  }

  /** Two trials show what is random in the objects. */
  async #fresh(
    workload: Workload,
    isQuick: boolean
  ): Promise<{ snapshot: Snapshot; unstable: ReadonlySet<string> } | undefined> {
    const { seed, signal } = this.#session
    const plans = (isQuick ? [seed] : [seed, seed + 1]).map((own): TrialPlan => ({
      workload,
      seed: own,
      faults: [],
      isUnchecked: isQuick
    }))
    const trials = await runAll(this.#session, plans, signal)
    const reference = referenceOf([trials[0]!, trials.at(-1)!])
    const snapshot = reference?.trials[0].at(-1)
    if (snapshot === undefined || snapshot.refusals.length > 0) return undefined
    return { snapshot, unstable: reference!.instability }
  }
}

/** Undefined if the violation does not come back. */
export const confirmed = (session: Session, suspicion: Suspicion): Promise<Failed | undefined> =>
  new Confirmation(session, suspicion).run()

/** The intents that a workload reaches by anything but a first creation or a deletion. */
export const editedIntents = (
  { initial, steps }: Workload,
  faults: ReadonlyArray<ControllerFault>
): ReadonlyArray<Intent> => {
  const intents = steps.reduce((all, step) => [...all, intentAfter(all.at(-1)!, step, initial)], [intentOf(initial)])
  const isEdited = (intent: Intent, index: number): boolean => {
    if (faults.some(({ step, type }) => type === "upgrade" && step === index + 1)) return true
    const earlier = intents[index - 1]
    const isFirst = intents.slice(0, index).every(({ size }) => size === 0)
    return !isFirst && touchedBetween(earlier!, intent).some((subject) => intent.has(subject))
  }
  const edited = intents.filter((intent, index) => isComplete(intent) && intent.size > 0 && isEdited(intent, index))
  return [...new Map(edited.map((intent) => [keyOfIntent(intent), intent])).values()]
}
