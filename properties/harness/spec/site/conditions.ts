/** The texts of a chart's guards, actions and terms, with links to the terms and the limits that they name. */
import type { ChartSpec, GuardSpec } from "#harness/spec/shape.ts"
import type { Links } from "#harness/spec/site/links.ts"
import { bullets, type Content, html } from "#harness/spec/site/markup.ts"

/** The id of the chart's limit that an identifier such as `context.limits.leaseDuration_ms` names. */
export const limitNamed = (chart: ChartSpec, identifier: string): string | undefined =>
  chart.limits.find((id) => id.endsWith(`.${identifier.replace(/^context\.limits\./, "")}`))

/** Matches code, quoted text, and the chart's terms. */
const phrasesOf = ({ terms }: ChartSpec): RegExp => new RegExp(`(${["`[^`]+`", `"[^"\`]*"`,
  ...Object.keys(terms).toSorted((a, b) => b.length - a.length)
    .map((term) => `\\b${term.replace(/[^\w ]/g, "\\$&")}\\b`)].join("|")})`, "gi")

const termNamed = ({ terms }: ChartSpec, phrase: string): string | undefined =>
  Object.keys(terms).find((term) => term.toLowerCase() === phrase.toLowerCase())

const findLimits = (chart: ChartSpec, { requires }: GuardSpec): ReadonlyArray<string> => {
  const phrases = phrasesOf(chart)
  const named = new Set(requires.match(phrases))
  for (const phrase of named) {
    for (const inner of chart.terms[termNamed(chart, phrase) ?? ""]?.match(phrases) ?? []) named.add(inner)
  }
  return [...new Set([...named].flatMap((phrase) => limitNamed(chart, phrase.slice(1, -1)) ?? []))]
}

const limitsByGuard = new WeakMap<GuardSpec, ReadonlyArray<string>>()

/** The limits that a guard's condition names, directly or through a term. Each limit's row asks for every guard. */
export const limitsOf = (chart: ChartSpec, guard: GuardSpec): ReadonlyArray<string> => {
  if (!limitsByGuard.has(guard)) limitsByGuard.set(guard, findLimits(chart, guard))
  return limitsByGuard.get(guard)!
}

const linked = (links: Links, chart: ChartSpec, text: string): Content =>
  text.split(phrasesOf(chart)).map((part, i) => {
    if (i % 2 === 0) return part
    const term = termNamed(chart, part)
    if (term !== undefined) return links.term(chart.name, term, part)
    if (!part.startsWith("`")) return part
    const code = part.slice(1, -1)
    const limit = limitNamed(chart, code)
    return limit === undefined ? html`<code>${code}</code>` : links.limit(limit, code)
  })

/** A sentence of the form "lead: a; b; c." becomes a list. */
export const condition = (links: Links, chart: ChartSpec, text: string): Content => {
  const blocks: Array<Content> = []
  let pending: Array<string> = []
  const endParagraph = (): void => {
    if (pending.length > 0) blocks.push(html`<p>${linked(links, chart, pending.join(" "))}</p>`)
    pending = []
  }
  for (const sentence of text.split(/(?<=\.) (?=[A-Z`])/)) {
    const [, lead, list] = /^([^;]*:) (.+;.+;.+)\.$/.exec(sentence) ?? []
    pending.push(lead ?? sentence)
    if (list === undefined) continue
    endParagraph()
    blocks.push(bullets(list.split("; ").map((item) => linked(links, chart, item))))
  }
  endParagraph()
  return blocks
}
