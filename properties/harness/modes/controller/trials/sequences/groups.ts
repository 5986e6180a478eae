/**
 * The sequences that edit many fields at once, so that every field has its turn early. Shrinking finds the one that
 * matters.
 */
import { isPaused } from "#harness/modes/controller/trials/checks/conventions.ts"
import { type Editable, sequenceOf, usualValues } from "#harness/modes/controller/trials/sequences/edits.ts"
import { type Field, withValue } from "#harness/modes/controller/trials/sequences/fields.ts"
import type { Material, Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"

/** An undefined value omits the field. */
type Assignment = Pick<Editable, "field" | "sample"> & { readonly value: unknown }

const fields_max = 12
/** This many groups come before all other sequences. */
const firstGroups = 6

const contains = ({ path }: Field, inner: Field): boolean =>
  inner.path.startsWith(`${path}.`) || inner.path.startsWith(`${path}[`)

const fitsBeside = (first: Assignment, second: Assignment): boolean =>
  first.sample === second.sample &&
  first.field.isFixed === second.field.isFixed &&
  (first.value === undefined) === (second.value === undefined) &&
  !contains(first.field, second.field) &&
  !contains(second.field, first.field)

/** Such an edit would hide the others. */
const switchesOff = ({ field, sample, value }: Assignment): boolean =>
  isPaused(withValue(sample, field, value)) || (/(enabled?|create)$/i.test(field.path) && value === false)

const assignmentsOf = (editable: Editable): ReadonlyArray<Assignment> => {
  const { field, sample } = editable
  const mayBeOmitted = !field.isRequired && field.slot.current !== undefined && field.path !== "spec"
  const values = [...usualValues(editable).slice(0, 1), ...(mayBeOmitted ? [undefined] : [])]
  return values.map((value) => ({ field, sample, value })).filter((assignment) => !switchesOff(assignment))
}

/** A single field has its own sequences. */
const groupSequence = (material: Material, group: ReadonlyArray<Assignment>, rank: number): ReadonlyArray<Sequence> => {
  if (group.length < 2) return []
  const { sample } = group[0]!
  const version = group.reduce((object, { field, value }) => withValue(object, field, value), sample)
  const middle = Math.ceil(group.length / 2)
  const halves = (): ReadonlyArray<Sequence> =>
    [group.slice(0, middle), group.slice(middle)].flatMap((half) => groupSequence(material, half, rank + 1))
  const fields = group.map(({ field }) => field)
  return [{ ...sequenceOf(material, { sample, rank }, fields, [version]), halves }]
}

export const groupSequences = (material: Material, editables: ReadonlyArray<Editable>): ReadonlyArray<Sequence> => {
  const groups: Array<Array<Assignment>> = []
  for (const assignment of editables.flatMap(assignmentsOf)) {
    const open = groups.find(
      (group) => group.length < fields_max && group.every((other) => fitsBeside(assignment, other))
    )
    if (open === undefined) groups.push([assignment])
    else open.push(assignment)
  }
  // The fields of one struct stay together when a group is halved.
  const sorted = groups.map((group) => group.toSorted((a, b) => (a.field.path < b.field.path ? -1 : 1)))
  return sorted.flatMap((group, index) => groupSequence(material, group, (index - firstGroups) / 2))
}

/** A field that fits into no group gets its first sequence right after the groups. */
export const withLoneFieldsEarly = (
  listed: ReadonlyArray<Sequence>,
  groups: ReadonlyArray<Sequence>
): ReadonlyArray<Sequence> => {
  const fieldsOf = ({ edit, sample }: Sequence): ReadonlyArray<string> =>
    edit!.paths.map((path) => `${sample.kind} ${path}`)
  const early = new Set(groups.flatMap(fieldsOf))
  const rank = Math.max(0, ...groups.map((group) => group.rank)) + 1
  return listed.map((sequence) => {
    const field = fieldsOf(sequence)[0]!
    if (groups.length === 0 || early.has(field)) return sequence
    early.add(field)
    return { ...sequence, rank: Math.min(sequence.rank, rank) }
  })
}
