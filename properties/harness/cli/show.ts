/** plimsoll show: its flags. show-trace.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import { handler, json, optional, toggle } from "#properties/harness/cli/commands/flags.ts"
import type { ShowFlags } from "#properties/harness/cli/commands/show/trace.ts"

export const show = Command.make("show", {
  file: Argument.String("file").pipe(Argument.withDescription(
    "A trace, or a recording, audit log or kubectl output as judge takes it; - reads standard input")),
  why: toggle("why", "Print the 20 events that best explain the violation, or the event of --at"),
  all: toggle("all", "With --why, print every event that led to it"),
  at: optional(Flag.Int("at"), "Sequence number of the event to mark and explain (default: the violation)"),
  chart: optional(Flag.String("chart"),
    "Print only events of statecharts with this prefix, such as etcd (default: all)"),
  last: optional(Flag.Int("last"), "Print only the last N events (default: all)"),
  format: optional(Flag.Literals("format", ["perfetto", "mermaid", "itf"]),
    "Print the events for another tool; mermaid implies --why (default: a timeline)"),
  html: optional(Flag.String("html"), "Write the trace viewer, a self-contained page, to this file (default: print)"),
  json
}, handler(async (given: ShowFlags) =>
  (await import("#properties/harness/cli/commands/show/trace.ts")).show(given))).pipe(
  Command.withDescription("Print a trace as a timeline"))
