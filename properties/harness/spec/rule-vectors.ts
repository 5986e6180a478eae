/**
 * Test vectors for the rules that are pure functions: scheduler plugins, controllers' decisions and back-offs.
 * The allowed outputs come from model/ and properties/, never from impl/.
 */
import { backOffRules } from "#harness/spec/rule-vectors/back-off.ts"
import { autoscalerRules } from "#harness/spec/rule-vectors/autoscaler.ts"
import { cronJobRule } from "#harness/spec/rule-vectors/cron-job.ts"
import { daemonSetRule } from "#harness/spec/rule-vectors/daemon-set.ts"
import { deletionOrderRules } from "#harness/spec/rule-vectors/deletion-order.ts"
import { rollingUpdateRules } from "#harness/spec/rule-vectors/rolling-update.ts"
import type { RuleFile } from "#harness/spec/rule-vectors/rule-file.ts"
import { schedulerRules } from "#harness/spec/rule-vectors/scheduler.ts"
import { statefulSetRule } from "#harness/spec/rule-vectors/stateful-set.ts"

/** The content of each file data/vectors/rules/NAME.json, by NAME. */
export const ruleVectors = (): Record<string, RuleFile> => Object.fromEntries(
  [...schedulerRules(), ...deletionOrderRules(), ...rollingUpdateRules(), ...backOffRules(),
    statefulSetRule(), daemonSetRule(), cronJobRule(), ...autoscalerRules()]
    .map((file) => [file.rule, file]))
