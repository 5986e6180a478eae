/**
 * The type and validation of a stored VolumeAttachment, a request to attach a volume to a node. Spec:
 * model/controllers/attach-detach.ts.
 * Source: kubernetes apis/storage/validation ValidateVolumeAttachment and related, v1.36.
 * Deviates: The inline volume of a VolumeAttachment is not validated. (row lenient-validation)
 */
import { type Causes, each, forbidden, immutable, invalidValue, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { ObjectMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenVolumeAttachment = Schemas["io.k8s.api.storage.v1.VolumeAttachment"]
export type VolumeAttachment = Replace<With<GivenVolumeAttachment, "status">, {
  readonly apiVersion: "storage.k8s.io/v1"
  readonly kind: "VolumeAttachment"
  readonly metadata: ObjectMeta
}>
type Spec = VolumeAttachment["spec"]

export const guaranteedVolumeAttachment: ReadonlyArray<string> = ["spec.attacher", "spec.nodeName", "spec.source",
  "status.attached"]

export const defaultVolumeAttachment = (given: VolumeAttachment): VolumeAttachment =>
  ({ ...given, status: { ...given.status, attached: given.status?.attached ?? false } })

const validateSource = ({ source: { inlineVolumeSpec, persistentVolumeName: name } }: Spec): Causes => {
  const either = "must specify exactly one of inlineVolumeSpec and persistentVolumeName"
  if (inlineVolumeSpec === undefined && name === undefined) return [required("spec.source", either)]
  if (inlineVolumeSpec !== undefined && name !== undefined) return [forbidden("spec.source", either)]
  return name === undefined ? [] : name === ""
    ? [required("spec.source.persistentVolumeName", "must specify non empty persistentVolumeName")]
    : each("spec.source.persistentVolumeName", name, dnsSubdomain(name))
}

export const validateVolumeAttachment = ({ metadata, spec }: VolumeAttachment): Causes => [
  ...validateMeta(metadata, false, dnsSubdomain, true),
  ...(spec.attacher === "" ? [required("spec.attacher")] : each("spec.attacher", spec.attacher,
    dnsSubdomain(spec.attacher.toLowerCase()))),
  ...validateSource(spec),
  ...each("spec.nodeName", spec.nodeName, dnsSubdomain(spec.nodeName))
]

/** The value as Go prints it, with Go's field names. */
const asGoValue = ({ attacher, nodeName, source: { inlineVolumeSpec, persistentVolumeName } }: Spec): object => ({
  Attacher: attacher, NodeName: nodeName,
  Source: { PersistentVolumeName: persistentVolumeName ?? null, InlineVolumeSpec: inlineVolumeSpec ?? null }
})

export const validateVolumeAttachmentUpdate = (next: VolumeAttachment, existing: VolumeAttachment): Causes => [
  ...validateVolumeAttachment(next),
  ...(equal(next.spec, existing.spec) ? [] : [invalidValue("spec", asGoValue(next.spec), immutable)])
]
