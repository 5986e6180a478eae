/** The flags of `plimsoll judge`. */
import { Flag } from "effect/cli"
import { defaulted, json, optional, toggle, type Values } from "#properties/harness/modes/flags.ts"
import { selectionFlags } from "#properties/harness/modes/selection-flags.ts"

export const flags = {
  ...selectionFlags,
  allow: optional(Flag.String("allow"),
    "Accept known findings: a YAML or JSON list of {property, object, reason}; they are still counted"),
  flag: Flag.String("flag").pipe(Flag.withDescription("Name a non-default flag of the cluster, such as " +
    "kube-controller-manager.node-monitor-grace-period=12s; may be repeated"), Flag.atLeast(0)),
  ahead: defaulted(Flag.Finite("ahead"), 5, "Time to wait for a change that arrives out of order, in seconds"),
  rest: defaulted(Flag.Finite("rest"), 1,
    "Time without a write at the end of the input after which the cluster counts as quiescent, in seconds"),
  history: optional(Flag.String("history"),
    "Check a Jepsen history (EDN, JSON or log) for linearizability, instead of a cluster's files"),
  initial: optional(Flag.String("initial"), "Value with which every register starts, for --history (default: nil)"),
  out: defaulted(Flag.String("out"), "plimsoll-out",
    "Directory for a page of each violated property, at most 10; created only for a violation"),
  verbose: toggle("verbose", "List every violation, file and property").pipe(Flag.withAlias("all")),
  json,
  junit: optional(Flag.String("junit"), "Also write the results to this file as JUnit XML")
}
export type JudgeFlags = Values<typeof flags> & { readonly files: ReadonlyArray<string> }
