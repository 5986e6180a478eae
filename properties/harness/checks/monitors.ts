/**
 * The monitors of one run. Each processes the events that it subscribes to, in order, and reports violations.
 *
 * Events come in batches, and each monitor processes a whole batch before the next one starts. Event by event, hundreds
 * of monitors and the cluster would evict each other's code and data from the CPU caches, which costs more than their
 * work. Monitors share only the history, which answers as of each event, so batches change no result.
 */
import type { Line } from "#model/events.ts"
import type { Replaced } from "#model/events/replaceable.ts"
import { isBuiltIn, isUsers } from "#harness/checks/built-in.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { EndStates } from "#harness/checks/end-states.ts"
import { Findings } from "#harness/checks/findings.ts"
import { leftOutBy, unrequestedIn } from "#harness/checks/left-out.ts"
import {
  brokenOf, countExemption, exceptionFailure, firstObligation, type Monitor, withUndoneWork
} from "#harness/checks/monitor.ts"
import { Obligations, type Phase, type Reporting } from "#harness/checks/obligations.ts"
import { Openings } from "#harness/checks/openings.ts"
import { type Events, isPolled, Polls } from "#harness/checks/polls.ts"
import { withReads } from "#harness/checks/reads.ts"
import { ReleasedObjects } from "#harness/checks/released-objects.ts"
import { Subscriptions } from "#harness/checks/subscriptions.ts"
import { UsersProperties } from "#harness/checks/users.ts"
import { UserView } from "#harness/checks/user-view.ts"
import type { Broken, BrokenAt } from "#harness/checks/violation.ts"
import { type Window, windowsOf } from "#harness/checks/windows.ts"
import { History } from "#properties/framework/history.ts"
import { refsOf } from "#properties/framework/object-ref.ts"
import type { Coverage } from "#properties/framework/history/coverage.ts"
import type { Limits } from "#properties/framework/history/limits.ts"
import { defectsOf } from "#properties/known-defects.ts"
import type { Property } from "#properties/framework/property.ts"
import { isViolation, type Violation } from "#properties/framework/property/violation.ts"
import { ReachedTargets } from "#properties/framework/specification/targets.ts"
import { type Cause, notModelled, type UnmodelledFields } from "#harness/checks/unmodelled-fields.ts"
import { WaivedConditions } from "#properties/framework/specification/waived-conditions.ts"
import { differenceBehind, type ReleaseDifference } from "#properties/kubernetes/other-releases.ts"

export type { Reporting }

export class Monitors {
  /** The ids of the `sometimes` properties that this run reached. */
  readonly reached = new Set<string>()
  /** What monitors could not decide. */
  readonly givenUp: Array<{ readonly id: string; readonly cause: string }> = []
  readonly released = new ReleasedObjects()
  /** When the run first reached each target of the rules. */
  readonly targets: ReadonlyMap<string, number>
  readonly users: UsersProperties
  readonly #history: History
  readonly #all: ReadonlyArray<Monitor>
  readonly #findings: Findings
  readonly #obligations: Obligations
  readonly #endStates: EndStates
  readonly #subscriptions = new Subscriptions<Monitor>()
  readonly #polls = new Polls()
  readonly #keepsGoing: boolean
  readonly #isReplacement: boolean
  /** Present if a property is a user's. */
  readonly #userView: UserView | undefined
  readonly #exempting: WaivedConditions | undefined

  /** `isReplacement`: the properties are those of a replaced component, so none is left out for its absence. */
  constructor(
    properties: ReadonlyArray<Property>, limits?: Readonly<Limits>,
    { change, coverage, isReplacement = false, keepsGoing = false, reportsAtOnce = false, reportsWaived = false,
      waived = [] }: Reporting & { isReplacement?: boolean; coverage?: Coverage | undefined } = {}
  ) {
    this.#isReplacement = isReplacement
    this.#keepsGoing = keepsGoing
    this.#history = new History(limits, coverage)
    this.targets = this.#history.part(ReachedTargets).at_ms
    const conditions = this.#history.part(WaivedConditions)
    conditions.ids = new Set(waived)
    this.#exempting = reportsWaived ? undefined : conditions
    this.#userView = properties.some(isUsers) ? new UserView() : undefined
    this.#all = properties.map((property, index) => this.#make(property, index))
    this.#findings = new Findings(this.#history, this.released, change)
    this.#obligations = new Obligations(this.#all, this.#history, this.#findings, { keepsGoing, reportsAtOnce })
    this.#endStates = new EndStates(this.#all, this.#history, this.#findings)
    const ofUser = this.#all.filter((monitor) => monitor.isUsers)
    this.users = new UsersProperties(ofUser, this.#history, this.#findings, this.#endStates)
  }

  #make(property: Property, index: number): Monitor {
    const monitor: Monitor = { property, index, onEvent: () => undefined, open: () => [], holds: () => undefined,
      isIdle: undefined, missed: undefined, share: undefined, subjects: () => [], isUsers: isUsers(property),
      isDone: false, cases: 0, exempted: new Map(), counted: new Map(), defects: defectsOf(property.id),
      exemptedObjects: new Map(), undeclared: undefined,
      byDefect: new Map(), openings: property.kind === "leadsTo" && isBuiltIn(property) ? new Openings() : undefined }
    for (const part of monitor.defects.flatMap(({ uses = [] }) => uses)) this.#history.part(part)
    const giveUp = (cause: string): void => void this.givenUp.push({ id: property.id, cause })
    const instance = property.make(this.#history, giveUp,
      (exemption, objects) => countExemption(monitor, exemption, objects))
    const onEvent = typeof instance === "function" ? instance : instance.line?.bind(instance)
    const hears = property.followsReads === true ? undefined : property.hears
    if (property.kind === "leadsTo" && !isBuiltIn(property)) {
      monitor.onEvent = (line) => onEvent?.(line) ?? firstObligation(monitor)
      this.#subscriptions.add(monitor, onEvent === undefined ? [...hears ?? [], "object."] : hears, property.renewals)
    } else if (property.kind === "eventually" && monitor.isUsers && (onEvent === undefined || property.followsReads)) {
      // It is evaluated again after each change.
      monitor.onEvent = onEvent ?? monitor.onEvent
      this.#subscriptions.add(monitor, ["object.", ...onEvent === undefined ? [] : property.hears!], "none")
    } else if (onEvent !== undefined) {
      monitor.onEvent = onEvent
      this.#subscriptions.add(monitor, hears, property.renewals)
    }
    if ("undeclared" in instance) monitor.undeclared = instance.undeclared
    if ("isIdle" in instance) monitor.isIdle = instance.isIdle
    if ("open" in instance) monitor.open = () => instance.open()
    if ("missed" in instance) Object.assign(monitor, { missed: instance.missed, share: instance.share })
    if ("holds" in instance) monitor.holds = () => instance.holds()
    if ("subjects" in instance && instance.subjects !== undefined) monitor.subjects = instance.subjects
    if (!isBuiltIn(property)) this.#userView?.guard(monitor, giveUp)
    return monitor
  }

  /** Returns the violations at these events: the earliest first, then in the order of the properties. */
  onEvent(given: ReadonlyArray<Line>): ReadonlyArray<BrokenAt> {
    if (this.#all.length === 0) return []
    const lines = this.#userView === undefined ? given : given.map(this.#userView.of)
    this.#history.settle()
    this.#polls.beginBatch()
    for (let i = 0; i < lines.length; i++) {
      const { event } = lines[i]!
      if (event.type === "run.started") {
        this.#leaveOut(this.#isReplacement ? new Set(unrequestedIn(event)) : leftOutBy(event))
      }
      if (!this.users.isEmpty) this.users.onEvent(lines[i]!)
      this.#history.onEvent(lines[i]!)
      this.users.breaches.onEvent(given[i]!)
      if (!this.users.isEmpty) this.users.differences.onEvent(given[i]!)
      this.released.onEvent(lines[i]!)
      this.#findings.fields.onEvent(lines[i]!)
      this.#subscriptions.route(lines[i]!, i)
      if (this.#history.requests.hasFaults) this.#polls.note(lines[i]!, i)
    }
    const found: Array<readonly [index: number, broken: BrokenAt]> = []
    for (const group of this.#subscriptions.groups) {
      if (group.count === 0 && this.#polls.isEmpty) continue
      for (const monitor of group.members) {
        if (monitor.isDone) continue
        if (!this.#polls.isEmpty && isPolled(monitor)) this.#feedAndPoll(monitor, group, lines, found)
        else if (group.count > 0 && monitor.isIdle?.() !== true) this.#feed(monitor, group, lines, found)
      }
      group.count = 0
    }
    for (const monitor of this.users.breaches.takeNew()) this.#release(monitor)
    for (const monitor of this.#obligations.monitors) {
      if (monitor.missed !== undefined) this.#obligations.reportMissed(monitor, found)
    }
    if (lines.length > 0) this.#history.asOf(lines[lines.length - 1]!)
    // The caller knows a violation's event by its identity.
    return found.filter(([index, broken]) => this.users.isBinding(this.#all[index]!, broken))
      .sort((a, b) => a[1].line.seq - b[1].line.seq || a[0] - b[0])
      .map(([, broken]) => ({ ...broken, line: given[lines.indexOf(broken.line)] ?? broken.line }))
  }

  /** See `MissedRenewals.assumesPauses`. */
  assumePauses(): void {
    this.#history.views.missedRenewals.assumesPauses = true
  }

  /** Call it before the first event. Otherwise `targets` stays empty. */
  findTargets(): void {
    this.#history.part(ReachedTargets).isWanted = true
  }

  #leaveOut(ids: ReadonlySet<string>): void {
    this.#history.leftOut = ids
    const isKept = ({ property }: Monitor): boolean => !ids.has(property.id)
    for (const monitor of this.#all) monitor.isDone ||= !isKept(monitor)
    this.#obligations.monitors = this.#obligations.monitors.filter(isKept)
    this.#endStates.monitors = this.#endStates.monitors.filter(isKept)
  }

  /** The rest of the run is outside the property's assumptions. */
  #release(monitor: Monitor): void {
    monitor.isDone = true
    this.users.release(monitor)
    this.#endStates.monitors = this.#endStates.monitors.filter((other) => other !== monitor)
  }

  #feedAndPoll(
    monitor: Monitor, group: Events, lines: ReadonlyArray<Line>, into: Array<readonly [number, BrokenAt]>
  ): void {
    for (const part of this.#polls.split(group)) {
      this.#feed(monitor, part, lines, into)
      if (monitor.isDone || part.poll === undefined) return
      const line = lines[part.poll]!
      this.#history.asOf(line)
      const broken = this.#history.justBefore(() => this.#obligations.poll(monitor, line.at_ms))
      if (broken === undefined) continue
      into.push([monitor.index, { ...broken, line }])
      monitor.isDone = !this.#keepsGoing
    }
  }

  #feed(monitor: Monitor, group: Events, lines: ReadonlyArray<Line>, into: Array<readonly [number, BrokenAt]>): void {
    const { index, property } = monitor
    for (let i = 0; i < group.count && !monitor.isDone; i++) {
      const line = lines[group.indexes[i]!]!
      if (monitor.isUsers && this.users.breaches.isBrokenAt(monitor, line.seq)) return
      try {
        this.#history.asOf(line)
        const result = monitor.isUsers ? this.#feedUsers(monitor, line, into) : monitor.onEvent(line)
        if (result === undefined || result === false) continue
        if (typeof result === "number") monitor.cases += result
        else if (typeof result === "string" || isViolation(result)) {
          const violation = this.#firstBindingAt(monitor, result, line)
          if (violation === undefined) continue
          monitor.isDone = !this.#keepsGoing
          const broken = { ...brokenOf("safety", property, violation, line.at_ms), line }
          into.push([index, withReads(broken, property, this.#history)])
        } else if (typeof result === "object" && property.kind === "always") countExemption(monitor, result)
        else if (result === true && property.kind === "sometimes") {
          monitor.isDone = true
          monitor.cases = 1
          this.reached.add(property.id)
        }
      } catch (error) {
        monitor.isDone = !this.#keepsGoing
        into.push([index, { ...exceptionFailure(monitor, error, line.at_ms), line }])
      }
    }
  }

  #feedUsers(monitor: Monitor, line: Line, into: Array<readonly [number, BrokenAt]>): ReturnType<Monitor["onEvent"]> {
    let result: ReturnType<Monitor["onEvent"]>
    const late = this.users.around(monitor, line, () => void (result = monitor.onEvent(line)))
    for (const broken of late) into.push([monitor.index, { ...broken, line }])
    return result
  }

  /** Counts the exempt violations at an event, up to the first that is not exempt. */
  #firstBindingAt(monitor: Monitor, result: Violation | string, line: Line): Violation | undefined {
    const others = typeof result === "string" ? [] : result.others ?? []
    for (const reported of [result, ...others]) {
      const violation = this.#findings.completed(monitor.property, reported, line)
      const exemption = this.#findings.exemptionOf(monitor, violation, line)
      const exemptions = exemption !== undefined ? [exemption]
        : this.#exempting?.exemptionsOf(monitor.property.id, violation.mismatches) ?? []
      if (exemptions.length === 0) return violation
      for (const counted of exemptions) countExemption(monitor, counted, refsOf(violation.objects ?? []))
    }
    return undefined
  }

  /** See `Obligations.firstOverdue`. */
  overdue(now_ms: number, healed_ms: number, phase: Phase): Broken | undefined {
    return this.#obligations.firstOverdue(now_ms, healed_ms, phase)
  }

  /** See `Obligations.overdueWork`. */
  overdueWork(now_ms: number, healed_ms: number): Broken | undefined {
    return this.#obligations.overdueWork(now_ms, healed_ms)
  }

  /** See `Obligations.pending`. */
  pending(now_ms: number, healed_ms: number, phase: Phase): ReturnType<Obligations["pending"]> {
    return this.#obligations.pending(now_ms, healed_ms, phase)
  }

  /** See `EndStates.firstViolation`. */
  firstViolationAtQuiescence(now_ms: number, first?: string): Broken | undefined {
    return this.#endStates.firstViolation(now_ms, first)
  }

  /** See `EndStates.violationWithout`. */
  violationWithout(id: string, uids: ReadonlySet<string>, now_ms: number): Broken | undefined {
    return this.#endStates.violationWithout(this.#all.find(({ property }) => property.id === id)!, uids, now_ms)
  }

  /** The id of a liveness property that is not true yet, whatever its deadline. It counts no case. */
  firstUnmet(now_ms: number, ignored: ReadonlySet<string>): string | undefined {
    this.#history.advanceTo(now_ms)
    return this.#obligations.firstUnmet(now_ms, ignored) ?? this.#endStates.firstUnmet(ignored)
  }

  /** The timers and back-offs that run now. */
  windows(now_ms: number): ReadonlyArray<Window> {
    this.#history.advanceTo(now_ms)
    return this.#obligations.monitors.flatMap((monitor) => windowsOf(monitor, now_ms))
  }

  /** See `Able.isExternalRecovering`. */
  isExternalRecovering(now_ms: number): boolean {
    this.#history.advanceTo(now_ms)
    return this.#history.able.isExternalRecovering()
  }

  /** At the end of external input: the overdue obligations, and the properties that do not hold at quiescence. */
  atEnd(now_ms: number, { faultFreeSince_ms, isAtRest }: {
    readonly faultFreeSince_ms: number; readonly isAtRest: boolean
  }): ReadonlyArray<Broken> {
    this.#history.end_ms = now_ms
    const overdue = this.#obligations.allOverdue(now_ms, faultFreeSince_ms)
    return isAtRest ? [...overdue, ...this.#endStates.violations(now_ms)] : overdue
  }

  /** See `ClientViews.replacedInRun`. */
  noteReplaced(replaced: Replaced | undefined): void {
    this.#history.views.replacedInRun = replaced
  }

  /** See `History.release`. */
  noteRelease(release: string | undefined): void {
    this.#history.release = release
    this.fields.release = release
  }

  /** The difference of another release that explains why the chart rejects the event. */
  differenceBehind(chart: string, line: Line): ReleaseDifference | undefined {
    return differenceBehind(chart, line, this.#history)
  }

  /** See `History.forget`. A check that runs for days needs it. */
  forget(before_ms: number): void {
    this.#history.forget(before_ms)
    this.fields.forget(before_ms)
  }

  get fields(): UnmodelledFields {
    return this.#findings.fields
  }

  /** The fields that have exempted a violation. Of an `eventually` property, only the last evaluation counts. */
  get fieldCauses(): ReadonlyArray<Cause> {
    return [...this.#findings.fieldCauses]
      .filter(([{ exempted, property }]) => property.kind !== "eventually" || exempted.has(notModelled.name))
      .flatMap(([, causes]) => [...causes.values()])
  }

  /** What monitors could not decide, as "id: cause". */
  get undecided(): ReadonlyArray<string> {
    return [...this.givenUp, ...this.users.undecided].map(({ cause, id }) => `${id}: ${cause}`)
  }

  /** The committed objects as of the last event. */
  get store(): History["now"] {
    return this.#history.now
  }

  /** By property, in their order: the cases that held, or the obligations that were opened. */
  get premises(): ReadonlyArray<number> {
    return this.#all.map((monitor) => this.users.breaches.countOf(monitor)?.premises ?? monitor.cases)
  }

  get notes(): ReadonlyArray<string> {
    return this.#all.flatMap(({ property }) => property.note?.(this.#history) ?? [])
  }

  /** Omits `sometimes` properties, and those of components that the run did not start. */
  get cases(): CaseCounts {
    const { hasFaults, isSimulated } = this.#history.requests
    return Object.fromEntries(this.#all.flatMap<[string, CaseCounts[string]]>((monitor) => {
      const { cases, exempted, exemptedObjects, property, share } =
        this.users.counted(isSimulated ? monitor : withUndoneWork(monitor))
      const { id, kind, whyUnexercised } = property
      if (kind === "sometimes" || this.#history.leftOut.has(id)) return []
      const excluded = this.users.breaches.countOf(monitor)
      if (excluded !== undefined) return [[id, excluded]]
      const doubt = property.whyUndecided?.(this.#history)
      if (doubt !== undefined) return [[id, { premises: 0, exempted: {}, whyUnexercised: doubt, isUndecided: true }]]
      const unchecked = [...exempted.values()].reduce((a, b) => a + b, 0)
      const premises = kind === "leadsTo" ? Math.max(cases, unchecked) : cases + unchecked
      const clock = share?.()
      const examples = hasFaults && !isSimulated ? [...exemptedObjects].filter(([name]) => exempted.has(name)) : []
      const count = { premises, exempted: Object.fromEntries(exempted), ...clock && clock.faulty_ms > 0 && { clock },
        ...examples.length > 0 && { exemptedObjects: Object.fromEntries(examples) },
        ...this.users.waitsOf(monitor) }
      const why = premises > unchecked ? undefined : whyUnexercised?.(this.#history)
      return [[id, why === undefined ? count : { ...count, whyUnexercised: why }]]
    }))
  }
}
