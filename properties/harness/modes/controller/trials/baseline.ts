/** The first trials of a campaign. They show whether the controller starts, and what the samples lack. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { needsOf } from "#harness/manifests/application/needs.ts"
import { isStandIn } from "#harness/manifests/application/stand-in-definitions.ts"
import type { Reference, StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { isCustomObject } from "#harness/modes/controller/trials/samples.ts"
import { inventedSamples } from "#harness/modes/controller/trials/sequences/invented-samples.ts"
import { madeUp, referencedBy } from "#harness/modes/controller/trials/sequences/references.ts"
import type { Subject } from "#harness/modes/controller/trials/sequences/situations.ts"
import { runAll, type Session, tolerate } from "#harness/modes/controller/trials/session.ts"
import {
  filesOfOtherContainers,
  missingDefinitions,
  startError
} from "#harness/modes/controller/trials/shipped/start-problems.ts"
import type { Rejection } from "#harness/modes/controller/trials/stage.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { hasFailed, referenceOf, soundPart } from "#harness/modes/controller/trials/trials.ts"
import { movedFromDefault, watchedNamespace } from "#harness/modes/controller/trials/watched-namespace.ts"
import { homeOf, recreation, type Workload } from "#harness/modes/controller/trials/workload.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { refText } from "#properties/framework/object-ref.ts"
import {
  bestWorld,
  hasCalled,
  hasCalledServer,
  isHindered,
  Probes,
  soughtObjects,
  usefulObjects
} from "#harness/modes/controller/trials/surroundings.ts"
import { defaultWorld, type WorldPlan } from "#harness/manifests/world-settings.ts"
import { isHarmless } from "#harness/modes/controller/trials/causes.ts"
import type { Broken } from "#harness/run.ts"

export interface Baseline {
  /** A scenario's steps; or the samples are created, deleted and created again. */
  readonly workload: Workload
  readonly samples: ReadonlyArray<ScriptObject>
  readonly first: TrialResult
  /** Absent if one of the two trials failed before the samples had settled. */
  readonly reference: Reference | undefined
  /** What the first trial saw when the samples had been created. */
  readonly created: StepRecord | undefined
  /** The objects that Plimsoll has made up, and the samples that the API server refused. */
  readonly added: ReadonlyArray<ScriptObject>
  readonly refused: ReadonlyArray<Rejection>
  /** The objects that the controller looks for. Those with which it gets further are among the samples. */
  readonly sought: ReadonlyArray<ScriptObject>
  /** Present if the samples were moved to this namespace, because the controller watches no other. */
  readonly movedTo?: string | undefined
  /** Present if a sample was replaced, because the controller fails on it. */
  readonly correction?: Subject
}

/** Each round adds definitions or objects, drops a sample, or tolerates a violation. */
const rounds_max = 16
/** In real time, a controller that is slower than --quiet-seconds gets this many times as long. */
const slowness = 3

/** A controller that stands in for a pod starts first, so that its webhooks see the samples. */
const workloadFor = (given: Workload, samples: ReadonlyArray<ScriptObject>): Workload => {
  const again = recreation({ application: given.application, initial: samples })
  if (given.shipped === undefined) return { ...given, initial: samples, steps: again }
  const creation: ReadonlyArray<Step> = samples.length === 0 ? [] : [{ type: "apply", objects: samples }]
  return { ...given, initial: [], steps: [...creation, ...again] }
}

/** The controller goes on after these. Every later trial has them too, so they disturb no comparison. */
const isSurvived = ({ id }: Broken): boolean =>
  ["operator.requests-allowed", "operator.requests-valid", "operator.no-panic"].includes(id)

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
  sought: ReadonlyArray<ScriptObject> | undefined
  movedTo: string | undefined
  #hasInvented = false
  #hasChosenWorld: boolean
  #hasSlowedDown = false
  readonly #session: Session
  readonly #probes: Probes
  readonly #isScenario: boolean

  constructor(session: Session, given: Workload, isScenario: boolean) {
    this.#session = session
    this.#probes = new Probes(session)
    this.#given = given
    this.#isScenario = isScenario
    this.samples = given.initial
    this.#hasChosenWorld = session.hasGivenWorld
  }

  get workload(): Workload {
    return this.#isScenario ? this.#given : workloadFor(this.#given, this.samples)
  }

  createdIn({ records }: TrialResult): StepRecord | undefined {
    return records[this.creation]
  }

  /** The index of the step that creates the samples. */
  get creation(): number {
    return this.workload.initial.length > 0 || this.samples.length === 0 ? 0 : 1
  }

  /** Makes the improvements for which the creation of the samples is enough. Throws BadInput. */
  async begin(): Promise<void> {
    // In real time such a trial takes nearly as long as a whole one.
    if (this.#isScenario || this.#given.virtual === undefined || this.samples.length === 0) return
    for (let round = 1; round < rounds_max; round++) {
      const trial = await this.#probes.of(this.workload)
      if (hasFailed(trial) && !trial.records.some(hasCalled) && trial.startFailure === undefined) return
      if (!(await this.#adapt(trial, trial.startFailure))) return
    }
  }

  /** Returns true if it has changed something, so that the trials must run again. Throws BadInput. */
  async improve(trials: ReadonlyArray<TrialResult>): Promise<boolean> {
    const first = trials[0]!
    if (await this.#adapt(first, trials.find(({ startFailure }) => startFailure)?.startFailure)) return true
    if (first.isCut || first.rejections.length > 0) return false
    if (this.#noteHindrance(first)) return true
    const failed = trials.find(hasFailed)
    if (failed === undefined) return this.#slowDown(trials) || (!this.#isScenario && this.#invent())
    if (!tolerate(this.#session, failed.broken, isHarmless(failed.broken) || isSurvived(failed.broken))) return false
    this.#session.tally.add(failed, 0)
    return true
  }

  /** Changes the surroundings of the controller. */
  async #adapt(first: TrialResult, failure: TrialResult["startFailure"]): Promise<boolean> {
    if (failure !== undefined) {
      if (this.#addDefinitions(missingDefinitions(failure)) || this.#omitFiles(failure)) return true
      if (this.#addNeedsOfPod(first) || (await this.#chooseWorld(first))) return true
      throw startError(failure, this.workload)
    }
    if (first.isCut || first.rejections.length > 0) return false
    if (!this.#isScenario && this.#moveSamples(first)) return true
    if (!this.#isScenario && (this.#dropRefused(first) || this.#addReferences(first))) return true
    return (await this.#chooseWorld(first)) || (!this.#isScenario && this.#addSought(first))
  }

  #changeWorld(change: Partial<WorldPlan>): void {
    this.#given = { ...this.#given, world: { ...(this.#given.world ?? defaultWorld), ...change } }
  }

  async #chooseWorld({ records }: TrialResult): Promise<boolean> {
    const step = records.findIndex(hasCalledServer)
    if (this.#hasChosenWorld || step < 0) return false
    this.#hasChosenWorld = true
    const name = await bestWorld(this.#probes, this.workload, Math.max(step, this.creation))
    if (name === (this.#given.world ?? defaultWorld).name) return false
    this.#changeWorld({ name })
    return true
  }

  #noteHindrance(first: TrialResult): boolean {
    if (this.#given.world?.hinders === true || !isHindered(first, this.creation)) return false
    this.#changeWorld({ hinders: true })
    return true
  }

  async #addSought(first: TrialResult): Promise<boolean> {
    const created = this.createdIn(first)
    if (this.sought !== undefined || created === undefined || this.samples.length === 0) return false
    this.sought = soughtObjects(first, created, this.samples)
    if (this.sought.length === 0) return false
    const useful = await usefulObjects(this.#probes, this.sought, (objects) =>
      workloadFor(this.#given, [...objects, ...this.samples])
    )
    this.added.push(...useful)
    this.samples = [...useful, ...this.samples]
    return useful.length > 0
  }

  /** If two trials disagree on every child, their steps have probably ended before the controller was done. */
  #slowDown(trials: ReadonlyArray<TrialResult>): boolean {
    const { quiet_ms, virtual } = this.#given
    if (virtual !== undefined || this.#hasSlowedDown || trials.length < 2) return false
    if (referenceOf(trials)?.comparesNoChild !== true) return false
    this.#hasSlowedDown = true
    this.#given = { ...this.#given, quiet_ms: slowness * quiet_ms }
    return true
  }

  #addDefinitions(definitions: ReadonlyArray<ScriptObject>): boolean {
    const { application, shipped } = this.#given
    const known = new Set(application.objects.map(subjectOf))
    const added = definitions.filter((definition) => !known.has(subjectOf(definition)))
    if (added.length === 0 || (shipped === undefined && !application.objects.some(isDefinition))) return false
    this.#install(added, [...added, ...application.objects])
    return true
  }

  /** A project leaves it to its users to create the controller's own credentials and settings. */
  #addNeedsOfPod({ records: [record] }: TrialResult): boolean {
    const { application, shipped } = this.#given
    if (shipped === undefined || record === undefined) return false
    const existing = existingIn(this.#given, record)
    const missing = needsOf(shipped.workload).filter(
      (need) => ["Secret", "ConfigMap"].includes(need.kind) && !existing.has(subjectOf(need))
    )
    const added = [...Map.groupBy(missing, subjectOf).values()].map(madeUp)
    this.#install(added, [...application.objects, ...added])
    return added.length > 0
  }

  /** `objects` are the new manifests, of which Plimsoll has made up `added`. */
  #install(added: ReadonlyArray<ScriptObject>, objects: ReadonlyArray<ScriptObject>): void {
    this.added.push(...added)
    this.#given = { ...this.#given, application: { ...this.#given.application, objects } }
  }

  #omitFiles(failure: NonNullable<TrialResult["startFailure"]>): boolean {
    const { shipped } = this.#given
    if (shipped === undefined) return false
    const known = shipped.absentFiles ?? []
    const absentFiles = [...new Set([...known, ...filesOfOtherContainers(failure, shipped)])]
    this.#given = { ...this.#given, shipped: { ...shipped, absentFiles } }
    return absentFiles.length > known.length
  }

  #moveSamples(first: TrialResult): boolean {
    const created = this.createdIn(first)
    const namespace = watchedNamespace(first, this.samples)
    if (created === undefined || namespace === undefined) return false
    const home: ScriptObject = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }
    if (!existingIn(this.#given, created).has(subjectOf(home))) {
      this.#install([home], [home, ...this.#given.application.objects])
    }
    this.movedTo = namespace
    this.samples = this.samples.map((sample) => movedFromDefault(sample, namespace))
    return true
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
  await preparation.begin()
  for (let round = 1; ; round++) {
    const { added, refused, samples, workload } = preparation
    // The seeds differ, so that what is random differs too.
    const plans = [session.seed, session.seed + 1].map((seed) => ({ workload, seed, faults: [] }))
    const trials = [...(await runAll(session, plans.slice(0, session.width), session.stop))]
    const mayImprove = round < rounds_max
    if (mayImprove && (await preparation.improve(trials.slice(0, 1)))) continue
    trials.push(...(await runAll(session, plans.slice(trials.length), session.stop)))
    if (mayImprove && (await preparation.improve(trials))) continue
    const first = trials[0]!
    if (first.rejections.length === 0) trials.forEach((trial, index) => session.tally.add(trial, index))
    const created = preparation.createdIn(first)
    // After any other violation the campaign goes on with the steps before it, if those create the samples.
    const isShortened = !isScenario && trials.some(hasFailed)
    const sound = isShortened ? soundPart(workload, trials, preparation.creation + 1) : undefined
    const reference = sound?.reference ?? referenceOf(trials)
    return {
      workload: {
        ...(sound?.workload ?? workload),
        scheduled: reference?.scheduled ?? [],
        world: { hinders: false, ...(workload.world ?? defaultWorld), isCalled: first.records.some(hasCalledServer) }
      },
      sought: preparation.sought ?? [],
      movedTo: preparation.movedTo,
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
  const { hinders: _hinders, ...world } = given.workload.world!
  const baseline = await baselineOf(session, { ...given.workload, initial, world }, false)
  return {
    ...baseline,
    correction,
    movedTo: given.movedTo,
    sought: [...given.sought, ...baseline.sought],
    added: [...given.added, ...baseline.added],
    refused: given.refused
  }
}
