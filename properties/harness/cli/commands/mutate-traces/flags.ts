/** The flags of `plimsoll mutate-traces`. */
import { Flag } from "effect/cli"
import { defaulted, json, type Values } from "#harness/cli/commands/flags.ts"

export const flags = {
  seed: defaulted(Flag.Int("seed"), 1, "Seed for generating runs and choosing mutants"),
  runs: defaulted(Flag.Int("runs"), 6, "Number of runs to generate if no file is given"),
  perKind: defaulted(Flag.Int("per-kind"), 40, "Number of mutants of each kind: per trace, or over all recordings"),
  survivors: defaulted(Flag.Int("survivors"), 40, "Number of undetected mutants to list"),
  json
}
export type TeethFlags = Values<typeof flags>
