/** plimsoll run: its flags. run-scenario.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import { atLeast, defaulted, handler, json, optional, toggle } from "#properties/harness/modes/flags.ts"
import type { RunFlags } from "#properties/harness/modes/scenario/run.ts"
import { propertiesFlag } from "#properties/harness/modes/selection-flags.ts"

export const run = Command.make("run", {
  file: Argument.String("scenario").pipe(Argument.withDescription("A YAML or JSON file; - reads standard input")),
  seed: optional(Flag.Int("seed"), "Seed of the first run (default: the scenario's, or 1)"),
  seeds: defaulted(Flag.Int("seeds"), 1, "Number of runs, each with the next seed and so with another timing"),
  properties: propertiesFlag,
  allProperties: toggle("all-properties", "Also check Kubernetes' own properties and the charts"),
  out: optional(Flag.String("out"),
    "Directory for index.html and the trace of a violation (default: plimsoll-out, created only for a violation)"),
  junit: optional(Flag.String("junit"), "Also write the results to this file as JUnit XML"),
  json
}, handler(async (given: RunFlags) => {
  atLeast("seeds", given.seeds, 1)
  return (await import("#properties/harness/modes/scenario/run.ts")).runScenario(given)
})).pipe(Command.withDescription("Play a scenario: apply manifests, perform its steps, and check its expectations"))
