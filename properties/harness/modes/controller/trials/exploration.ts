/**
 * Chooses the generated sequences, plays them a few in each trial, and derives further ones from what they show.
 *
 * To add a sequence, write a file in sequences/, and register it here. To add a check, write a file in checks/, and
 * register it in examination.ts and properties/operator.ts. Either needs a bug in examples/operator/website.
 */
import type { ScriptObject, Step, StepOf } from "#model/events/steps.ts"
import { equal } from "#model/objects/equality.ts"
import { type Baseline, existingIn } from "#harness/modes/controller/trials/baseline.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { entryOf, findOwner, hasOwnProblem } from "#harness/modes/controller/trials/checks/transition.ts"
import { inCreationOrder } from "#harness/modes/controller/trials/confirmation.ts"
import { type Edit, EditQueue, structuralRequests } from "#harness/modes/controller/trials/edit-queue.ts"
import { FieldCoverage, hasEffect } from "#harness/modes/controller/trials/field-coverage.ts"
import { intentOf } from "#harness/modes/controller/trials/intent.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { isCustomObject, names } from "#harness/modes/controller/trials/samples.ts"
import type { Screening } from "#harness/modes/controller/trials/screening.ts"
import { type Batch, batchOf } from "#harness/modes/controller/trials/sequences/batch.ts"
import {
  combinedSequences,
  type Editable,
  editablesOf,
  fieldSequences
} from "#harness/modes/controller/trials/sequences/edits.ts"
import { referencedBy } from "#harness/modes/controller/trials/sequences/references.ts"
import { apply, deletion, type Material, type Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"
import {
  childSequences,
  foregroundSequence,
  namespaceSequence,
  neighbourSequences,
  overlapSequences,
  referenceSequences,
  rivalSequences,
  scalingSequence,
  soughtSequences,
  type Subject,
  takenNameSequences
} from "#harness/modes/controller/trials/sequences/situations.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { homeOf, targetIn } from "#harness/modes/controller/trials/workload.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { Coverage } from "#harness/external/go/coverage.ts"
import type { SourceHints } from "#harness/external/go/source-hints.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { groupSequences, withLoneFieldsEarly } from "#harness/modes/controller/trials/sequences/groups.ts"
import { openingRank, openingSequences, sweptEdits } from "#harness/modes/controller/trials/sequences/openings.ts"
import { objectFor, selectedBy } from "#harness/modes/controller/trials/sequences/sought-objects.ts"
import { hasCalled, resourcesIn } from "#harness/modes/controller/trials/surroundings.ts"
import { outsideKind } from "#harness/modes/controller/trials/state.ts"

/** A round's size is fixed, so that the number of workers changes nothing. The first are short, for early findings. */
const roundSizes = [2, 4, 6]
/** ASSUMED: by then the start of a trial is a small part of its cost. */
const batchSteps_min = 20
/** How many of a sample's effective edits are also overlapped with another step. */
const overlapped_max = 2
const combined = 24
/** What the rank of a sequence becomes when its field has reached new code, and when it has had no effect. */
const promoted = (rank: number): number => rank / 4
const demoted = (rank: number): number => rank + 1_000
/** A round leaves this much of the remaining time for the confirmation of what it finds. */
const confirmation = { share: 0.3, max_ms: 20_000 }

/** One version of a sequence. `base` is the step that created the sample itself. */
interface Played {
  readonly sequence: Sequence
  /** The step that creates the version. */
  readonly index: number
  readonly base: StepRecord
  /** The steps that edited the version, as far as the trial got. */
  readonly edited: ReadonlyArray<StepRecord>
  /** True if the sequence violated nothing, and if it reached code that nothing had reached before. */
  readonly isClean: boolean
  readonly isNovel: boolean
}

const subjectIn = ({ index, sequence: { sample, steps, supports } }: Played): Subject => ({
  sample,
  supports,
  version: (steps[index] as StepOf<"apply">).objects![0]!
})

/** How many steps edit the version that the step with this index creates. */
const editsAfter = ({ steps }: Sequence, index: number): number => (steps[index + 1]?.type === "apply" ? 2 : 0)

const isHealthy = (record: StepRecord, sample: ScriptObject): boolean =>
  !record.isFailing && !hasOwnProblem(record, subjectOf(sample))

export class Exploration {
  readonly coverage = new FieldCoverage()
  /** The sequences and the steps that were played. */
  sequences = 0
  steps = 0
  /** True once the controller has written something because of a sample. */
  hasActed = false
  readonly edits = new EditQueue()
  /**
   * The versions of the samples that have reached new code, or had an effect in a group, with the objects that they
   * need.
   */
  readonly rich: Array<Subject> = []
  /** The number of edits after which the controller had children. */
  editsWithChildren = 0
  /** The first edit with which a sample works, if the controller fails on all samples as they were given. */
  correction: Subject | undefined
  /** The edits for sweep.ts. */
  readonly sweptEdits: ReadonlyArray<Subject>
  readonly #session: Session
  readonly #screening: Screening
  readonly #baseline: Baseline
  readonly #created: StepRecord
  readonly #material: Material
  readonly #subjects: ReadonlyArray<ScriptObject>
  readonly #editables: ReadonlyArray<Editable>
  /** The keys of the children, and the subjects of the references, that have their sequences. */
  readonly #covered = new Set<string>()
  readonly #reached = new Coverage()
  readonly #scaled = new Set<string>()
  readonly #effectiveEdits = new Map<ScriptObject, number>()
  #queue: Array<Sequence> = []
  #rounds = 0
  #batches = 0

  constructor(session: Session, screening: Screening, baseline: Baseline, hints: SourceHints) {
    const { samples, workload } = baseline
    const created = baseline.created!
    this.#session = session
    this.#screening = screening
    this.#baseline = baseline
    this.#created = created
    const existing = new Set([...existingIn(workload, created), ...samples.map(subjectOf)])
    const { application } = workload
    const resources = resourcesIn(baseline.first)
    // These have sequences of their own.
    const sought = new Set(baseline.sought.map(subjectOf))
    const supportsFor = (version: ScriptObject): ReadonlyArray<ScriptObject> => {
      const matched = selectedBy(version, homeOf(workload), resources).flatMap(
        (selection) => objectFor(selection, application) ?? []
      )
      const all = [...referencedBy(version, homeOf(workload)), ...matched]
      return all.filter((object) => !existing.has(subjectOf(object)) && !sought.has(subjectOf(object)))
    }
    const material = (this.#material = { application, samples, supportsFor, hints })
    this.#reached.add(baseline.first.records.at(-1)?.covered)
    const watched = new Set(baseline.first.actions.map(({ resource }) => resource))
    const isWatched = (sample: ScriptObject): boolean =>
      watched.has(targetIn(workload.application, sample).resource.split(".")[0]!)
    const own = samples.filter((sample) => !baseline.sought.includes(sample))
    const custom = own.filter(isCustomObject)
    const isGiven = (sample: ScriptObject): boolean => !baseline.added.includes(sample)
    // A custom object that Plimsoll has made up does not take the place of the user's samples.
    const builtIn = own.filter((sample) => !isCustomObject(sample) && isGiven(sample) && isWatched(sample))
    this.#subjects = custom.some(isGiven) ? custom : [...builtIn, ...custom]
    const kinds = [...Map.groupBy(this.#subjects, ({ apiVersion, kind }) => `${apiVersion} ${kind}`).values()]
    const editables = kinds.map((same) => editablesOf(same, material))
    this.#editables = editables.flat()
    const listed = editables.flatMap((own) =>
      own.flatMap((editable, position) => fieldSequences(material, editable, position))
    )
    for (const { edit, sample } of listed) this.coverage.note(sample.kind, edit!.paths[0]!, "not tried")
    for (const [sample] of kinds) {
      const subject = { sample: sample!, version: sample!, supports: [] }
      this.#addSituations(subject, created)
      this.#queue.push(foregroundSequence(material, subject), ...rivalSequences(material, subject))
    }
    if (watched.has("namespaces") && kinds.length > 0) this.#queue.push(namespaceSequence(material, kinds[0]![0]!))
    for (const sample of this.#subjects.slice(0, 1)) {
      const subject = { sample, version: sample, supports: [] }
      this.#queue.push(...baseline.sought.flatMap((object) => soughtSequences(material, subject, object)))
    }
    // A sample that fails needs the one edit with which it works.
    const groups = this.failsOnSamples ? [] : editables.flatMap((own) => groupSequences(material, own))
    const openings = this.failsOnSamples ? [] : editables.flatMap((own) => openingSequences(material, own))
    this.sweptEdits = this.failsOnSamples ? [] : editables.flatMap((own) => sweptEdits(material, own))
    const others = listed.filter(({ steps }) => !openings.some((opening) => equal(opening.steps, steps)))
    const { count, index } = session.shard
    this.#queue = [...openings, ...this.#queue, ...groups, ...withLoneFieldsEarly(others, groups)].filter(
      (_, position) => position % count === index - 1
    )
  }

  get pending(): number {
    return this.#queue.length
  }

  /** True until each opening edit has been played. */
  get hasOpenings(): boolean {
    return this.#queue.some(({ rank }) => rank === openingRank)
  }

  /** The kinds of custom objects that were edited. */
  get kinds(): ReadonlySet<string> {
    return new Set(this.#subjects.map(({ kind }) => kind))
  }

  /** True if the controller creates nothing for the samples, and logs or reports a problem. */
  get failsOnSamples(): boolean {
    const { errors, isFailing, state } = this.#created
    const hasChildren = this.#created.created.length > 0 || state.some(({ ref }) => ref.kind === outsideKind)
    const isReported = this.#subjects.every((sample) => reportsProblem(entryOf(state, subjectOf(sample))))
    return this.#subjects.length > 0 && !hasChildren && (isFailing || errors.length > 0 || isReported)
  }

  /** Adds sequences that edit several fields at once. */
  addCombinations(): void {
    const seed = this.#session.seed + 1_000 * this.#session.shard.index + this.#rounds
    const rich = this.rich.map(({ version }) => version)
    this.#queue.push(...combinedSequences(this.#material, this.#editables, { count: combined, seed, rich }))
  }

  /** Plays at most `limit` sequences. */
  async round(limit: number): Promise<void> {
    const session = this.#session
    const batches = this.#nextBatches(roundSizes[Math.min(this.#rounds++, roundSizes.length - 1)]!, limit)
    const plans = batches.map(({ faults, steps }) =>
      this.#screening.planFor(
        { ...this.#baseline.workload, initial: [], steps },
        faults,
        session.seed + this.#batches++
      )
    )
    const reserve_ms = Math.min(confirmation.max_ms, confirmation.share * session.left_ms())
    const trials = await runAll(session, plans, withTimeLimit(session.stop, session.left_ms() - reserve_ms))
    for (const [index, trial] of trials.entries()) {
      this.#learn(batches[index]!, trial)
      if (!session.isDone()) await this.#screening.conclude(trial)
    }
  }

  #nextBatches(count: number, limit: number): ReadonlyArray<Batch> {
    const batches: Array<Batch> = []
    this.#queue.sort((a, b) => (a.rank === b.rank ? 0 : a.rank - b.rank))
    // The openings have a round of their own, so that their edits get faults early.
    const isOpening = this.#queue[0]?.rank === openingRank
    const isDue = (sequence: Sequence | undefined): boolean =>
      sequence !== undefined && (!isOpening || sequence.rank === openingRank)
    for (let left = limit; batches.length < count && isDue(this.#queue[0]) && left > 0;) {
      const { sample } = this.#queue[0]!
      const chosen: Array<Sequence> = []
      for (const sequence of this.#queue.filter((candidate) => candidate.sample === sample && isDue(candidate))) {
        if (left === 0 || chosen.flatMap(({ steps }) => steps).length >= batchSteps_min) break
        chosen.push(sequence)
        left--
      }
      this.#queue = this.#queue.filter((sequence) => !chosen.includes(sequence))
      batches.push(batchOf(this.#surroundingsOf(sample), chosen))
    }
    return batches
  }

  /** The other samples are left out if they have children of their own, and neither names the other. */
  #surroundingsOf(sample: ScriptObject): ReadonlyArray<ScriptObject> {
    const { samples } = this.#material
    const intent = intentOf(samples)
    const owners = new Set(
      this.#created.state.filter(({ isCreated }) => isCreated).map((entry) => findOwner(entry, intent, []))
    )
    const isApart = (other: ScriptObject): boolean => this.#subjects.includes(other) && owners.has(subjectOf(other))
    const kept = new Set(samples.filter((other) => other === sample || names(other, sample) || !isApart(other)))
    for (const object of kept) for (const other of samples) if (names(object, other)) kept.add(other)
    return samples.filter((other) => kept.has(other))
  }

  #addSituations(subject: Subject, record: StepRecord): void {
    const material = this.#material
    const { sample, supports, version } = subject
    const isNew = (key: string): boolean => !this.#covered.has(key) && this.#covered.add(key).size > 0
    const intent = intentOf(material.samples)
    const isOwn = (key: string): boolean =>
      record.state.some(
        (entry) => entry.key === key && findOwner(entry, intent, [subjectOf(sample)]) === subjectOf(sample)
      )
    // Of children that differ only in a number or a namespace, one is enough.
    const children = record.created.filter(
      ({ key }) => isOwn(key) && isNew(key.replace(/ [^/]*\//, " ").replace(/\d+/g, ""))
    )
    const needed = [...material.samples, ...supports].filter(
      (other) => names(version, other) && other.kind !== "Namespace"
    )
    const unnamed =
      version === sample
        ? material.samples.filter((other) => !this.#subjects.includes(other) && !this.#baseline.sought.includes(other))
        : []
    const references = [...needed, ...unnamed.filter(({ kind }) => kind === "Secret" || kind === "ConfigMap")]
    this.#queue.push(
      ...children.flatMap(({ object }) => childSequences(material, subject, object)),
      ...children.flatMap(({ object }) => takenNameSequences(material, subject, object)),
      ...references
        .filter((other) => isNew(supports.includes(other) ? JSON.stringify(version) : subjectOf(other)))
        .flatMap((other) => referenceSequences(material, subject, other))
    )
  }

  #addAfterEffect(subject: Subject, record: StepRecord): void {
    const material = this.#material
    const { sample, version } = subject
    const count = (this.#effectiveEdits.get(sample) ?? 0) + 1
    this.#effectiveEdits.set(sample, count)
    this.#addSituations(subject, record)
    const surroundings = this.#surroundingsOf(sample)
    if (count === 1) {
      const needed = surroundings.filter(
        (other) => other !== sample && (!this.#subjects.includes(other) || names(sample, other))
      )
      const childNames = this.#created.created.map(({ object }) => object.metadata.name)
      this.#queue.push(...neighbourSequences(material, { sample, edited: version, needed, childNames }))
    }
    if (count <= overlapped_max) this.#queue.push(...overlapSequences(material, subject))
  }

  /** The workload creates the version before, edits it to this one and back, and deletes it. */
  #editFor(played: Played): Edit {
    const { sample, supports, version } = subjectIn(played)
    const earlier = (played.sequence.steps[played.index + 1] as StepOf<"apply">).objects![0]!
    const surroundings = this.#surroundingsOf(sample).map((other) => (other === sample ? earlier : other))
    const creation = apply(...inCreationOrder([...supports, ...surroundings]))
    const steps: ReadonlyArray<Step> = [creation, apply(version), apply(earlier), deletion(this.#material, sample)]
    return { workload: { ...this.#baseline.workload, initial: [], steps, isGenerated: true }, isClean: played.isClean }
  }

  /** For a version that has an effect. `isFirst` is false if an earlier value of its field had one too. */
  #queueForFaults(played: Played, created: StepRecord, isFirst: boolean): void {
    const { index, isClean, sequence } = played
    if (editsAfter(sequence, index) === 0) return
    const edit = this.#editFor(played)
    const fields = `${sequence.sample.kind} ${sequence.edit!.paths.join()}`
    const isStructural = this.edits.addStructural(edit, fields, structuralRequests({ ...played, created }))
    if (!isStructural && isFirst && isClean) this.edits.updating.push(edit)
  }

  /** Once for each workload, with the first edit that changes its pods. */
  #addScaling(subject: Subject, record: StepRecord, base: StepRecord): void {
    const replicas = this.#editables.find(
      ({ field, sample }) => sample.kind === subject.sample.kind && field.path === "spec.replicas"
    )?.field
    if (replicas === undefined || replicas.isRequired || replicas.slot.schema.default !== undefined) return
    for (const { key, object } of record.created) {
      const templateIn = ({ state }: StepRecord): string | undefined =>
        state.find((entry) => entry.key === key)?.template
      const isChanged = templateIn(base) !== undefined && templateIn(base) !== templateIn(record)
      if (!isChanged || !["Deployment", "StatefulSet"].includes(object.kind) || this.#scaled.has(key)) continue
      this.#scaled.add(key)
      this.#queue.push(scalingSequence(this.#material, subject, object, replicas))
    }
  }

  /** Sequences that the trial did not reach are played again, unless it reached none. */
  #learn({ placed }: Batch, trial: TrialResult): void {
    const { broken, isCut, noted, records, step: last } = trial
    const begun = placed.filter(({ first }) => first <= last)
    if (begun.length > 0) this.#queue.push(...placed.slice(begun.length).map(({ sequence }) => sequence))
    this.steps += Math.max(0, records.length - 1)
    this.hasActed ||= records.slice(1).some((record) => record.writes.length > 0 || hasCalled(record))
    this.#reached.add(records[1]?.covered)
    for (const { first, sequence } of begun) {
      const end = first + sequence.steps.length
      if (isCut && last < end) continue
      this.sequences++
      const failures = [...noted, ...(broken === undefined ? [] : [{ violation: broken, step: last }])]
      const own = failures.filter(({ step }) => first <= step && step < end)
      for (const { violation } of own) this.#alsoSeen(causeOf(violation), sequence)
      const { ifReported, sample } = sequence
      const state = ifReported && records[first + ifReported.after - 1]?.state
      if (state && reportsProblem(entryOf(state, subjectOf(sample)))) this.#queue.push(ifReported.sequence)
      const isNovel = this.#reached.add(records[Math.min(end - 1, records.length) - 1]?.covered) > 0
      for (const index of sequence.edit?.creations ?? []) {
        const isSettled = first + index < last || (broken === undefined && !isCut)
        const record = isSettled ? records[first + index - 1] : undefined
        const edited = records.slice(first + index, first + index + editsAfter(sequence, index))
        const played = { sequence, index, base: records[1]!, edited, isClean: own.length === 0, isNovel }
        if (record?.state.some(({ isCreated }) => isCreated) === true) this.editsWithChildren++
        if (sequence.halves !== undefined) this.#learnGroup(played, record)
        else if (record !== undefined) this.#learnEdit(played, record)
      }
    }
  }

  #alsoSeen(cause: string, { edit }: Sequence): void {
    const { alsoSeen } = this.#session.tally
    if (edit?.paths.length === 1) alsoSeen.set(cause, (alsoSeen.get(cause) ?? new Set<string>()).add(edit.paths[0]!))
  }

  /** Changes the rank of the waiting sequences that edit one of these fields, or a field below one. */
  #rerank({ edit, sample }: Sequence, change: (rank: number) => number): void {
    const concerns = (path: string): boolean =>
      edit!.paths.some((own) => path === own || /^[.[]/.test(path.replace(own, "")))
    this.#queue = this.#queue.map((waiting) => {
      const isConcerned =
        waiting.sample.kind === sample.kind && waiting.edit?.paths.length === 1 && concerns(waiting.edit.paths[0]!)
      return isConcerned ? { ...waiting, rank: change(waiting.rank) } : waiting
    })
  }

  /**
   * One field that stops the controller hides the others, so such a group is halved. `record` is absent after a crash.
   */
  #learnGroup(played: Played, record: StepRecord | undefined): void {
    const { base, isNovel, sequence } = played
    const { edit, halves, sample } = sequence
    const isStopped =
      record === undefined || record.refusals.length > 0 || (!isHealthy(record, sample) && isHealthy(base, sample))
    const hasChildren = ({ state }: StepRecord): boolean => state.some(({ isCreated }) => isCreated)
    if (isStopped || (hasChildren(base) && !hasChildren(record))) {
      this.#queue.push(...halves!())
      return edit!.paths.length <= 3 ? this.#rerank(sequence, promoted) : undefined
    }
    const isEffective = hasEffect(base, record, subjectOf(sample), this.#baseline.reference!)
    for (const path of edit!.paths) this.coverage.note(sample.kind, path, isEffective ? "with others" : "no effect")
    if (!isEffective) return this.#rerank(sequence, isNovel ? promoted : demoted)
    if (isNovel) this.#rerank(sequence, promoted)
    const subject = subjectIn(played)
    this.rich.push(subject)
    this.#addSituations(subject, record)
    this.#queueForFaults(played, record, true)
  }

  #learnEdit(played: Played, record: StepRecord): void {
    const { base, isClean, isNovel, sequence } = played
    const { edit, fallback, sample } = sequence
    const subject = subjectIn(played)
    const [path] = edit!.paths
    if (record.refusals.length > 0) {
      if (fallback !== undefined) this.#queue.push(fallback)
      return path === undefined ? undefined : this.coverage.note(sample.kind, path, "refused")
    }
    if (isNovel && isHealthy(record, sample)) {
      this.rich.push(subject)
      this.#rerank(sequence, promoted)
      if (path === undefined) this.#addSituations(subject, record)
    }
    if (path === undefined) return
    const isEffective = hasEffect(base, record, subjectOf(sample), this.#baseline.reference!)
    const isFirst = this.coverage.outcomes.get(`${sample.kind} ${path}`) !== "effect"
    this.coverage.note(sample.kind, path, isEffective ? "effect" : "no effect")
    if (!isEffective || !isHealthy(record, sample)) return
    const isCorrection =
      this.failsOnSamples && (record.created.length > 0 || record.state.some(({ ref }) => ref.kind === outsideKind))
    if (isCorrection && this.#baseline.correction === undefined) this.correction ??= subject
    this.#queueForFaults(played, record, isFirst)
    if (isFirst) this.#addScaling(subject, record, base)
    if (isFirst && isClean) this.#addAfterEffect(subject, record)
    else this.#addSituations(subject, record)
  }
}
