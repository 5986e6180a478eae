/** Reads the columns that `kubectl get` prints. Source: AddHandlers in pkg/printers/internalversion/printers.go. */
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import type { KubernetesSource } from "#harness/dev/kubernetes/source.ts"

/** The name, the type, the format and the priority. */
type Column = ReadonlyArray<string | number>

/** The storage of this resource has the default table, although the kind has a printer. */
const withUnusedPrinter = "csistoragecapacities"

const columnsIn = (definitions: string): ReadonlyArray<Column> =>
  Array.from(definitions.matchAll(/\{Name: "([^"]+)", Type: "(\w+)"(.*)/g), ([, name, type, rest]) => [
    name!,
    type!,
    /Format: "(\w+)"/.exec(rest!)?.[1] ?? "",
    Number(/Priority: (\d)/.exec(rest!)?.[1] ?? 0)
  ])

/** By resource. A few kinds, such as APIService, have no printer in that file. */
export const columnsOf = (source: KubernetesSource): Record<string, ReadonlyArray<Column>> => {
  const code = source.text("pkg/printers/internalversion/printers.go")
  const rows = builtInResources
    .filter((resource) => resource !== withUnusedPrinter)
    .flatMap((resource) => {
      const printer = new RegExp(`^func (\\w+)\\(\\w+ \\*\\w+\\.${builtInKind(resource)!.kind},`, "m").exec(code)?.[1]
      const variable = new RegExp(`TableHandler\\((\\w+), ${printer}\\)`).exec(code)?.[1]
      const definitions = new RegExp(`^\\t${variable} := ([^]*?)TableHandler\\(${variable},`, "m").exec(code)?.[1]
      return definitions === undefined ? [] : [[resource, columnsIn(definitions)]]
    })
  return Object.fromEntries(rows)
}
