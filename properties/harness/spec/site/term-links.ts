/** Links the terms in a text of the steps to their definitions, and the ids in it to their steps and requirements. */
import { stepsByComponent } from "#model/steps.ts"
import { allSteps } from "#model/steps/citations.ts"
import { allRequirements } from "#model/steps/requirements.ts"
import { pageOfSteps } from "#harness/report/requirement-rows.ts"
import { anchors, type Links } from "#harness/spec/site/links.ts"
import { type Content, html, type Markup } from "#harness/spec/site/markup.ts"

/** By term: the component that defines it for this text. */
const ownersOfTerms = (component: string, text: string): ReadonlyMap<string, string> => {
  const owners = ["common", stepsByComponent[component]!.basedOn ?? [], component].flat()
  const terms = owners.flatMap((owner) =>
    Object.entries(stepsByComponent[owner]!.definitions ?? {})
      .filter(([, { about = "" }]) => text.includes(about))
      .map(([term]) => [term, owner] as const)
  )
  return new Map(terms)
}

/** Only the first use of a term gets a link. `defined` is the term that the content itself defines. */
export const withLinks = (links: Links, component: string, content: Content, defined?: string): Markup => {
  const { markup } = html`${content}`
  const owners = ownersOfTerms(component, markup)
  const linked = new Set([defined])
  const longestFirst = [...owners.keys()].toSorted((a, b) => b.length - a.length)
  const terms = longestFirst.length === 0 ? [] : [String.raw`(?<![\w-])(${longestFirst.join("|")})s?(?![\w-])`]
  const tokens = new RegExp(["<code>([^<]*)</code>", "<[^>]*>", ...terms].join("|"), "g")
  const linkOf = (token: string, code: string | undefined, term: unknown): string => {
    if (code !== undefined) return allSteps.has(code) || allRequirements.has(code) ? links.step(code).markup : token
    if (typeof term !== "string" || linked.has(term)) return token
    linked.add(term)
    return links.to(pageOfSteps(owners.get(term)!), anchors.stepTerm(term), token).markup
  }
  return { markup: markup.replaceAll(tokens, linkOf) }
}
