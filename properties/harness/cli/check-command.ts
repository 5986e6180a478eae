/** plimsoll check: the command. check-campaign.ts runs it. */
import { Command } from "effect/cli"
import { type CheckFlags, flags } from "#properties/harness/modes/check-flags.ts"
import { handler } from "#properties/harness/modes/flags.ts"

export const check = Command.make("check", flags, handler(async (given: CheckFlags) =>
  (await import("#properties/harness/modes/campaign/run.ts")).check(given))).pipe(
  Command.withDescription("Run random workloads and faults on the simulated cluster, and check every property"))
