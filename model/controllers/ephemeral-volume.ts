/**
 * ephemeral-volume: gives each generic ephemeral volume of a pod a claim that the pod owns.
 *
 * States: those of the shared controller sync (model/controller.ts); a claim's lifecycle is in persistent-volume.ts.
 * Time:   none.
 * Errors: a failed creation is retried. An existing claim of the same name is never changed.
 * Source: kubernetes.io, "Ephemeral Volumes".
 */
import { controllerOf } from "#model/controller.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"

type Template = Schemas["io.k8s.api.core.v1.PersistentVolumeClaimTemplate"]

/** The templates of the pod's ephemeral volumes, by the name of the claim. */
export const templatesOf = ({ metadata, spec }: Pod): ReadonlyMap<string, Template> => {
  const templates = new Map<string, Template>()
  for (const { ephemeral, name } of spec.volumes ?? []) {
    if (ephemeral?.volumeClaimTemplate) templates.set(`${metadata.name}-${name}`, ephemeral.volumeClaimTemplate)
  }
  return templates
}

/** The first field in which a new claim contradicts its pod. Admission may add fields, such as the default class. */
export const wrongField = (pod: Pod, claim: PersistentVolumeClaim): string | undefined => {
  const template = templatesOf(pod).get(claim.metadata.name)
  if (template === undefined) return "metadata.name"
  const owner = controllerOf(claim)
  if (owner?.uid !== pod.metadata.uid || owner.blockOwnerDeletion !== true) return "metadata.ownerReferences"
  for (const part of ["labels", "annotations"] as const) {
    const wanted = Object.entries(template.metadata?.[part] ?? {})
    if (wanted.some(([key, value]) => claim.metadata[part]?.[key] !== value)) return `metadata.${part}`
  }
  const fields = ["accessModes", "resources", "storageClassName", "volumeMode"] as const
  const wrong = fields.find((field) => field in template.spec && !equal(template.spec[field], claim.spec[field]))
  return wrong && `spec.${wrong}`
}
