/** The first trials of a campaign. They show whether the controller starts, and what the samples lack. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isStandIn } from "#properties/harness/application/stand-in-definitions.ts"
import type { Reference, StepRecord } from "#properties/harness/operator/reference.ts"
import { isCustomObject } from "#properties/harness/operator/samples.ts"
import { inventedSamples } from "#properties/harness/operator/sequences/invented-samples.ts"
import { referencedBy } from "#properties/harness/operator/sequences/references.ts"
import type { Subject } from "#properties/harness/operator/sequences/situations.ts"
import { runAll, type Session, tolerate } from "#properties/harness/operator/session.ts"
import {
  filesOfOtherContainers,
  missingDefinitions,
  startError
} from "#properties/harness/operator/shipped/start-problems.ts"
import type { Rejection } from "#properties/harness/operator/stage.ts"
import type { TrialResult } from "#properties/harness/operator/trial.ts"
import { hasFailed, referenceOf } from "#properties/harness/operator/trials.ts"
import { recreation, type Workload } from "#properties/harness/operator/workload.ts"
import { subjectOf } from "#properties/harness/run/script/apply.ts"
import { refText } from "#properties/object-ref.ts"

export interface Baseline {
  /** A scenario's steps; or the samples are created, deleted and created again. */
  readonly workload: Workload
  readonly samples: ReadonlyArray<ScriptObject>
  readonly first: TrialResult
  /** Absent if one of the two trials failed. */
  readonly reference: Reference | undefined
  /** What the first trial saw when the samples had been created. */
  readonly created: StepRecord | undefined
  /** The objects that Plimsoll has made up, and the samples that the API server refused. */
  readonly added: ReadonlyArray<ScriptObject>
  readonly refused: ReadonlyArray<Rejection>
  /** Present if a sample was replaced, because the controller fails on it. */
  readonly correction?: Subject
}

/** Each round adds definitions or objects, drops a sample, or tolerates a violation. */
const rounds_max = 12

/** A controller that stands in for a pod starts first, so that its webhooks see the samples. */
const workloadFor = (given: Workload, samples: ReadonlyArray<ScriptObject>): Workload => {
  const again = recreation({ application: given.application, initial: samples })
  if (given.shipped === undefined) return { ...given, initial: samples, steps: again }
  const creation: ReadonlyArray<Step> = samples.length === 0 ? [] : [{ type: "apply", objects: samples }]
  return { ...given, initial: [], steps: [...creation, ...again] }
}

/** The namespace in which an object without one probably has its references. */
export const homeOf = ({ shipped }: Workload): string => shipped?.workload.metadata.namespace ?? "default"

/** The subjects that exist without a sequence. */
export const existingIn = (workload: Workload, record: StepRecord): ReadonlySet<string> =>
  new Set([
    ...workload.application.objects.map(subjectOf),
    ...record.state.map(({ ref }) => refText(ref)),
    ...["default", "kube-system", "kube-public"].map((name) => `Namespace ${name}`)
  ])

class Preparation {
  samples: ReadonlyArray<ScriptObject>
  readonly added: Array<ScriptObject> = []
  readonly refused: Array<Rejection> = []
  #given: Workload
  #hasInvented = false
  readonly #session: Session
  readonly #isScenario: boolean

  constructor(session: Session, given: Workload, isScenario: boolean) {
    this.#session = session
    this.#given = given
    this.#isScenario = isScenario
    this.samples = given.initial
  }

  get workload(): Workload {
    return this.#isScenario ? this.#given : workloadFor(this.#given, this.samples)
  }

  createdIn({ records }: TrialResult): StepRecord | undefined {
    return this.workload.initial.length > 0 || this.samples.length === 0 ? records[0] : records[1]
  }

  /** Returns true if it has changed something, so that the trials must run again. Throws BadInput. */
  async improve(trials: ReadonlyArray<TrialResult>): Promise<boolean> {
    const first = trials[0]!
    const failure = trials.find(({ startFailure }) => startFailure !== undefined)?.startFailure
    if (failure !== undefined) {
      if (this.#addDefinitions(missingDefinitions(failure)) || this.#omitFiles(failure)) return true
      throw startError(failure, this.workload)
    }
    if (first.isCut || first.rejections.length > 0) return false
    if (!this.#isScenario && (this.#dropRefused(first) || this.#addReferences(first))) return true
    const failed = trials.find(hasFailed)
    if (failed === undefined) return !this.#isScenario && this.#invent()
    if (!tolerate(this.#session, failed.broken)) return false
    this.#session.tally.add(failed, 0)
    return true
  }

  #addDefinitions(definitions: ReadonlyArray<ScriptObject>): boolean {
    const { application, shipped } = this.#given
    const known = new Set(application.objects.map(subjectOf))
    const added = definitions.filter((definition) => !known.has(subjectOf(definition)))
    if (added.length === 0 || (shipped === undefined && !application.objects.some(isDefinition))) return false
    this.added.push(...added)
    this.#given = { ...this.#given, application: { ...application, objects: [...added, ...application.objects] } }
    return true
  }

  #omitFiles(failure: NonNullable<TrialResult["startFailure"]>): boolean {
    const { shipped } = this.#given
    if (shipped === undefined) return false
    const known = shipped.absentFiles ?? []
    const absentFiles = [...new Set([...known, ...filesOfOtherContainers(failure, shipped)])]
    this.#given = { ...this.#given, shipped: { ...shipped, absentFiles } }
    return absentFiles.length > known.length
  }

  #dropRefused(first: TrialResult): boolean {
    const refusals = this.workload.initial.length === 0 ? (first.records[1]?.refusals ?? []) : []
    const remaining = this.samples.filter((sample) => !refusals.some(({ subject }) => subject === subjectOf(sample)))
    if (remaining.length === this.samples.length || first.broken?.id === "operator.no-panic") return false
    this.refused.push(...refusals)
    this.samples = remaining
    return true
  }

  #addReferences(first: TrialResult): boolean {
    const created = this.createdIn(first)
    if (created === undefined) return false
    const existing = new Set([...existingIn(this.#given, created), ...[...this.samples, ...this.added].map(subjectOf)])
    const missing = this.samples
      .filter(isCustomObject)
      .flatMap((sample) => referencedBy(sample, homeOf(this.#given)))
      .filter((object) => !existing.has(subjectOf(object)) && object.metadata.name !== "default")
    const added = [...new Map(missing.map((object) => [subjectOf(object), object])).values()]
    this.added.push(...added)
    this.samples = [
      ...added.toSorted((a, b) => Number(b.kind === "Namespace") - Number(a.kind === "Namespace")),
      ...this.samples
    ]
    return added.length > 0
  }

  async #invent(): Promise<boolean> {
    const definitions = this.#given.application.objects.filter((object) => isDefinition(object) && !isStandIn(object))
    if (this.#hasInvented || definitions.length === 0 || this.samples.some(isCustomObject) || this.refused.length > 0)
      return false
    this.#hasInvented = true
    const invented = await inventedSamples(this.#session, this.#given, definitions, homeOf(this.#given))
    this.added.push(...invented)
    this.samples = [...this.samples, ...invented]
    return invented.length > 0
  }
}

/** `given.initial` has the samples. Throws BadInput if the controller does not start, and Stalled. */
export const baselineOf = async (session: Session, given: Workload, isScenario: boolean): Promise<Baseline> => {
  const preparation = new Preparation(session, given, isScenario)
  for (let round = 1; ; round++) {
    const { added, refused, samples, workload } = preparation
    // The seeds differ, so that what is random differs too.
    const plans = [session.seed, session.seed + 1].map((seed) => ({ workload, seed, faults: [] }))
    const trials = await runAll(session, plans, session.stop)
    if (round < rounds_max && (await preparation.improve(trials))) continue
    const first = trials[0]!
    if (first.rejections.length === 0) trials.forEach((trial, index) => session.tally.add(trial, index))
    const reference = referenceOf(trials)
    const created = preparation.createdIn(first)
    return {
      workload: { ...workload, scheduled: reference?.scheduled ?? [] },
      samples,
      first,
      reference,
      created,
      added,
      refused
    }
  }
}

/** Edits of a sample on which the controller fails would all end in the same error. */
export const correctedBaseline = async (session: Session, given: Baseline, correction: Subject): Promise<Baseline> => {
  const initial = given.samples.map((sample) => (sample === correction.sample ? correction.version : sample))
  const baseline = await baselineOf(session, { ...given.workload, initial }, false)
  return { ...baseline, correction, added: [...given.added, ...baseline.added], refused: given.refused }
}
