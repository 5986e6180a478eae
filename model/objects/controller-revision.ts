/** The type and validation of a stored ControllerRevision. */
import type { Causes } from "#model/objects/causes.ts"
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

export const validateControllerRevision = ({ metadata }: ControllerRevision): Causes =>
  validateMeta(metadata, true, dnsSubdomain)

export const validateControllerRevisionUpdate = (
  { metadata }: ControllerRevision, existing: ControllerRevision
): Causes => validateMetaUpdate(metadata, existing.metadata)
