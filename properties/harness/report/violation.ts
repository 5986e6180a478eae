/** The heading of a violation, as `check`, `merge` and `show` print it. */
import { properties } from "#properties/kubernetes/all.ts"
import { requirementRows } from "#harness/report/requirement-rows.ts"
import { coloured } from "#harness/report/terminal.ts"
import { internalFailures } from "#harness/checks/internal-failures.ts"
import { type Broken, conformsTo, violationHeadings } from "#harness/checks/violation.ts"
import { invariantOf } from "#model/invariants.ts"

/** A trace of another version may name what this catalogue does not have. */
const sentenceOf = (number: number): string => invariantOf(number)?.says ?? "not in this version's catalogue"

/** One line per invariant. */
const cited = (numbers: ReadonlyArray<number>): ReadonlyArray<string> => {
  const width = Math.max(...numbers.map((number) => String(number).length))
  return numbers.map((number) => `${String(number).padStart(width)}  ${sentenceOf(number)}`)
}

/** The oldest files have the property's sentence in `property`, and no `says`. */
type Stored = Pick<Broken, "id" | "kind"> & { readonly property?: string; readonly says?: string }

const currentWording: ReadonlyMap<string, { readonly says: string }> = new Map([
  ...properties.map(({ id, says }) => [id, { says }] as const), ...Object.entries(internalFailures)])

/** This version's wording of a stored violation; the stored wording if this version does not know the id. */
export const describeViolation = ({ id, kind, property, says }: Stored): Pick<Broken, "id" | "says"> => ({
  id, says: currentWording.get(id)?.says ?? (kind === "conformance" ? conformsTo(id) : says ?? property ?? id)
})

const labelled = (label: string, lines: ReadonlyArray<string>): ReadonlyArray<string> =>
  lines.flatMap((line) => line.split("\n")).map((line, i) => `  ${(i === 0 ? label : "").padEnd(11)}${line}`)

interface Shown extends Pick<Broken, "id" | "invariants" | "kind" | "message" | "says"> {
  readonly requirements?: ReadonlyArray<string> | undefined
}

/** `details` are further rows: a label and its text. */
export const violationText = (
  { id, invariants, kind, message, requirements, says }: Shown,
  ...details: ReadonlyArray<readonly [label: string, text: string]>
): ReadonlyArray<string> => [
  coloured(kind, `${violationHeadings[kind]}: ${id}`),
  ...requirementRows(requirements).flatMap(([label, ...lines]) => labelled(label, lines)),
  ...labelled("Property", [says]),
  ...labelled("Found", [message]),
  ...labelled(invariants.length === 1 ? "Invariant" : "Invariants", cited(invariants)),
  ...details.flatMap(([label, text]) => labelled(label, [text]))
]
