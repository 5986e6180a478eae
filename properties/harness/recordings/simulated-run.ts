/** Checks liveness on the trace of a simulated run at the times, and by the rules, that the run itself used. */
import { Option, Schema } from "effect"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import {
  endsInRealTime,
  healedCheck_ms,
  Liveness,
  type LivenessChecks,
  safetyCheck_ms
} from "#harness/checks/liveness.ts"
import { RunInput } from "#harness/generate/run-input.ts"
import type { Header } from "#traces/format.ts"

/** The input of the run that a trace records, without its requests. Undefined for another implementation's trace. */
export const inputIn = ({ input }: Header): RunInput | undefined => {
  if (typeof input !== "object" || input === null) return undefined
  const withoutRequests = "external" in input ? { ...input, external: [] } : input
  return Option.getOrUndefined(Schema.decodeUnknownOption(RunInput)(withoutRequests))
}

/** True for a session of `serve`, `envtest` or `check --without`. */
export const isSession = (input: RunInput): boolean => input.external !== undefined && input.script === undefined

/** False for a script's run that ends when the application has settled, while the cluster may still be working. */
export const awaitsQuiescence = ({ script }: RunInput): boolean => script === undefined || script.checksCluster === true

/** By how much the run's clock was ahead of the default one, from which `timestampOf` counts. */
export const clockOffset_ms = ({ topology }: RunInput): number => (topology.epoch_ms ?? epoch_ms) - epoch_ms

export class RunLiveness {
  readonly #input: RunInput
  readonly #checks: LivenessChecks
  readonly #liveness: Liveness
  #limit_ms: number
  #nextCheck_ms: number
  #checkEvery_ms = safetyCheck_ms

  constructor(input: RunInput, checks: LivenessChecks) {
    this.#input = input
    this.#checks = checks
    this.#liveness = new Liveness(input, checks)
    this.#limit_ms = input.safety_ms + input.healed_ms
    this.#nextCheck_ms = endsInRealTime(input) ? safetyCheck_ms : Infinity
  }

  /** Why the run is inconclusive, unless it has a violation. */
  get unsettled(): string | undefined {
    return this.#liveness.unsettled
  }

  /** Must be called before the monitors receive the event. */
  onEvent(line: Line): void {
    this.#checkBefore(line.at_ms)
    this.#liveness.onEvent(line)
    if (line.event.type !== "phase.began" || line.event.phase !== "healed") return
    this.#liveness.begin("healed", line.at_ms)
    this.#limit_ms = line.at_ms + this.#input.healed_ms
    this.#checkEvery_ms = healedCheck_ms
    this.#nextCheck_ms = line.at_ms + healedCheck_ms
  }

  /** Makes the checks that follow the last event, and returns the time at which the run ended. */
  end(): number {
    const { stop_ms, until_ms } = this.#input
    // A session records its end, except in release 0.2.0.
    const recorded_ms = isSession(this.#input) ? (until_ms ?? stop_ms) : undefined
    const last_ms = recorded_ms ?? this.#assumedEnd_ms
    const wasQuiescent = this.#checkBefore(last_ms)
    // Those checks may have extended the limit.
    const end_ms = Math.min(this.#limit_ms, last_ms)
    const isQuiescent = wasQuiescent || this.#check(end_ms, true)
    if (!isQuiescent && endsInRealTime(this.#input)) this.#liveness.endReplaced(end_ms)
    return end_ms
  }

  /** Nodes emit events all the time, but a cluster without them may be silent. */
  get #assumedEnd_ms(): number {
    return this.#input.topology.workers.length > 0 ? this.#nextCheck_ms : Infinity
  }

  /** Returns true at the first check that finds the cluster quiescent. */
  #checkBefore(at_ms: number): boolean {
    while (this.#nextCheck_ms < Math.min(at_ms, this.#limit_ms)) {
      const isQuiescent = this.#check(this.#nextCheck_ms, false)
      this.#nextCheck_ms += this.#checkEvery_ms
      if (isQuiescent) return true
    }
    return false
  }

  #check(now_ms: number, isLast: boolean): boolean {
    this.#checks.flush()
    if (endsInRealTime(this.#input)) return this.#liveness.checkReplaced(now_ms)
    const isQuiescent = this.#liveness.checkHealed(now_ms, isLast)
    this.#limit_ms = Math.max(this.#limit_ms, this.#liveness.extendedTo_ms)
    return isQuiescent
  }
}

/** Checks a user's properties in the healed phase, at the times at which the run itself did. */
export class UsersChecks {
  readonly #input: RunInput
  readonly #checks: Pick<LivenessChecks, "add" | "flush" | "monitors">
  #nextCheck_ms = Infinity

  constructor(input: RunInput, checks: Pick<LivenessChecks, "add" | "flush" | "monitors">) {
    this.#input = input
    this.#checks = checks
    checks.monitors.users.beginRun(input, false)
  }

  /** Must be called before the monitors receive the event. */
  onEvent({ at_ms, event }: Line): void {
    while (this.#nextCheck_ms < at_ms) this.#check()
    if (event.type !== "phase.began" || event.phase !== "healed" || endsInRealTime(this.#input)) return
    if (!this.#checks.monitors.users.isEmpty) this.#nextCheck_ms = at_ms + healedCheck_ms
  }

  /** The run ended at a check before the next heartbeat of a node. A cluster without nodes may be silent for longer. */
  end(last_ms: number): void {
    const { nodeHeartbeat_s = 10, workers } = this.#input.topology
    const end_ms = workers.length === 0 ? Infinity : last_ms + 1_000 * nodeHeartbeat_s + healedCheck_ms
    let isOver = false
    while (!isOver && this.#nextCheck_ms < end_ms) isOver = this.#check()
  }

  /** Like `end`, for a run of which only some events are left, and which ended at rest at this time. */
  endAt(end_ms: number): void {
    while (this.#nextCheck_ms < end_ms) this.#check()
    for (const broken of this.#checks.monitors.users.atEnd(end_ms, "lasting")) this.#checks.add(broken)
  }

  #check(): boolean {
    const { add, flush, monitors } = this.#checks
    flush()
    const { isOver, violations } = monitors.users.checkHealed(this.#nextCheck_ms)
    for (const broken of violations) add(broken)
    this.#nextCheck_ms += healedCheck_ms
    return isOver
  }
}
