/**
 * Records in `managedFields` which fields a create, an update or a patch other than an apply has set.
 *
 * Deviates: Objects that components create have no `managedFields` until a client applies to them. A path names the
 * same field in all versions of a custom resource, and entries are not adapted when a schema makes a field atomic.
 * (row managed-fields)
 * Source: apimachinery util/managedfields/internal/{managedfieldsupdater,stripmeta,skipnonapplied}.go; GetResetFields
 * of each strategy in pkg/registry, v1.36.
 */
import { capped, type Entries, entriesOf, idOf, type Managed, type Owner, owning, requestedEntries, sorted,
  withEntries } from "#impl/api-server/apply/entries.ts"
import { difference, type FieldSet, pathSet, union, withoutSubtrees } from "#impl/api-server/apply/field-set.ts"
import { shapeOf } from "#impl/api-server/apply/shape.ts"
import { compare, type Comparison } from "#impl/api-server/apply/values.ts"
import type { Form } from "#impl/api-server/body.ts"
import { decodeBody } from "#impl/api-server/decode.ts"
import { apiVersionOf } from "#model/kinds.ts"
import { timeOf } from "#model/objects/time.ts"

/** The author of one write, and what it writes to. */
export interface Writer {
  readonly kind: Form & { readonly subresources?: ReadonlyArray<string> }
  readonly manager: string
  readonly subresource: string | undefined
  readonly now_ms: number
}

/** Deviates: The field manager of every component is kube-controller-manager. (row managed-fields) */
export const componentManager = "kube-controller-manager"

const setOf = (...paths: ReadonlyArray<string>): FieldSet =>
  paths.map((path): FieldSet => pathSet(path.split("."))).reduce(union)
/** No manager owns these. */
export const serverFields = setOf("apiVersion", "kind", "metadata", ...["name", "namespace", "creationTimestamp",
  "selfLink", "uid", "generation", "managedFields", "resourceVersion"].map((name) => `metadata.${name}`))

const [status, spec, specAndMetadata] = [setOf("status"), setOf("spec"), setOf("spec", "metadata")]
const ephemeralContainers = setOf("spec.ephemeralContainers")
const resetByStatus = new Map<string, FieldSet>([
  ["Deployment", setOf("spec", "metadata.labels")],
  ["Pod", setOf("spec", "metadata.deletionTimestamp", "metadata.ownerReferences")],
  ...["APIService", "CustomResourceDefinition", "FlowSchema", "PriorityLevelConfiguration", "ResourceClaim",
    "ServiceCIDR", "ValidatingAdmissionPolicy", "VolumeAttachment"].map((kind) => [kind, specAndMetadata] as const)
])

/** Leaves out the fields that the server resets in this write, such as the status in a write to the main resource. */
export const writable = ({ kind, subresource }: Writer, set: FieldSet): FieldSet => {
  if (subresource === "ephemeralcontainers") return difference(set, withoutSubtrees(set, ephemeralContainers))
  if (subresource !== "status") return kind.subresources?.includes("status") ? withoutSubtrees(set, status) : set
  return withoutSubtrees(set, kind.customSchema === undefined ? resetByStatus.get(kind.kind) ?? spec : specAndMetadata)
}

export const changesOf = (writer: Writer, before: Managed, after: unknown): Comparison => {
  const { changed, removed } = compare(shapeOf(writer.kind), before, after)
  return { changed: writable(writer, changed), removed: writable(writer, removed) }
}

/** The entries without the fields that a write has changed or removed. */
export const dispossessed = (entries: Entries, { changed, removed }: Comparison): Entries =>
  entries.flatMap((entry) => {
    const left = difference(difference(entry.fieldsV1, changed), removed)
    return left === entry.fieldsV1 ? [entry] : owning(entry, left)
  })

export const ownerOf = ({ kind, manager, now_ms, subresource }: Writer, operation: Owner["operation"]): Owner =>
  ({ manager, operation, apiVersion: apiVersionOf(kind), time: timeOf(now_ms), subresource })

/** The object before its creation: Go's zero value. */
export const emptyObject = (form: Form): Managed => ({ apiVersion: apiVersionOf(form), kind: form.kind, metadata: {},
  ...form.customSchema === undefined ? decodeBody(form.schema, {}).object as object : {} }) as Managed

export const entriesAfterUpdate = (writer: Writer, entries: Entries, before: Managed, after: Managed): Entries => {
  const changes = changesOf(writer, before, after)
  const [others, taken] = [dispossessed(entries, changes), difference(changes.changed, serverFields)]
  if (taken === undefined) return capped(sorted(others))
  const owner = ownerOf(writer, "Update")
  const previous = others.find((entry) => idOf(entry) === idOf(owner))
  return capped(sorted([...others.filter((entry) => entry !== previous),
    ...owning(owner, union(previous?.fieldsV1, taken))]))
}

/** Whether a write needs `managedFields`. Runs without external clients never do. */
export const isTracked = (fieldManager: string | undefined, existing: Managed | undefined): boolean =>
  fieldManager !== undefined || existing?.metadata?.managedFields !== undefined

/** `given` with its entries. An existing object without entries gets none, until the first apply. */
export const recordUpdate = <O extends Managed>(writer: Writer, existing: Managed | undefined, given: O): O => {
  const stored = entriesOf(existing ?? {})
  const entries = writer.subresource === undefined ? requestedEntries(given, stored) : stored
  return withEntries(given, entries.length === 0 && existing !== undefined ? []
    : entriesAfterUpdate(writer, entries, existing ?? emptyObject(writer.kind), given))
}
