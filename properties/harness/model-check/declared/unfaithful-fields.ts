/** Finds a field that a property reads, and that the search does not write as Kubernetes does. */
import { type WrittenFields, writtenFields, writtenMetadata } from "#model/composition/written-fields.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { resolved } from "#model/objects/zero-values.ts"

export interface UnfaithfulField extends Pick<WrittenFields, "lacks"> {
  readonly part: string
  readonly field: string
}

const words = (text: string): ReadonlyArray<string> => text.match(/\w+/g) ?? []

/** `hasMinReady`: a searched workload sets minReadySeconds. */
export const unfaithfulOf = (resource: string, hasMinReady: boolean): ReadonlyArray<UnfaithfulField> => {
  const { kind, schema } = builtInKind(resource)!
  const { properties = {} } = resolved({ $ref: schema })
  const rows = [writtenMetadata, ...(writtenFields[kind] ?? [])]
  const isFaithful = ({ lacksWith, written }: WrittenFields): boolean =>
    (written === "always" || written === "if read") && (lacksWith === undefined || !hasMinReady)
  const withoutRow = ["metadata", "status"].flatMap((part) =>
    Object.keys(resolved(properties[part] ?? {}).properties ?? {})
      .filter((field) => !rows.some((row) => row.part === part && row.fields.includes(field)))
      .map((field) => ({ part, field }))
  )
  return [
    ...rows
      .filter((row) => !isFaithful(row))
      .flatMap(({ fields, lacks, part }) => fields.map((field) => ({ part, field, lacks }))),
    ...withoutRow
  ]
}

/** The condition Available of a Deployment follows from its availableReplicas. */
const fieldOfCall = (call: string): string => (words(call).at(-1) === "Available" ? "availableReplicas" : "conditions")

/** Any word of the CEL expression counts as a field, so that no way to select one is missed. */
export const unfaithfulFieldIn = (
  source: string,
  resource: string,
  hasMinReady: boolean
): UnfaithfulField | undefined => {
  const calls = source.match(/\bcondition\s*\([^)]*\)/g) ?? []
  const ofReady = resource === "deployments" && /\bready\s*\(/.test(source) ? ["availableReplicas"] : []
  const read = new Set([...words(source), ...calls.map(fieldOfCall), ...ofReady])
  // A container has `resources` too.
  return unfaithfulOf(resource, hasMinReady).find(({ field }) => field !== "resources" && read.has(field))
}
