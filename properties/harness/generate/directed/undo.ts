/** Finds the operation that undoes another. A component that missed both, or saw only the first, must not go wrong. */
import type { Operation } from "#model/events/operations.ts"
import { createdBy, subjectOf } from "#harness/generate/directed/subjects.ts"
import type { OperationBody } from "#harness/generate/operations/operation-kind.ts"

type Fields = Readonly<Record<string, unknown>>

const flags: ReadonlySet<string> = new Set(["present", "paused", "suspend", "isReady"])
/** The fields that say which object an operation is about. */
const identity: ReadonlySet<string> = new Set(["type", "name", "namespace", "node", "key"])

const familyOf = ({ type }: OperationBody): string => type.slice(0, type.indexOf("."))

const isAboutSameObject = (a: OperationBody, b: OperationBody): boolean =>
  familyOf(a) === familyOf(b) && (a as Fields)["name"] === (b as Fields)["name"]

/** The fields with the values that the latest of `earlier` gave them, directly or in its spec. */
const withEarlierValues = (fields: Fields, earlier: ReadonlyArray<Fields>): Fields => {
  const entries = Object.entries(fields).map(([field, value]) => {
    if (identity.has(field)) return [field, value]
    if (flags.has(field)) return [field, !value]
    if (field === "spec") return [field, withEarlierValues(value as Fields, earlier)]
    const values = earlier.map((other) => other[field] ?? (other["spec"] as Fields | undefined)?.[field])
    return [field, values.findLast((other) => other !== undefined) ?? value]
  })
  return Object.fromEntries(entries)
}

/** `earlier` are the operations before it. Undefined for a deletion, which is undone once the object is gone. */
export const undoOf = (body: OperationBody, earlier: ReadonlyArray<OperationBody>): OperationBody | undefined => {
  const related = earlier.filter((other) => isAboutSameObject(body, other))
  switch (body.type) {
    case "node.cordon":
    case "node.drain":
      return { type: "node.uncordon", node: body.node }
    case "manifest.write":
      return { type: "manifest.remove", name: body.name, node: body.node }
    case "manifest.remove":
      return related.findLast((other) => other.type === "manifest.write" && other.node === body.node)
    case "writer.move":
      return related.findLast((other) => "claim" in other && other.type === "writer.move")
  }
  if (body.type in createdBy) return { type: "any.delete", ...subjectOf(body as Operation)! }
  const isChange = /\.(scale|update|change|set)$/.test(body.type) || Object.keys(body).some((field) => flags.has(field))
  if (!isChange || body.type === "slice.change") return undefined
  const kept = body.type === "service.change" ? { kind: body.kind } : {}
  return { ...withEarlierValues(body, related), ...kept } as OperationBody
}
