/** The type and validation of a stored ControllerRevision. Source: kubernetes apis/apps/validation, v1.36. */
import { type Causes, immutable, invalidValue, notNegative, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { approximated, bigintOf, isLargeInteger } from "#model/objects/large-integers.ts"
import type { NamespacedMeta, Replace, Schemas } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenControllerRevision = Schemas["io.k8s.api.apps.v1.ControllerRevision"]
export type ControllerRevision = Replace<GivenControllerRevision, {
  readonly apiVersion: "apps/v1"
  readonly kind: "ControllerRevision"
  readonly metadata: NamespacedMeta
}>

export const guaranteedControllerRevision: ReadonlyArray<string> = ["metadata.namespace"]

/** A controller adds 1 to the highest `revision`, so the field is not rounded. Beyond 2^53 it is a `LargeInteger`. */
export const exactRevision = ({ revision }: ControllerRevision): bigint | number =>
  isLargeInteger(revision) ? bigintOf(revision) : revision

/** Compares two revisions by their numbers, for an ascending order. */
export const byRevision = (a: ControllerRevision, b: ControllerRevision): number =>
  Number(exactRevision(a) > exactRevision(b)) - Number(exactRevision(a) < exactRevision(b))

const validateNumber = (revision: number): Causes => notNegative("revision", approximated(revision) as number)

export const validateControllerRevision = ({ data, metadata, revision }: ControllerRevision): Causes => [
  ...validateMeta(metadata, true, dnsSubdomain, true), ...validateNumber(revision),
  ...(data === undefined ? [required("data", "data is mandatory")]
    : typeof data !== "object" || Array.isArray(data) ? [required("data", "data must be a valid JSON object")] : [])
]

export const validateControllerRevisionUpdate = (
  { data, metadata, revision }: ControllerRevision, existing: ControllerRevision
): Causes => [
  ...validateMetaUpdate(metadata, existing.metadata), ...validateNumber(revision),
  ...(equal(data, existing.data) ? [] : [invalidValue("data", data, immutable)])
]
