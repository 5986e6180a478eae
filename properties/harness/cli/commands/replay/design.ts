/** Replays the trace of a user's design. The trace lacks the design's code, so the user must give its module. */
import { Schema } from "effect"
import type { RuleScope } from "#model/composition/scope.ts"
import { reportBytes, reportVerdicts } from "#harness/cli/commands/replay/comparison.ts"
import { outcomeText, type ReplayFlags } from "#harness/cli/commands/replay/rerun.ts"
import { plural } from "#harness/counts.ts"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { commandText } from "#harness/report/command-text.ts"
import { BadInput, probeFile, writeText } from "#harness/report/outcome.ts"
import { row } from "#harness/report/terminal.ts"
import { qualifiedId } from "#harness/modes/model-check/report.ts"
import { isRuleScope } from "#harness/modes/model-check/rule-scopes.ts"
import { loadScopes, thrownBy } from "#harness/modes/model-check/scope-module.ts"
import { GeneratedRun, type Rerun, rerunPlan, rerunSearch } from "#harness/modes/model-check/simulation/rerun.ts"
import { whyNotSimulated } from "#harness/modes/model-check/simulation/topology.ts"
import { traceOfRun } from "#harness/modes/model-check/simulation/trace.ts"
import { encodeLine } from "#traces/format.ts"
import { replay as compare } from "#traces/replay.ts"

type Header = StoredTrace["header"]

/** Before format 9, only the id of the violation names the scope. */
const scopeOf = async ({ broke, design }: Header, module: string): Promise<RuleScope> => {
  const scopes = (await loadScopes(module, undefined)).filter(isRuleScope)
  const hasProperty = ({ name, properties }: RuleScope): boolean =>
    broke === undefined || properties.some((property) => qualifiedId(name, property) === broke.id)
  const scope = scopes.find(
    (candidate) => (design!.scope ?? candidate.name) === candidate.name && hasProperty(candidate)
  )
  if (scope === undefined) {
    const wanted = ["scope", design!.scope, broke && `with the property ${broke.id}`].filter(Boolean).join(" ")
    throw new BadInput({ message: `--file ${module} exports no ${wanted}, which the trace needs` })
  }
  const obstacle = whyNotSimulated(scope)
  if (obstacle === undefined) return scope
  throw new BadInput({ message: `the simulator cannot run the scope ${scope.name}: ${obstacle}` })
}

const generatedRunOf = ({ design }: Header, file: string): GeneratedRun | undefined => {
  try {
    return design!.run === undefined ? undefined : Schema.decodeUnknownSync(GeneratedRun)(design!.run)
  } catch (error) {
    throw new BadInput({
      message: `${file} has an invalid design.run: ${(error as Error).message.replace(/\s+/g, " ")}`
    })
  }
}

const rerunOf = (header: Header, scope: RuleScope, module: string, run: GeneratedRun | undefined): Rerun => {
  const { signal } = new AbortController()
  try {
    return runBlocking(run === undefined ? rerunSearch(scope, header.broke?.id, signal) : rerunPlan(scope, run, signal))
  } catch (error) {
    throw thrownBy(scope, module, error)
  }
}

/** Returns the exit code. */
export const replayDesign = async (trace: StoredTrace, flags: ReplayFlags): Promise<number> => {
  const { header } = trace
  const { file, json, module, to } = flags
  if (module === undefined) {
    const command = commandText(["replay", file], { file: header.module ?? "MODULE", to })
    const message = `${file} is a run of a design, and lacks its code. If you trust its module, run:\n  ${command}`
    throw new BadInput({ message })
  }
  if (to !== undefined) probeFile(to)
  const scope = await scopeOf(header, module)
  const run = generatedRunOf(header, file)
  const { simulation, undecided, violated } = rerunOf(header, scope, module, run)
  const broken = violated && ({ id: violated.id, kind: violated.isLiveness ? "liveness" : "safety" } as const)
  const verdict = broken?.kind ?? (undecided === undefined ? "held" : "unknown")
  const lines = simulation?.lines.length ?? 0
  if (to !== undefined) {
    if (simulation === undefined) {
      throw new BadInput({ message: `--to ${to}: there is no run to write, because the search finds no violation` })
    }
    writeText(to, traceOfRun(simulation, { id: violated?.id ?? "", module, why: header.why }))
    const text = `${outcomeText(broken, verdict)}: wrote ${plural(lines, "event")} to ${to}`
    console.log(json ? JSON.stringify({ verdict, id: broken?.id, lines, trace: to }) : text)
    return 0
  }
  const outcome = compare(trace, () => simulation?.lines.map(encodeLine) ?? [])
  // A trace without a violation is that of a path which the simulator did not confirm.
  if (outcome.same && (header.broke === undefined || broken?.id === header.broke.id)) {
    if (!json && header.broke !== undefined) console.log(row("Replayed", outcomeText(broken), violated!.problem))
    return reportBytes(outcome, flags)
  }
  const repetition =
    run === undefined
      ? `Plimsoll has searched the scope ${scope.name} of ${module} again.`
      : `Plimsoll has played the trace's changes and faults on the scope ${scope.name} of ${module}.`
  const notes = [
    repetition,
    ...(run === undefined ? [] : [`${commandText(["check"], { file: module })} tries others.`])
  ]
  const details = [violated?.problem ?? undecided ?? []].flat()
  return reportVerdicts(
    { header, broken, verdict, details, notes, isUsersChange: true, outcome: { ...outcome, lines } },
    flags
  )
}
