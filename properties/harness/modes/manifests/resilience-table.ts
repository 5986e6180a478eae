/** Words the measurements of the single disruptions as a table. */
import { type Condition, conditions } from "#harness/manifests/application/flags.ts"
import { timeText } from "#harness/run/script/narration.ts"
import type { Cell, Row } from "#harness/modes/manifests/resilience.ts"
import { count } from "#harness/counts.ts"
import { showCommand } from "#harness/report/write-pages.ts"
import { isLoss, worstCells } from "#harness/modes/manifests/worst-cells.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import type { Resilience, ResilienceCell } from "#traces/page-data/campaign.ts"

const headings: Readonly<Record<Condition, string>> = {
  rollout: "rollout",
  reapply: "re-apply",
  drain: "drain",
  node: "lost node",
  zone: "lost zone",
  upgrade: "upgrade",
  rollback: "rollback",
  restart: "all restart",
  mixed: "mixed"
}

const outageText = (ms: number): string => (ms < 120_000 ? timeText(ms) : `${Math.round(ms / 60_000)} min`)

const measured = (cell: Cell): Pick<ResilienceCell, "harm" | "text"> => {
  if (cell.isBlocked === true) return { text: "blocked", harm: "outage" }
  if ("requests" in cell) {
    const { failed, outage_ms } = cell.requests
    if (failed === 0) return { text: "0 failed", harm: "none" }
    return { text: `${count(failed)} failed, ${outageText(outage_ms)}`, harm: "outage" }
  }
  const { before, fewest, outage_ms } = cell.replicas
  const text = `${Math.min(fewest, before)}/${before}`
  if (isStuck(cell)) return { text: `${text}, stuck`, harm: "outage" }
  if (fewest === 0) return { text: `${text}, ${outageText(outage_ms)}`, harm: "outage" }
  return { text, harm: fewest < before ? "fewer replicas" : "none" }
}

const isStuck = (cell: Cell): boolean => "replicas" in cell && cell.replicas.isStuck

const cellOf = (cell: Cell | undefined): ResilienceCell | null => {
  if (cell === undefined) return null
  const { failure, trace } = cell
  const { harm, text } = measured(cell)
  const link = { trace, showCommand: showCommand(trace) }
  if (failure === undefined || cell.isBlocked === true || (failure === "violated" && isStuck(cell)))
    return { ...link, harm, text }
  return {
    ...link,
    text: failure === "run failed" ? `${text} *` : `${failure} (${text})`,
    harm: failure === "violated" || harm === "outage" ? "outage" : "unknown"
  }
}

const notesOf = (cells: ReadonlyArray<Cell>): ReadonlyArray<string> => {
  const notes = ["Workloads: the fewest ready replicas, and the longest time with none."]
  if (cells.some(isStuck)) {
    notes.push(
      "Stuck: a rollout had not finished, or replicas were missing, at the deadline, while the disruption lasted."
    )
  }
  if (cells.some(({ isBlocked }) => isBlocked)) notes.push("Blocked: the drain could not evict one of its pods.")
  if (cells.some((cell) => "requests" in cell))
    notes.push("Services: the failed requests, and the longest time in which all failed.")
  if (cells.some(({ failure, isBlocked }) => failure === "run failed" && !isBlocked))
    notes.push("*: another object violated a property under this disruption.")
  return notes
}

/** The deletion of all pods stops any application, so that column matters only if the application did not return. */
const isInformative = (cell: Cell, condition: Condition): boolean =>
  condition !== "restart" || cell.failure !== undefined || isStuck(cell)

const losesRequests = ({ under }: Row): boolean =>
  conditions.filter(isLoss).some((loss) => under[loss] && "requests" in under[loss] && under[loss].requests.failed > 0)

const cordonNote = "A drained node stays cordoned until the application has settled, as during maintenance."
const lossNote = "Some requests to a lost node fail until Kubernetes notices the loss, whatever the manifests say."

export const resilienceTable = (rows: ReadonlyArray<Row>, isVerbose: boolean): Resilience | undefined => {
  if (rows.length === 0) return undefined
  const columns = conditions.filter((condition) =>
    rows.some(({ under }) => under[condition] && (isVerbose || isInformative(under[condition], condition)))
  )
  const hasOneNamespace = new Set(rows.map(({ subject }) => refOfText(subject).namespace)).size === 1
  const labelOf = (subject: string): string => {
    const { kind, name } = refOfText(subject)
    return hasOneNamespace ? `${kind} ${name}` : subject
  }
  return {
    columns: columns.map((condition) => headings[condition]),
    notes: [
      ...notesOf(rows.flatMap(({ under }) => Object.values(under))),
      ...(rows.some(({ under: { drain } }) => drain && isStuck(drain)) ? [cordonNote] : []),
      ...(rows.some(losesRequests) ? [lossNote] : [])
    ],
    rows: rows.map(({ subject, under }) => ({
      subject,
      label: labelOf(subject),
      cells: columns.map((condition) => cellOf(under[condition]))
    })),
    worst: worstCells(rows).map(({ cause, columns: harmed, requirement, subject }) => ({
      title: `${labelOf(subject)}, ${new Intl.ListFormat("en").format(harmed.map((condition) => headings[condition]))}`,
      // The scheduler appends why preemption does not help.
      cause: cause.replace(/\.?(?: no new claims to deallocate,)? preemption: .*|\.$/, ""),
      flag: `--expect ${requirement}:${harmed.join(",")}`
    }))
  }
}

/** Times and counts of requests vary with any edit, so they alone are no change. */
const essenceOf = (cell: Cell): string =>
  "requests" in cell
    ? String(cell.requests.failed > 0)
    : [cell.replicas.fewest, cell.replicas.before, cell.replicas.isStuck, cell.isBlocked].join()

/** One line for each cell of `after` that differs from `before`, or is new and shows harm. */
export const resilienceChanges = (before: ReadonlyArray<Row>, after: ReadonlyArray<Row>): ReadonlyArray<string> =>
  after.flatMap(({ subject, under }) =>
    conditions.flatMap((condition) => {
      const old = before.find((row) => row.subject === subject)?.under[condition]
      const cell = under[condition]
      if (cell === undefined) return []
      const { harm, text } = measured(cell)
      const line = `${subject}, ${headings[condition]}: ${text}`
      if (old === undefined) return harm === "none" ? [] : line
      return essenceOf(old) === essenceOf(cell) ? [] : `${line} (was ${measured(old).text})`
    })
  )
