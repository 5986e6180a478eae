/** The parts of a controller's report that depend on its clock. */
import { plural } from "#harness/counts.ts"
import type { Program } from "#harness/external/program.ts"
import type { Campaign } from "#harness/modes/controller/trials.ts"
import type { Repair } from "#harness/modes/controller/trials/settle-virtual.ts"
import { quietPeriods } from "#harness/modes/controller/trials/stage.ts"
import type { Warning } from "#harness/report/report.ts"
import { duration } from "#harness/report/terminal.ts"
import { faultText } from "#harness/scenario/controller-faults.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

export const clockFact = ({ baseline, selfCheck }: Campaign, { hostAccess, whyReal }: Program): Fact => {
  const { quiet_ms, skipsTime, virtual } = baseline.workload
  if (virtual !== undefined) {
    const { divergences, repeated } = selfCheck
    const same = `${repeated - divergences.length} of ${plural(repeated, "trial")} repeated byte for byte`
    const horizon = `virtual, with a horizon of ${duration(virtual.horizon_ms)} for the controller's timers`
    return ["Clock", horizon, ...(repeated === 0 ? [] : [same])]
  }
  return [
    "Clock",
    `real, because ${whyReal}`,
    `not seen: what the controller does after ${duration(quiet_ms)} of silence, such as RequeueAfter or a resync;`,
    `a repair after ${duration(quietPeriods.patience * quiet_ms)};`,
    "the faults failover, takeover, pause and clock-skew;",
    `its requests to other servers${hostAccess === undefined ? ", which fail" : ""}`,
    ...(skipsTime ? ["the cluster's clock skips ahead of the controller's"] : [])
  ]
}

export const repairText = ({ delay_ms, isResync }: Repair): string =>
  `only ${isResync ? "the periodic resync" : "a timer of the controller"} repairs this, after ${duration(delay_ms)}`

export const repairWarnings = ({ tally }: Campaign): ReadonlyArray<Warning> =>
  [...tally.repairs.values()].map(({ faults, repair }) => ({
    id: "controller.late-repair",
    message: `${repair.wrong.message}; ${repairText(repair)} (${faults.map(faultText).join("; ") || "no fault"})`
  }))

export const notCheckedOnClock = ({ baseline: { workload } }: Campaign): ReadonlyArray<string> => {
  if (!workload.skipsTime || !workload.steps.some(({ type }) => type === "advance")) return []
  return ["`advance` moved only the cluster's clock; the controller's timers need --go or --real-time"]
}
