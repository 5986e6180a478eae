/** The entry point of `import … from "plimsoll"`. docs/reference/library.md describes it. */
import { completeTrace } from "#harness/modes/judge/complete-trace.ts"
import { properties as all } from "#properties/kubernetes/all.ts"
import type { Given, Judged } from "#harness/modes/judge/check.ts"
import type { Conclusion } from "#harness/modes/judge/evidence.ts"
import type { CheckOptions, CheckResult } from "#harness/library/campaign-test.ts"
import type { ScenarioOptions, ScenarioResult } from "#harness/library/scenario-test.ts"
import type { ClusterOptions, TestCluster } from "#harness/library/test-cluster.ts"
import type { ScenarioObject } from "#harness/scenario/schema.ts"
import type { SessionVerdict } from "#harness/external/server/verdict.ts"
import * as option from "#harness/library/options.ts"
import { shareLibrary } from "#harness/options/shared-library.ts"
import type { Property } from "#properties/framework/property.ts"
import type { CommonReport } from "#harness/report/json.ts"

export { fault, inputOf, runInput, topology, workload } from "#harness/library/arbitraries.ts"
export { holds } from "#harness/library/holds.ts"
export { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
export type { Finding, Reason } from "#harness/library/verdict-errors.ts"
export type { Fault } from "#model/events/faults.ts"
export type { Operation } from "#model/events/operations.ts"
export type { Failure } from "#harness/shrink.ts"
export type { RunInput, Topology } from "#harness/generate/run-input.ts"
export type { Verdict } from "#harness/modes/judge/check/verdict.ts"
export { afterFault, clockSkew, recentFault } from "#properties/framework/exemptions.ts"
export type { ReadHistory as History } from "#properties/framework/history.ts"
export type { Version, View } from "#properties/framework/history/versioned.ts"
export type { ObjectRef } from "#properties/framework/object-ref.ts"
export { always, eventually, leadsTo, sometimes } from "#harness/checks/callbacks/constructors.ts"
export { violation } from "#properties/framework/property.ts"
export type {
  Always, Checked, Context, Each, EventContext, Eventually, Exemption, LeadsTo, Obligation, Property, Sometimes,
  Subject, Unless, Violation, ViolationFields
} from "#properties/framework/property.ts"

// oxlint-disable-next-line import/no-self-import -- A scenario's modules import this one.
shareLibrary(() => import("#properties/library.ts"))

/** Every property that `plimsoll check` checks. */
export const properties: ReadonlyArray<Property> = all

export type { CheckOptions, CheckResult }

/**
 * Runs a campaign as `plimsoll check` does. Rejects with Violated at the first violation, and with Inconclusive if one
 * of the given properties never applied.
 */
export const check = async (options: CheckOptions = {}): Promise<CheckResult> =>
  (await import("#harness/library/campaign-test.ts")).testCampaign(options)

export type JudgeOptions = Omit<Given, "onProgress" | "completeTrace">
export type JudgeResult = Conclusion & Judged & { readonly report: CommonReport }

const judgeOptions: option.OptionTypes<JudgeOptions> = {
  properties: option.propertyList,
  only: option.texts,
  skip: option.texts,
  allow: option.text,
  flags: option.texts,
  kubernetes: option.text,
  covers: option.texts,
  keepsContents: option.boolean,
  ahead_ms: option.amount,
  rest_ms: option.amount
}

/** Checks recordings, audit logs or a trace as `plimsoll judge` does. Rejects if a file or an option is invalid. */
export const judge = async (
  files: string | ReadonlyArray<string>, options: JudgeOptions = {}
): Promise<JudgeResult> => {
  option.validateValue("judge()", "the first argument", files, option.either(option.text, option.texts))
  option.validateOptions("judge()", options, judgeOptions)
  const [{ judgeFiles }, { conclusionOf, evidenceOf }, { libraryReport }] = await Promise.all([
    import("#harness/modes/judge/check.ts"), import("#harness/modes/judge/evidence.ts"),
    import("#harness/library/test-result.ts")])
  const judged = await judgeFiles([files].flat(), { ...options, completeTrace })
  const report = libraryReport(evidenceOf(judged, options), "judge", "judge()")
  return { ...conclusionOf(judged, options), ...judged, report }
}

export type { ScenarioObject, ScenarioOptions, ScenarioResult }

/**
 * Plays a scenario as `plimsoll run` does. Rejects with Violated or Inconclusive, or if the scenario is invalid. Paths
 * in an object are relative to the current directory.
 */
export const scenario = async (
  given: string | URL | ScenarioObject, options: ScenarioOptions = {}
): Promise<ScenarioResult> =>
  (await import("#harness/library/scenario-test.ts")).testScenario(given, options)

export type { ClusterOptions, SessionVerdict, TestCluster }

/** Starts a cluster as `plimsoll serve` does. Rejects if an option or a manifest is invalid. */
export const cluster = async (options: ClusterOptions = {}): Promise<TestCluster> =>
  (await import("#harness/library/test-cluster.ts")).startCluster(options)
