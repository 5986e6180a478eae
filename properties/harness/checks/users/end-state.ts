/**
 * Decides one `eventually` property of a user, which must become true and stay true. docs/reference/meaning.md has the
 * definition.
 */
import type { History } from "#properties/framework/history.ts"
import { momentText } from "#properties/framework/moment-text.ts"
import type { Eventually, Exemption } from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { EndStates } from "#harness/checks/end-states.ts"
import type { Monitor } from "#harness/checks/monitor.ts"
import { isSameFamily, mayAffectObject } from "#harness/checks/users/families.ts"
import { round_min_ms, type Rounds } from "#harness/checks/users/rounds.ts"
import type { Schedules } from "#harness/checks/users/schedules.ts"
import type { Timer } from "#harness/checks/users/timers.ts"
import type { Broken } from "#harness/checks/violation.ts"

export type Decision =
  | { readonly is: "held" }
  | { readonly is: "violated"; readonly broken: Broken }
  | { readonly is: "undecided"; readonly why: string }

const scheduled: Exemption = {
  name: "scheduled-work",
  reason: "A CronJob never stops creating Jobs, so after one scheduled run a later Job is checked only once it ends."
}

/** The first round is for the cluster to converge, so a verdict that rests on rounds needs one more. */
const rounds_min = 2

/** A recording may have days of changes, so it is evaluated at most this often. */
const recordingSample_ms = 30_000

export const pendingText = ({ createsWork, name, object }: Timer): string =>
  `the ${name} of ${nameOf(object)}${createsWork ? ", which a step `trigger` can replace," : ""} was still pending`

export class UsersEndState {
  readonly monitor: Monitor
  readonly #history: History
  readonly #endStates: EndStates
  readonly #schedules: Schedules
  /** The last time at which the property became false. An exception counts as false until it decides the verdict. */
  #lastFall: Broken | undefined
  #falls = 0
  #isTrue: boolean | undefined
  #wasTrueInRound = false
  #wasFalseInRound = false
  #hasFallenInRound = false
  /** The consecutive rounds after the first in which it became false. */
  #roundsWithFall = 0
  /** What the last complete round has shown, while the property has not changed its value since. */
  #ofRounds: "true" | "false" | "flapping" | undefined
  /** The most cases of one evaluation. An object that has since been deleted was a case too. */
  #cases = 0
  /** In a recording: the object for which it has been false in every sample since this time. */
  #recordedFall: { readonly uid: string | undefined; readonly at_ms: number } | undefined
  #sampled_ms = -Infinity

  constructor(monitor: Monitor, history: History, endStates: EndStates, schedules: Schedules) {
    this.#schedules = schedules
    this.monitor = monitor
    this.#history = history
    this.#endStates = endStates
  }

  /** Evaluates the property in the history's current state. */
  sample(): boolean {
    const { monitor } = this
    const unlisted = this.#schedules.exempt
    const isTrue = this.#history.without(unlisted, () => this.#endStates.isTrue(monitor))
    this.#cases = Math.max(this.#cases, isTrue ? monitor.cases : 1)
    monitor.cases = this.#cases
    if (unlisted.size > 0 && needsOf(monitor.property).some((need) => need === "jobs" || need === "pods")) {
      monitor.exempted.set(scheduled.name, 1)
    }
    if (this.#isTrue === true && !isTrue) {
      this.#lastFall = this.#violationNow()
      this.#falls++
      this.#hasFallenInRound = true
    }
    if (isTrue !== this.#isTrue && this.#ofRounds !== "flapping") this.#ofRounds = undefined
    this.#isTrue = isTrue
    this.#wasTrueInRound ||= isTrue
    this.#wasFalseInRound ||= !isTrue
    return isTrue
  }

  /** Takes the place of `sample` in an input that is no simulated run. */
  sampleRecording(): void {
    const { at_ms } = this.#history
    if (at_ms < this.#sampled_ms + recordingSample_ms) return
    this.#sampled_ms = at_ms
    const { cases } = this.monitor
    const broken = this.#violationNow()
    // Only the last state decides, so an earlier one has no cases.
    this.monitor.cases = cases
    const uid = broken?.objects[0]?.uid
    if (broken === undefined) this.#recordedFall = undefined
    else if (this.#recordedFall === undefined || this.#recordedFall.uid !== uid) this.#recordedFall = { uid, at_ms }
  }

  #violationNow(): Broken | undefined {
    const history = this.#history
    return history.without(this.#schedules.exempt, () => this.#endStates.evaluate(this.monitor, history.at_ms))
  }

  /** Call it after `sample`. */
  endRound({ completed }: Rounds): void {
    if (completed >= rounds_min) {
      this.#roundsWithFall = this.#hasFallenInRound ? this.#roundsWithFall + 1 : 0
      if (!this.#wasFalseInRound) this.#ofRounds = "true"
      else if (!this.#wasTrueInRound) this.#ofRounds = "false"
      else this.#ofRounds = this.#roundsWithFall >= rounds_min ? "flapping" : undefined
    }
    this.#wasTrueInRound = this.#isTrue === true
    this.#wasFalseInRound = this.#isTrue === false
    this.#hasFallenInRound = false
  }

  /**
   * Call it after `sample`. Returns undefined while the run must go on. A cluster at rest may still have a retry in a
   * work queue, which no object shows. So a false property gets its rounds even then.
   */
  decide(rounds: Rounds, pending: ReadonlyArray<Timer>): Decision | undefined {
    const late = pending.filter((timer) => rounds.outlastsRun(timer))
    if (this.#ofRounds === "flapping") return this.#unlessPending(this.#flapping(), late)
    if (this.#isTrue === true) {
      return rounds.isAtRest || this.#ofRounds === "true" ? this.#unlessPending(undefined, late) : undefined
    }
    const isSettled = this.#ofRounds === "false" || (rounds.isAtRest && rounds.completed >= rounds_min)
    return isSettled ? this.#unlessPending(this.#violationNow(), late) : undefined
  }

  /**
   * The verdict on an input that ends in the history's current state. Work may still be running then, so a violation
   * must have lasted for a round. `unchanged_ms`: for how long at least the cluster has been as it is.
   */
  decideAtEnd(pending: ReadonlyArray<Timer>, unchanged_ms: number): Decision {
    const broken = this.#violationNow()
    this.monitor.cases = Math.max(this.monitor.cases, this.#cases)
    const decision = this.#unlessPending(broken, pending)
    if (decision.is !== "violated" || decision.broken.kind === "crash") return decision
    const fall = this.#recordedFall
    const isSameFall = fall !== undefined && fall.uid === decision.broken.objects[0]?.uid
    const false_ms = Math.max(unchanged_ms, isSameFall ? this.#history.at_ms - fall.at_ms : 0)
    if (false_ms >= round_min_ms) return decision
    const lasted = `${Math.round(false_ms / 1_000)} s of the ${round_min_ms / 1_000} s that a violation needs`
    return { is: "undecided", why: `${decision.broken.found}, but the input shows that for only ${lasted}` }
  }

  #flapping(): Broken | undefined {
    const fall = this.#lastFall
    if (fall === undefined || fall.kind === "crash") return fall
    const text = `; the property became false ${this.#falls} times, last at ${momentText(fall.at_ms, this.#history)}`
    return { ...fall, found: fall.found + text, message: fall.message + text, at_ms: this.#history.at_ms }
  }

  #unlessPending(broken: Broken | undefined, pending: ReadonlyArray<Timer>): Decision {
    const timer = pending.find((one) => (broken === undefined ? this.#mayFalsify(one) : this.#mayRepair(one, broken)))
    if (timer !== undefined) return { is: "undecided", why: pendingText(timer) }
    return broken === undefined ? { is: "held" } : { is: "violated", broken }
  }

  #mayRepair({ object }: Timer, { kind, objects, reads = [] }: Broken): boolean {
    if (kind === "crash") return false
    if (objects.length === 0 || reads.some(({ uid }) => uid === object.metadata.uid)) return true
    return objects.some((subject) => mayAffectObject(object, subject, this.#history))
  }

  #mayFalsify({ createsWork, isRemoval, object }: Timer): boolean {
    // An earlier Job shows what the next one does.
    if (createsWork === true) return !this.#schedules.hasRun(object, -Infinity)
    const { property, undeclared } = this.monitor
    if (isRemoval === true && (property as Eventually).isPerObject === true && !undeclared?.size) return false
    // The object for which it has been false may not meet the premise now.
    if (this.#falls > 0) return true
    const subjects = this.#history.without(this.#schedules.exempt, this.monitor.subjects)
    return subjects.some((subject) => isSameFamily(object, subject, this.#history))
  }
}
