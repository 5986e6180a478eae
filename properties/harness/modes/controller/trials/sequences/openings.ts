/**
 * The sequences that come before all others, because most published bugs of controllers need one of their edits: a
 * count is scaled, a volume is resized, or a feature is toggled. The first trials have already recreated the samples.
 */
import { isPaused } from "#harness/modes/controller/trials/checks/conventions.ts"
import { type Editable, sequenceOf, usualValues } from "#harness/modes/controller/trials/sequences/edits.ts"
import { withValue } from "#harness/modes/controller/trials/sequences/fields.ts"
import type { Material, Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"
import type { Subject } from "#harness/modes/controller/trials/sequences/situations.ts"

/** Lower than the rank of any other sequence. */
export const openingRank = -1_000

interface Opening {
  /** How many fields of one kind of sample get it. */
  readonly count: number
  readonly suits: (editable: Editable) => boolean
}

const countName = /(replicas?|instances|members|nodes|shards|size|count)$/i
const switchName = /\.(en|dis)abled?$/i
const volumeSizeName = /(storage|capacity|(storage|volume|disk|persist|pvc|claim).*size)$/i

const isCount = ({ field }: Editable): boolean => field.slot.schema.type === "integer" && countName.test(field.path)

const isVolumeSize = (editable: Editable): boolean =>
  volumeSizeName.test(editable.field.path) && /^[\d.]+[KMGT]i?$/.test(String(usualValues(editable)[0]))

const isToggle = ({ field, sample }: Editable): boolean =>
  field.slot.schema.type === "boolean" && !field.isEmbedded && !isPaused(withValue(sample, field, true))

/** Such a field usually turns a whole component on or off. */
const isSwitch = (editable: Editable): boolean => isToggle(editable) && switchName.test(editable.field.path)

/** The sample has the field's parent. An optional number may turn a feature on too, as the port of a console does. */
const isUnsetNumber = ({ field: { isEmbedded, parts, slot } }: Editable): boolean =>
  slot.schema.type === "integer" &&
  !isEmbedded &&
  slot.schema.default === undefined &&
  parts.filter((part) => part.slot.current === undefined).length === 1

const openings: ReadonlyArray<Opening> = [
  { count: 2, suits: isCount },
  { count: 1, suits: isVolumeSize },
  { count: 3, suits: isToggle }
]

/** An edit costs the sweep only two steps, so it takes more. A volume cannot shrink again, so that edit is last. */
const swept: ReadonlyArray<Opening> = [
  { count: 10, suits: isSwitch },
  { count: 8, suits: (editable) => isUnsetNumber(editable) && !isCount(editable) },
  ...openings.toSorted((a, b) => Number(a.suits === isVolumeSize) - Number(b.suits === isVolumeSize))
]

/** A number that the sample and the schema both lack is set to one value, and then to a larger one. */
const valuesOf = (editable: Editable): ReadonlyArray<unknown> => {
  const { current, schema } = editable.field.slot
  if (schema.type === "boolean") return [(current ?? schema.default) !== true]
  return usualValues(editable).slice(0, (current ?? schema.default) === undefined && schema.type !== "integer" ? 2 : 1)
}

const chosen = (kinds: ReadonlyArray<Opening>, editables: ReadonlyArray<Editable>): ReadonlyArray<Editable> => {
  const usable = editables.filter((editable) => !editable.field.isFixed && valuesOf(editable).length > 0)
  return [...new Set(kinds.flatMap(({ count, suits }) => usable.filter(suits).slice(0, count)))]
}

/** `editables` are those of one kind, the likeliest first. */
export const openingSequences = (material: Material, editables: ReadonlyArray<Editable>): ReadonlyArray<Sequence> =>
  chosen(openings, editables).map((editable) => {
    const { field, sample } = editable
    const versions = valuesOf(editable).map((value) => withValue(sample, field, value))
    return sequenceOf(material, { sample, rank: openingRank }, [field], versions)
  })

export const sweptEdits = (material: Material, editables: ReadonlyArray<Editable>): ReadonlyArray<Subject> =>
  chosen(swept, editables).map((editable) => {
    const { field, sample } = editable
    const version = withValue(sample, field, valuesOf(editable)[0])
    return { sample, version, supports: material.supportsFor(version) }
  })
