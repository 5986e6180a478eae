/** Passes the events of a run to the monitors and the charts in batches, and collects the violations. */
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { AwaitedResources } from "#harness/checks/awaited-resources.ts"
import { internalFailure } from "#harness/checks/internal-failures.ts"
import { Monitors, type Reporting } from "#harness/checks/monitors.ts"
import { Replacement } from "#harness/checks/replacement.ts"
import { type Broken, chartViolation, textOf } from "#harness/checks/violation.ts"
import type { Judge, Options } from "#harness/run/options.ts"
import { type Cause, causeText, notModelledId } from "#harness/checks/unmodelled-fields.ts"
import type { Accepted } from "#model/events/steps.ts"
import { causeOf } from "#harness/checks/causes.ts"

/** The most events in a batch. It affects only how far a run goes on after a violation. */
export const batch = 2_000 // ASSUMED: 4 % faster than 500; more gains little.
/** With full batches, the shrinker's short runs would go on for longer than they took to fail. */
const firstBatch = 500 // ASSUMED

export class Checker {
  readonly monitors: Monitors
  /** One for each external process that replaces a component. */
  readonly replacements: ReadonlyArray<Replacement>
  /** The number of events checked so far. */
  checked = 0
  /** The events that have not been checked yet. */
  unchecked: Array<Line> = []
  /** How long the core phase lasted, once it is over. */
  core_ms: number | undefined
  readonly #options: Options
  readonly #judge: Judge | undefined
  readonly #onChecked: (line: Line) => void
  readonly #isBySubject: boolean
  readonly #found = new Map<string, Broken>()
  readonly #awaited = new AwaitedResources()
  readonly #chartCauses = new Set<Cause>()

  /** `onChecked` receives each event up to the violating one. */
  constructor(
    options: Options, onChecked: (line: Line) => void, replaced: ReadonlyArray<Replaceable> = [],
    reporting: Reporting = {}
  ) {
    this.replacements = replaced
      .map((component) => new Replacement(component, options.properties, options.profiles, reporting))
    this.monitors = new Monitors([...options.properties, ...options.waitsFor ?? []], undefined, reporting)
    this.#isBySubject = reporting.keepsGoing === true
    this.#options = options
    this.#judge = options.judge?.()
    this.#onChecked = onChecked
  }

  get violations(): ReadonlyArray<Broken> {
    return [...this.#found.values()]
  }
  /** True once a program has left work undone while it waited for a resource that is not served. */
  get isStuckOnResource(): boolean {
    return this.#awaited.hasExcused
  }
  get isDecided(): boolean {
    return this.#found.size > 0 && this.#options.collect !== true
  }

  /** Call it before the first event. */
  acceptFields(accepted: ReadonlyArray<Accepted> = []): void {
    const subjects = accepted.filter(({ property }) => property === notModelledId).map(({ object }) => object)
    for (const { monitors } of [this, ...this.replacements]) monitors.fields.accepted = subjects
  }

  /** What the monitors could not decide, and the fields that kept a component from being blamed. */
  get undecided(): ReadonlyArray<string> {
    const all = [this.monitors, ...this.replacements.map(({ monitors }) => monitors)]
    const causes = [...all.flatMap(({ fieldCauses }) => fieldCauses), ...this.#chartCauses]
    return [...this.#awaited.reasons, ...this.monitors.undecided,
      ...new Set(causes.filter(({ holder }) => !holder.isWaived).map(causeText))]
  }

  /** Undefined unless the run checks the property. */
  sentenceOf(id: string): string | undefined {
    return this.#options.properties.find((property) => property.id === id)?.says
  }

  /** True for a property that only delays the end of the run. */
  isOnlyAwaited(id: string): boolean {
    return this.#options.waitsFor?.some((property) => property.id === id) === true
  }

  /** Called in the middle of a process's work, so it must not throw. */
  write(line: Line): void {
    this.unchecked.push(line)
    if (this.unchecked.length >= Math.min(batch, Math.max(firstBatch, this.checked / 2))) this.flush()
  }

  flush(): void {
    const lines = this.unchecked
    if (lines.length === 0) return
    this.unchecked = []
    if (this.isDecided) return
    const broken = this.monitors.onEvent(lines)
    let next = 0
    for (let i = 0; i < lines.length && !this.isDecided; i++) {
      const line = lines[i]!
      this.checked++
      this.#onChecked(line)
      this.#awaited.onEvent(line)
      for (; broken[next]?.line === line; next++) this.add(broken[next]!)
      this.#conforms(line)
    }
    for (const one of this.replacements.flatMap((replacement) => replacement.onEvent(lines))) this.add(one)
  }

  /** Keeps the first violation of each property; if the monitors keep going, of each cause in each namespace. */
  add(broken: Broken): void {
    const subject = this.#isBySubject ? broken.objects[0] : undefined
    const cause = this.#isBySubject ? causeOf(broken) : ""
    const key = `${broken.kind} ${broken.id} ${subject?.namespace || subject?.name} ${cause}`
    if (this.#found.has(key) || this.#awaited.excuses(broken)) return
    this.#found.set(key, this.core_ms === undefined ? broken : { ...broken, core_ms: this.core_ms })
  }

  #conforms(line: Line): void {
    try {
      const disagreement = this.#judge?.line(line)
      if (disagreement === undefined) return
      if (this.monitors.differenceBehind(disagreement.chart, line)) return this.#judge?.resume?.(line)
      const { fields, store } = this.monitors
      const broken = chartViolation(disagreement, line, store)
      const cause = fields.causeOf({ ...broken, isLiveness: false, since_ms: line.at_ms }, store)
      if (cause === undefined) this.add(broken)
      else this.#chartCauses.add(cause)
    } catch (error) {
      this.add(internalFailure("plimsoll.chart-check-threw", textOf(error), line.at_ms))
    }
  }
}
