/** The report of `model-check`. */
import { abstractions } from "#model/composition/scope.ts"
import { count, plural } from "#harness/counts.ts"
import { commandText } from "#harness/report/command-text.ts"
import { type Claim, type Finding, findingOf, listed, type Report } from "#harness/report/report.ts"
import { render, type Verdict } from "#harness/model-check/explore.ts"
import type { ClusterNotes } from "#harness/modes/model-check/abstractions.ts"
import type { Replayed } from "#harness/modes/model-check/confirmation.ts"
import type { RuleReport } from "#harness/modes/model-check/rule-scopes.ts"
import { idleReasons, stepsText } from "#harness/modes/model-check/step-counts.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

/** What came of running a design in the simulator after a complete search. */
export interface SecondOpinion {
  readonly outcome: "agrees" | "disagrees" | "not run"
  readonly message: string
}

export interface Searched extends RuleReport {
  /** `page` is the file in which the viewer shows the counterexample. */
  readonly verdicts: ReadonlyArray<
    Verdict & { readonly page?: string | undefined; readonly replay?: Replayed | undefined }
  >
  readonly seconds: number
  /** For a design whose search is complete. */
  readonly simulator?: SecondOpinion | undefined
  /** For a scope of the rules: what it is about, and its bounds. */
  readonly bounds?: string | undefined
}

const words = { holds: "held", broken: "violated", unknown: "inconclusive" } as const

/** Two scopes may have a property with the same id. */
export const qualifiedId = (scope: string, { id }: Pick<Verdict, "id">): string =>
  id.startsWith(`${scope}.`) ? id : `${scope}.${id}`

const scopeFact = (searched: Searched): Fact => {
  const { bounds, complete, cut, scope, seconds, simulator, states, transitions, verdicts } = searched
  const parts = [
    `${scope}: ${plural(states, "state")}, ${plural(transitions, "transition")} in ${seconds.toFixed(1)} s`
  ]
  if (cut > 0) parts.push(`its bounds cut off ${count(cut)} steps`)
  if (!complete) parts.push("the search stopped early")
  const lines = verdicts.map(
    ({ id, kind, sentence, verdict }) =>
      `${words[verdict].padEnd(12)}  ${kind.padEnd(9)}  ${id === sentence ? "" : `${id}: `}${sentence}`
  )
  return [
    "Scope",
    parts.join("; "),
    ...(bounds === undefined ? [] : [bounds]),
    ...(searched.activity === undefined ? [] : [stepsText(searched.activity)]),
    ...(simulator === undefined ? [] : [`simulator: ${simulator.outcome}: ${simulator.message}`]),
    ...lines
  ]
}

const isUnreached = ({ kind, premises }: Verdict): boolean => kind === "sometimes" && premises === 0

const reasonOf = (verdict: Verdict): string => {
  const { premises } = verdict
  if (premises === undefined) return "the search ended before it was decided"
  if (isUnreached(verdict)) return "no reachable state of the scope meets its premise"
  return premises === 0 ? "no reachable state satisfies its `from`" : "the search lacks something that can decide it"
}

const claimsOf = ({ scope, states, verdicts }: Searched): ReadonlyArray<Claim> =>
  verdicts.map((verdict) => ({
    id: qualifiedId(scope, verdict),
    says: verdict.says,
    kind: verdict.kind,
    isRequested: false,
    premises: verdict.verdict === "unknown" ? 0 : (verdict.premises ?? states),
    exempted: {},
    reason: reasonOf(verdict)
  }))

const findingsOf = ({ scope, verdicts }: Searched, file: string | undefined): ReadonlyArray<Finding> =>
  verdicts
    .filter(({ verdict }) => verdict === "broken")
    .map((verdict) => {
      const { counterexample, page, replay, says } = verdict
      const kind = verdict.kind === "leadsTo" ? "liveness" : "safety"
      const path = counterexample?.problem ?? `a counterexample in the scope ${scope}`
      const found = counterexample === undefined ? "no reachable state satisfies it" : path
      const { loop = [], prefix = [] } = counterexample ?? {}
      return {
        ...findingOf({
          id: qualifiedId(scope, verdict),
          says,
          kind,
          invariants: [],
          objects: [],
          expected: says,
          found,
          message: found
        }),
        steps: [...prefix.map(({ action }) => action), ...loop.map(({ action }) => `for ever: ${action}`)],
        events:
          counterexample === undefined || counterexample.problem !== undefined
            ? []
            : ["Changes of state:", render(counterexample).trimEnd()],
        details: listed("Simulator", replay === undefined ? [] : [`${replay.outcome}: ${replay.message}`]),
        trace: replay?.trace,
        replay: replay?.trace && commandText(["replay", replay.trace], { file }),
        page
      }
    })

/** Why a design without a confirmed violation does not count as held. */
const doubtsOf = ({ cluster, scope, simulator, verdicts }: Searched): ReadonlyArray<string> => {
  if (verdicts.some(({ verdict }) => verdict === "broken")) return []
  const unconfirmed = verdicts.filter(({ replay }) => replay !== undefined)
  return [
    ...(cluster?.gaps ?? []).map((gap) => `in the scope ${scope}, ${gap}; the search lacks that`),
    ...unconfirmed.map(({ id, replay }) => `a counterexample of ${id} is ${replay!.outcome}: ${replay!.message}`),
    ...(simulator?.outcome === "disagrees"
      ? [`the simulator disagrees on the scope ${scope}: ${simulator.message}`]
      : [])
  ]
}

/** A note that does not apply to all scopes names its own. */
const notesIn = (searched: ReadonlyArray<Searched>, part: keyof ClusterNotes): ReadonlyArray<string> =>
  [...new Set(searched.flatMap(({ cluster }) => cluster?.[part] ?? []))].map((note) => {
    const scopes = searched.filter(({ cluster }) => cluster?.[part].includes(note)).map(({ scope }) => scope)
    return scopes.length === searched.length ? note : `${note} (${scopes.join(", ")})`
  })

/** `file` is the user's module. */
export const modelReport = (searched: ReadonlyArray<Searched>, file: string | undefined): Report => {
  const findings = searched.flatMap((ofScope) => findingsOf(ofScope, file))
  const unknown = searched.flatMap(({ verdicts }) => verdicts).filter(({ verdict }) => verdict === "unknown").length
  const doubts = searched.flatMap(doubtsOf)
  const isUndecided = unknown > 0 && findings.length === 0 && doubts.length === 0
  const ofBuiltIn = searched.some(({ bounds, cluster }) => bounds && !cluster) ? abstractions : []
  const ofIdle = searched.flatMap(({ activity, complete, scope }) =>
    activity !== undefined && complete ? idleReasons(scope, activity, "in any state") : []
  )
  const ofEndless = searched.flatMap(({ endless = [], scope }) =>
    endless.map((id) => `${id} is undecided, because the writes of the scope ${scope} may never end; check settles`)
  )
  const ofUnreached = searched.flatMap(({ scope, verdicts }) =>
    verdicts.filter(isUnreached).map(({ id }) => `no reachable state of the scope ${scope} meets the premise of ${id}`)
  )
  return {
    claims: searched.flatMap(claimsOf),
    findings,
    undecided: [
      ...ofEndless,
      ...ofUnreached,
      ...(isUndecided ? [`the search could not decide ${plural(unknown, "property", "properties")}`] : []),
      ...doubts,
      ...ofIdle
    ],
    facts: [
      ...searched.map(scopeFact),
      ...listed("Left out", notesIn(searched, "leftOut")),
      ...listed("Assumed", notesIn(searched, "assumed")),
      ...listed("Refused", notesIn(searched, "refused")),
      ...listed("Abstracted", [...ofBuiltIn, ...notesIn(searched, "abstracted")])
    ],
    statistics: { runs: searched.length },
    input: file,
    sentences: { held: `no property was violated in ${plural(searched.length, "scope")}` },
    json: () => searched
  }
}
