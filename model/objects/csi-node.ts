/**
 * The type and validation of a stored CSINode. A CSINode lists a node's CSI drivers, and how many volumes each can
 * attach.
 * Source: kubernetes apis/storage/validation ValidateCSINode and related, v1.36.
 */
import { type Causes, duplicate, immutable, invalidValue, notNegative, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import type { ObjectMeta, Replace, Schemas } from "#model/objects/metadata.ts"
import { validateMeta } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain } from "#model/objects/names.ts"

export type GivenCSINode = Schemas["io.k8s.api.storage.v1.CSINode"]
export type CSINode = Replace<GivenCSINode, {
  readonly apiVersion: "storage.k8s.io/v1"
  readonly kind: "CSINode"
  readonly metadata: ObjectMeta
}>

export const guaranteedCSINode: ReadonlyArray<string> = ["spec.drivers"]

export const validateCSINode = ({ metadata, spec: { drivers } }: CSINode): Causes => [
  ...validateMeta(metadata, false, dnsSubdomain, true),
  ...(drivers ?? []).flatMap(({ allocatable, name, nodeID }, i) => {
    const at = `spec.drivers[${i}]`
    return [
      ...(name === "" ? [required(`${at}.name`)] : []),
      ...(drivers.findIndex((one) => one.name === name) < i ? [duplicate(`${at}.name`, name)] : []),
      ...(nodeID === "" ? [required(`${at}.nodeID`)] : []),
      ...notNegative(`${at}.allocatable.count`, allocatable?.count)
    ]
  })
]

/** An existing driver's entry is immutable, except for `allocatable`. */
export const validateCSINodeUpdate = (next: CSINode, existing: CSINode): Causes => [
  ...validateCSINode(next),
  ...existing.spec.drivers.flatMap(({ allocatable: _old, ...before }) => next.spec.drivers
    .filter(({ allocatable: _new, ...now }) => now.name === before.name && !equal(now, before))
    .map((now) => invalidValue("spec.drivers", now, immutable)))
]
