/**
 * The validation rules that StatefulSets and DaemonSets share.
 * Source: kubernetes apis/apps/validation ValidateStatefulSetSpec, ValidateDaemonSetSpec, v1.36.
 */
import { type Causes, forbidden, invalidValue, oneOf } from "#model/objects/causes.ts"
import { isEmptySelector, selects, validateLabelSelector } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { validateTemplate } from "#model/objects/pod/template.ts"

/** Validates the selector, and a template of long-running pods that it must select. */
export const validateSelectedTemplate = (
  kind: string, selector: LabelSelector | undefined, template: PodTemplate
): Causes => {
  const { metadata: { labels }, spec: { activeDeadlineSeconds, restartPolicy } } = template
  return [
    ...validateLabelSelector(selector, "spec.selector"),
    ...(selector !== undefined && isEmptySelector(selector)
      ? [invalidValue("spec.selector", selector, `empty selector is invalid for ${kind.toLowerCase()}`)] : []),
    ...(selector !== undefined && selects(selector, labels ?? {}) ? []
      : [invalidValue("spec.template.metadata.labels", labels, "`selector` does not match template `labels`")]),
    ...validateTemplate(template, "spec.template"),
    ...oneOf("spec.template.spec.restartPolicy", restartPolicy, ["Always"]),
    ...(activeDeadlineSeconds === undefined ? []
      : [forbidden("spec.template.spec.activeDeadlineSeconds", `activeDeadlineSeconds in ${kind} is not Supported`)])
  ]
}

interface Colliding { readonly collisionCount?: number }
export const validateCollisionCount = ({ collisionCount = 0 }: Colliding, existing: Colliding): Causes =>
  collisionCount >= (existing.collisionCount ?? 0) ? []
    : [invalidValue("status.collisionCount", collisionCount, "cannot be decremented")]
