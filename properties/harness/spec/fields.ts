/** The table of fields as data. */
import { annotationsInSearch, fieldsInSearch, type InSearch } from "#model/composition/searched-fields.ts"
import { allRows, type NamedRow } from "#model/objects/fields.ts"
import type { Step as Decided } from "#model/objects/fields/row.ts"

export interface GapSpec {
  /** What the missing behaviour can decide. */
  readonly decides: Decided
  readonly says: string
  readonly isAssumption: boolean
  readonly isForSomeValues: boolean
  readonly unspecifiedFor: ReadonlyArray<string>
}

/** `support` says whether the field is modelled, and `by` names the components that act on it. */
export interface FieldRowSpec extends Pick<NamedRow, "by" | "isAnnotation" | "name" | "support" | "type"> {
  readonly isLabel: boolean
  readonly note: string
  /** Its support in the exhaustive search. */
  readonly search: InSearch | null
  readonly gaps: ReadonlyArray<GapSpec>
}

export const fieldSpecs = (): ReadonlyArray<FieldRowSpec> =>
  allRows.map(({ by, gaps, isAnnotation, isLabel = false, name, note = "", support, type }) => ({
    type,
    name,
    isAnnotation,
    isLabel,
    support,
    by,
    note,
    search: (isAnnotation ? annotationsInSearch : fieldsInSearch)[type]?.[name] ?? null,
    gaps: gaps.map(({ decides, isAssumption = false, says, unspecifiedFor = [], when }) => ({
      decides,
      says,
      isAssumption,
      isForSomeValues: when !== undefined,
      unspecifiedFor
    }))
  }))
