/**
 * The columns and rows of custom resources, from the additionalPrinterColumns of their version.
 *
 * Source: apiextensions-apiserver pkg/registry/customresource/tableconvertor, v1.36.
 */
import { ageOf, type Cell, type Column } from "#impl/http/tables/cells.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Version } from "#model/objects/custom-resource-definition.ts"
import { compileJsonPath } from "#model/objects/json-path.ts"
import { exactJson, isLargeInteger } from "#model/objects/large-integers.ts"
import { isRecord } from "#model/objects/record.ts"

type PrinterColumns = NonNullable<Version["additionalPrinterColumns"]>

/** Kubernetes drops the first column whose path does not parse, and those after it. */
const printerColumnsOf = ({ additionalPrinterColumns: given }: Version): PrinterColumns => {
  if (!given?.length) return [{ name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" }]
  const invalid = given.findIndex(({ jsonPath }) => compileJsonPath(jsonPath) === undefined)
  return invalid < 0 ? given : given.slice(0, invalid)
}

export const customColumns = (version: Version): ReadonlyArray<Column> => [
  { name: "Name", type: "string", format: "name", description: "", priority: 0 },
  ...printerColumnsOf(version).map(({ description, format, jsonPath, name, priority, type }) => ({
    name, type, format: format ?? "",
    description: description || `Custom resource definition column (in JSONPath format): ${jsonPath}`,
    priority: priority ?? 0
  }))
]

/** Go writes the keys of a map in order. */
const withSortedKeys = (_key: string, value: unknown): unknown =>
  isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1)) : value

/** A string column shows any value; the others show only values of their type. */
const cellOf = (type: string, value: unknown, now_ms: number): Cell => {
  if (value === undefined) return null
  if (isLargeInteger(value)) {
    if (type === "string") return exactJson(value)
    return type === "integer" || type === "number" ? value : null
  }
  switch (type) {
    case "string":
      return value === null ? "<no value>" : typeof value === "string" ? value : exactJson(value, withSortedKeys)
    case "integer": return typeof value === "number" ? Math.trunc(value) : null
    case "number": return typeof value === "number" ? value : null
    case "boolean": return typeof value === "boolean" ? value : null
    case "date": return typeof value === "string" ? ageOf(value, now_ms) : null
    default: return null
  }
}

export const customCells = (version: Version, object: ApiObject, now_ms: number): ReadonlyArray<Cell> => [
  object.metadata.name,
  ...printerColumnsOf(version).map(({ jsonPath, type }) => cellOf(type, compileJsonPath(jsonPath)!(object)[0], now_ms))]
