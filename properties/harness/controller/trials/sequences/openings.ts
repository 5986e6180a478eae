/**
 * The sequences that come before all others, because most published bugs of controllers need one of their edits: a
 * count is scaled, a volume is resized, or a feature is toggled. The first trials have already recreated the samples.
 */
import { isPaused } from "#properties/harness/controller/trials/checks/conventions.ts"
import { type Editable, sequenceOf, usualValues } from "#properties/harness/controller/trials/sequences/edits.ts"
import { withValue } from "#properties/harness/controller/trials/sequences/fields.ts"
import type { Material, Sequence } from "#properties/harness/controller/trials/sequences/sequence.ts"

/** Lower than the rank of any other sequence. */
export const openingRank = -1_000

interface Opening {
  /** How many fields of one kind of sample get it. */
  readonly count: number
  readonly suits: (editable: Editable) => boolean
}

const countName = /(replicas?|instances|members|nodes|shards|size|count)$/i
const volumeSizeName = /(storage|capacity|(storage|volume|disk|persist|pvc|claim).*size)$/i

const openings: ReadonlyArray<Opening> = [
  { count: 2, suits: ({ field }) => field.slot.schema.type === "integer" && countName.test(field.path) },
  {
    count: 1,
    suits: (editable) =>
      volumeSizeName.test(editable.field.path) && /^[\d.]+[KMGT]i?$/.test(String(usualValues(editable)[0]))
  },
  {
    count: 3,
    suits: ({ field, sample }) =>
      field.slot.schema.type === "boolean" && !field.isEmbedded && !isPaused(withValue(sample, field, true))
  }
]

/** A number that the sample and the schema both lack is set to one value, and then to a larger one. */
const valuesOf = (editable: Editable): ReadonlyArray<unknown> => {
  const { current, schema } = editable.field.slot
  if (schema.type === "boolean") return [(current ?? schema.default) !== true]
  return usualValues(editable).slice(0, (current ?? schema.default) === undefined && schema.type !== "integer" ? 2 : 1)
}

/** `editables` are those of one kind, the likeliest first. */
export const openingSequences = (material: Material, editables: ReadonlyArray<Editable>): ReadonlyArray<Sequence> =>
  openings.flatMap(({ count, suits }) =>
    editables
      .filter((editable) => !editable.field.isFixed && suits(editable) && valuesOf(editable).length > 0)
      .slice(0, count)
      .map((editable) => {
        const { field, sample } = editable
        const versions = valuesOf(editable).map((value) => withValue(sample, field, value))
        return sequenceOf(material, { sample, rank: openingRank }, [field], versions)
      })
  )
