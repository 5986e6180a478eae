/** Applies the checks that need no reference trial to each step of one trial. */
import type { Step } from "#model/events/steps.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import {
  deletedChild,
  deletedOwners,
  leftChildren,
  missingChild
} from "#harness/modes/controller/trials/checks/children.ts"
import { hasUnreadyPod, reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { observedObjects, staleGenerations } from "#harness/modes/controller/trials/checks/generations.ts"
import { correctsSpec, historyViolations } from "#harness/modes/controller/trials/checks/history.ts"
import { disturbances, neighboursIn } from "#harness/modes/controller/trials/checks/isolation.ts"
import { feedbackLoop, ongoingSeries } from "#harness/modes/controller/trials/checks/loops.ts"
import {
  changesBetween,
  type RestartChange,
  restartViolations
} from "#harness/modes/controller/trials/checks/restart.ts"
import {
  entryOf,
  findOwner,
  type Snapshot,
  type Transition
} from "#harness/modes/controller/trials/checks/transition.ts"
import {
  contentOf,
  type Intent,
  intentAfter,
  isComplete,
  keyOfIntent,
  leavesOf,
  objectsOf,
  subjectOfTarget,
  touchedBetween
} from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { type Stage, unchanged_min_ms } from "#harness/modes/controller/trials/stage.ts"
import { type Entry, outsideKind } from "#harness/modes/controller/trials/state.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import type { OperatorProperty } from "#properties/operator.ts"
import { editedWorkloads, idleWrites, isIdle, needlessRolls } from "#harness/modes/controller/trials/checks/waste.ts"
import {
  createdWorkloads,
  hopelessWorkloads,
  workloadProblems,
  workloadPropertyOf,
  workloadsToStart
} from "#harness/modes/controller/trials/checks/workloads.ts"

/** Present in the plan of a trial that has no fault, and whose steps are compared with each other. */
export interface Examined {
  /** True if a step ends soon after it looks right. What such a trial finds must be confirmed. */
  readonly isQuick: boolean
  readonly unstable: ReadonlySet<string>
  /** By the key of an intent: the end of another trial, which created its objects. */
  readonly fresh?: ReadonlyMap<string, Snapshot>
  /** The causes that have been reported, for which a step does not wait long. */
  readonly known?: ReadonlySet<string>
}

/** ASSUMED: a controller logs an error within this time before the write that reports it. */
const error_ms = 100
const look_ms = 10_000

/** True if the step deleted an object for which another one with a problem may have been waiting. */
const mayHaveUnblocked = ({ after, intent, touched }: Transition): boolean => {
  const deleted = touched.filter((subject) => !intent.has(subject)).map(refOfText)
  return [...intent.keys()].some(
    (subject) =>
      deleted.some(({ kind }) => kind === refOfText(subject).kind) && reportsProblem(entryOf(after.state, subject))
  )
}

export class Examination {
  /** How often each property applied. */
  readonly cases: Partial<Record<OperatorProperty, number>> = {}
  readonly #stage: Stage
  readonly #examined: Examined | undefined
  /** Waits until the controller is quiescent, without a check of the state. */
  readonly #settle: () => Promise<void>
  readonly #fresh: Map<string, Snapshot>
  readonly #owners = new Map<string, string>()
  /** The owners of the children that a step has edited. A controller need not undo that. */
  readonly #drifted = new Set<string | undefined>()
  /** The uids of what the controller had created before the user had any object. */
  readonly #ownerless = new Set<string>()
  /** The uids of the resources outside the cluster that existed before this step. */
  #olderOutside: ReadonlySet<string> = new Set()
  readonly #probed = new Set<string>()
  #step: Step | undefined
  #before: Snapshot = { state: [], isFailing: false, isCutOff: false }
  #earlier: Intent = new Map()
  #intent: Intent = new Map()
  #touched: ReadonlyArray<string> = []
  #key = ""
  #prunesClaims: Transition["prunesClaims"]
  /** With the uids of what a finalizer would have deleted, had Plimsoll not removed it. */
  readonly #unstable: Set<string>

  constructor(stage: Stage, examined: Examined | undefined, settle: () => Promise<void>) {
    this.#stage = stage
    this.#examined = examined
    this.#settle = settle
    this.#fresh = new Map(examined?.fresh)
    this.#unstable = new Set(examined?.unstable)
  }

  get snapshot(): Snapshot {
    const { isCutOff, lacksServer, observer, requests } = this.#stage
    const { state } = observer.tracker
    const hasTrouble = this.logsErrors || (lacksServer && hasUnreadyPod(state))
    const isFailing = (hasTrouble && !isCutOff) || requests.isFailingSince(this.#quietSince_ms)
    const hasOwnErrors = !lacksServer && this.#stage.log.hasOwnErrorSince(this.#quietSince_ms)
    return { state, hasOwnErrors, isCutOff, isFailing, stopsAtServer: lacksServer && this.logsErrors }
  }

  /** True if the controller still logged errors when the state had stopped changing. */
  get logsErrors(): boolean {
    return this.#stage.log.hasErrorSince(this.#quietSince_ms)
  }

  get #quietSince_ms(): number {
    return this.#stage.observer.lastProgress_ms - error_ms
  }

  /** Plimsoll has removed the finalizers of the deleted objects, so their children prove nothing from now on. */
  released(): void {
    for (const entry of this.#stage.observer.tracker.state) {
      if (entry.isCreated && !this.#intent.has(this.#ownerOf(entry) ?? "")) this.#unstable.add(entry.uid)
    }
  }

  /** Gives the workloads time, and then warns of those that are not in order. Returns true if there is none. */
  async checkWorkloads(): Promise<boolean> {
    const stage = this.#stage
    const id = workloadPropertyOf(this.#step)
    const problems = (): ReadonlyArray<Violation> => workloadProblems(stage, this.#transition)
    // A drain has had its time.
    let left_ms = id === "operator.drain-finishes" ? 0 : unchanged_min_ms.wrong
    for (; left_ms > 0 && problems().length > 0; left_ms -= look_ms) {
      await stage.allow(look_ms, stage.workload.quiet_ms / 20)
    }
    if (stage.signal.aborted) return false
    this.#count(id, createdWorkloads(stage.observer.tracker.state).length)
    for (const violation of problems()) stage.violated(violation)
    return problems().length === 0
  }

  /** The user's objects that the current step concerns. */
  get touched(): ReadonlyArray<string> {
    return this.#touched
  }

  /** Call this before the step is made. The first step has none. */
  begin(step: Step | undefined): void {
    const { contacts, log, requests, workload } = this.#stage
    this.#before = this.snapshot
    for (const entry of this.#before.state.filter(({ isCreated }) => isCreated)) {
      if (this.#ownerOf(entry) === undefined && this.#intent.size === 0) this.#ownerless.add(entry.uid)
    }
    const outside = this.#before.state.filter(({ ref }) => ref.kind === outsideKind)
    this.#olderOutside = new Set(outside.map(({ uid }) => uid))
    contacts.beginStep()
    this.#prunesClaims &&= "earlier"
    this.#step = step
    this.#earlier = this.#intent
    this.#setIntent(intentAfter(this.#earlier, step ?? { type: "apply" }, workload.initial))
    log.beginStep()
    requests.beginStep()
  }

  /** The API server has refused the step for these subjects. */
  refused(subjects: ReadonlyArray<string>): void {
    const step = this.#step
    if (step?.type !== "apply") return this.#setIntent(this.#earlier)
    const { initial } = this.#stage.workload
    const objects = (step.objects ?? initial).filter((object) => !subjects.includes(subjectOf(object)))
    this.#setIntent(intentAfter(this.#earlier, { ...step, objects }, initial))
  }

  /** A newer version takes over, and must bring every object to the state that it would have created. */
  upgraded(): void {
    this.begin({ type: "settle" })
    this.#touched = [...this.#intent.keys()]
  }

  /** What is wrong now, the causes before their consequences. */
  violations(): ReadonlyArray<Violation> {
    const transition = this.#transition
    const { after, earlier, intent, touched } = transition
    const isReported = touched.some((subject) => reportsProblem(entryOf(after.state, subject)))
    const isCreation = touched.some((subject) => !earlier.has(subject))
    const changed_ms = this.#stage.observer.lastProgress_ms
    const ofRequests = this.#stage.requests.violations({ intent, touched, changed_ms, isReported, isCreation })
    // A second object cannot have what the first one's spec has taken, such as a node port.
    const ofNeighbours = this.#examined && !ofRequests.some(({ objects }) => objects?.[0]?.kind !== "Event")
    const isWaiting = this.#stage.waitingForServer.length > 0
    const ofStep = [
      ...(this.#examined && !isWaiting ? [...missingChild(transition), ...leftChildren(transition)] : []),
      ...(ofNeighbours ? disturbances(transition) : [])
    ]
    const ofState = [
      ...staleGenerations(after, intent),
      ...(this.#examined ? hopelessWorkloads(this.#stage, transition) : [])
    ]
    return [...ofRequests, ...ofStep, ...(this.#history(transition) ?? []), ...ofState]
  }

  /** Says whether a restart repairs a wrong state, which means that the controller had missed an event. */
  async explained(wrong: Violation): Promise<Violation> {
    const mayBeMissed = ["operator.history-independent", "operator.deleted-child-returns"].includes(wrong.id)
    if (!mayBeMissed || this.#examined?.isQuick !== false) return wrong
    await this.#restart()
    const remains = this.violations().some((violation) => causeOf(violation) === causeOf(wrong))
    return remains ? wrong : { ...wrong, message: `${wrong.message}; a restart repairs this, so an event was missed` }
  }

  /** Call this when the step has settled. `scheduled` is what changed on a schedule in it. */
  async conclude(isLast: boolean, scheduled: ReadonlyArray<string>, hasFaults: boolean): Promise<void> {
    const stage = this.#stage
    const transition = this.#transition
    // The settling has reported the others.
    for (const violation of this.violations()) if (!stage.counts(violation)) stage.violated(violation)
    this.#count("operator.generation-observed", observedObjects(transition.after, transition.intent).length)
    if (!hasFaults && isIdle(transition.after)) {
      this.#count("operator.idle-writes-nothing", 1)
      for (const violation of idleWrites(stage.observer)) stage.violated(violation)
    }
    if (this.#examined === undefined || stage.signal.aborted) return
    if (!hasFaults) for (const violation of needlessRolls(transition)) stage.violated(violation)
    const isCompared = this.#history(transition) !== undefined
    this.#countStep(transition, isCompared)
    this.#remember(transition)
    const mayHaveMissed = !isCompared && stage.observer.timedWrites.length === 0 && this.#needsReaction(transition)
    await this.#probeLoops()
    if (isLast || mayHaveMissed || mayHaveUnblocked(transition)) await this.#checkRestart(new Set(scheduled))
    stage.scaling.onSettled(this.#transition)
  }

  get #transition(): Transition {
    const isEdit = this.#touched.some((subject) => this.#earlier.has(subject) && this.#intent.has(subject))
    const isPruning = ({ request }: { readonly request: string }): boolean =>
      request.startsWith("delete persistentvolumeclaims ")
    if (isEdit && this.#stage.observer.timedWrites.some(isPruning)) this.#prunesClaims = "now"
    return {
      step: this.#step,
      before: this.#before,
      after: this.snapshot,
      earlier: this.#earlier,
      intent: this.#intent,
      touched: this.#touched,
      ownerOf: (entry) => this.#ownerOf(entry),
      unstable: this.#unstable,
      prunesClaims: this.#prunesClaims
    }
  }

  #setIntent(intent: Intent): void {
    this.#intent = intent
    this.#touched = touchedBetween(this.#earlier, intent)
    if (this.#examined !== undefined) this.#key = keyOfIntent(intent)
  }

  #ownerOf(entry: Entry): string | undefined {
    if (this.#ownerless.has(entry.uid)) return undefined
    const id = `${entry.key} ${entry.uid}`
    // A step says nothing about the owner of what an earlier step has created.
    const touched = this.#olderOutside.has(entry.uid) ? [] : this.#touched
    const owner = this.#owners.get(id) ?? findOwner(entry, new Map([...this.#earlier, ...this.#intent]), touched)
    if (owner !== undefined) this.#owners.set(id, owner)
    return owner
  }

  #history(transition: Transition): ReadonlyArray<Violation> | undefined {
    const fresh = this.#fresh.get(this.#key)
    if (this.#examined === undefined || fresh === undefined || !isComplete(this.#intent)) return undefined
    // What outlives a deletion has a check of its own.
    const isDeletion = this.#touched.every((subject) => !this.#intent.has(subject))
    if (
      isDeletion ||
      [...this.#drifted].some((owner) => !this.#touched.includes(owner!) || this.#earlier.has(owner!))
    ) {
      return undefined
    }
    return historyViolations(transition, fresh, this.#fresh.get(keyOfIntent(this.#earlier))?.state)
  }

  #count(id: OperatorProperty, cases: number | boolean): void {
    this.cases[id] = (this.cases[id] ?? 0) + Number(cases)
  }

  #countStep(transition: Transition, isCompared: boolean): void {
    const isEdit = isCompared && (this.#step?.type === "settle" || this.#touched.some((one) => this.#earlier.has(one)))
    const hadChildren = (subject: string): boolean =>
      transition.before.state.some((entry) => entry.isCreated && this.#ownerOf(entry) === subject)
    this.#count("operator.history-independent", isEdit)
    this.#count("operator.nothing-retained", isEdit)
    this.#count("operator.corrected-spec-recovers", isEdit && correctsSpec(transition))
    this.#count("operator.deleted-child-returns", deletedChild(transition) !== undefined)
    this.#count("operator.children-deleted", deletedOwners(transition).filter(hadChildren).length)
    this.#count("operator.objects-independent", neighboursIn(transition).length)
    this.#count("operator.workload-can-start", workloadsToStart(transition).length)
    this.#count("operator.no-needless-roll", editedWorkloads(transition).length)
    this.#count("operator.no-feedback-loop", this.#stage.observer.timedWrites.length > 0)
  }

  /** The object of the controller that the step edited or deleted. */
  #childOf({ before, step }: Transition): Entry | undefined {
    const entry =
      step !== undefined && "target" in step ? entryOf(before.state, subjectOfTarget(step.target)) : undefined
    return entry?.isCreated === true ? entry : undefined
  }

  #remember(transition: Transition): void {
    const { after, earlier, intent, touched } = transition
    const child = this.#childOf(transition)
    const now = after.state.find(({ key }) => key === child?.key)
    const isRestored = now !== undefined && [...child!.fields].every(([path, value]) => now.fields.get(path) === value)
    if (child !== undefined && !isRestored) this.#drifted.add(this.#ownerOf(child))
    for (const subject of touched) if (!earlier.has(subject) || !intent.has(subject)) this.#drifted.delete(subject)
    const isCreation = touched.length > 0 && touched.every((subject) => !earlier.has(subject))
    if (isCreation && this.#drifted.size === 0 && !this.#fresh.has(this.#key)) this.#fresh.set(this.#key, after)
  }

  /** False for a step that changed nothing, or deleted a custom object that no other one names. */
  #needsReaction(transition: Transition): boolean {
    const { intent, step, touched } = transition
    if (step?.type !== "delete" || !isCustom(step.target.resource) || touched.length === 0) {
      return touched.length > 0 || this.#childOf(transition) !== undefined
    }
    return objectsOf(intent).some((object) =>
      leavesOf(contentOf(object)).some(({ value }) => value === step.target.name)
    )
  }

  async #probeLoops(): Promise<void> {
    const stage = this.#stage
    for (const series of ongoingSeries(stage)) {
      if (stage.signal.aborted || this.#probed.has(series.request)) continue
      this.#probed.add(series.request)
      stage.violated(await feedbackLoop(stage, series))
      await this.#settle()
    }
  }

  async #restart(scheduled: ReadonlySet<string> = new Set()): Promise<ReadonlyArray<RestartChange>> {
    const { controller, observer } = this.#stage
    const before = observer.tracker.state
    await controller.crash()
    await this.#stage.start()
    await this.#settle()
    return changesBetween(before, observer.tracker.state, scheduled)
  }

  async #checkRestart(scheduled: ReadonlySet<string>): Promise<void> {
    const stage = this.#stage
    if (stage.signal.aborted || !stage.checks("operator.restart-changes-nothing")) return
    const ignored = new Set([...scheduled, ...(stage.workload.scheduled ?? [])])
    const first = await this.#restart(ignored)
    const second = first.length === 0 ? [] : await this.#restart(ignored)
    if (stage.signal.aborted) return
    this.#count("operator.restart-changes-nothing", 1)
    for (const violation of restartViolations(this.#transition, first, second)) stage.violated(violation)
  }
}
