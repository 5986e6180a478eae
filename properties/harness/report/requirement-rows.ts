/** The rows that show the requirements which a violation cites, and their places in the exported specification. */
import { allSteps } from "#model/steps/citations.ts"
import { allRequirements } from "#model/steps/requirements.ts"
import { inOneLine } from "#properties/framework/specification/mismatches.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

const shown_max = 3

/** From the root of the exported specification. */
export const pageOfSteps = (component: string): string =>
  component === "common" ? "index.html" : `components/${component}.html`

/** `id` is that of a step or of a requirement. */
export const linkOfStep = (id: string): string =>
  `${pageOfSteps((allRequirements.get(id) ?? allSteps.get(id)!).component)}#${id}`

const linesOf = (id: string): ReadonlyArray<string> => {
  const { arithmetic, step, text } = allRequirements.get(id)!
  const paragraphs = [
    ...text.split(/\n\s*\n|\n\s*(?=- )/),
    arithmetic?.formula ?? "",
    allSteps.get(step)!.applies ?? ""
  ]
  const [opening, ...rest] = paragraphs.map((line) => inOneLine(line).trim()).filter((line) => line !== "")
  return [`${id}: ${opening}`, ...rest]
}

/** Shows the most likely requirement, and then the next ones, since a suite cannot always tell them apart. */
export const requirementRows = (ids: ReadonlyArray<string> = []): ReadonlyArray<Fact> => {
  const [first, ...others] = ids.slice(0, shown_max)
  if (first === undefined) return []
  const alternatives = others.map((id): Fact => ["Or", `${id}: ${inOneLine(allRequirements.get(id)!.text)}`])
  return [
    ["Required", ...linesOf(first)],
    ...alternatives,
    ["Read", `${linkOfStep(first)}, in the output of plimsoll spec`, ...others.map(linkOfStep)]
  ]
}
