/**
 * Checks the properties of a component on the external process that replaces it. As with a recording, the process is
 * gone when the run ends, so only what is due by then can be required.
 */
import type { Line } from "#model/events.ts"
import { isNodeAgent, type Replaceable } from "#model/events/replaceable.ts"
import { ExternalProcess } from "#harness/checks/external-process.ts"
import { endsQuiescence } from "#harness/checks/ends-quiescence.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import { ExternalEtcd } from "#harness/checks/external-etcd.ts"
import { Monitors, type Reporting } from "#harness/checks/monitors.ts"
import type { Broken, BrokenAt } from "#harness/checks/violation.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Profile } from "#properties/framework/property/traits.ts"
import { externalOnly, isCheckable, propertiesOf } from "#properties/kubernetes/replaced.ts"

/**
 * Presents the real processes of a node agent to its properties. Their relays record under the simulated agent's names,
 * and have its faults, so no event needs a translation. Those that name another relay are left out.
 */
class ExternalAgents {
  readonly runsSince_ms = 0
  readonly hasStarted = true

  translate(line: Line): ReadonlyArray<Line> {
    return "relay" in line.event ? [] : [line]
  }
}

/** The cluster is quiescent if nothing but Leases, heartbeats and Events is written for this long. */
const rest_ms = sync_ms

export class Replacement {
  readonly monitors: Monitors
  readonly #properties: ReadonlyArray<Property>
  readonly #process: ExternalProcess | ExternalEtcd | ExternalAgents
  /** When the cluster last had a write that ends quiescence. */
  changed_ms = 0
  /** True once the `eventually` properties have been evaluated on a quiescent cluster. */
  wasQuiescent = false

  /**
   * Of the built-in properties that simulated runs check too, only the `selected` ones are checked. Those of an
   * optional profile are checked if it is among `profiles`.
   */
  constructor(
    component: Replaceable, selected: ReadonlyArray<Property>, profiles: ReadonlyArray<Profile> = [],
    reporting: Reporting = {}
  ) {
    this.#properties = propertiesOf(component)
      .filter(({ profile }) => profile === undefined || profiles.includes(profile))
      .filter((property) => isCheckable(property) && (selected.includes(property) || externalOnly.includes(property)))
    this.monitors = new Monitors(this.#properties, undefined, { ...reporting, isReplacement: true })
    if (isNodeAgent(component)) this.#process = new ExternalAgents()
    else this.#process = component === "etcd" ? new ExternalEtcd() : new ExternalProcess(component)
  }

  get hasStarted(): boolean {
    return this.#process.hasStarted
  }

  /** False before the process's first watch, and from an exit until the first watch of its successor. */
  get isUp(): boolean {
    const process = this.#process
    return process.hasStarted && !(process instanceof ExternalProcess && process.hasExited)
  }

  /** Omits the `eventually` properties unless the cluster became quiescent. */
  get cases(): CaseCounts {
    const { cases } = this.monitors
    return Object.fromEntries(this.#properties.flatMap(({ id, kind }) =>
      kind === "eventually" && !this.wasQuiescent ? [] : [[id, cases[id]!]]))
  }

  onEvent(lines: ReadonlyArray<Line>): ReadonlyArray<BrokenAt> {
    for (const { event } of lines) if (event.type === "run.started") this.monitors.noteReplaced(event.replaced)
    this.changed_ms = lines.findLast(endsQuiescence)?.at_ms ?? this.changed_ms
    return this.monitors.onEvent(lines.flatMap((line) => this.#process.translate(line)))
  }

  /** The first obligation that is overdue while the process runs. `healed_ms` is when the faults ended. */
  overdue(now_ms: number, healed_ms: number): Broken | undefined {
    const { runsSince_ms } = this.#process
    return runsSince_ms === undefined ? undefined
      : this.monitors.overdue(now_ms, Math.max(healed_ms, runsSince_ms), "healed")
  }

  /** `healed_ms` is when the faults ended. Nothing is required of a process that does not run. */
  atEnd(now_ms: number, healed_ms: number): ReadonlyArray<Broken> {
    const { runsSince_ms } = this.#process
    if (runsSince_ms === undefined) return []
    const faultFreeSince_ms = Math.max(healed_ms, runsSince_ms)
    this.wasQuiescent = now_ms - Math.max(this.changed_ms, faultFreeSince_ms) >= rest_ms
    return this.monitors.atEnd(now_ms, { faultFreeSince_ms, isAtRest: this.wasQuiescent })
  }
}
