/** The type and validation of a stored StatefulSet. */
import type { Causes } from "#model/objects/causes.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenStatefulSet = Schemas["io.k8s.api.apps.v1.StatefulSet"]
export type StatefulSet = Replace<With<GivenStatefulSet, "spec" | "status">, {
  readonly apiVersion: "apps/v1"
  readonly kind: "StatefulSet"
  readonly metadata: With<NamespacedMeta, "generation">
}>

export const guaranteedStatefulSet: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export const validateStatefulSet = ({ metadata }: StatefulSet): Causes =>
  validateMeta(metadata, true, dnsSubdomain)

export const validateStatefulSetUpdate = (
  { metadata }: StatefulSet, existing: StatefulSet
): Causes => validateMetaUpdate(metadata, existing.metadata)
