/** The flags of `plimsoll check`. */
import { Argument, Flag } from "effect/cli"
import { defaulted, json, optional, toggle, type Values } from "#properties/harness/modes/flags.ts"
import { focusAreaNames } from "#properties/harness/generators/focus-area-names.ts"
import { selectionFlags } from "#properties/harness/modes/selection-flags.ts"

/** The flags that `merge` has too. */
export const reportFlags = {
  out: defaulted(Flag.String("out"), "plimsoll-out", "Directory for results, index.html and the traces of violations"),
  shrinkSeconds: defaulted(Flag.Finite("shrink-seconds"), 60, "Total time for shrinking violations, in seconds"),
  junit: optional(Flag.String("junit"), "Also write the results to this file as JUnit XML"),
  verbose: toggle("verbose", "Print the long lists in full: operations, faults, premises, what was not covered"),
  json
}

const manifestFlags = {
  filename: Flag.String("filename").pipe(Flag.withAlias("f"), Flag.atLeast(0), Flag.withDescription(
    "Check these manifests instead of generated workloads: a file, a directory, or - (may be repeated)")),
  namespace: optional(Flag.String("namespace").pipe(Flag.withAlias("n")),
    "With -f: the namespace of objects that name none (default: default)"),
  cluster: optional(Flag.String("cluster"),
    "With -f: a cluster description, or the output of `kubectl get nodes -o yaml` (default: 6 nodes in 3 zones)"),
  faults: optional(Flag.String("faults"), "With -f: a list of node, zone, partition, containers, control-plane, " +
    "registry and at-once=N, or none (default: all classes, one fault at a time). " +
    "With a controller: its types of fault"),
  expect: Flag.String("expect").pipe(Flag.atLeast(0), Flag.withDescription("With -f: require available, " +
    "no-failed-requests, recovers or steady; NAME:rollout,reapply,drain,node,zone,mixed says under what")),
  allProperties: toggle("all-properties", "With -f: also check Kubernetes' own properties and the charts")
}

const processFlags = {
  command: Argument.String("command").pipe(Argument.atLeast(0),
    Argument.withDescription("After --: a controller to run and check, with -f, or a component, with --without")),
  without: optional(Flag.String("without"),
    "Leave out this component, and check the command in its place: scheduler, controller-manager or a controller"),
  quietSeconds: optional(Flag.Finite("quiet-seconds"),
    "With a controller: it is done with a step when it has changed nothing for this long (default: 2)"),
  realTime: toggle("real-time", "With a controller: do not skip the time in which it is silent")
}

export const flags = {
  ...processFlags,
  ...manifestFlags,
  seed: optional(Flag.Int("seed"), "Seed from which every run is generated (default: random; fixed with --bug)"),
  runs: optional(Flag.Int("runs"),
    "Number of generated runs, not counting the corpus (default without --minutes: 10, or 20 with -f)"),
  minutes: optional(Flag.Finite("minutes"), "Wall time limit, in minutes (default: none; 5 with --bug)"),
  failFast: toggle("fail-fast", "Stop all workers at the first violation, then shrink it"),
  examples: Flag.Boolean("examples").pipe(Flag.withDefault(true), Flag.withDescription(
    "Also run the corpus of saved inputs, and variations of it and of the runs that reach new states " +
    "(default: on; --no-examples disables)")),
  corpus: optional(Flag.String("corpus"),
    "Directory that carries the inputs that reach new (fault, state) pairs from one campaign to the next"),
  bug: optional(Flag.String("bug"),
    "Plant this bug, stop at the first violation, and shrink it; `plimsoll bugs --list` names the bugs"),
  about: optional(Flag.Literals("about", focusAreaNames), "Generate runs for one focus area only (default: all)"),
  ...selectionFlags,
  jobs: optional(Flag.Int("jobs"), "Number of worker processes (default: one per core), or of trials of a controller"),
  shard: optional(Flag.String("shard"), "Run shard I/N of the campaign; `plimsoll merge` joins them (default: 1/1)"),
  selfCheck: toggle("self-check", "Also check determinism: repeat each run and compare the traces byte for byte"),
  ...reportFlags,
  nodes: optional(Flag.String("nodes"), "CSV file of nodes in the columns of the openb trace; needs --pods"),
  pods: optional(Flag.String("pods"), "CSV file of pods in the columns of the openb trace; needs --nodes"),
  machines: optional(Flag.Int("machines"), "Use the first N rows of --nodes (default: all)"),
  podsMax: optional(Flag.Int("pods-max"), "Use the first N rows of --pods (default: all)"),
  speedup: optional(Flag.Finite("speedup"), "Divide the times in --pods by this factor (default: 1)"),
  asJobs: toggle("as-jobs", "Create a Job for each row of --pods, instead of a pod"),
  wholeCluster: toggle("whole-cluster",
    "Run --pods with raft, idle components and the default node heartbeats; implied by --bug, --only and --properties"),
  crashEachWrite: optional(Flag.String("crash-each-write"),
    "Crash this controller (replicaset, job, …) after each of its writes in turn, and compare the end states"),
  input: optional(Flag.String("input"), "Trace or saved input for --crash-each-write (default: a generated run)"),
  worker: Flag.String("worker").pipe(Flag.withHidden, Flag.withDefault(undefined))
}
export type CheckFlags = Values<typeof flags>
