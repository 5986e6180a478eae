/** Groups the results of a forecast by their cause, the worst first. The terminal, the page and JSON show these. */
import { harmText, nodesText } from "#properties/application/forecast/claims.ts"
import type { Harm, HarmKind } from "#properties/application/forecast/harms.ts"
import { plural } from "#harness/counts.ts"
import { timeText } from "#harness/run/script/narration.ts"
import { isDependency, isViolation, type Result } from "#harness/modes/manifests/forecast/results.ts"
import type { ForecastCause } from "#traces/page-data/campaign.ts"

/** A longer outage of a single replica is no longer folded. */
const brief_ms = 5 * 60_000

/** A shorter wait for a node is that for the old pod's end, and only JSON has it. */
const shortWait_ms = 30_000

const labels: Readonly<Record<HarmKind, string>> = {
  blocked: "Blocked",
  overdue: "Too slow",
  "no-node": "No node",
  missing: "Not replaced",
  hazard: "Depends",
  lost: "Lost",
  "data-lost": "Loses data",
  "job-failed": "Job fails",
  down: "Goes down",
  "at-risk": "May go down",
  unprotected: "No budget",
  waited: "Waits",
  fewer: "Fewer",
  "empty-dir": "emptyDir"
}

export const durationText = ({ kind, lasted_ms }: Harm): string => {
  if (kind !== "down" && kind !== "waited") return ""
  return lasted_ms === undefined ? " to the end" : ` for ${timeText(Math.max(1_000, lasted_ms))}`
}

export const orderText = ({ runs: [having, all] }: Result): string | undefined =>
  having === all
    ? undefined
    : `in ${having} of ${all} runs; it depends on the order of the nodes and on the scheduler's choices`

export const resultText = (result: Result): string => {
  const { disruption, harm } = result
  const namesNodes = harm.nodes.length === 0 || harm.kind === "blocked" || harm.kind === "overdue"
  const drain = namesNodes ? "" : `, at the drain of ${nodesText(harm.nodes)}`
  const under = disruption.isUpgrade ? "" : `, under ${disruption.title}`
  const order = orderText(result)
  return `${harm.subject}: ${harmText(harm)}${durationText(harm)}${drain}${under}${order ? ` (${order})` : ""}`
}

const isOutage = ({ kind }: Harm): boolean => ["down", "lost", "job-failed"].includes(kind)

const isBrief = ({ claim, disruption, harm }: Result): boolean =>
  disruption.isUpgrade &&
  claim === undefined &&
  harm.kind === "down" &&
  harm.replicas === 1 &&
  (harm.lasted_ms ?? Infinity) <= brief_ms

/** For the results that share one line: what they all suffer. */
const foldedText = (results: ReadonlyArray<Result>): string | undefined => {
  const [first] = results as [Result]
  const { claim, disruption, harm } = first
  if (claim !== undefined) return undefined
  if (!disruption.isUpgrade)
    return isOutage(harm) ? `an outage under ${disruption.title}` : "fewer replicas under a fault"
  const longest = timeText(Math.max(1_000, ...results.map((result) => result.harm.lasted_ms ?? 0)))
  if (isBrief(first)) return `the only ready replica is down for up to ${longest}`
  if (harm.kind === "unprotected") return "no budget keeps a replica up, so an outage depends on timing"
  if (harm.kind === "empty-dir") return "an eviction empties an emptyDir"
  return harm.kind === "waited" ? `a pod waits for a node for up to ${longest}` : undefined
}

const keyOf = (result: Result): string => {
  const { claim, disruption, harm } = result
  if (claim === undefined && !disruption.isUpgrade) return isOutage(harm) ? disruption.title : "fewer"
  if (isBrief(result)) return "brief"
  if (claim === undefined && ["unprotected", "empty-dir", "waited"].includes(harm.kind)) return harm.kind
  // One webhook or node is one cause, whatever it does to each workload.
  const cause = harm.blames ?? `${harm.kind} ${harm.reason ?? harm.cause}`
  return `${isViolation(result)} ${isDependency(result)} ${cause}`
}

const rankOf = (result: Result): number => {
  if (isViolation(result)) return 0
  if (isDependency(result)) return 1
  if (!result.disruption.isUpgrade) return isOutage(result.harm) ? 4 : 5
  return foldedText([result]) === undefined ? 2 : 3
}

/** The replicas that do not return stand for the outage that does not end. */
const isExplained = ({ claim, disruption, harm }: Result, all: ReadonlyArray<Result>): boolean => {
  const hasAlso = (...kinds: ReadonlyArray<HarmKind>): boolean =>
    all.some(
      (other) =>
        other.disruption.title === disruption.title &&
        other.harm.subject === harm.subject &&
        kinds.includes(other.harm.kind)
    )
  if (claim !== undefined) return false
  if (harm.kind === "fewer" || (harm.kind === "waited" && (harm.lasted_ms ?? Infinity) < shortWait_ms)) return true
  if (!disruption.isUpgrade) return !isOutage(harm) && (!["no-node", "missing"].includes(harm.kind) || hasAlso("down"))
  return harm.kind === "down" && harm.lasted_ms === undefined && hasAlso("no-node", "missing")
}

/** `replayOf` gives the command that replays a violation. */
export const causesOf = (
  all: ReadonlyArray<Result>,
  replayOf: (result: Result) => string | undefined
): ReadonlyArray<ForecastCause> => {
  const shown = all
    .filter((result) => result.waiver === undefined && !isExplained(result, all))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
  return [...Map.groupBy(shown, keyOf).values()].map((results): ForecastCause => {
    const [first] = results as [Result]
    const { claim, disruption, harm } = first
    let label = claim === undefined && !disruption.isUpgrade ? "Fault" : labels[harm.kind]
    if (isDependency(first) && harm.kind !== "data-lost") label = labels.hazard
    return {
      label,
      tone: isViolation(first) ? "bad" : "warn",
      claim: claim?.id,
      folded: foldedText(results),
      replay: replayOf(first),
      members: results.map((result) => {
        const { cause, dependsOn, subject } = result.harm
        const dependency = dependsOn && isDependency(result) ? `${dependsOn.what}. ${dependsOn.check}` : undefined
        return { subject, found: resultText(result), cause, dependsOn: dependency, remedy: result.remedy?.says ?? "" }
      })
    }
  })
}

export interface Totals {
  readonly blockers: number
  readonly dependencies: number
  readonly dataLosses: number
  readonly outages: number
  /** The part of the outages that are brief ones of single replicas. */
  readonly briefOutages: number
}

/** The numbers of objects that the upgrade harms in each way. */
export const totalsOf = (all: ReadonlyArray<Result>): Totals => {
  const results = all.filter(({ waiver }) => waiver === undefined)
  const count = (isCounted: (result: Result) => boolean): number =>
    new Set(results.filter(isCounted).map(({ harm }) => harm.subject)).size
  const has = ({ disruption, harm }: Result, ...kinds: ReadonlyArray<HarmKind>): boolean =>
    disruption.isUpgrade && kinds.includes(harm.kind)
  return {
    blockers: count((result) => isViolation(result) && has(result, "blocked", "overdue", "no-node", "missing")),
    dependencies: count((result) => isDependency(result) && result.harm.kind !== "data-lost"),
    dataLosses: count((result) => has(result, "data-lost")),
    outages: count((result) => result.disruption.isUpgrade && isOutage(result.harm)),
    briefOutages: count(isBrief)
  }
}

export const totalsText = ({ blockers, briefOutages, dataLosses, dependencies, outages }: Totals): string => {
  const possible = dependencies === 0 ? "" : ` and ${plural(dependencies, "possible one")}`
  const brief = briefOutages === 0 ? "" : ` (${briefOutages} brief)`
  const losses = plural(dataLosses, "loss of data", "losses of data")
  return `${plural(blockers, "blocker")}${possible}, ${losses}, ${plural(outages, "outage")}${brief}`
}
