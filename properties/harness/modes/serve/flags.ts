/** The flags of `serve`. */
import { choice, defaulted, integer, text, toggle, type ValuesOf } from "#harness/options/mode.ts"
import { command, filename, keepContents, kubernetes, properties, secretValues } from "#harness/options/shared-flags.ts"
import { profiles } from "#harness/external/server/profile-names.ts"
import { isolationFlags } from "#harness/external/program-flags.ts"

export const profile = choice(
  "api is etcd and the API server; controllers adds garbage collection, namespace deletion, default ServiceAccounts " +
    "and kube-root-ca.crt; cluster adds the rest",
  profiles
)

export const sessionFlags = {
  faults: text(
    "Inject faults at clients' writes: all, or a list of faults, rate=N, agent=, verb=, resource= and manager="
  ),
  seed: defaulted(integer("Seed of the cluster's latencies, names and UIDs"), 1),
  properties,
  secretValues,
  keepContents
}

export const serveFlags = {
  command: command("a controller to start with the kubeconfig"),
  profile: defaulted(profile, "cluster"),
  ...sessionFlags,
  ...isolationFlags,
  cluster: text("A cluster description, or the output of `kubectl get nodes -o yaml` (default: 3 nodes in 3 zones)"),
  kubernetes,
  without: text(
    "Check the client in the place of this component: scheduler, controller-manager, or a list of controllers"
  ),
  filename: filename("Manifests to create at the start, or a snapshot of a cluster to start from"),
  host: defaulted(text("Address to listen on"), "127.0.0.1"),
  port: integer("Port to listen on (default: any free one)"),
  kubeconfig: text("Where to write the kubeconfig (default: kubeconfig in --out)"),
  endWithParent: toggle("Also end the session when the process that started it has ended")
}
export type ServeFlags = ValuesOf<typeof serveFlags>
