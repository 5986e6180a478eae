/** plimsoll show: its flags. commands/show/trace.ts runs it. */
import { Argument, Command, Flag } from "effect/cli"
import { handler, json, optional, toggle } from "#harness/cli/commands/flags.ts"
import type { ShowFlags } from "#harness/cli/commands/show/trace.ts"
import { coversFlag, keepContentsFlag } from "#harness/options/shared-flags.ts"

export const show = Command.make("show", {
  file: Argument.String("file").pipe(Argument.withDescription(
    "A trace, or a recording, audit log or kubectl output as judge takes it; - reads standard input")),
  command: Argument.String("command").pipe(Argument.withDescription(
    "After --: a client such as kubectl, which runs against the cluster as it was at --at"), Argument.atLeast(0)),
  why: toggle("why", "Print what waits for what, with the key events; on a snapshot, list everything that is stuck"),
  object: optional(Flag.String("object"),
    "Explain KIND/NAME or KIND/NAMESPACE/NAME instead of the violation; implies --why"),
  covers: Flag.String("covers").pipe(Flag.withDescription(coversFlag.description), Flag.atLeast(0)),
  keepContents: toggle("keep-contents", keepContentsFlag.description),
  secretValues: toggle("secret-values", "With --scenario, keep the values of Secrets that the trace has"),
  all: toggle("all", "With --why, print every event that led to it"),
  at: optional(Flag.String("at"),
    "The moment: an event's number, a time such as 5m30s, or violation-10s (default: the violation, or the end)"),
  serve: toggle("serve", "Serve the cluster as it was at --at, read-only; each line of input moves the moment"),
  view: optional(Flag.String("view"),
    "With --serve or a client, serve this component's caches, such as scheduler (default: the committed objects)"),
  chart: optional(Flag.String("chart"),
    "Print only events of statecharts with this prefix, such as etcd (default: all)"),
  last: optional(Flag.Int("last"), "Print only the last N events (default: all)"),
  format: optional(Flag.Literals("format", ["perfetto", "mermaid", "itf"]),
    "Print the events for another tool; mermaid implies --why (default: a timeline)"),
  html: optional(Flag.String("html"), "Write the trace viewer, a self-contained page, to this file (default: print)"),
  scenario: optional(Flag.String("scenario"),
    "Write a session of plimsoll serve as a scenario to this file (default: print the trace)"),
  json
}, handler(async (given: ShowFlags) =>
  (await import("#harness/cli/commands/show/trace.ts")).show(given))).pipe(
  Command.withDescription("Print or explain a trace, or run kubectl against any moment of it"))
