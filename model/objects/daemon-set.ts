/** The type and validation of a stored DaemonSet. */
import type { Causes } from "#model/objects/causes.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenDaemonSet = Schemas["io.k8s.api.apps.v1.DaemonSet"]
export type DaemonSet = Replace<With<GivenDaemonSet, "spec" | "status">, {
  readonly apiVersion: "apps/v1"
  readonly kind: "DaemonSet"
  readonly metadata: With<NamespacedMeta, "generation">
}>

export const guaranteedDaemonSet: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export const validateDaemonSet = ({ metadata }: DaemonSet): Causes =>
  validateMeta(metadata, true, dnsSubdomain)

export const validateDaemonSetUpdate = (
  { metadata }: DaemonSet, existing: DaemonSet
): Causes => validateMetaUpdate(metadata, existing.metadata)
