/** The type and validation of a stored ControllerRevision. Source: kubernetes apis/apps/validation, v1.36. */
import { type Causes, immutable, invalidValue, notNegative, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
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

export const validateControllerRevision = ({ data, metadata, revision }: ControllerRevision): Causes => [
  ...validateMeta(metadata, true, dnsSubdomain, true), ...notNegative("revision", revision),
  ...(data === undefined ? [required("data", "data is mandatory")]
    : typeof data !== "object" || Array.isArray(data) ? [required("data", "data must be a valid JSON object")] : [])
]

export const validateControllerRevisionUpdate = (
  { data, metadata, revision }: ControllerRevision, existing: ControllerRevision
): Causes => [
  ...validateMetaUpdate(metadata, existing.metadata), ...notNegative("revision", revision),
  ...(equal(data, existing.data) ? [] : [invalidValue("data", data, immutable)])
]
