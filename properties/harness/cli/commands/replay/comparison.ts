/** Prints how a replay compares with its trace, and gives the exit code. */
import { outcomeText, type ReplayFlags, type Violation } from "#harness/cli/commands/replay/rerun.ts"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { exitCodes } from "#harness/report/outcome.ts"
import { coloured, plural, row } from "#harness/report/terminal.ts"
import type { RunResult } from "#harness/run.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"
import type { Replay } from "#traces/replay.ts"

const clip = (text = "(no such event)"): string => (text.length > 400 ? `${text.slice(0, 399)}…` : text)

/** `recurred` is the violation that the replay has found again, if no earlier line names it. */
export const reportBytes = (outcome: Replay, { json }: Pick<ReplayFlags, "json">, recurred?: Violation): number => {
  if (json) console.log(JSON.stringify(outcome))
  else if (outcome.same) {
    const ending = recurred === undefined ? "" : ` (${outcomeText(recurred)})`
    console.log(coloured("held", `same: ${plural(outcome.lines, "event")}, byte for byte${ending}`))
  } else {
    const cause = "the trace was edited, or the simulator is not deterministic"
    console.log(`${row("Recorded", clip(outcome.recorded))}\n${row("Replayed", clip(outcome.replayed))}\n`)
    console.log(coloured("crash", `differs: the replay diverges at event ${outcome.seq}; ${cause}`))
  }
  return outcome.same ? 0 : exitCodes.crash
}

export interface Verdicts {
  readonly header: StoredTrace["header"]
  /** The violation and the verdict of the replay, with its message or its reasons. */
  readonly broken: Violation | undefined
  readonly verdict: RunResult["verdict"]
  readonly details: ReadonlyArray<string>
  /** Sentences that say why the verdicts are compared instead of the events. */
  readonly notes: ReadonlyArray<string>
  /** True if a difference is due to a property or a design, and not to the simulator. */
  readonly isUsersChange: boolean
  /** The comparison of the events, for the JSON. */
  readonly outcome: object
}

export const isSameViolation = (a: Violation | undefined, b: Violation | undefined): boolean =>
  a?.id === b?.id && (a?.thrownBy === undefined || b?.thrownBy === undefined || a.thrownBy === b.thrownBy)

const differenceText = ({ broken, header: { broke }, isUsersChange, verdict }: Verdicts): string => {
  if (broke === undefined || broken !== undefined) return outcomeText(broken, verdict)
  if (!isUsersChange) return "this version does not reproduce the violation"
  if (verdict === "unknown") return "the failure does not recur, but the replay is inconclusive"
  if (broke.thrownBy !== undefined) return `the failure is gone, and ${broke.thrownBy} no longer throws`
  return `the failure is gone, and ${broke.id} is no longer violated`
}

/** Exit code 0 if the verdict is the same; else that of the new violation, or 5 if the old one did not recur. */
export const reportVerdicts = (verdicts: Verdicts, { json }: Pick<ReplayFlags, "json">): number => {
  const { broken, details, header, notes, outcome, verdict } = verdicts
  const sameVerdict = isSameViolation(broken, header.broke) && verdict !== "unknown"
  const sameSimulator = header.simulator === simulatorVersion
  const conclusion = sameVerdict
    ? coloured("held", `same verdict: ${outcomeText(broken)}`)
    : coloured(broken?.kind ?? "unknown", `different verdict: ${differenceText(verdicts)}`)
  const rows = [row("Recorded", outcomeText(header.broke)), row("Replayed", outcomeText(broken, verdict), ...details)]
  if (json) console.log(JSON.stringify({ ...outcome, sameSimulator, sameVerdict, verdict, id: broken?.id }))
  else console.log([...notes, "", ...rows, "", conclusion].join("\n"))
  return sameVerdict ? 0 : exitCodes[broken?.kind ?? "unknown"]
}
