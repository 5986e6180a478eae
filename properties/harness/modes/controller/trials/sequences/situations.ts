/** The sequences for what people and clusters do around an object: to its children, references and neighbours. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { isRetainedKind } from "#harness/modes/controller/trials/checks/conventions.ts"
import { contentOf } from "#harness/modes/controller/trials/intent.ts"
import { isCustomObject, names } from "#harness/modes/controller/trials/samples.ts"
import { type Field, withValue } from "#harness/modes/controller/trials/sequences/fields.ts"
import { withChangedData } from "#harness/modes/controller/trials/sequences/references.ts"
import { apply, deletion, type Material, type Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { targetIn } from "#harness/modes/controller/trials/workload.ts"
import { fieldOf } from "#harness/objects/demand.ts"

/** A sample, or a version of it with the objects that it needs. */
export interface Subject {
  readonly sample: ScriptObject
  readonly version: ScriptObject
  readonly supports: ReadonlyArray<ScriptObject>
}

const secondName = "second"
const secondNamespace: ScriptObject = { apiVersion: "v1", kind: "Namespace", metadata: { name: "elsewhere" } }

const sequenceOf = (material: Material, subject: Subject, steps: ReadonlyArray<Step>, rank = 0): Sequence => {
  const { sample, supports, version } = subject
  const lead = version === sample ? [] : [deletion(material, sample), apply(version)]
  return { sample, supports, rank, steps: [...lead, ...steps] }
}

/** What a person might change in a child by mistake. */
const driftOf = (child: ScriptObject): object | undefined => {
  const replicas = fieldOf(child, "spec.replicas")
  if (typeof replicas === "number") return { spec: { replicas: replicas + 1 } }
  if (child.kind === "Service" && fieldOf(child, "spec.selector")) return { spec: { selector: { edited: "true" } } }
  const data = withChangedData(child)?.["data"]
  // A changed credential is the user's choice.
  return child.kind === "ConfigMap" && data !== undefined ? { data } : undefined
}

/** Deletes the child, and edits it. A child with a generated name has another in each trial. */
export const childSequences = (material: Material, subject: Subject, stored: ApiObject): ReadonlyArray<Sequence> => {
  const child = stored as unknown as ScriptObject
  if (stored.metadata.generateName !== undefined || isRetainedKind(child.kind)) return []
  const patch = driftOf(child)
  const target = targetIn(material.application, child)
  const edits: ReadonlyArray<Step> = patch === undefined ? [] : [{ type: "patch", target, patch, patchType: "merge" }]
  const recreation = [deletion(material, subject.sample), apply(subject.version)]
  return [[deletion(material, child)], edits]
    .filter((steps) => steps.length > 0)
    .map((steps, index) => sequenceOf(material, subject, [...steps, ...(index > 0 ? recreation : [])], 4 * index))
}

/** The referenced object comes late, changes, goes and comes back, or goes before the object that needs it. */
export const referenceSequences = (
  material: Material,
  subject: Subject,
  needed: ScriptObject
): ReadonlyArray<Sequence> => {
  const { sample, version } = subject
  const changed = withChangedData(needed)
  const goes = deletion(material, needed)
  const leaves = deletion(material, sample)
  return [
    [leaves, goes, apply(version), apply(needed)],
    ...(changed === undefined ? [] : [[apply(changed), apply(needed)]]),
    [goes, apply(needed)],
    [goes, leaves, apply(needed), apply(version)]
  ].map((steps, index) => sequenceOf(material, subject, steps, index))
}

/**
 * An object that the controller looks for comes, changes and goes. One that a selector matches also loses its labels.
 */
export const soughtSequences = (
  material: Material,
  subject: Subject,
  sought: ScriptObject
): ReadonlyArray<Sequence> => {
  const isPresent = [...material.samples, ...subject.supports].includes(sought)
  const given = { ...subject, supports: isPresent ? subject.supports : [] }
  const goes = deletion(material, sought)
  const comings = isPresent ? referenceSequences(material, given, sought) : []
  const { labels, ...metadata } = sought.metadata as ScriptObject["metadata"] & { labels?: object }
  const changed = labels === undefined ? withChangedData(sought) : { ...sought, metadata }
  const edits = changed === undefined ? [] : [apply(changed), apply(sought)]
  if (!isPresent) return [sequenceOf(material, given, [apply(sought), ...edits, goes], 4)]
  if (labels === undefined) return comings
  const unmatched = [deletion(material, subject.sample), goes, apply(changed!), apply(subject.version)]
  return [sequenceOf(material, given, [...unmatched, apply(sought), apply(changed!)]), ...comings]
}

const mapTexts = (value: unknown, change: (text: string) => string): unknown => {
  if (typeof value === "string") return change(value)
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change))
  return isRecord(value)
    ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapTexts(item, change)]))
    : value
}

/** The copy asks for other names where the spec gives the names of children, and has its own name in its labels. */
const renamed = (object: ScriptObject, name: string, childNames: ReadonlyArray<string>): ScriptObject => {
  const isOwn = (text: string): boolean => childNames.includes(text) || text === object.metadata.name
  const content = mapTexts(contentOf(object), (text) =>
    isOwn(text) ? text.replace(object.metadata.name, "").concat(name).replace(/^-/, "") : text
  )
  return { ...object, metadata: { ...object.metadata, name }, ...(content as object) }
}

const moved = (object: ScriptObject): ScriptObject => {
  const { name: namespace } = secondNamespace.metadata
  const content = mapTexts(contentOf(object), (text) =>
    text === object.metadata.namespace && text !== "default" ? namespace : text
  )
  return { ...object, metadata: { ...object.metadata, namespace }, ...(content as object) }
}

/** A controller may act only in namespaces with certain labels, so the second has those of the sample's. */
const namespaceLike = ({ application, samples }: Material, sample: ScriptObject): ScriptObject => {
  const own = [...application.objects, ...samples].find(
    ({ kind, metadata }) => kind === "Namespace" && metadata.name === sample.metadata.namespace
  )
  return { ...secondNamespace, metadata: { ...own?.metadata, ...secondNamespace.metadata } }
}

/** A namesake in another namespace may need what the sample has, and must get it when the sample is deleted. */
export const rivalSequences = (material: Material, subject: Subject): ReadonlyArray<Sequence> => {
  const { sample } = subject
  if (sample.metadata.namespace === undefined || !isCustomObject(sample)) return []
  const local = material.samples.filter(
    (other) => names(sample, other) && other.metadata.namespace === sample.metadata.namespace
  )
  const arrival = [apply(namespaceLike(material, sample), ...local.map(moved)), apply(moved(sample))]
  const deletions = [sample, moved(sample), secondNamespace].map((object) => deletion(material, object))
  return [sequenceOf(material, subject, [...arrival, ...deletions], 5)]
}

/** Another object has the child's name. A controller that reports that must go on when the name is free. */
export const takenNameSequences = (material: Material, subject: Subject, child: ApiObject): ReadonlyArray<Sequence> => {
  const { sample, supports, version } = subject
  const { generateName, name, namespace } = child.metadata
  if (generateName !== undefined || !["ConfigMap", "Secret", "ServiceAccount", "Namespace"].includes(child.kind))
    return []
  const { spec: _spec, status: _status, ...content } = child as unknown as ScriptObject
  const holder = { ...content, metadata: namespace ? { name, namespace } : { name } } as ScriptObject
  const leaves = deletion(material, sample)
  const conflict = [leaves, apply(holder), apply(version)]
  const common = { sample, supports, rank: 7 }
  const freed = { ...common, steps: [...conflict, deletion(material, holder), leaves] }
  const ifReported = { after: conflict.length - 1, sequence: freed }
  return [{ ...common, steps: [...conflict, leaves, deletion(material, holder)], ifReported }]
}

/** The spec gives no replicas, an autoscaler scales the child, and then the spec is edited. */
export const scalingSequence = (material: Material, subject: Subject, child: ApiObject, replicas: Field): Sequence => {
  const { sample, supports, version } = subject
  const unscaled = (object: ScriptObject): Step => apply(withValue(object, replicas, undefined))
  const target = targetIn(material.application, child as unknown as ScriptObject)
  const scaling: Step = { type: "patch", target, patch: { spec: { replicas: 3 } }, patchType: "merge" }
  const leaves = deletion(material, sample)
  return { sample, supports, rank: 5, steps: [leaves, unscaled(sample), scaling, unscaled(version), leaves] }
}

export interface Neighbourhood {
  readonly sample: ScriptObject
  /** A version of the sample whose edit has an effect. */
  readonly edited: ScriptObject
  /** The other samples that it needs. */
  readonly needed: ReadonlyArray<ScriptObject>
  readonly childNames: ReadonlyArray<string>
}

/** A second object in the same namespace, a namesake in another that is then deleted, and a long name. */
export const neighbourSequences = (material: Material, given: Neighbourhood): ReadonlyArray<Sequence> => {
  const { childNames, edited, needed, sample } = given
  const subject = { sample, version: sample, supports: material.supportsFor(edited) }
  const ownNames = childNames.filter((name) => !needed.some(({ metadata }) => metadata.name === name))
  const beside = (object: ScriptObject): ScriptObject => renamed(object, secondName, ownNames)
  const long = renamed(sample, "a-long-name-".repeat(5).concat("end"), ownNames)
  const sequences = [
    sequenceOf(material, subject, [apply(beside(sample)), apply(beside(edited)), deletion(material, beside(sample))]),
    sequenceOf(material, subject, [deletion(material, sample), apply(long), deletion(material, long)], 30)
  ]
  if (sample.metadata.namespace === undefined) return sequences
  // Two built-in objects with one name may ask for the same thing, such as a copy in every namespace.
  const isBuiltIn = builtInResourceOf(sample.apiVersion, sample.kind) !== undefined
  const away = (object: ScriptObject): ScriptObject => moved(isBuiltIn ? beside(object) : object)
  const local = [...needed, ...subject.supports].filter(
    ({ metadata }) => metadata.namespace === sample.metadata.namespace
  )
  const steps = [apply(namespaceLike(material, sample), ...local.map(moved)), apply(away(sample)), apply(away(edited))]
  return [
    ...sequences,
    sequenceOf(material, subject, [...steps, deletion(material, secondNamespace)]),
    sequenceOf(material, subject, [...steps, deletion(material, away(sample)), deletion(material, secondNamespace)], 8)
  ]
}

/** The object stays until its children are gone, so a controller that creates them again prevents its deletion. */
export const foregroundSequence = (material: Material, subject: Subject): Sequence => {
  const target = targetIn(material.application, subject.sample)
  return sequenceOf(material, subject, [{ type: "delete", target, cascade: "Foreground" }], 3)
}

/** For a controller that watches namespaces. */
export const namespaceSequence = (material: Material, sample: ScriptObject): Sequence =>
  sequenceOf(material, { sample, version: sample, supports: [] }, [
    apply(secondNamespace),
    deletion(material, secondNamespace)
  ])

/** The object is deleted, or edited back, while an edit or its creation is still rolled out. */
export const overlapSequences = (
  material: Material,
  { sample, supports, version }: Subject
): ReadonlyArray<Sequence> => {
  const leaves = deletion(material, sample)
  const common = { sample, supports, rank: 6 }
  return [
    { ...common, steps: [apply(version), leaves], overlapAt: 0 },
    { ...common, steps: [apply(version), apply(sample)], overlapAt: 0 },
    { ...common, steps: [leaves, apply(version), leaves], overlapAt: 1 }
  ]
}
