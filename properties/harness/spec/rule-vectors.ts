/**
 * Test vectors for the rules that are pure functions: scheduler plugins, deletion order, rolling updates and back-offs.
 * The allowed outputs come from model/ and properties/, never from impl/.
 */
import { backOffRules } from "#properties/harness/spec/rule-vectors/back-off.ts"
import { deletionOrderRules } from "#properties/harness/spec/rule-vectors/deletion-order.ts"
import { rollingUpdateRules } from "#properties/harness/spec/rule-vectors/rolling-update.ts"
import type { RuleFile } from "#properties/harness/spec/rule-vectors/rule-file.ts"
import { schedulerRules } from "#properties/harness/spec/rule-vectors/scheduler.ts"

/** The content of each file data/vectors/rules/NAME.json, by NAME. */
export const ruleVectors = (): Record<string, RuleFile> => Object.fromEntries(
  [...schedulerRules(), ...deletionOrderRules(), ...rollingUpdateRules(), ...backOffRules()]
    .map((file) => [file.rule, file]))
