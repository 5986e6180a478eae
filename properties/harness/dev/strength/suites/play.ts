/** Plays one run of a suite on the simulator, and notes what the component writes. */
import { createHash } from "node:crypto"
import type { Parts } from "#impl/cluster/options.ts"
import type { Line } from "#model/events.ts"
import { hotLoops } from "#properties/kubernetes/cluster/hot-loops.ts"
import { checksFromOutside } from "#harness/dev/strength/simulated-suite.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { plural } from "#harness/counts.ts"
import { Run } from "#harness/run.ts"
import { casesIn } from "#properties/cases/suites.ts"
import type { Case, Suite } from "#properties/cases/case.ts"
import { inputOf } from "#harness/suite/input.ts"
import { caseOf } from "#harness/suite/results.ts"
import { runsOf } from "#harness/suite/sharing.ts"

/** The cases that share a cluster. */
export type SuiteRun = ReadonlyArray<Case>

export const runsIn = (suite: Suite): ReadonlyArray<SuiteRun> => runsOf(casesIn(suite), "virtual")

export const nameOfRun = ([first, ...others]: SuiteRun): string =>
  others.length === 0 ? first!.id : `the run of ${first!.id} and ${plural(others.length, "other case")}`

export interface Played {
  /** The first violated property, and its case. */
  readonly violated: string | undefined
  readonly blamed: Case | undefined
  /** False if the run was stopped, or if it ended before its checks had a verdict. */
  readonly isDecided: boolean
  readonly events: number
  /** A hash of what the component's process wrote, in any order and at any time. */
  readonly writes: string
  /** A hash of the same writes in their order, with their times. */
  readonly timedWrites: string
}

const timeOrVersion = /"(\d{4}-\d\d-\d\dT[^"]*|resourceVersion":"\d+)"/g

/** A request, a commit, a call of the cloud or a set of kernel rules. Undefined for any other event. */
const writeOf = ({ actor, event }: Line, process: string): string | undefined => {
  if ("writer" in event && "object" in event) {
    if (event.resource === "leases" || event.writer?.endsWith(process) !== true) return undefined
    return `${event.type} ${JSON.stringify(event.object).replace(timeOrVersion, "")}`
  }
  if (!actor.startsWith(`${process}/`)) return undefined
  if (event.type === "request.sent") return `${event.verb} ${event.resource} ${event.key}`
  if (event.type === "cloudCall.sent") return JSON.stringify(event.call)
  if (event.type === "proxier.synced") return `${actor} ${JSON.stringify(event.rules)}`
  return undefined
}

const hashOf = (texts: ReadonlyArray<string>): string => createHash("sha1").update(texts.join("\n")).digest("hex")

/** A defect can keep the cluster busy until the run's time limit. Such a run is stopped, and catches nothing. */
const extraEvents_max = 40_000 // ASSUMED: the heartbeats of a whole healed phase are fewer.

export interface PlayOptions {
  readonly seed: number
  readonly parts?: Parts
  /** The number of events that the run has without a defect. */
  readonly usualEvents?: number
  /** The run is stopped after this many further events. */
  readonly extraEvents?: number
  /**
   * Also checks the rate of the process's requests. For an external process that is checked at its relay, which a
   * hidden component lacks.
   */
  readonly findsHotLoops?: boolean
  /** A suite's run would go on after a violation. */
  readonly stopsAtViolation?: boolean
}

export const play = (suite: Suite, cases: SuiteRun, options: PlayOptions): Played => {
  const { findsHotLoops, parts = {}, seed, stopsAtViolation = false, usualEvents = Infinity } = options
  const process = suite.process.split("/")[0]!
  const writes: Array<string> = []
  const times: Array<number> = []
  let events = 0
  const loops = findsHotLoops === true ? new Monitors(hotLoops) : undefined
  let loop: Broken | undefined
  const listen = (line: Line): void => {
    events++
    loop ??= loops?.onEvent([line])[0]
    const write = writeOf(line, process)
    if (write === undefined) return
    writes.push(write)
    times.push(line.at_ms)
  }
  const run = new Run(inputOf(cases, seed), { ...checksFromOutside(suite.component), parts, listen })
  const isEndless = (): boolean => events > usualEvents + (options.extraEvents ?? extraEvents_max)
  while (loop === undefined && !isEndless() && run.step()) {
    if (stopsAtViolation && run.violations().length > 0) break
  }
  const broken = run.violations()[0] ?? loop
  const blamed = broken && caseOf(broken, cases)
  return {
    violated: broken && `${broken.id} in ${blamed?.id ?? nameOfRun(cases)}`,
    blamed,
    isDecided: broken !== undefined || run.result().verdict === "held",
    events,
    writes: hashOf(writes.toSorted()),
    timedWrites: hashOf([...writes, times.join()])
  }
}
