/**
 * The validation rules that the workloads with long-running pods share.
 * Source: kubernetes apis/apps/validation ValidateStatefulSetSpec, ValidateDaemonSetSpec, v1.36.
 */
import { type Causes, invalidValue, oneOf } from "#model/objects/causes.ts"
import { forbiddenIf, invalidIf } from "#model/objects/field-rules.ts"
import { isEmptySelector, selects, validateLabelSelector } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { validateTemplate } from "#model/objects/pod/template.ts"

/** Validates a template of long-running pods, which the selector must select. */
export const validateRunningTemplate = (
  kind: string,
  selector: LabelSelector | undefined,
  template: PodTemplate
): Causes => {
  const {
    metadata: { labels },
    spec: { activeDeadlineSeconds, restartPolicy }
  } = template
  return [
    ...invalidIf(
      selector === undefined || !selects(selector, labels ?? {}),
      "spec.template.metadata.labels",
      labels,
      "`selector` does not match template `labels`"
    ),
    ...validateTemplate(template, "spec.template"),
    ...oneOf("spec.template.spec.restartPolicy", restartPolicy, ["Always"]),
    ...forbiddenIf(
      activeDeadlineSeconds !== undefined,
      "spec.template.spec.activeDeadlineSeconds",
      `activeDeadlineSeconds in ${kind} is not Supported`
    )
  ]
}

/** Validates the selector and the template. */
export const validateSelectedTemplate = (
  kind: string,
  selector: LabelSelector | undefined,
  template: PodTemplate
): Causes => {
  const causes = validateLabelSelector(selector, "spec.selector")
  if (causes.length > 0) {
    return kind === "DaemonSet"
      ? [...causes, ...validateRunningTemplate(kind, {}, template)]
      : [...causes, invalidValue("spec.selector", selector, kind === "StatefulSet" ? "" : "invalid label selector")]
  }
  return [
    ...invalidIf(
      selector !== undefined && isEmptySelector(selector),
      "spec.selector",
      selector,
      `empty selector is invalid for ${kind === "ReplicaSet" ? "deployment" : kind.toLowerCase()}`
    ),
    ...validateRunningTemplate(kind, selector, template)
  ]
}

interface Colliding {
  readonly collisionCount?: number
}
export const validateCollisionCount = ({ collisionCount = 0 }: Colliding, existing: Colliding): Causes =>
  collisionCount >= (existing.collisionCount ?? 0)
    ? []
    : [invalidValue("status.collisionCount", collisionCount, "cannot be decremented")]
