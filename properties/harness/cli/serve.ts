/** plimsoll serve and plimsoll envtest: their flags. serve-cluster.ts and envtest-suite.ts run them. */
import { Argument, Command, Flag } from "effect/cli"
import type { EnvtestFlags } from "#properties/harness/modes/envtest/run.ts"
import { defaulted, handler, json, optional, toggle } from "#properties/harness/modes/flags.ts"
import { propertiesFlag } from "#properties/harness/modes/selection-flags.ts"
import type { ServeFlags } from "#properties/harness/modes/serve/run.ts"
import { type Profile, profiles } from "#properties/harness/serve/profile-names.ts"
import { preferSmallHeap } from "#properties/harness/serve/small-heap.ts"

const profile = (value: Profile): Flag.Flag<Profile> => defaulted(Flag.Literals("profile", profiles), value,
  "api is the API server alone; controllers adds garbage collection and namespace deletion; cluster adds the rest")
const faults = optional(Flag.String("faults"),
  "Inject random faults at clients' writes: all, or a list of types, rate=N, agent=, verb=, resource= and manager=")
const seed = defaulted(Flag.Int("seed"), 1, "Seed of the cluster's latencies, names and UIDs")

export const serve = Command.make("serve", {
  command: Argument.String("command").pipe(Argument.atLeast(0),
    Argument.withDescription("After --: a controller to start with the kubeconfig")),
  profile: profile("cluster"), faults,
  cluster: optional(Flag.String("cluster"),
    "A cluster description, or the output of `kubectl get nodes -o yaml` (default: 3 nodes in 3 zones)"),
  without: optional(Flag.String("without"),
    "Leave out this component, and check the client in its place: scheduler, controller-manager or a controller"),
  filename: Flag.String("filename").pipe(Flag.withAlias("f"), Flag.atLeast(0), Flag.withDescription(
    "Create these manifests at the start: a file, a directory, or - (may be repeated)")),
  host: defaulted(Flag.String("host"), "127.0.0.1", "Address to listen on"),
  port: optional(Flag.Int("port"), "Port to listen on (default: any free one)"),
  kubeconfig: optional(Flag.String("kubeconfig"), "Where to write the kubeconfig (default: kubeconfig in --out)"),
  seed, properties: propertiesFlag,
  out: defaulted(Flag.String("out"), "plimsoll-out", "Directory for the kubeconfig and the session's trace"),
  endWithParent: toggle("end-with-parent", "Also end the session when the process that started it has ended"),
  json
}, handler(async (given: ServeFlags) => {
  preferSmallHeap()
  return (await import("#properties/harness/modes/serve/run.ts")).serveCluster(given)
})).pipe(Command.withDescription("Run the simulated cluster in real time for kubectl and other clients, and check it"))

export const envtest = Command.make("envtest", {
  command: Argument.String("command").pipe(Argument.atLeast(0),
    Argument.withDescription("After --: the command that runs the suite, such as go test ./...")),
  profile: profile("api"), faults,
  printPath: toggle("print-path", "Write a directory for KUBEBUILDER_ASSETS into --out, and print its path"),
  seed, properties: propertiesFlag,
  out: defaulted(Flag.String("out"), "plimsoll-out", "Directory for the traces"),
  asApiServer: optional(Flag.String("as-api-server"),
    "For the generated kube-apiserver: serve with the flags after --, and write the verdict into this directory"),
  json
}, handler(async (given: EnvtestFlags) => {
  if (given.asApiServer === undefined) return (await import("#properties/harness/modes/envtest/run.ts")).runSuite(given)
  preferSmallHeap()
  return (await import("#properties/harness/modes/envtest/api-server.ts")).actAsApiServer(given, given.asApiServer)
})).pipe(Command.withDescription("Run a test suite that uses envtest against the simulated cluster, and check it"))
