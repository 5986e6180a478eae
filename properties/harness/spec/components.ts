/**
 * The components, in the order of the site's pages.
 *
 * To add a component, write model/X.ts, model/events/X.ts, model/limits/X.ts, impl/X.ts with its replaceable `Parts`,
 * and properties/kubernetes/X.ts. Register it here, and in model/cluster.ts, impl/cluster.ts and
 * properties/kubernetes/all.ts. Each event and limit needs a docstring, and a limit also its source.
 */
import { posix } from "node:path"
import { specifiedName } from "#model/controllers/names.ts"
import { isNodeAgent, replaceable } from "#model/events/replaceable.ts"
import { type SpecifiedController, specifiedControllers } from "#model/controllers/registry.ts"
import { componentOfPrograms } from "#harness/spec/programs.ts"
import type { ComponentSpec } from "#harness/spec/shape.ts"

export type Listed = Pick<ComponentSpec, "name" | "group" | "covers" | "file">

/** These have charts, properties or events, but no implementation of their own. */
const acrossComponents: ReadonlyArray<Listed> = [
  { name: "pod", covers: "The committed Pod object, which several components write", file: "model/pod.ts" },
  { name: "cluster", covers: "Properties of the whole cluster", file: "model/cluster.ts" },
  { name: "run", covers: "The phases, operations, faults and steps of a run", file: "model/events/run.ts" }
].map((one) => ({ ...one, group: "Across components" }))

const controllers: ReadonlyArray<Listed> = Object.entries<SpecifiedController>(specifiedControllers).map(
  ([name, { covers, file = `model/controllers/${name}.ts` }]) => ({ name, group: "Control plane", covers, file })
)

/**
 * What each other component covers, by its group and by its file in model/, impl/ and properties/kubernetes/. The
 * implementation of node-network is in impl/sim/.
 */
const coveredByFile: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Infrastructure: {
    hardware: "Machines: power, management controller, disk, memory, NIC, clock, watchdog; virtual machines on hosts",
    "node-network":
      "Delivers packets to Services by each node's kernel rules; NetworkPolicies; external load balancers",
    storage: "Network volumes, their contents and attachments; the CSI driver",
    "cloud-provider": "Instances, load balancers, routes, quotas, throttling, lost responses"
  },
  Store: {
    etcd: "Raft on simulated disks, snapshots, transactions, watches, compaction",
    "api-server": "Validation, admission, patches, watch caches, evictions; any number on one etcd"
  },
  "Client libraries": {
    client: "Requests, retries, and outcomes that stay unknown",
    informer: "List and watch into a cache that may be stale",
    "work-queue": "Deduplicated keys with rate-limited retries",
    "leader-election": "Election through a Lease",
    controller: "The controller framework: sync loop, expectations, adoption, slow start"
  },
  "Control plane": {
    scheduler: "Filter and score plugins, preemption, queueing hints, volume binding",
    "controller-manager": "Hosts the controllers below"
  },
  Cloud: {
    "cloud-controller-manager": "Hosts the controllers below",
    "controllers/cloud-node": "Initializes a new Node from the cloud's metadata",
    "controllers/cloud-node-lifecycle": "Deletes or taints Nodes whose instance is gone or stopped",
    "controllers/service": "Load balancers for Services",
    "controllers/route": "A route to each Node's podCIDR",
    "controllers/node-group": "A cluster autoscaler"
  },
  Node: {
    kubelet: "Init containers, sidecars, static pods, probes, hooks, volumes, evictions, graceful shutdown",
    "container-runtime": "Sandboxes, containers and images",
    "kube-proxy": "Writes Service rules into the node's kernel"
  }
}

export const listedComponents = (): ReadonlyArray<Listed> => {
  const rows = Object.entries(coveredByFile).flatMap(([group, files]) =>
    Object.entries(files).map(([file, covers]) =>
      ({ name: posix.basename(file), group, covers, file: `model/${file}.ts` }))
  )
  const place = rows.findIndex(({ name }) => name === "controller-manager") + 1
  return [...rows.toSpliced(place, 0, ...controllers), ...acrossComponents]
}

/** The component of a file that is named after none, by its path below the top-level directory. */
const others: ReadonlyArray<readonly [RegExp, string]> = [
  [/^objects\//, "api-server"], [/^sim\/cloud/, "cloud-provider"],
  [/^sim\/network/, "hardware"], [/^sim\/metrics/, "horizontal-pod-autoscaler"],
  [/^(cases|harness|expectations)/, "run"]
]

/** The component that a source file belongs to. */
export const componentOfFile = (file: string, names: ReadonlyArray<string>): string => {
  const path = file.slice(file.indexOf("/") + 1)
  if (/^(objects\/programs|container-runtime\/needs)/.test(path)) return componentOfPrograms
  const first = path.replace(/^((kubernetes|limits|events|controllers|sim|ports)\/)+/, "").split(/[./]/)[0]!
  return names.includes(first) ? first : others.find(([paths]) => paths.test(path))?.[1] ?? "cluster"
}

const cloudControllers: ReadonlyArray<string> = ["cloud-node", "cloud-node-lifecycle", "route", "service"]

/** The component whose suite and command check this one. */
export const checkedWith = (component: string): string =>
  cloudControllers.includes(component) ? "cloud-controller-manager" : component

/** The command that checks an implementation of the component. */
export const commandOf = (component: string): string => {
  const name = checkedWith(component)
  if (name === "api-server") return "npx plimsoll check --kubeconfig FILE --case api-server"
  if (!replaceable.map(specifiedName).includes(name)) return `npx plimsoll judge TRACE.ndjson --only '${name}.*'`
  if (name === "etcd") return "npx plimsoll check --without etcd --clock real -- COMMAND"
  // These run only in their adapters.
  const program = isNodeAgent(name) ? "--source KUBERNETES" : "-- COMMAND"
  return `npx plimsoll check --without ${name} --runs 0 ${program}`
}
