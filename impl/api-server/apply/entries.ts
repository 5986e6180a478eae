/**
 * The entries of `metadata.managedFields`: their identity, order and limit, and those that a client writes.
 *
 * Source: apimachinery util/managedfields/internal/{managedfields,fieldmanager,capmanagers}.go, v1.36.
 */
import { compareText, type FieldNode, type FieldSet, parseNode, union } from "#impl/api-server/apply/field-set.ts"
import { equal } from "#model/objects/equality.ts"
import type { GivenMeta } from "#model/objects/metadata.ts"

export interface Owner {
  readonly manager?: string
  readonly operation: "Apply" | "Update"
  readonly apiVersion: string
  readonly time?: string | undefined
  readonly subresource?: string | undefined
}
export interface Entry extends Owner {
  readonly fieldsType: "FieldsV1"
  readonly fieldsV1: FieldNode
}
export type Entries = ReadonlyArray<Entry>
export interface Managed { readonly metadata?: GivenMeta }

/** DefaultMaxUpdateManagers. */
const updaters_max = 10

/** The entries of a stored object, which are valid. */
export const entriesOf = ({ metadata }: Managed): Entries => (metadata?.managedFields ?? []) as Entries

export const withEntries = <O extends Managed>(object: O, entries: Entries): O => {
  const { managedFields, ...metadata } = object.metadata ?? {}
  if (managedFields === (entries.length === 0 ? undefined : entries)) return object
  return { ...object, metadata: entries.length === 0 ? metadata : { ...metadata, managedFields: entries } }
}

/** A manager has one Apply entry for all versions, and one Update entry for each. */
export const idOf = ({ apiVersion, manager, operation, subresource }: Owner): string =>
  JSON.stringify({ manager, operation, apiVersion: operation === "Apply" ? undefined : apiVersion, subresource })

/** The owner's entry, or none if it owns nothing. */
export const owning = ({ apiVersion, manager, operation, subresource, time }: Owner, fields: FieldSet): Entries =>
  fields === undefined ? [] : [{
    ...manager === undefined ? {} : { manager }, operation, apiVersion, ...time === undefined ? {} : { time },
    fieldsType: "FieldsV1", fieldsV1: fields, ...subresource === undefined ? {} : { subresource }
  }]

export const sorted = (entries: Entries): Entries => entries.toSorted((a, b) =>
  (["operation", "time", "manager", "apiVersion", "subresource"] as const)
    .reduce((order, key) => order || compareText(a[key] ?? "", b[key] ?? ""), 0))

/** Merges the oldest Update entries of each version into one while there are too many. `entries` must be sorted. */
export const capped = (entries: Entries): Entries => {
  const updaters = entries.filter(({ operation }) => operation === "Update")
  if (updaters.length <= updaters_max) return entries
  const [kept, oldest] = [new Set(entries), new Map<string, Entry>()]
  const isAncient = ({ manager, subresource }: Entry): boolean => manager === "ancient-changes" && !subresource
  let excess = updaters.length - updaters_max
  for (const entry of [...updaters.filter(isAncient), ...updaters.filter((one) => !isAncient(one))]) {
    const { apiVersion, fieldsV1, time } = entry
    const first = oldest.get(apiVersion)
    if (first === undefined) oldest.set(apiVersion, entry)
    else if (excess-- > 0) {
      const both = owning({ manager: "ancient-changes", operation: "Update", apiVersion, time },
        union(first.fieldsV1, fieldsV1))[0]!
      kept.delete(first)
      kept.delete(entry)
      kept.add(both)
      oldest.set(apiVersion, both)
    }
  }
  return sorted([...kept])
}

const isValid = ({ apiVersion = "", fieldsType, operation }: Partial<Entry>): boolean =>
  (operation === "Apply" || operation === "Update") && apiVersion !== "" && fieldsType === "FieldsV1"

/** The entries from which an update starts. `[]` and `[{}]` clear them, and absent or invalid ones change nothing. */
export const requestedEntries = (given: Managed, stored: Entries): Entries => {
  const entries = given.metadata?.managedFields as Entries | undefined
  if (entries === undefined || equal(entries, stored)) return stored
  if (equal(entries, [{}])) return []
  if (!entries.every(isValid)) return stored
  try {
    return [...new Map(entries.map((entry) => [idOf(entry), entry])).values()].flatMap((entry) => {
      const { ".": _root, ...fields } = parseNode(entry.fieldsV1 ?? {})
      return owning(entry, Object.keys(fields).length === 0 ? undefined : fields)
    })
  } catch (error) {
    if (error instanceof SyntaxError) return stored
    throw error
  }
}

/** Gives the object that is about to be stored its entries. New times alone are no reason for a write. */
export const withFinalEntries = <O extends Managed>(existing: O, next: O, entries: Entries): O => {
  const stored = entriesOf(existing)
  const timeless = (all: Entries): Entries => sorted(all.map((entry) => ({ ...entry, time: undefined })))
  const unchanged = withEntries(next, stored)
  return entries === stored || (equal(timeless(stored), timeless(entries)) && equal(existing, unchanged)) ? unchanged
    : withEntries(next, entries)
}
