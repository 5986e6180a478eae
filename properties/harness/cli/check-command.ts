/** plimsoll check: the command. check-campaign.ts runs it. */
import { Command } from "effect/cli"
import { type CheckFlags, flags } from "#properties/harness/cli/check-flags.ts"
import { handler } from "#properties/harness/cli/flags.ts"

export const check = Command.make("check", flags, handler(async (given: CheckFlags) =>
  (await import("#properties/harness/cli/check-campaign.ts")).check(given))).pipe(
  Command.withDescription("Run random workloads and faults on the simulated cluster, and check every property"))
