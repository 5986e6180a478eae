/**
 * The sequences that edit a sample's fields. Each creates a version of the object, edits it to the version before, and
 * edits it back. So every edit ends in a spec with which the object has also been created.
 */
import * as fc from "fast-check"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { equal } from "#model/objects/equality.ts"
import { type Field, fieldsOf, isAnnotation, withValue } from "#harness/modes/controller/trials/sequences/fields.ts"
import { schemaOfObject } from "#harness/modes/controller/trials/sequences/schemas.ts"
import { apply, deletion, type Material, type Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"
import {
  arbitraryOf,
  atBounds,
  bad,
  distinct,
  isValid,
  meaningful
} from "#harness/modes/controller/trials/sequences/values.ts"
import { noHints, type SourceHints } from "#harness/external/go/source-hints.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

/** A field with the sample in which it is edited, and its values in the other samples. */
export interface Editable {
  readonly sample: ScriptObject
  readonly field: Field
  readonly elsewhere: ReadonlyArray<unknown>
  /** The values that the controller's source compares it with. */
  readonly constants: ReadonlyArray<unknown>
}

const constants_max = 8
/** A larger count of pods costs much. */
const number_max = 10
const ofKubernetes = /^([\w.-]+\.)?kubernetes\.io\//

const constantsFor = (
  { parts, path, slot }: Field,
  { annotations, constants }: SourceHints
): ReadonlyArray<unknown> => {
  const last = String(parts.findLast(({ key }) => key !== 0)!.key)
  const name = Object.hasOwn(constants, slot.name) ? slot.name : last
  const isCheap = (value: unknown): boolean =>
    typeof value !== "number" || value <= number_max || !/replicas|size|count/i.test(name)
  const hints = isAnnotation(path) ? annotations : constants
  if (!Object.hasOwn(hints, name) || slot.schema.enum !== undefined) return []
  const known = isAnnotation(path) ? [...hints[name]!.map(String), "true"] : hints[name]!
  return distinct(known, [slot.current])
    .filter((value) => isCheap(value) && isValid(slot, value))
    .slice(0, constants_max)
}

/** How many of the field's ancestors the sample lacks. */
const distanceOf = ({ parts }: Field): number => parts.filter(({ slot }) => slot.current === undefined).length

const costOf = (field: Field): number => {
  // A struct that the sample has is edited as a whole only after its fields.
  const isWhole = field.slot.schema.properties !== undefined && field.slot.current !== undefined && field.isRequired
  return Math.max(0, distanceOf(field) - 1) + field.parts.length / 4 + (field.isEmbedded ? 3 : 0) + (isWhole ? 2 : 0)
}

/** Each field of one kind once, in the sample that comes nearest to having it. The cheap and likely ones are first. */
export const editablesOf = (samples: ReadonlyArray<ScriptObject>, material: Material): ReadonlyArray<Editable> => {
  const { application, hints = noHints } = material
  const annotations = Object.keys(hints.annotations).filter((key) => !ofKubernetes.test(key))
  const all = samples.flatMap((sample) =>
    fieldsOf(sample, schemaOfObject(sample, application.objects), annotations).map((field) => ({ sample, field }))
  )
  const byPath = Map.groupBy(all, ({ field }) => field.path)
  return [...byPath.values()]
    .map((same) => {
      const [nearest, ...others] = same.toSorted((a, b) => distanceOf(a.field) - distanceOf(b.field))
      const isScalar = typeof nearest!.field.slot.current !== "object"
      const values = others.map(({ field }) => field.slot.current).filter((value) => isScalar && value !== undefined)
      const elsewhere = values.filter((value) => !equal(value, nearest!.field.slot.current))
      return { ...nearest!, elsewhere, constants: constantsFor(nearest!.field, hints) }
    })
    .sort((a, b) => costOf(a.field) - costOf(b.field))
}

/** The values that the controller probably accepts, the likeliest first. */
export const usualValues = ({ constants, elsewhere, field }: Editable): ReadonlyArray<unknown> =>
  distinct([...constants.slice(0, 1), ...elsewhere.slice(0, 1), ...meaningful(field.slot)])

export const sequenceOf = (
  material: Material,
  { rank, sample }: Pick<Sequence, "rank" | "sample">,
  fields: ReadonlyArray<Field>,
  versions: ReadonlyArray<ScriptObject>
): Sequence => {
  const steps: Array<Step> = []
  const creations: Array<number> = []
  for (const [index, version] of versions.entries()) {
    steps.push(deletion(material, sample))
    creations.push(steps.length)
    steps.push(apply(version))
    if (!fields.some(({ isFixed }) => isFixed)) steps.push(apply(versions[index - 1] ?? sample), apply(version))
  }
  if (fields.some(({ isFixed }) => isFixed)) steps.push(deletion(material, sample))
  const supports = versions.flatMap(material.supportsFor)
  return { sample, rank, supports, steps, edit: { paths: fields.map(({ path }) => path), creations } }
}

/** The field's first value. If that is refused, it is set in other manners. */
const withFallbacks = (
  material: Material,
  editable: Editable,
  rank: number,
  values: ReadonlyArray<unknown>
): Sequence => {
  const { field, sample } = editable
  const versions = [
    withValue(sample, field, values[0]),
    withValue(sample, field, values[0], { isAlone: true }),
    withValue(sample, field, values[1] ?? values[0], { variant: 1 })
  ]
  return distinct(versions)
    .map((version) => sequenceOf(material, { sample, rank }, [field], [version]))
    .reduceRight((fallback, sequence) => ({ ...sequence, fallback }))
}

/** `position` is that of the field among the editable ones. Each field gets one value before many get further ones. */
export const fieldSequences = (material: Material, editable: Editable, position: number): ReadonlyArray<Sequence> => {
  const { constants, field, sample } = editable
  const { current, schema } = field.slot
  const withValues = (rank: number, ...values: ReadonlyArray<unknown>): Sequence =>
    sequenceOf(
      material,
      { sample, rank },
      [field],
      values.map((value) => withValue(sample, field, value))
    )
  const values = usualValues(editable)
  const [first, second] = values
  const further = schema.enum === undefined ? [] : values.slice(2)
  const later = 2 * position + 10
  return [
    ...(first === undefined ? [] : [withFallbacks(material, editable, position, values)]),
    ...(field.isRequired || current === undefined ? [] : [withValues(position, undefined)]),
    ...constants.slice(1).map((value, index) => withValues(position + index, value)),
    ...(second === undefined ? [] : [withValues(later, first, second)]),
    ...[...further, ...atBounds(field.slot)].map((value, index) => withValues(later + index, value)),
    ...bad(field.slot).map((value, index) => withValues(3 * position + 5 + 40 * index, value))
  ]
}

/** Versions in which several fields differ at once. Some begin from `rich`, whose versions have reached new code. */
export const combinedSequences = (
  material: Material,
  editables: ReadonlyArray<Editable>,
  {
    count,
    rich = [],
    seed
  }: { readonly count: number; readonly seed: number; readonly rich?: ReadonlyArray<ScriptObject> }
): ReadonlyArray<Sequence> => {
  const bySample = [...Map.groupBy(editables, ({ sample }) => sample)]
  const edits = ([sample, own]: (typeof bySample)[number]) => {
    const assignment = fc
      .constantFrom(...own.map(({ field }) => field))
      .chain((field) => arbitraryOf(field.slot, field.isRequired).map((value) => ({ field, value })))
    const version = fc.array(assignment, { minLength: 1, maxLength: 4 })
    const base = fc.constantFrom(sample, ...rich.filter((object) => subjectOf(object) === subjectOf(sample)))
    return fc.record({ sample: fc.constant(sample), base, versions: fc.array(version, { minLength: 1, maxLength: 2 }) })
  }
  if (bySample.length === 0) return []
  return drawValues(fc.oneof(...bySample.map(edits)), { seed, numRuns: count }).map(({ base, sample, versions }) => {
    const objects = versions.map((all) =>
      all.reduce((object, { field, value }) => withValue(object, field, value), base)
    )
    const fields = versions.flat().map(({ field }) => field)
    const sequence = sequenceOf(material, { sample, rank: Infinity }, fields, objects)
    return { ...sequence, edit: { ...sequence.edit!, paths: [] } }
  })
}
