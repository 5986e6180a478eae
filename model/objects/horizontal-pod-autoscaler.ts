/** The type and validation of a stored HorizontalPodAutoscaler. */
import type { Causes } from "#model/objects/causes.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenHorizontalPodAutoscaler = Schemas["io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler"]
export type HorizontalPodAutoscaler = Replace<With<GivenHorizontalPodAutoscaler, "spec" | "status">, {
  readonly apiVersion: "autoscaling/v2"
  readonly kind: "HorizontalPodAutoscaler"
  readonly metadata: NamespacedMeta
}>

export const guaranteedHorizontalPodAutoscaler: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export const validateHorizontalPodAutoscaler = ({ metadata }: HorizontalPodAutoscaler): Causes =>
  validateMeta(metadata, true, dnsSubdomain)

export const validateHorizontalPodAutoscalerUpdate = (
  { metadata }: HorizontalPodAutoscaler, existing: HorizontalPodAutoscaler
): Causes => validateMetaUpdate(metadata, existing.metadata)
