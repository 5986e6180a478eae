/**
 * Validates the annotations that have a meaning on pods.
 * Source: ValidatePodSpecificAnnotations, ValidatePodSpecificAnnotationUpdates in apis/core/validation, v1.36.
 * Deviates: A pod's deprecated seccomp and AppArmor annotations are neither compared with its fields nor copied to
 * them, and the alpha annotation for tolerations is not validated. (row profile-annotations)
 */
import { type Causes, forbidden } from "#model/objects/causes.ts"
import { type Format, invalidIf, optionalText } from "#model/objects/field-rules.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import { containerNamed } from "#model/objects/pod/roles.ts"
import { descendingPath } from "#model/objects/volume/paths.ts"

export const appArmorPrefix = "container.apparmor.security.beta.kubernetes.io/"
export const seccompPrefix = "container.seccomp.security.alpha.kubernetes.io/"
export const podSeccomp = "seccomp.security.alpha.kubernetes.io/pod"
const mirror = "kubernetes.io/config.mirror"

const seccompProfile: Format = (name) => {
  if (name.startsWith("localhost/")) return descendingPath(name.slice("localhost/".length))
  return ["runtime/default", "docker/default", "unconfined"].includes(name) ? [] : ["must be a valid seccomp profile"]
}
const isInt32 = (text: string): boolean => /^(0|-\d+|[1-9]\d*)$/.test(text) && (Number(text) | 0) === Number(text)

export const validatePodAnnotations = ({ metadata, spec }: PodTemplate, field: string): Causes =>
  Object.entries(metadata.annotations ?? {}).flatMap(([key, value]) => {
    const at = `${field}[${key}]`
    if (key === mirror)
      return invalidIf(!spec.nodeName, at, value, "must set spec.nodeName if mirror pod annotation is set")
    if (key === "controller.kubernetes.io/pod-deletion-cost") {
      return invalidIf(!isInt32(value), at, value, "must be a 32bit integer")
    }
    if (key === podSeccomp || key.startsWith(seccompPrefix))
      return optionalText(`${field}.${key}`, value, seccompProfile)
    if (!key.startsWith(appArmorPrefix)) return []
    const container = key.slice(appArmorPrefix.length)
    return [
      ...invalidIf(containerNamed(spec, container) === undefined, at, container, "container not found"),
      ...invalidIf(
        !/^(|runtime\/default|unconfined|localhost\/.*)$/s.test(value),
        at,
        value,
        `invalid AppArmor profile name: ${JSON.stringify(value)}`
      )
    ]
  })

export const validatePodAnnotationsUpdate = (pod: PodTemplate, existing: PodTemplate): Causes => {
  const after = pod.metadata.annotations ?? {}
  const before = existing.metadata.annotations ?? {}
  return Object.keys({ ...before, ...after })
    .filter((key) => (key === mirror || key.startsWith(appArmorPrefix)) && after[key] !== before[key])
    .map((key) => {
      const action = key in before ? "remove or update" : "add"
      const subject = key === mirror ? "mirror pod annotation" : "AppArmor annotations"
      return forbidden(`metadata.annotations[${key}]`, `may not ${action} ${subject}`)
    })
}
