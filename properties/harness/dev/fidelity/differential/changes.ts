/** Generates changes of one field of a valid object, by walking the published schemas. */
import * as fc from "fast-check"
import { resolved } from "#model/objects/zero-values.ts"
import { changedValues } from "#harness/dev/fidelity/differential/changed-values.ts"
import { type Subject, subjects } from "#harness/dev/fidelity/differential/subjects.ts"
import { type FieldSchema, typeNameOf, validValue } from "#harness/dev/fidelity/differential/valid-values.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

interface Step {
  readonly key: string | number
  readonly schema: FieldSchema
}
type Path = ReadonlyArray<Step>
type Fields = Readonly<Record<string, unknown>>

export interface Change {
  readonly subject: Subject
  readonly verb: "create" | "update"
  readonly path: Path
  /** Undefined removes the field. */
  readonly value: unknown
}

const clientMetadata = ["name", "generateName", "labels", "annotations", "finalizers", "ownerReferences"]

/** Excludes what the server or a subresource writes, and what selects the kind. */
const isChanged = (parent: FieldSchema, key: string): boolean => {
  if (typeNameOf(parent) === "ObjectMeta") return clientMetadata.includes(key)
  const isObject = resolved(parent).properties?.["metadata"] !== undefined
  return key !== "ephemeralContainers" && !(isObject && ["apiVersion", "kind", "status"].includes(key))
}

const stepsFrom = (field: FieldSchema, value: unknown): Path => {
  const { additionalProperties, items, properties = {} }: FieldSchema = resolved(field)
  // This schema is recursive, so the walk follows it only as far as the object does.
  if (typeNameOf(field) === "JSONSchemaProps" && value === undefined) return []
  if (items !== undefined) return [{ key: 0, schema: items }]
  if (additionalProperties !== undefined) {
    return Object.keys(value ?? {}).map((key) => ({ key, schema: additionalProperties }))
  }
  return Object.entries(properties)
    .filter(([key]) => isChanged(field, key))
    .map(([key, schema]) => ({ key, schema }))
}

const pathsFrom = (field: FieldSchema, value: unknown): ReadonlyArray<Path> =>
  stepsFrom(field, value).flatMap((step) => {
    const below = pathsFrom(step.schema, (value as Fields | undefined)?.[step.key])
    return [[step], ...below.map((path) => [step, ...path])]
  })

const changesAt = (subject: Subject, paths: ReadonlyArray<Path>): fc.Arbitrary<Change> =>
  fc.constantFrom(...paths).chain((path) => {
    const name = String(path.findLast(({ key }) => key !== 0)!.key)
    const verbs = fc.constantFrom<Change["verb"]>("create", "create", "update")
    return fc
      .tuple(verbs, changedValues(name, path.at(-1)!.schema))
      .map(([verb, value]) => ({ subject, verb, path, value }))
  })

const isBelow = (type: string, path: Path): boolean =>
  path.slice(0, -1).some(({ schema }) => typeNameOf(schema) === type)

/** A pod's spec has far more fields than the object around it, so the two are weighted separately. */
const changesOf = (subject: Subject): ReadonlyArray<fc.WeightedArbitrary<Change>> => {
  const paths = pathsFrom({ $ref: subject.schema }, subject.object)
  return [paths.filter((path) => isBelow("PodSpec", path)), paths.filter((path) => !isBelow("PodSpec", path))]
    .filter((group) => group.length > 0)
    .map((group) => ({ weight: Math.min(group.length, 200), arbitrary: changesAt(subject, group) }))
}

export const generateChanges = (seed: number, count: number): ReadonlyArray<Change> =>
  drawValues(fc.noBias(fc.oneof(...subjects.flatMap(changesOf))), { seed, numRuns: count })

/** For each type with alternatives, the one that valid objects have. A change inside another one replaces it. */
const alternatives: Readonly<Record<string, string>> = {
  Volume: "emptyDir",
  Probe: "exec",
  LifecycleHandler: "exec",
  EnvVarSource: "fieldRef",
  EnvFromSource: "secretRef",
  DownwardAPIVolumeFile: "fieldRef",
  PersistentVolumeSpec: "csi",
  IngressBackend: "service",
  MetricSpec: "resource",
  PodFailurePolicyRule: "onExitCodes"
}

const withAlternative = (fields: Fields, type: string, step: Step): Fields => {
  const usual = alternatives[type]
  if (usual === undefined || (type === "PersistentVolumeSpec" && !typeNameOf(step.schema).endsWith("Source"))) {
    return fields
  }
  const metricType = String(step.key).replace(/^./, (letter) => letter.toUpperCase())
  return { ...fields, [usual]: undefined, ...(type === "MetricSpec" && { type: metricType }) }
}

const replaced = (current: unknown, schema: FieldSchema, [step, ...rest]: Path, value: unknown): unknown => {
  if (step === undefined) return value
  const parent = (current ?? validValue(schema)) as Fields
  const child = replaced(parent[step.key], step.schema, rest, value)
  if (Array.isArray(parent)) return child === undefined ? parent.slice(1) : [child, ...parent.slice(1)]
  return { ...(rest.length === 0 ? parent : withAlternative(parent, typeNameOf(schema), step)), [step.key]: child }
}

export const applyChange = (object: object, { path, value }: Change): object =>
  replaced(object, {}, path, value) as object

export const describeChange = ({ path, subject, value, verb }: Change): string =>
  `${verb} ${subject.name} ${path.map(({ key }) => key).join(".")} = ${JSON.stringify(value) ?? "absent"}`
