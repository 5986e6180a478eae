/** A part of the history: the last table that each running kube-proxy has written, and the start of that sync. */
import type { Line } from "#model/events.ts"
import type { HealthCheck, ServiceRule } from "#model/objects/service-rule.ts"
import type { Part } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"

export interface Table {
  readonly rules: ReadonlyArray<ServiceRule>
  readonly checks: ReadonlyArray<HealthCheck>
  readonly began: Line | undefined
}

export class ProxyTables implements Part {
  readonly hears = ["process.started", "proxier.syncBegan", "proxier.synced", "proxier.syncFailed"] as const
  /** All are by process. */
  readonly #tables: Timelines<Table>
  readonly #failures: Timelines<number>
  readonly #began = new Map<string, Line>()

  constructor(moment: Moment) {
    this.#tables = new Timelines(moment)
    this.#failures = new Timelines(moment)
  }

  onEvent(line: Line): void {
    const { actor, event } = line
    if (event.type === "proxier.syncBegan") this.#began.set(actor, line)
    else if (event.type === "proxier.synced") {
      this.#tables.set(actor, { rules: event.rules, checks: event.checks ?? [], began: this.#began.get(actor) })
    } else if (event.type === "proxier.syncFailed") this.#failures.set(actor, this.failuresOf(actor) + 1)
    else if (event.type === "process.started") {
      this.#tables.set(event.process, undefined)
      this.#failures.set(event.process, undefined)
    }
  }

  settle(): void {
    this.#tables.settle()
    this.#failures.settle()
  }

  of(process: string): Table | undefined {
    return this.#tables.get(process)
  }

  /** The syncs that have failed since the process started. */
  failuresOf(process: string): number {
    return this.#failures.get(process) ?? 0
  }
}
