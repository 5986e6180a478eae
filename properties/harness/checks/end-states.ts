/** Evaluates the `eventually` monitors. */
import type { History } from "#properties/framework/history.ts"
import { scheduledWork } from "#properties/framework/history/scheduled-work.ts"
import { type ObjectRef, refsOf } from "#properties/framework/object-ref.ts"
import type { Exemption, MonitorResult } from "#properties/framework/property.ts"
import { isViolation } from "#properties/framework/property/violation.ts"
import type { Findings } from "#harness/checks/findings.ts"
import { brokenOf, countExemption, exceptionFailure, type Monitor } from "#harness/checks/monitor.ts"
import { withReads } from "#harness/checks/reads.ts"
import type { Broken } from "#harness/checks/violation.ts"

export class EndStates {
  monitors: ReadonlyArray<Monitor>
  readonly #history: History
  readonly #findings: Findings

  constructor(all: ReadonlyArray<Monitor>, history: History, findings: Findings) {
    this.monitors = all.filter(({ isUsers, property }) => property.kind === "eventually" && !isUsers)
    this.#history = history
    this.#findings = findings
  }

  /**
   * Evaluates an `eventually` property, and counts the exemptions of this evaluation alone. A monitor returns only its
   * first violation, so it is asked again without the subject of one that is exempt.
   */
  #holdsUnlessExempt(monitor: Monitor): Exclude<MonitorResult, string> {
    const hidden = new Map<string, readonly [Exemption, ReadonlyArray<ObjectRef>]>()
    const evaluate = (): MonitorResult => {
      monitor.exempted.clear()
      for (const [exemption, objects] of hidden.values()) countExemption(monitor, exemption, objects)
      return hidden.size === 0 ? monitor.holds() : this.#history.without(new Set(hidden.keys()), monitor.holds)
    }
    let result = evaluate()
    while (typeof result === "string" || isViolation(result)) {
      const violation = this.#findings.completed(monitor.property, result)
      const exemption = this.#findings.exemptionOf(monitor, violation)
      if (exemption === undefined) return violation
      const uid = violation.objects?.[0]?.uid
      if (uid === undefined) return exemption
      if (hidden.has(uid)) return undefined
      hidden.set(uid, [exemption, refsOf(violation.objects ?? [])])
      result = evaluate()
    }
    return result
  }

  /** Like `evaluate`, without the cost of describing a violation. An exception counts as false. */
  isTrue(monitor: Monitor): boolean {
    try {
      const result = this.#holdsUnlessExempt(monitor)
      monitor.cases = typeof result === "number" ? result : 0
      if (isViolation(result)) return false
      if (typeof result === "object") countExemption(monitor, result)
      return true
    } catch {
      return false
    }
  }

  evaluate(monitor: Monitor, now_ms: number): Broken | undefined {
    try {
      const result = this.#holdsUnlessExempt(monitor)
      monitor.cases = typeof result === "number" ? result : 0
      const { property } = monitor
      if (isViolation(result)) return withReads(brokenOf("liveness", property, result, now_ms), property, this.#history)
      if (typeof result === "object") countExemption(monitor, result)
      return undefined
    } catch (error) {
      return exceptionFailure(monitor, error, now_ms)
    }
  }

  /** The first property that does not hold now. The one with the id `first` is evaluated first. */
  firstViolation(now_ms: number, first?: string): Broken | undefined {
    this.#history.advanceTo(now_ms)
    const unlisted = scheduledWork(this.#history)
    const isFirst = ({ property }: Monitor): number => Number(property.id === first)
    for (const monitor of this.monitors.toSorted((a, b) => isFirst(b) - isFirst(a))) {
      const broken =
        unlisted.size === 0
          ? this.evaluate(monitor, now_ms)
          : this.#history.without(unlisted, () => this.evaluate(monitor, now_ms))
      if (broken !== undefined) return broken
    }
    return undefined
  }

  violations(now_ms: number): ReadonlyArray<Broken> {
    return this.monitors.flatMap((monitor) => this.evaluate(monitor, now_ms) ?? [])
  }

  /** Evaluates a property again, as if the objects with these uids were not listed. */
  violationWithout(monitor: Monitor, uids: ReadonlySet<string>, now_ms: number): Broken | undefined {
    return this.#history.without(uids, () => this.evaluate(monitor, now_ms))
  }

  /** The id of a property that is not true yet. It counts no case. */
  firstUnmet(ignored: ReadonlySet<string>): string | undefined {
    const isUnmet = (monitor: Monitor): boolean => {
      if (ignored.has(monitor.property.id)) return false
      try {
        return isViolation(this.#holdsUnlessExempt({ ...monitor, exempted: new Map() }))
      } catch {
        // The healed phase reports an exception that persists.
        return true
      }
    }
    return this.#history.without(scheduledWork(this.#history), () => this.monitors.find(isUnmet))?.property.id
  }
}
