/** Refuses a scenario whose steps would take too long to simulate. */
import type { Step } from "#model/events/steps.ts"
import { badInputAt, type Located } from "#properties/harness/read/files/documents.ts"
import { durationOf } from "#properties/harness/run/script/faults.ts"

const hour_ms = 3_600_000
export const scenarioTime_max_h = 72

/** The longest that the next step waits for this one. */
const blocking_ms = (step: Step): number => {
  if (step.type === "advance") return step.by_ms
  return "timeout_ms" in step ? (step.timeout_ms ?? 0) : 0
}

const checkTime = (at: Located, steps: ReadonlyArray<Step>): void => {
  let now_ms = 0
  let end_ms = 0
  for (const [index, step] of steps.entries()) {
    now_ms = step.type === "settle" ? end_ms : now_ms + blocking_ms(step)
    end_ms = Math.max(end_ms, now_ms + (durationOf(step) ?? 0))
    if (end_ms <= scenarioTime_max_h * hour_ms) continue
    const found = `with this ${step.type} step, durations and timeouts add up to ${Math.ceil(end_ms / hour_ms)}h`
    throw badInputAt(at, [index], `${found}; the limit of a scenario is ${scenarioTime_max_h}h of simulated time`)
  }
}

/** `at` is the list of steps. Throws BadInput. */
export const checkLimits = (at: Located, steps: ReadonlyArray<Step>): void => {
  checkTime(at, steps)
}
