/**
 * The monitors of one run. Each processes the events that it subscribes to, in order, and reports violations.
 *
 * Events come in batches, and each monitor processes a whole batch before the next one starts. Event by event, hundreds
 * of monitors and the cluster would evict each other's code and data from the CPU caches, which costs more than their
 * work. Monitors share only the history, which answers as of each event, so batches change no result.
 */
import type { Line } from "#model/events.ts"
import { isBuiltIn } from "#properties/harness/engine/check/built-in.ts"
import type { CaseCounts } from "#properties/harness/engine/check/cases.ts"
import { actorAt, objectsAt } from "#properties/framework/event-objects.ts"
import { leftOutBy } from "#properties/harness/engine/check/left-out.ts"
import {
  brokenOf, closedOf, countExemption, countOnce, exceptionFailure, firstObligation, keyOfObligation, type Monitor
} from "#properties/harness/engine/check/monitor.ts"
import { Openings } from "#properties/harness/engine/check/openings.ts"
import { never_ms, overdueMessage } from "#properties/harness/engine/check/overdue.ts"
import { type Events, isPolled, oldObligations, Polls } from "#properties/harness/engine/check/polls.ts"
import { foreignWrite, ReleasedObjects } from "#properties/harness/engine/check/released-objects.ts"
import { subjectInText } from "#properties/harness/engine/check/message-subject.ts"
import { Subscriptions } from "#properties/harness/engine/check/subscriptions.ts"
import type { Broken, BrokenAt } from "#properties/harness/engine/check/violation.ts"
import { type Window, windowsOf } from "#properties/harness/engine/check/windows.ts"
import { scheduledWork } from "#properties/framework/history/scheduled-work.ts"
import { History } from "#properties/framework/history.ts"
import type { Limits } from "#properties/framework/history/limits.ts"
import { defectsOf } from "#properties/known-defects.ts"
import { type ObjectRef, refsOf, refText } from "#properties/framework/object-ref.ts"
import type { Exemption, Obligation, Property, MonitorResult } from "#properties/framework/property.ts"
import { afterAnyFault, type Deadline, deadlineOf } from "#properties/framework/property/deadline.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"
import { isViolation, type Violation } from "#properties/framework/property/violation.ts"
import { ReachedTargets } from "#properties/framework/specification/targets.ts"

type Phase = "core" | "healed"

/** A user's deadline may be shorter than the time between two polls. Events check it too, at most this often. */
const deadlineResolution_ms = 100 // ASSUMED

export interface Reporting {
  /** A monitor goes on after a violation, and `atEnd` reports every overdue obligation. */
  readonly keepsGoing?: boolean
  /** Work on a running clock is reported when it is overdue, without waiting to see whether it is done late. */
  readonly reportsAtOnce?: boolean
}

export class Monitors {
  /** The ids of the `sometimes` properties that this run reached. */
  readonly reached = new Set<string>()
  /** What monitors could not decide. */
  readonly givenUp: Array<{ readonly id: string; readonly cause: string }> = []
  readonly released = new ReleasedObjects()
  /** When the run first reached each target of the rules. */
  readonly targets: ReadonlyMap<string, number>
  readonly #history: History
  readonly #all: ReadonlyArray<Monitor>
  #leadsTo: ReadonlyArray<Monitor>
  #eventually: ReadonlyArray<Monitor>
  readonly #subscriptions = new Subscriptions<Monitor>()
  /** The period without faults in which events check users' deadlines. */
  #faultFree = { from_ms: Infinity, to_ms: Infinity }
  readonly #polls = new Polls()
  readonly #keepsGoing: boolean
  readonly #never_ms: number
  readonly #isReplacement: boolean

  /** `isReplacement`: the properties are those of a replaced component, so none is left out for its absence. */
  constructor(
    properties: ReadonlyArray<Property>, limits?: Readonly<Limits>,
    { isReplacement = false, keepsGoing = false, reportsAtOnce = false }: Reporting & { isReplacement?: boolean } = {}
  ) {
    this.#never_ms = reportsAtOnce ? 0 : never_ms
    this.#isReplacement = isReplacement
    this.#keepsGoing = keepsGoing
    this.#history = new History(limits)
    this.targets = this.#history.part(ReachedTargets).at_ms
    this.#all = properties.map((property, index) => this.#make(property, index))
    this.#leadsTo = this.#all.filter(({ property }) => property.kind === "leadsTo")
    this.#eventually = this.#all.filter(({ property }) => property.kind === "eventually")
  }

  #make(property: Property, index: number): Monitor {
    const monitor: Monitor = { property, index, onEvent: () => undefined, open: () => [], holds: () => undefined,
      isIdle: undefined, missed: undefined, share: undefined, checked_ms: undefined,
      isDone: false, cases: 0, exempted: new Map(), counted: new Map(), defects: defectsOf(property.id),
      byDefect: new Map(), openings: property.kind === "leadsTo" && isBuiltIn(property) ? new Openings() : undefined }
    for (const part of monitor.defects.flatMap(({ uses = [] }) => uses)) this.#history.part(part)
    const instance = property.make(this.#history, (cause) => this.givenUp.push({ id: property.id, cause }),
      (exemption) => countExemption(monitor, exemption))
    const onEvent = typeof instance === "function" ? instance : instance.line?.bind(instance)
    if (property.kind === "leadsTo" && !isBuiltIn(property)) {
      monitor.onEvent = (line) => onEvent?.(line) ?? firstObligation(monitor)
      monitor.checked_ms = -Infinity
      const hears = onEvent === undefined ? [...property.hears ?? [], "object."] : property.hears
      this.#subscriptions.add(monitor, hears, property.renewals)
    } else if (onEvent !== undefined) {
      monitor.onEvent = onEvent
      this.#subscriptions.add(monitor, property.hears, property.renewals)
    }
    if ("isIdle" in instance) monitor.isIdle = instance.isIdle
    if ("open" in instance) monitor.open = () => instance.open()
    if ("missed" in instance) Object.assign(monitor, { missed: instance.missed, share: instance.share })
    if ("holds" in instance) monitor.holds = () => instance.holds()
    return monitor
  }

  /** Returns the violations at these events: the earliest first, then in the order of the properties. */
  onEvent(lines: ReadonlyArray<Line>): ReadonlyArray<BrokenAt> {
    if (this.#all.length === 0) return []
    this.#history.settle()
    this.#polls.beginBatch()
    for (let i = 0; i < lines.length; i++) {
      const { event } = lines[i]!
      if (event.type === "run.started" && !this.#isReplacement) this.#leaveOut(leftOutBy(event))
      if (event.type === "fault.injected") this.#faultFree.to_ms = Math.min(this.#faultFree.to_ms, lines[i]!.at_ms)
      this.#history.onEvent(lines[i]!)
      this.released.onEvent(lines[i]!)
      this.#subscriptions.route(lines[i]!, i)
      if (this.#history.requests.hasFaults) this.#polls.note(lines[i]!, i)
    }
    const found: Array<readonly [index: number, broken: BrokenAt]> = []
    for (const group of this.#subscriptions.groups) {
      if (group.count === 0 && this.#polls.isEmpty) continue
      for (const monitor of group.members) {
        if (monitor.isDone) continue
        if (isPolled(monitor)) this.#feedAndPoll(monitor, group, lines, found)
        else if (group.count > 0 && monitor.isIdle?.() !== true) this.#feed(monitor, group, lines, found)
      }
      group.count = 0
    }
    for (const monitor of this.#leadsTo) if (monitor.missed !== undefined) this.#reportMissed(monitor, found)
    if (lines.length > 0) this.#history.asOf(lines[lines.length - 1]!)
    return found.sort((a, b) => a[1].line.seq - b[1].line.seq || a[0] - b[0]).map(([, broken]) => broken)
  }

  /** Reports the work on a running clock that has ended after its deadline, or that counts as never done. */
  #reportMissed(monitor: Monitor, into: Array<readonly [number, BrokenAt]>): void {
    for (const { line, obligation } of monitor.isDone ? [] : monitor.missed!()) {
      const { at_ms } = line
      try {
        this.#history.asOf(line)
        if (this.#history.justBefore(() => this.#stateOf(monitor, obligation, at_ms, at_ms)) !== "overdue") continue
        if (obligation.ended === undefined && at_ms - obligation.since_ms < this.#never_ms) continue
        into.push([monitor.index, { ...this.#brokenBy(monitor, obligation, at_ms, at_ms), line }])
      } catch (error) {
        into.push([monitor.index, { ...exceptionFailure(monitor, error, at_ms), line }])
      }
      monitor.isDone = !this.#keepsGoing
      if (monitor.isDone) return
    }
  }

  #leaveOut(ids: ReadonlySet<string>): void {
    this.#history.leftOut = ids
    const isKept = ({ property }: Monitor): boolean => !ids.has(property.id)
    for (const monitor of this.#all) monitor.isDone ||= !isKept(monitor)
    this.#leadsTo = this.#leadsTo.filter(isKept)
    this.#eventually = this.#eventually.filter(isKept)
  }

  #feedAndPoll(
    monitor: Monitor, group: Events, lines: ReadonlyArray<Line>, into: Array<readonly [number, BrokenAt]>
  ): void {
    for (const part of this.#polls.split(group)) {
      this.#feed(monitor, part, lines, into)
      if (monitor.isDone || part.poll === undefined) return
      const line = lines[part.poll]!
      this.#history.asOf(line)
      const broken = this.#history.justBefore(() => this.#poll(monitor, line.at_ms))
      if (broken === undefined) continue
      into.push([monitor.index, { ...broken, line }])
      monitor.isDone = !this.#keepsGoing
    }
  }

  #poll(monitor: Monitor, now_ms: number): Broken | undefined {
    try {
      const overdue = oldObligations(monitor, this.#history)
        .find((obligation) => this.#deadlineOf(monitor, obligation, now_ms, now_ms).state === "overdue")
      return overdue && this.#brokenBy(monitor, overdue, now_ms, now_ms)
    } catch (error) {
      return exceptionFailure(monitor, error, now_ms)
    }
  }

  #feed(monitor: Monitor, group: Events, lines: ReadonlyArray<Line>, into: Array<readonly [number, BrokenAt]>): void {
    const { index, property } = monitor
    for (let i = 0; i < group.count && !monitor.isDone; i++) {
      const line = lines[group.indexes[i]!]!
      try {
        this.#history.asOf(line)
        const overdue = this.#overdueBefore(monitor, line)
        const result = monitor.onEvent(line)
        if (overdue !== undefined) {
          for (const broken of closedOf(monitor, overdue)) into.push([index, { ...broken, line }])
        }
        if (result === undefined || result === false) continue
        if (typeof result === "number") monitor.cases += result
        else if (typeof result === "string" || isViolation(result)) {
          const violation = this.#firstBindingAt(monitor, result, line)
          if (violation === undefined) continue
          monitor.isDone = !this.#keepsGoing
          into.push([index, { ...brokenOf("safety", property, violation, line.at_ms), line }])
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

  /** Counts the exempt violations at an event, up to the first that is not exempt. */
  #firstBindingAt(monitor: Monitor, result: Violation | string, line: Line): Violation | undefined {
    const others = typeof result === "string" ? [] : result.others ?? []
    for (const reported of [result, ...others]) {
      const violation = this.#completed(monitor.property, reported, line)
      const exemption = this.#exemptionOf(monitor, violation, line)
      if (exemption === undefined) return violation
      countExemption(monitor, exemption)
    }
    return undefined
  }

  /** `line` is absent at quiescence. */
  #exemptionOf(monitor: Monitor, { decision, field, objects = [] }: Violation, line?: Line): Exemption | undefined {
    const { property } = monitor
    if (this.released.covers(property, objects, this.store, line?.seq)) return foreignWrite
    return this.#defectOf(monitor, { id: property.id, objects, field, decision, line })
  }

  #defectOf({ defects }: Monitor, finding: Finding): KnownDefect | undefined {
    const history = this.#history
    const { isSimulated } = history.requests
    return defects.find((defect) => (defect.isSimulated || !isSimulated) && defect.cause(finding, history))
  }

  /** Until the next fault, an event that closes a user's obligation after its deadline is a violation. */
  countDeadlinesFrom(healed_ms: number): void {
    this.#faultFree = { from_ms: healed_ms, to_ms: Infinity }
  }

  #overdueBefore(monitor: Monitor, { at_ms }: Line): ReadonlyArray<Broken> | undefined {
    if (monitor.checked_ms === undefined || at_ms - monitor.checked_ms < deadlineResolution_ms) return undefined
    const { from_ms, to_ms } = this.#faultFree
    if (at_ms <= from_ms || at_ms >= to_ms) return undefined
    // An obligation that is exactly as old as its bound is met in time.
    const overdue = this.#history.justBefore(() => [...this.#overdue(monitor, at_ms - 1, from_ms)])
      .filter(({ kind }) => kind === "liveness").map((broken) => ({ ...broken, at_ms }))
    if (overdue.length > 0) return overdue
    monitor.checked_ms = at_ms
    return undefined
  }

  /** Fills in the objects and the actor that a monitor has left to their defaults. */
  #completed(property: Property, result: Violation | string, line?: Line): Violation {
    const violation: Violation = typeof result === "string" ? { found: result } : result
    const ofEvent = line === undefined ? [] : objectsAt(this.store, line)
    if (violation.objects !== undefined) {
      const objects = refsOf(violation.objects)
      // A monitor may notice a missed deadline at any event, whose actor is then not responsible.
      const isOfEvent = objects.some((object) => ofEvent.some((other) => refText(other) === refText(object)))
      return { ...violation, objects, actor: violation.actor ?? (isOfEvent ? actorAt(line!) : undefined) }
    }
    const actor = violation.actor ?? (line && actorAt(line))
    const subject = typeof result === "string" ? subjectInText(this.store, property, result) : undefined
    const isOther = ({ uid }: ObjectRef): boolean => subject === undefined || uid !== subject.uid
    return { ...violation, actor, objects: refsOf([subject, ...ofEvent.filter(isOther)]) }
  }

  /** The `leadsTo` monitors of the phase. In the core phase only those for a part of the cluster are checked. */
  #leadsToMonitorsOf(phase: Phase): ReadonlyArray<Monitor> {
    return phase === "healed" ? this.#leadsTo : this.#leadsTo.filter(({ property }) => "inCore" in property)
  }

  /** A known defect suspends the deadline while its cause is shown, and the deadline then starts again. */
  #deadlineOf(monitor: Monitor, obligation: Obligation, now_ms: number, healed_ms: number): Deadline {
    const { byDefect, defects, property } = monitor
    const { exempt = [], field, objects = [] } = obligation
    if (this.released.covers(property, objects, this.store)) return { state: "exempt", exemptions: [foreignWrite] }
    const bounded = obligation.running_ms === undefined ? afterAnyFault(obligation, property) : obligation
    const deadline = deadlineOf(this.#history, bounded, healed_ms, now_ms)
    if (deadline.state === "exempt" || defects.length === 0) return deadline
    const defect = this.#defectOf(monitor, { id: property.id, objects: refsOf(objects), field, obligation })
    if (defect !== undefined) {
      byDefect.set(keyOfObligation(obligation), { exemption: defect, until_ms: now_ms })
      return { state: "exempt", exemptions: [defect] }
    }
    const ended = byDefect.size === 0 ? undefined : byDefect.get(keyOfObligation(obligation))
    if (ended === undefined) return deadline
    return deadlineOf(this.#history, { ...bounded, exempt: [ended, ...exempt] }, healed_ms, now_ms)
  }

  #stateOf(monitor: Monitor, obligation: Obligation, now_ms: number, healed_ms: number): Deadline["state"] {
    const { exemptions: [exemption], state } = this.#deadlineOf(monitor, obligation, now_ms, healed_ms)
    if (exemption !== undefined) countOnce(monitor, obligation, exemption)
    return state
  }

  /**
   * The first obligation that is overdue at `now_ms`, when the faults ended at `healed_ms`. Overdue work on a running
   * clock is reported when it ends. It is reported here only in place of another violation, which it may have caused.
   */
  overdue(now_ms: number, healed_ms: number, phase: Phase): Broken | undefined {
    for (const monitor of this.#leadsToMonitorsOf(phase)) {
      const [broken] = monitor.missed === undefined ? this.#overdue(monitor, now_ms, healed_ms) : []
      if (broken !== undefined) return this.overdueWork(now_ms, healed_ms) ?? broken
    }
    return this.#history.requests.hasFaults ? undefined : this.overdueWork(now_ms, healed_ms)
  }

  /** The first overdue obligation of a property with a running clock. */
  overdueWork(now_ms: number, healed_ms: number): Broken | undefined {
    this.#history.advanceTo(now_ms)
    for (const monitor of this.#leadsTo) {
      const [broken] = monitor.missed === undefined ? [] : this.#overdue(monitor, now_ms, healed_ms)
      if (broken !== undefined) return broken
    }
    return undefined
  }

  #brokenBy({ property }: Monitor, obligation: Obligation, now_ms: number, healed_ms: number): Broken {
    const { by, ended, entity, field, seq, since_ms } = obligation
    const actor = by === undefined ? undefined : this.#history.able.actor(by) ?? by
    const objects = refsOf(obligation.objects ?? [subjectInText(this.store, property, entity)])
    const found = overdueMessage(obligation, now_ms, healed_ms)
    return { ...brokenOf("liveness", property, { found, actor, field, objects }, now_ms), obligation: {
      entity, since_ms, ...(actor === undefined ? {} : { actor }), ...(seq === undefined ? {} : { seq }),
      ...(ended?.isRepaired === true ? { repaired_ms: ended.at_ms } : {}) } }
  }

  *#overdue(monitor: Monitor, now_ms: number, healed_ms: number): Generator<Broken> {
    try {
      const obligations = [...monitor.open()]
      const openings = monitor.missed === undefined ? monitor.openings : undefined
      openings?.record(obligations, now_ms)
      for (const obligation of obligations) {
        const closed_ms = openings?.lastClosed_ms(obligation) ?? -Infinity
        if (this.#stateOf(monitor, obligation, now_ms, Math.max(healed_ms, closed_ms)) !== "overdue") continue
        const since_ms = Math.max(obligation.since_ms, closed_ms)
        yield this.#brokenBy(monitor, afterAnyFault({ ...obligation, since_ms }, monitor.property), now_ms, healed_ms)
        if (!this.#keepsGoing) return
      }
    } catch (error) {
      yield exceptionFailure(monitor, error, now_ms)
    }
  }

  /** Yields the obligations that are still waited for, with the ids of their properties. */
  *pending(now_ms: number, healed_ms: number, phase: Phase): Generator<readonly [id: string, obligation: Obligation]> {
    for (const monitor of this.#leadsToMonitorsOf(phase)) {
      try {
        for (const obligation of monitor.open()) {
          const state = this.#stateOf(monitor, obligation, now_ms, healed_ms)
          const isAwaited = state === "overdue" || (state === "pending" && obligation.isRefused !== true)
          if (isAwaited) yield [monitor.property.id, obligation]
        }
      } catch { /* `overdue` reports the exception. */ }
    }
  }

  /**
   * Evaluates an `eventually` property, and counts the exemptions of this evaluation alone. A monitor returns only its
   * first violation, so it is asked again without the subject of one that is exempt.
   */
  #holdsUnlessExempt(monitor: Monitor): Exclude<MonitorResult, string> {
    const hidden = new Map<string, Exemption>()
    const evaluate = (): MonitorResult => {
      monitor.exempted.clear()
      for (const exemption of hidden.values()) countExemption(monitor, exemption)
      return hidden.size === 0 ? monitor.holds() : this.#history.without(new Set(hidden.keys()), monitor.holds)
    }
    let result = evaluate()
    while (typeof result === "string" || isViolation(result)) {
      const violation = this.#completed(monitor.property, result)
      const exemption = this.#exemptionOf(monitor, violation)
      if (exemption === undefined) return violation
      const uid = violation.objects?.[0]?.uid
      if (uid === undefined) return exemption
      if (hidden.has(uid)) return undefined
      hidden.set(uid, exemption)
      result = evaluate()
    }
    return result
  }

  #evaluate(monitor: Monitor, now_ms: number): Broken | undefined {
    try {
      const result = this.#holdsUnlessExempt(monitor)
      monitor.cases = typeof result === "number" ? result : 0
      if (isViolation(result)) return brokenOf("liveness", monitor.property, result, now_ms)
      if (typeof result === "object") countExemption(monitor, result)
      return undefined
    } catch (error) {
      return exceptionFailure(monitor, error, now_ms)
    }
  }

  /** The first `eventually` property that does not hold now. The one with the id `first` is evaluated first. */
  firstViolationAtQuiescence(now_ms: number, first?: string): Broken | undefined {
    this.#history.advanceTo(now_ms)
    const unlisted = scheduledWork(this.#history)
    const isFirst = ({ property }: Monitor): number => Number(property.id === first)
    for (const monitor of this.#eventually.toSorted((a, b) => isFirst(b) - isFirst(a))) {
      const broken = unlisted.size === 0 ? this.#evaluate(monitor, now_ms)
        : this.#history.without(unlisted, () => this.#evaluate(monitor, now_ms))
      if (broken !== undefined) return broken
    }
    return undefined
  }

  /** The id of a liveness property that is not true yet, whatever its deadline. It counts no case. */
  firstUnmet(now_ms: number, ignored: ReadonlySet<string>): string | undefined {
    this.#history.advanceTo(now_ms)
    const isUnmet = (monitor: Monitor): boolean => {
      if (ignored.has(monitor.property.id)) return false
      try {
        for (const obligation of monitor.open()) {
          if (obligation.isRefused === true) continue
          if (this.#deadlineOf(monitor, obligation, now_ms, now_ms).state !== "exempt") return true
        }
        return isViolation(this.#holdsUnlessExempt({ ...monitor, exempted: new Map() }))
      } catch {
        // The healed phase reports an exception that persists.
        return true
      }
    }
    const unlisted = scheduledWork(this.#history)
    const unmet = this.#leadsTo.find(isUnmet) ?? this.#history.without(unlisted, () => this.#eventually.find(isUnmet))
    return unmet?.property.id
  }

  /** The timers and back-offs that run now. */
  windows(now_ms: number): ReadonlyArray<Window> {
    this.#history.advanceTo(now_ms)
    return this.#leadsTo.flatMap((monitor) => windowsOf(monitor, now_ms))
  }

  /** At the end of external input: the overdue obligations, and the properties that do not hold at quiescence. */
  atEnd(now_ms: number, { faultFreeSince_ms, isAtRest }: {
    readonly faultFreeSince_ms: number; readonly isAtRest: boolean
  }): ReadonlyArray<Broken> {
    this.#history.end_ms = now_ms
    return [...this.#leadsTo.flatMap((monitor) => [...this.#overdue(monitor, now_ms, faultFreeSince_ms)]),
      ...isAtRest ? this.#eventually.flatMap((monitor) => this.#evaluate(monitor, now_ms) ?? []) : []]
  }

  /** Evaluates an `eventually` property again, as if the objects with these uids were not listed. */
  violationWithout(id: string, uids: ReadonlySet<string>, now_ms: number): Broken | undefined {
    const monitor = this.#eventually.find(({ property }) => property.id === id)!
    return this.#history.without(uids, () => this.#evaluate(monitor, now_ms))
  }

  /** See `History.forget`. A check that runs for days needs it. */
  forget(before_ms: number): void {
    this.#history.forget(before_ms)
  }

  /** What monitors could not decide, as "id: cause". */
  get undecided(): ReadonlyArray<string> {
    return this.givenUp.map(({ cause, id }) => `${id}: ${cause}`)
  }

  /** The committed objects as of the last event. */
  get store(): History["now"] {
    return this.#history.now
  }

  /** By property, in their order: the cases that held, or the obligations that were opened. */
  get premises(): ReadonlyArray<number> {
    return this.#all.map(({ cases }) => cases)
  }

  /** Omits `sometimes` properties, and those of components that the run did not start. */
  get cases(): CaseCounts {
    return Object.fromEntries(this.#all.flatMap(({ cases, exempted, property, share }) => {
      const { id, kind, whyUnexercised } = property
      if (kind === "sometimes" || this.#history.leftOut.has(id)) return []
      const unchecked = [...exempted.values()].reduce((a, b) => a + b, 0)
      const premises = kind === "leadsTo" ? Math.max(cases, unchecked) : cases + unchecked
      const clock = share?.()
      const count = { premises, exempted: Object.fromEntries(exempted), ...clock && clock.faulty_ms > 0 && { clock } }
      const why = premises > unchecked ? undefined : whyUnexercised?.(this.#history)
      return [[id, why === undefined ? count : { ...count, whyUnexercised: why }]]
    }))
  }
}
