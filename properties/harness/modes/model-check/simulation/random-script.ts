/** Plays a plan: the design's controllers run freely, while the user makes changes and faults occur. */
import { Effect } from "effect"
import { processOf } from "#impl/controller/custom/definition.ts"
import type { Line } from "#model/events.ts"
import type { FaultBody } from "#harness/run/script/faults.ts"
import type { Commit } from "#harness/model-check/explore/composition/tables.ts"
import { isWrittenBy } from "#harness/modes/model-check/simulation/committed.ts"
import type { Plan, PlannedChange, PlannedFault } from "#harness/modes/model-check/simulation/plans.ts"
import type { Play, Script, Simulation } from "#harness/modes/model-check/simulation/simulation.ts"
import { hasMover } from "#harness/modes/model-check/simulation/topology.ts"
import { userAgent } from "#harness/modes/model-check/simulation/user.ts"

interface Target {
  readonly process: string
  readonly watched: ReadonlyArray<string>
}

/** Long enough for the last of the scope's objects to reach every cache. */
const caches_ms = 50
/** A longer delay could make a request time out, which is a lost response. */
const delay_max_ms = 5_000

/** The user's processes occur more often than the built-in ones, which take part if the scope has their movers. */
const targetsOf = ({ needs, processes, scope }: Simulation): ReadonlyArray<Target> => {
  const own = processes.map(({ name, watched }) => ({ process: processOf(name), watched }))
  const managed = scope.movers.filter(({ chartSteps, process }) => !chartSteps && process === "controller-manager")
  const manager = { process: "controller-manager/0", watched: ["pods", ...managed.map(({ of }) => of)] }
  const scheduler = { process: "scheduler/0", watched: ["pods", "nodes"] }
  const hasScheduler = hasMover(scope, "the scheduler") && !needs.leftOut.has("scheduler")
  const builtIn = [...(managed.length > 0 ? [manager] : []), ...(hasScheduler ? [scheduler] : [])]
  return [...own, ...own, ...own, ...builtIn]
}

const faultOf = ({ duration_ms, kind, resource }: PlannedFault, { process, watched }: Target): FaultBody => {
  const brief_ms = Math.min(delay_max_ms, duration_ms)
  switch (kind) {
    case "lag":
      return { type: "watch.hold", process, resource: watched[resource % watched.length]!, duration_ms }
    case "crash":
      return { type: "process.crash", process, restart_ms: brief_ms }
    case "pause":
      return { type: "process.pause", process, duration_ms: brief_ms }
    case "error":
      return { type: "request.fail", process, nth: 1, outcome: "error", duration_ms: brief_ms }
    case "delay":
      return { type: "request.fail", process, nth: 1, outcome: "stall", duration_ms: brief_ms }
    case "lost-response":
      return { type: "request.fail", process, nth: 1, outcome: "lost", duration_ms: 0 }
    case "stale-server":
      return { type: "watch.hold", process: `api-server/${resource % 2}`, duration_ms }
  }
}

export class RandomScript implements Script {
  /** True if the run came to rest at its end. */
  isSettled = false
  /** True if a change took effect after it had ceased to be possible, so that the run is none of the scope. */
  isVoid = false
  /** The number of faults by kind. */
  readonly injected: Record<string, number> = {}
  readonly isSerial: boolean
  readonly plan: Plan
  #pending: ReadonlyArray<PlannedFault> = []
  #simulation!: Simulation
  #changes = 0
  /** The number of commits before the last change. */
  #commitsBefore = 0
  /** While a change is on its way: whether it is still possible. */
  #isPossible: (() => boolean) | undefined

  constructor(plan: Plan, isSerial = false) {
    this.isSerial = isSerial
    this.plan = plan
  }

  onEvent(line: Line, commit: Commit | undefined): void {
    if (commit === undefined) return
    if (isWrittenBy(line, userAgent)) this.#isPossible = undefined
    if (this.#isPossible?.() === false) this.isVoid = true
    if (this.#pending.length > 0) this.#injectDue()
  }

  play(simulation: Simulation): Play {
    return Effect.gen({ self: this }, function* () {
      this.#simulation = simulation
      yield* Effect.sleep(caches_ms)
      this.#pending = this.plan.faults
      this.#injectDue()
      simulation.release()
      for (const planned of this.plan.changes) yield* this.#tryChange(planned)
      this.isSettled = yield* simulation.settle()
    })
  }

  #injectDue(): void {
    const simulation = this.#simulation
    const commits = simulation.commits - this.#commitsBefore
    const isDue = (fault: PlannedFault): boolean =>
      this.#changes > fault.changes || (this.#changes === fault.changes && commits >= fault.commits)
    const due = this.#pending.filter(isDue)
    this.#pending = this.#pending.filter((fault) => !isDue(fault))
    const targets = targetsOf(simulation)
    for (const planned of targets.length === 0 ? [] : due) {
      const fault = faultOf(planned, targets[planned.process % targets.length]!)
      this.injected[fault.type] = (this.injected[fault.type] ?? 0) + 1
      simulation.inject(fault)
    }
  }

  /** Gives up when the cluster is quiescent without the change being possible. */
  #tryChange({ commits, delay_ms, pick, sequence }: PlannedChange): Play {
    return Effect.gen({ self: this }, function* () {
      const simulation = this.#simulation
      if (simulation.done[sequence] === simulation.scope.sequences[sequence]!.length) return
      const end_ms = simulation.now_ms + 4 * simulation.quiet_ms
      const isOver = (): boolean => simulation.isQuiescent || simulation.now_ms >= end_ms
      const isDue = (): boolean =>
        simulation.commits - this.#commitsBefore >= commits || simulation.idle_ms >= 1_000 * commits
      while (!isDue() && !isOver()) yield* Effect.sleep(simulation.poll_ms)
      yield* Effect.sleep(delay_ms)
      for (;;) {
        const isLast = isOver()
        if ((yield* this.#makeChange(sequence, pick)) || isLast) return
        yield* Effect.sleep(simulation.poll_ms)
      }
    })
  }

  #makeChange(sequence: number, pick: number): Play<boolean> {
    return Effect.gen({ self: this }, function* () {
      const simulation = this.#simulation
      while (!simulation.mayStep) yield* Effect.sleep(caches_ms)
      const { isQuiescent } = simulation
      if (isQuiescent) simulation.check(true)
      const changes = simulation.changesOf(sequence, isQuiescent)
      const change = changes[pick % changes.length]
      if (change === undefined) return false
      this.#changes++
      this.#commitsBefore = simulation.commits
      // A fault can thus keep the change itself from a cache.
      this.#injectDue()
      this.#isPossible = () => simulation.changesOf(sequence, isQuiescent).some(({ says }) => says === change.says)
      const isMade = yield* simulation.make(sequence, change)
      this.#isPossible = undefined
      return isMade
    })
  }
}
