/**
 * Server-side apply: merges a manager's configuration into an object, removes what the manager no longer applies, and
 * rejects changes to the fields of other managers.
 *
 * Source: structured-merge-diff v6 merge/update.go; apimachinery util/managedfields/internal/{structuredmerge,conflict,
 * lastappliedmanager,lastappliedupdater,versioncheck}.go, v1.36.
 */
import { type Entries, entriesOf, idOf, type Managed, type Owner, owning, sorted, withEntries }
  from "#impl/api-server/apply/entries.ts"
import { compareText, difference, type FieldSet, intersection, pathsOf, sortedJson, union }
  from "#impl/api-server/apply/field-set.ts"
import { shapeErrors, shapeOf } from "#impl/api-server/apply/shape.ts"
import { changesOf, dispossessed, emptyObject, entriesAfterUpdate, ownerOf, serverFields, writable, type Writer }
  from "#impl/api-server/apply/updates.ts"
import { compare, fieldsOf, merge, prune } from "#impl/api-server/apply/values.ts"
import type { Form } from "#impl/api-server/body.ts"
import { decodeBody } from "#impl/api-server/decode.ts"
import type { Patched } from "#impl/api-server/patch.ts"
import { badRequest, failure, plainError } from "#impl/api-server/status.ts"
import { apiVersionOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Status } from "#model/objects/status.ts"

interface Configuration extends Managed {
  readonly apiVersion?: unknown
  readonly kind?: unknown
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
/** TotalAnnotationSizeLimitB. */
const annotations_max_bytes = 256 * 1024

const textOf = (value: unknown): string => typeof value === "string" ? value : ""
/** "apps/v1, Kind=Deployment" */
const typeText = ({ apiVersion, kind }: Configuration): string =>
  `${textOf(apiVersion).includes("/") ? "" : "/"}${textOf(apiVersion)}, Kind=${textOf(kind)}`
const describe = (given: Configuration): string =>
  `${textOf(given.metadata?.namespace)}/${textOf(given.metadata?.name)}; ${typeText(given)}`

const checkConfiguration = (form: Form, given: Configuration): Status | undefined => {
  if (given.apiVersion !== apiVersionOf(form) || given.kind !== form.kind) {
    return badRequest(`invalid object type: ${typeText(given)}`)
  }
  if (Array.isArray(given.metadata?.managedFields)) return badRequest("metadata.managedFields must be nil")
  const errors = shapeErrors(shapeOf(form), given)
  return errors.length === 0 ? undefined : plainError(`failed to create typed patch object (${describe(given)}): ${
    errors.length === 1 ? errors[0] : ["errors:", ...errors].join("\n  ")}`)
}

const ownerText = ({ apiVersion, manager = "", operation, subresource }: Owner): string => JSON.stringify(manager)
  + (subresource === undefined ? "" : ` with subresource "${subresource}"`)
  + (operation === "Update" ? ` using ${apiVersion}` : "")

/** The error if other managers own some of the contested fields. */
const checkConflicts = (others: Entries, contested: FieldSet): Status | undefined => {
  const conflicts = others.toSorted((a, b) => compareText(idOf(a), idOf(b)))
    .map((entry) => ({ owner: ownerText(entry), paths: pathsOf(intersection(entry.fieldsV1, contested)) }))
    .filter(({ paths }) => paths.length > 0)
  const causes = conflicts.flatMap(({ owner, paths }) =>
    paths.map((field) => ({ reason: "FieldManagerConflict", message: `conflict with ${owner}`, field })))
  if (causes.length === 0) return undefined
  const lines = conflicts.flatMap(({ owner, paths }) => [`conflicts with ${owner}:`, ...paths.map((one) => `- ${one}`)])
  const detail = causes.length > 1 ? `${causes.length} conflicts: ${lines.join("\n")}`
    : `1 conflict: ${causes[0]!.message}: ${causes[0]!.field}`
  return failure(409, "Conflict", `Apply failed with ${detail}`, { causes })
}

/** The fields that still have the values of kubectl's last client-side apply. kubectl takes them without a conflict. */
const appliedClientSide = (form: Form, live: Managed): FieldSet => {
  let last: unknown
  try {
    last = JSON.parse(live.metadata?.annotations?.[lastApplied] ?? "null")
  } catch {
    return undefined
  }
  const shape = shapeOf(form)
  if (!isRecord(last) || last["apiVersion"] !== apiVersionOf(form) || shapeErrors(shape, last).length > 0) {
    return undefined
  }
  const { changed, removed } = compare(shape, last, live)
  return difference(fieldsOf(shape, last), union(changed, removed))
}

/** Keeps the annotation of client-side apply current, so that kubectl can return to it. */
const withLastApplied = (object: Managed, given: Configuration): Managed => {
  const { [lastApplied]: previous, ...others } = object.metadata?.annotations ?? {}
  if (!previous) return object
  const { [lastApplied]: _given, ...applied } = given.metadata?.annotations ?? {}
  const text = sortedJson(!given.metadata?.annotations ? given
    : { ...given, metadata: { ...given.metadata, annotations: applied } })
  const annotations = { ...others, [lastApplied]: `${text}\n` }
  const fits = new TextEncoder().encode(Object.entries(annotations).flat().join("")).length <= annotations_max_bytes
  return { ...object, metadata: { ...object.metadata, annotations: fits ? annotations : others } }
}

/** Returns the decoded object with its new entries. It still needs its defaults. */
export const applyConfiguration = <O extends Managed>(
  writer: Writer, existing: Managed | undefined, given: Configuration, force: boolean
): Patched<O> => {
  const { kind, manager } = writer
  const error = checkConfiguration(kind, given)
  if (error !== undefined) return { type: "refused", status: error }
  const [shape, owner, stored] = [shapeOf(kind), ownerOf(writer, "Apply"), entriesOf(existing ?? {})]
  const live = withEntries(existing ?? emptyObject(kind), [])
  const entries = stored.length > 0 ? stored
    : entriesAfterUpdate({ ...writer, manager: "before-first-apply" }, [], emptyObject(kind), live)
  const previous = entries.find((entry) => idOf(entry) === idOf(owner))
  const others = entries.filter((entry) => entry !== previous)
  const applied = writable(writer, fieldsOf(shape, given))
  const merged = prune(shape, merge(shape, live, given), previous?.fieldsV1,
    others.reduce<FieldSet>((all, { fieldsV1 }) => union(all, fieldsV1), applied))
  const changes = changesOf(writer, live, merged)
  const conflict = force ? undefined : checkConflicts(others,
    manager === "kubectl" ? difference(changes.changed, appliedClientSide(kind, live)) : changes.changed)
  if (conflict !== undefined) return { type: "refused", status: conflict }
  const { object, wrong } = kind.decode?.(merged) ?? decodeBody(kind.schema, merged, live, kind.release)
  if (wrong !== undefined) {
    return { type: "refused",
      status: plainError(`failed to convert new object (${describe(given)}) to proper version: ${wrong}`) }
  }
  const time = equal(live, merged) ? previous?.time : owner.time
  const own = owning({ ...owner, time }, difference(applied, serverFields))
  const result = manager === "kubectl" ? withLastApplied(object as Managed, given) : object
  return { type: "patched", warnings: kind.warnings ?? [],
    object: withEntries(result as O, sorted([...dispossessed(others, changes), ...own])) }
}
