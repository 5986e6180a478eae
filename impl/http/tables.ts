/**
 * Server-side Tables: the columns and rows that `kubectl get` prints. A Table always has the wide columns; kubectl
 * hides those with a priority above 0 unless it is given `-o wide`.
 *
 * Source: kubernetes pkg/printers/internalversion/printers.go, v1.36. tables/columns.json holds the name, type, format
 * and priority of each column, as a kube-apiserver 1.36.3 serves them.
 * Deviates: the columns of built-in kinds have empty descriptions, which kubectl does not print. No property sees this,
 * because it changes only a response to a read.
 */
import type { ApiResource } from "#impl/http/api-resources.ts"
import { ageOf, type Cell, type Column, type Printer, type Printers } from "#impl/http/tables/cells.ts"
import { clusterPrinters } from "#impl/http/tables/cluster.ts"
import recordedColumns from "#impl/http/tables/columns.json" with { type: "json" }
import { customCells, customColumns } from "#impl/http/tables/custom-resources.ts"
import { networkPrinters } from "#impl/http/tables/network.ts"
import { podCells, podRowConditions } from "#impl/http/tables/pods.ts"
import { policyPrinters } from "#impl/http/tables/policy.ts"
import { storagePrinters } from "#impl/http/tables/storage.ts"
import { workloadPrinters } from "#impl/http/tables/workloads.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"

const apiVersion = "meta.k8s.io/v1"

const printers = new Map(Object.entries({
  pods: podCells, ...workloadPrinters, ...networkPrinters, ...storagePrinters, ...policyPrinters, ...clusterPrinters
} satisfies Printers)) as ReadonlyMap<string, Printer<unknown>>

const columnOf = ([name, type, format, priority]: ReadonlyArray<string | number>): Column =>
  ({ name: String(name), type: String(type), format: String(format), description: "", priority: Number(priority) })

const builtInColumns = new Map(Object.entries(recordedColumns).map(([resource, all]) => [resource, all.map(columnOf)]))

interface Layout {
  readonly columns: ReadonlyArray<Column>
  readonly cellsOf: (object: ApiObject, now_ms: number) => ReadonlyArray<Cell>
}

/**
 * Deviates: The Table of a kind without a printer has the columns Name and Age; Kubernetes has Name and Created At. No
 * property sees this, because it changes only a response to a read.
 */
const nameAndAge: Layout = {
  columns: [["Name", "string", "name", 0], ["Age", "string", "", 0]].map(columnOf),
  cellsOf: ({ metadata }, now_ms) => [metadata.name, ageOf(metadata.creationTimestamp, now_ms)]
}

const layoutOf = ({ custom, resource }: ApiResource): Layout => {
  if (custom !== undefined) {
    const { version } = custom
    return { columns: customColumns(version), cellsOf: (object, now_ms) => customCells(version, object, now_ms) }
  }
  const [columns, printer] = [builtInColumns.get(resource), printers.get(resource)]
  return columns === undefined || printer === undefined ? nameAndAge : { columns, cellsOf: (object, now_ms) =>
    printer(object, { name: object.metadata.name, age: ageOf(object.metadata.creationTimestamp, now_ms), now_ms }) }
}

/** Returns a meta.k8s.io/v1 Table with one row for each object, in the given order. `now_ms` is Unix time. */
export const tableOf = (resource: ApiResource, objects: ReadonlyArray<ApiObject>, options: {
  readonly now_ms: number
  readonly resourceVersion: string
  /** The `continue` and `remainingItemCount` of a page. */
  readonly rest?: object
  /** Converts a stored object to the version that the client has asked for. */
  readonly inVersion?: (object: ApiObject) => object
  readonly includeObject: "None" | "Metadata" | "Object"
}): object => {
  const { includeObject, inVersion = (object) => object, now_ms, resourceVersion, rest } = options
  const { cellsOf, columns } = layoutOf(resource)
  const rows = objects.map((object) => {
    const conditions = isKind(object, "Pod") ? podRowConditions(object) : undefined
    return {
      cells: cellsOf(object, now_ms), ...conditions === undefined ? {} : { conditions },
      object: includeObject === "None" ? null : includeObject === "Object" ? inVersion(object)
        : { kind: "PartialObjectMetadata", apiVersion, metadata: object.metadata }
    }
  })
  return { kind: "Table", apiVersion, metadata: { resourceVersion, ...rest }, columnDefinitions: columns, rows }
}
