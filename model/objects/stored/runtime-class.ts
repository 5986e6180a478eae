/**
 * The validation of RuntimeClasses.
 * Source: kubernetes apis/node/validation, v1.36.
 */
import type { Causes } from "#model/objects/causes.ts"
import { duplicateIf, eachItem, ifPresent, requiredText, unchanged } from "#model/objects/field-rules.ts"
import { validateLabels } from "#model/objects/metadata-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { dnsLabel } from "#model/objects/names.ts"
import type { PodSpec } from "#model/objects/pod.ts"
import { validateTolerations } from "#model/objects/pod/placement.ts"
import { validateResources } from "#model/objects/pod/resources.ts"

type RuntimeClass = Schemas["io.k8s.api.node.v1.RuntimeClass"]
type Scheduling = NonNullable<RuntimeClass["scheduling"]>

const validateScheduling = ({ nodeSelector = {}, tolerations = [] }: Scheduling, field: string): Causes => {
  const identities = tolerations.map(({ effect, key, operator, value }) => [key, operator, value, effect].join("\n"))
  return [
    ...validateLabels(nodeSelector, `${field}.nodeSelector`),
    ...validateTolerations(tolerations, `${field}.tolerations`),
    ...eachItem(tolerations, `${field}.tolerations`, (toleration, at, index) =>
      duplicateIf(identities.indexOf(identities[index]!) < index, at, toleration)
    )
  ]
}

/** An update checks only that the handler stays. */
export const validateRuntimeClass = (
  { handler, overhead, scheduling }: RuntimeClass,
  existing?: RuntimeClass
): Causes => {
  if (existing !== undefined) return unchanged("handler", handler, existing.handler)
  const limits = (overhead?.podFixed ?? {}) as Readonly<Record<string, string>>
  return [
    ...requiredText("handler", handler, dnsLabel),
    ...validateResources({ limits }, {} as PodSpec, "overhead"),
    ...ifPresent(scheduling, "scheduling", validateScheduling)
  ]
}
