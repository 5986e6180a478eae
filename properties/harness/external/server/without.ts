/** The cluster of `--without`: a component is not started, and an external process takes its place. */
import { specifiedName } from "#model/controllers/names.ts"
import {
  bothReplaced,
  componentsIn,
  type ControllerList,
  isNodeAgent,
  partsOf,
  replaceable,
  replaceableControllers,
  type Replaced
} from "#model/events/replaceable.ts"
import { isNameOf } from "#harness/component-aliases.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { BadInput } from "#harness/files/bad-input.ts"

const shortName = (name: string): string => name.replace(/^kube-|-controller$/g, "")

/** The result is the same for every order of the names. Throws BadInput. */
const controllersNamed = (list: string): Replaced => {
  const names = list.split(",")
  const unknown = names.find((name) => !replaceableControllers.some((controller) => isNameOf(controller, name)))
  if (unknown !== undefined) {
    const known = replaceableControllers.map(specifiedName).toSorted().join(", ")
    throw new BadInput({
      message: `--without ${list}: "${unknown}" is no controller; a list is ${bothReplaced}, or has some of ${known}`
    })
  }
  const chosen = replaceableControllers.filter((controller) => names.some((name) => isNameOf(controller, name)))
  return chosen.join(",") as ControllerList
}

/** Takes Kubernetes' names of components, or the specification's. Throws BadInput. */
export const componentNamed = (name: string): Replaced => {
  const short = name.split(",").map(shortName).join(",")
  if (short === bothReplaced) return bothReplaced
  if (name.includes(",")) return controllersNamed(name)
  const found = replaceable.find((component) => isNameOf(component, name))
  if (found !== undefined) return found
  const names = replaceable.map(specifiedName).join(", ")
  throw new BadInput({
    message: `--without ${name}: expected one of ${names}; a list of controllers; or ${bothReplaced}`
  })
}

/** The scheduler and the controllers that are left out. */
export const replacedPartsOf = (replaced: Replaced): ReadonlyArray<string> => componentsIn(replaced).flatMap(partsOf)

/** One group for each zone, which keeps its size. */
const cloudFor = ({ workers }: Topology): NonNullable<Topology["cloud"]> => ({
  groups: Array.from(
    Map.groupBy(workers, ({ zone }) => zone),
    ([zone, members]) => ({
      name: zone === "" ? "pool" : zone,
      zone,
      capacity: members[0]!.capacity,
      size_min: members.length,
      size_max: members.length
    })
  ),
  quota: workers.length
})

/** The remaining controllers run without leader election, which leaves the Lease to the external process. */
export const withoutComponent = (input: RunInput, replaced: Replaced): RunInput => {
  const parts = replacedPartsOf(replaced)
  let topology: Topology = { ...input.topology, replaced }
  if (parts.includes("scheduler")) topology = { ...topology, schedulers: 0 }
  if (replaced !== "scheduler" && !isNodeAgent(replaced)) {
    const controllers = replaceableControllers.filter((name) => !parts.includes(name))
    topology = { ...topology, controllerManagers: 1, leaderElect: false, controllers }
  }
  if (replaced === "cloud-controller-manager") topology = { ...topology, cloud: topology.cloud ?? cloudFor(topology) }
  return { ...input, topology }
}
