/** The cluster of `--without`: one component is not started, and an external process takes its place. */
import { partsOf, replaceable, type Replaceable, replaceableControllers } from "#model/events/replaceable.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"

const shortName = (name: string): string => name.replace(/^kube-|-controller$/g, "")

/** The prefix "kube-" and the suffix "-controller" are optional. Throws BadInput. */
export const componentNamed = (name: string): Replaceable => {
  const found = replaceable.find((one) => shortName(one) === shortName(name))
  if (found !== undefined) return found
  throw new BadInput({ message: `--without ${name}: expected one of ${replaceable.map(shortName).join(", ")}` })
}

/** The remaining controllers run without leader election, which leaves the Lease to the external process. */
export const withoutComponent = (input: RunInput, replaced: Replaceable): RunInput => ({
  ...input, topology: { ...input.topology, replaced, ...replaced === "scheduler" ? { schedulers: 0 } : {
    controllerManagers: 1, leaderElect: false,
    controllers: replaceableControllers.filter((name) => !partsOf(replaced).includes(name)) } }
})
