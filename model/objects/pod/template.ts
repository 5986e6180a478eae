/**
 * Defaults and validates a pod template.
 * Source: kubernetes apis/core/validation ValidatePodTemplateSpec, v1.36.
 */
import { type Causes, forbidden } from "#model/objects/causes.ts"
import { validateAnnotations, validateLabels } from "#model/objects/metadata-rules.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { validatePodAnnotations } from "#model/objects/pod/annotations.ts"
import { defaultPodSpec } from "#model/objects/pod/defaults.ts"
import { validatePodSpec } from "#model/objects/pod/spec.ts"

export const defaultTemplate = ({ metadata, spec }: PodTemplate): PodTemplate =>
  ({ metadata: metadata ?? {}, spec: defaultPodSpec(spec) })

export const validateTemplate = ({ metadata, spec }: PodTemplate, field: string): Causes => [
  ...validateLabels(metadata.labels ?? {}, `${field}.labels`),
  ...validateAnnotations(metadata.annotations ?? {}, `${field}.annotations`),
  ...validatePodAnnotations({ metadata, spec }, `${field}.annotations`),
  ...validatePodSpec(spec, `${field}.spec`),
  ...((spec.ephemeralContainers ?? []).length === 0 ? []
    : [forbidden(`${field}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template")])
]
