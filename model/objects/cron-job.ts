/** The type and validation of a stored CronJob. */
import type { Causes } from "#model/objects/causes.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenCronJob = Schemas["io.k8s.api.batch.v1.CronJob"]
export type CronJob = Replace<With<GivenCronJob, "spec" | "status">, {
  readonly apiVersion: "batch/v1"
  readonly kind: "CronJob"
  readonly metadata: With<NamespacedMeta, "generation">
}>

export const guaranteedCronJob: ReadonlyArray<string> = ["metadata.namespace", "spec", "status"]

export const validateCronJob = ({ metadata }: CronJob): Causes =>
  validateMeta(metadata, true, dnsSubdomain)

export const validateCronJobUpdate = (
  { metadata }: CronJob, existing: CronJob
): Causes => validateMetaUpdate(metadata, existing.metadata)
