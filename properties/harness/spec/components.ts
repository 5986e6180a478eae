/** The components: the controller manager's controllers, and those that a page of the manual lists. */
import { readFileSync } from "node:fs"
import { specifiedName } from "#model/controllers/names.ts"
import { isNodeAgent, replaceable } from "#model/events/replaceable.ts"
import { type SpecifiedController, specifiedControllers } from "#model/controllers/registry.ts"
import { packageFile } from "#harness/package-files.ts"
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

const linesOf = (page: string): ReadonlyArray<string> => readFileSync(packageFile(page), "utf8").split(/\r?\n/)

export const listedComponents = (): ReadonlyArray<Listed> => {
  let group = ""
  const rows = linesOf("docs/architecture.md").flatMap((line) => {
    group = /^\| \*\*(.+?)\*\* \|/.exec(line)?.[1] ?? group
    const [, file, name, covers] = /^\| `((?:controllers\/)?([\w-]+)\.ts)`[^|]* \| (.+) \|$/.exec(line) ?? []
    return name === undefined ? [] : [{ name, group, covers: covers!, file: `model/${file}` }]
  })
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
