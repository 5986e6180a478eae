/**
 * Decides a user's `leadsTo` and `eventually` properties, and how long a run goes on for a user's properties. Their
 * verdicts follow from the trace alone. The phases and allowances of the built-in properties do not affect them.
 */
import type { Line } from "#model/events.ts"
import type { History } from "#properties/framework/history.ts"
import { isChange } from "#properties/framework/history.ts"
import { momentText } from "#properties/framework/moment-text.ts"
import type { Exemption, Obligation } from "#properties/framework/property.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { freezeChange } from "#properties/framework/property/read-only.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { CaseCount } from "#harness/checks/cases.ts"
import type { EndStates } from "#harness/checks/end-states.ts"
import type { Findings } from "#harness/checks/findings.ts"
import { countExemption, type Monitor } from "#harness/checks/monitor.ts"
import { Breaches } from "#harness/checks/users/breaches.ts"
import { UsersDeadline } from "#harness/checks/users/deadline.ts"
import { PassedDifferences } from "#harness/checks/users/differences.ts"
import { Disturbances } from "#harness/checks/users/disturbances.ts"
import { type Decision, pendingText, UsersEndState } from "#harness/checks/users/end-state.ts"
import { mayAffectNeeds } from "#harness/checks/users/families.ts"
import { deadline_max_ms, healedLimit_ms, Rounds } from "#harness/checks/users/rounds.ts"
import { Schedules } from "#harness/checks/users/schedules.ts"
import { isPending, pendingTimers, type Timer } from "#harness/checks/users/timers.ts"
import { doubtAbout, omittedIn, whyUnwritten } from "#harness/checks/users/unwritten.ts"
import type { Broken } from "#harness/checks/violation.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

/** A cluster with a node has an event at least this often. */
const silence_max_ms = 60_000
const quiet_ms = 15_000 // ASSUMED: a kubelet that has booted reports within this time.
const noViolations: ReadonlyArray<Broken> = []

export const undecidedCase: Exemption = {
  name: "undecided",
  reason: "A timer was still pending when a generated run reached its limit."
}

interface Followed {
  readonly monitor: Monitor
  readonly deadline?: UsersDeadline
  readonly endState?: UsersEndState
  rounds?: Rounds
  /** When the cluster came to rest, or had had two rounds. The run does not wait for later obligations. */
  observed?: Pick<Line, "at_ms" | "seq">
  decision?: Decision | undefined
}

export class UsersProperties {
  readonly disturbances = new Disturbances()
  readonly breaches: Breaches
  readonly differences: PassedDifferences
  readonly #schedules: Schedules
  /** Why a violation of each of these does not count. */
  readonly #doubts = new Map<Monitor, string>()
  readonly #all: Map<Monitor, Followed>
  readonly #isEmpty: boolean
  readonly #history: History
  /** The planned length of the healed phase. Undefined for an input that is no simulated run. */
  #planned_ms: number | undefined
  /** For how long beyond its limit the run waits for a deadline. A user waits for the end of a session. */
  #extension_ms = 0
  #isGenerated = false
  #awaitsRest = false
  #timers: ReadonlyArray<Timer> | undefined

  constructor(monitors: ReadonlyArray<Monitor>, history: History, findings: Findings, endStates: EndStates) {
    this.#history = history
    this.#isEmpty = monitors.length === 0
    this.breaches = new Breaches(monitors, history)
    this.differences = new PassedDifferences(history)
    const schedules = (this.#schedules = new Schedules(history))
    const followed = (monitor: Monitor): Followed => {
      const { kind } = monitor.property
      if (kind === "eventually") return { monitor, endState: new UsersEndState(monitor, history, endStates, schedules) }
      if (kind !== "leadsTo") return { monitor }
      return { monitor, deadline: new UsersDeadline(monitor, history, findings, this.disturbances) }
    }
    this.#all = new Map(monitors.map((monitor) => [monitor, followed(monitor)]))
  }

  get isEmpty(): boolean {
    return this.#isEmpty
  }

  /** The property is not judged from now on, and the run does not wait for it. */
  release(monitor: Monitor): void {
    this.#all.delete(monitor)
  }

  /** Call it before the first event of a simulated run. See `Options.isGenerated`. */
  beginRun(input: RunInput, isGenerated: boolean): void {
    const { external, healed_ms, script, topology } = input
    const isScenario = script !== undefined && script.isLive !== true
    this.disturbances.endsWithEachFault = isScenario
    this.#planned_ms = healed_ms
    this.#extension_ms = external === undefined ? deadline_max_ms : 0
    this.#isGenerated = isGenerated
    this.#awaitsRest = !isGenerated && (isScenario || external === undefined)
    this.breaches.knowsClients = script !== undefined || topology.replaced !== undefined
    // Only one ConfigMap is missing, which a property hardly reads by accident.
    this.#history.unwritten = new Set(omittedIn(input).filter((resource) => resource !== "configmaps"))
    for (const monitor of this.#all.keys()) {
      const why = whyUnwritten(monitor.property, input)
      const doubt = doubtAbout(monitor.property, input)
      if (why !== undefined) this.breaches.exclude(monitor, -1, why)
      else if (doubt?.isRefutable === true) this.breaches.countNoCase(monitor, doubt.why)
      else if (doubt !== undefined) this.breaches.exclude(monitor, -1, doubt.why)
    }
  }

  get #limit_ms(): number {
    return (this.disturbances.healing?.at_ms ?? 0) + healedLimit_ms(this.#planned_ms ?? 0)
  }

  /** Receives every event, before any monitor does. */
  onEvent(line: Line): void {
    this.disturbances.onEvent(line)
    if (line === this.disturbances.healing) this.#schedules.healed_ms = line.at_ms
    if (!isChange(line.event)) return
    freezeChange(line.event)
    if (line.event.resource !== "leases") this.#timers = undefined
  }

  /** `feed` passes the event to the monitor. Returns the deadlines that this event has met too late. */
  around(monitor: Monitor, line: Line, feed: () => void): ReadonlyArray<Broken> {
    const { deadline, endState } = this.#all.get(monitor)!
    if (deadline !== undefined) return deadline.lateAt(line.at_ms, feed)
    feed()
    const isHealed = this.#planned_ms !== undefined && line.seq >= (this.disturbances.healing?.seq ?? Infinity)
    if (isHealed) endState?.sample()
    else if (this.#planned_ms === undefined) endState?.sampleRecording()
    return noViolations
  }

  /**
   * False if the run may have broken an assumption before the violation, or has passed through a difference from
   * Kubernetes that can explain it. The property is then undecided.
   */
  isBinding(monitor: Monitor, broken: Broken): boolean {
    if (broken.kind === "crash") return true
    const doubt =
      this.breaches.doubtAt(monitor, broken.line?.seq ?? Infinity) ??
      (monitor.isUsers ? this.differences.doubtAbout(monitor.property, broken) : undefined)
    if (doubt === undefined) return true
    if (!this.#doubts.has(monitor)) this.#doubts.set(monitor, `${broken.found}, but ${doubt}`)
    return false
  }

  /** A deadline counts as missed only once the trace has a later event, so that the trace alone shows the violation. */
  #shownAt(now_ms: number): number {
    const { lastEvent_ms } = this.disturbances
    return now_ms - lastEvent_ms > silence_max_ms ? now_ms : lastEvent_ms
  }

  overdue(now_ms: number): ReadonlyArray<Broken> {
    this.#history.advanceTo(now_ms)
    return [...this.#all.values()].flatMap(({ deadline, monitor }) =>
      (deadline?.overdue(this.#shownAt(now_ms), now_ms) ?? []).filter((broken) => this.isBinding(monitor, broken))
    )
  }

  /** One check of the healed phase. `isOver` is true once every property is decided. */
  checkHealed(now_ms: number): { readonly isOver: boolean; readonly violations: ReadonlyArray<Broken> } {
    const violations = [...this.overdue(now_ms)]
    let isOver = true
    for (const followed of this.#all.values()) {
      if (followed.decision?.is === "violated") continue
      followed.decision = this.#decide(followed, now_ms)
      violations.push(...this.#violationsOf(followed))
      isOver &&= followed.decision !== undefined
    }
    return { isOver, violations }
  }

  #violationsOf({ decision, monitor }: Followed): ReadonlyArray<Broken> {
    return decision?.is === "violated" && this.isBinding(monitor, decision.broken) ? [decision.broken] : noViolations
  }

  #pendingFor({ property, undeclared = new Set() }: Monitor, now_ms: number): ReadonlyArray<Timer> {
    this.#timers ??= pendingTimers(this.#history)
    const needs = [...needsOf(property), ...(property.optional ?? []), ...undeclared]
    const isRelevant = (timer: Timer): boolean =>
      isPending(timer, now_ms) && mayAffectNeeds(timer, needs, this.#history)
    return [...this.#timers, ...this.#schedules.nextRuns(property)].filter(isRelevant)
  }

  #decide(followed: Followed, now_ms: number): Decision | undefined {
    const { deadline, endState, monitor } = followed
    const isLast = now_ms >= this.#limit_ms
    if (endState === undefined && !this.#awaitsRest) {
      if (this.#isRecovering(now_ms)) return undefined
      // Containers that restart for ever open new obligations all the time.
      const isEarly = now_ms <= this.#halfPhase_ms
      if (isEarly || followed.observed === undefined) followed.observed = this.#momentAt(now_ms)
    }
    if (endState === undefined && followed.observed !== undefined) return this.#afterObligations(followed, now_ms)

    const { changed_ms, healing, isFaultFree } = this.disturbances
    const rounds = (followed.rounds ??= new Rounds(healing!.at_ms, this.#planned_ms!))
    const pending = this.#pendingFor(monitor, now_ms)
    const hasRoundEnded = rounds.advance(now_ms, isFaultFree ? changed_ms : Infinity, pending)
    if (endState === undefined) {
      if (!rounds.isAtRest && rounds.completed < 2 && !isLast) return undefined
      followed.observed = this.#momentAt(now_ms)
      return deadline === undefined ? { is: "held" } : this.#afterObligations(followed, now_ms)
    }
    endState.sample()
    if (hasRoundEnded) endState.endRound(rounds)
    const decision = endState.decide(rounds, pending)
    if (decision !== undefined || !isLast) return decision
    return {
      is: "undecided",
      why: pending[0] === undefined ? "the cluster was still changing" : pendingText(pending[0])
    }
  }

  #momentAt(at_ms: number): Pick<Line, "at_ms" | "seq"> {
    return { at_ms, seq: this.disturbances.lastSeq }
  }

  /** True while a machine boots, and while the cluster is still reacting to that or to the last step. */
  #isRecovering(now_ms: number): boolean {
    const { changed_ms, isFaultFree } = this.disturbances
    return now_ms < this.#halfPhase_ms && (!isFaultFree || now_ms < changed_ms + quiet_ms)
  }

  get #halfPhase_ms(): number {
    return this.disturbances.healing!.at_ms + this.#planned_ms! / 2
  }

  #afterObligations({ deadline, observed }: Followed, now_ms: number): Decision | undefined {
    const last_ms = this.#limit_ms + this.#extension_ms
    const open = deadline?.pending(this.#shownAt(now_ms), observed!) ?? []
    if (open.length === 0) return { is: "held" }
    const mayPass = open.some(({ since_ms, within_ms }) => since_ms + within_ms < last_ms) && now_ms < last_ms
    if (mayPass || now_ms < this.disturbances.healing!.at_ms + this.#planned_ms!) return undefined
    return this.#unfinished(open[0]!, now_ms)
  }

  #unfinished({ entity, since_ms }: Obligation, now_ms: number): Decision {
    if (since_ms > now_ms) {
      return { is: "undecided", why: `the deadline for ${entity}, whose from_ms is ${since_ms}, had not begun` }
    }
    return { is: "undecided", why: `the wait for ${entity} since ${momentText(since_ms, this.#history)} was not over` }
  }

  /** For a run that ends in real time: true if no obligation is open, and every `eventually` property is true now. */
  areMet(now_ms: number): boolean {
    this.#history.advanceTo(now_ms)
    const isMet = ({ deadline, endState }: Followed): boolean =>
      (deadline?.pending(now_ms, this.#momentAt(now_ms)) ?? []).length === 0 && endState?.sample() !== false
    return [...this.#all.values()].every(isMet)
  }

  /**
   * The violations at the end of an input that cannot be continued. `rest` is "brief" if nothing was written just
   * before, and "lasting" if the cluster is known to stay as it is.
   */
  atEnd(now_ms: number, rest: "brief" | "lasting" | undefined): ReadonlyArray<Broken> {
    this.#history.advanceTo(now_ms)
    const unchanged_ms = rest === "lasting" ? Infinity : now_ms - this.disturbances.changed_ms
    return [...this.#all.values()].flatMap((followed) => {
      const { deadline, endState, monitor } = followed
      if (deadline !== undefined) {
        followed.decision ??= this.#withoutEndedWait(deadline, now_ms)
        return deadline.overdue(now_ms, now_ms).filter((broken) => this.isBinding(monitor, broken))
      }
      if (endState === undefined || followed.decision !== undefined) return []
      const { cases } = monitor
      const decision = endState.decideAtEnd(this.#pendingFor(monitor, now_ms), unchanged_ms)
      // A cluster that is still changing shows no end state.
      if (rest === undefined && decision.is === "held") monitor.cases = cases
      else followed.decision = decision
      return this.#violationsOf(followed)
    })
  }

  /** A declaration counts a case when its wait begins. If every such wait is still running, none has shown anything. */
  #withoutEndedWait(deadline: UsersDeadline, now_ms: number): Decision | undefined {
    const { cases, property } = deadline.monitor
    const open = deadline.pending(now_ms, this.#momentAt(now_ms))
    const isUnshown = callbacksOf(property) !== undefined && open.length > 0 && open.length >= cases
    return isUnshown ? this.#unfinished(open[0]!, now_ms) : undefined
  }

  /**
   * The properties that a timer, a deadline or an assumption leaves undecided. A generated run counts a timer as an
   * exemption.
   */
  get undecided(): ReadonlyArray<{ readonly id: string; readonly cause: string }> {
    const ofTime = [...this.#all.values()].flatMap(({ decision, endState, monitor }) => {
      if (decision?.is !== "undecided" || (this.#isGenerated && endState !== undefined)) return []
      return { id: monitor.property.id, cause: `${decision.why} at the end` }
    })
    return [...Array.from(this.#doubts, ([{ property }, cause]) => ({ id: property.id, cause })), ...ofTime]
  }

  /** The monitor as reports count it. */
  counted(monitor: Monitor): Monitor {
    const { decision, endState } = this.#all.get(monitor) ?? {}
    if (!this.#isGenerated || endState === undefined || decision?.is !== "undecided") return monitor
    const copy = { ...monitor, exempted: new Map(monitor.exempted), cases: 0 }
    countExemption(copy, undecidedCase)
    return copy
  }

  waitsOf(monitor: Monitor): Pick<CaseCount, "nearness" | "paused"> {
    const { nearness, paused } = this.#all.get(monitor)?.deadline ?? {}
    return { ...(paused && { paused }), ...(nearness && { nearness }) }
  }
}
