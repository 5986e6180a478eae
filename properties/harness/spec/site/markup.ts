/** Builds HTML from templates. Every interpolated string is escaped, so text never becomes markup. */
import { escapeHtml } from "#harness/report/pages/html.ts"

export interface Markup { readonly markup: string }
export type Content = Markup | string | number | false | undefined | ReadonlyArray<Content>

const render = (content: Content): string => {
  if (content === false || content === undefined) return ""
  if (typeof content !== "object") return escapeHtml(String(content))
  return "markup" in content ? content.markup : content.map(render).join("")
}

/** The lines of the template lose their indentation. */
export const html = (parts: TemplateStringsArray, ...values: ReadonlyArray<Content>): Markup =>
  ({ markup: parts.map((part, i) => part.replace(/\n +/g, "\n") + render(values[i])).join("") })

export const joined = (items: ReadonlyArray<Content>, separator: Content = ", "): Content =>
  items.map((item, i) => i === 0 ? item : [separator, item])

/** Text in which backticks enclose code. */
export const prose = (text: string): Content =>
  text.split(/`([^`]+)`/).map((part, i) => i % 2 === 0 ? part : html`<code>${part}</code>`)

/** Begins with a capital, unless the first word is an identifier, and ends with a full stop. */
export const sentence = (text: string): Content => text !== "" &&
  prose(text.replace(/^(?!etcd\b)[a-z](?=[a-z]*[ ,'])/, (first) => first.toUpperCase()).replace(/(?<![.:])$/, "."))

export const bullets = (items: ReadonlyArray<Content>): Content =>
  items.length > 0 && html`<ul>${items.map((item) => html`<li>${item}</li>\n`)}</ul>`

/** An item keeps its first letter, since it may begin with the name of a field. */
const itemOf = (text: string): Content => prose(text.replace(/(?<![."])$/, "."))

/** The paragraphs and lists of a text in the form of text.ts. */
export const blocks = (text: string): Content =>
  text.split("\n\n").map((paragraph) => {
    const [lead = "", ...items] = paragraph.split(/(?:^|\n)- /)
    return [lead !== "" && html`<p>${sentence(lead)}</p>\n`, bullets(items.map(itemOf))]
  })

export const table = (kind: string, headings: ReadonlyArray<string>, rows: Content): Markup =>
  html`<table class="${kind}"><thead><tr>${headings.map((one) => html`<th scope="col">${one}</th>`)}</tr></thead>
    <tbody>${rows}</tbody></table>\n`

/** A line of related links. A long list is folded. */
export const related = (label: string, links: ReadonlyArray<Content>): Content => links.length > 0 && (links.length > 6
  ? html`<details class="related"><summary>${label} (${links.length})</summary>${joined(links)}</details>`
  : html`<p class="related">${label}: ${joined(links)}</p>`)

/** Rows of a label and its text. Rows without text are left out. */
export const facts = (rows: ReadonlyArray<readonly [label: string, text: Content]>): Markup =>
  html`<dl class="facts">${rows.map(([label, text]) =>
    text !== false && html`<dt>${label}</dt><dd>${text}</dd>\n`)}</dl>`
