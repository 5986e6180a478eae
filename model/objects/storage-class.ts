/**
 * The type and validation of a stored StorageClass. Source: kubernetes apis/storage/v1/defaults.go
 * SetDefaults_StorageClass; apis/storage/validation ValidateStorageClass and related, v1.36.
 */
import { type Causes, each, immutable, invalidValue, oneOf, required, tooLong } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { duplicateIf, eachItem, invalidIf, isRepeated, optionalText, requiredIf } from "#model/objects/field-rules.ts"
import type { ObjectMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"
import { validateMeta, validateMetaUpdate } from "#model/objects/metadata-rules.ts"
import { dnsSubdomain, qualifiedName } from "#model/objects/names.ts"

export type GivenStorageClass = Schemas["io.k8s.api.storage.v1.StorageClass"]
export type StorageClass = Replace<With<GivenStorageClass, "reclaimPolicy" | "volumeBindingMode">, {
  readonly apiVersion: "storage.k8s.io/v1"
  readonly kind: "StorageClass"
  readonly metadata: ObjectMeta
}>

export const guaranteedStorageClass: ReadonlyArray<string> = ["provisioner", "reclaimPolicy", "volumeBindingMode"]

/** Marks the default class, for claims that name none. */
export const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"
const isDefaultClass = ({ metadata: { annotations = {} } }: StorageClass): boolean =>
  annotations[defaultClassAnnotation] === "true"

export const defaultStorageClass = (given: StorageClass): StorageClass => ({
  ...given, reclaimPolicy: given.reclaimPolicy ?? "Delete", volumeBindingMode: given.volumeBindingMode ?? "Immediate"
})

/** Of several default classes, the newest wins, then the first by name. Source: GetDefaultClass, v1.36. */
export const defaultClassAmong = (classes: Iterable<StorageClass>): StorageClass | undefined => {
  let found: StorageClass | undefined
  for (const one of classes) {
    if (!isDefaultClass(one)) continue
    const [a, b] = [one.metadata, found?.metadata]
    const isBefore = b === undefined || (a.creationTimestamp === b.creationTimestamp ? a.name < b.name
      : a.creationTimestamp > b.creationTimestamp)
    if (isBefore) found = one
  }
  return found
}

const parameters_max = 512
const parameters_max_bytes = 256 * 1024

export const validateParameters = (parameters: Readonly<Record<string, string>> = {}): Causes => {
  const entries = Object.entries(parameters)
  if (entries.length > parameters_max) return [tooLong("parameters", parameters_max)]
  if (entries.flat().join("").length > parameters_max_bytes) return [tooLong("parameters", parameters_max_bytes)]
  return invalidIf("" in parameters, "parameters", "", "field can not be empty.")
}

const validateTopologies = ({ allowedTopologies = [] }: StorageClass): Causes => {
  const terms = allowedTopologies.map(({ matchLabelExpressions = [] }) => matchLabelExpressions)
  const sets = terms.map((term) => Object.fromEntries(term.map(({ key, values }) => [key, values.toSorted()])))
  return terms.flatMap((term, termIndex) => {
    const field = `allowedTopologies[${termIndex}].matchLabelExpressions`
    return [
      ...eachItem(term, field, ({ key, values }, at, i) => [
        ...requiredIf(values.length === 0, `${at}.values`),
        ...eachItem(values, `${at}.values`, (value, item, j) => duplicateIf(values.indexOf(value) < j, item, value)),
        ...optionalText(`${at}.key`, key, qualifiedName),
        ...duplicateIf(isRepeated(term, i, "key"), `${at}.key`, key)
      ]),
      // Kubernetes reports an empty term as a duplicate too.
      ...duplicateIf([{}, ...sets.slice(0, termIndex)].some((set) => equal(set, sets[termIndex])), field, "")
    ]
  })
}

export const validateStorageClass = (one: StorageClass): Causes => {
  const { metadata, provisioner = "", reclaimPolicy, volumeBindingMode } = one
  return [
    ...validateMeta(metadata, false, dnsSubdomain, true),
    ...(provisioner === "" ? [required("provisioner")]
      : each("provisioner", provisioner.toLowerCase(), qualifiedName(provisioner.toLowerCase()))),
    ...validateParameters(one.parameters),
    ...oneOf("reclaimPolicy", reclaimPolicy || undefined, ["Delete", "Retain"]),
    ...oneOf("volumeBindingMode", volumeBindingMode, ["Immediate", "WaitForFirstConsumer"]),
    ...validateTopologies(one)
  ]
}

const fixed = ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"] as const
export const validateStorageClassUpdate = (next: StorageClass, existing: StorageClass): Causes => [
  ...validateStorageClass(next),
  ...validateMetaUpdate(next.metadata, existing.metadata),
  ...fixed.filter((field) => !equal(next[field], existing[field]))
    .map((field) => invalidValue(field, next[field], immutable))
]
