/** What every page of the site has: the head, the top bar and the navigation. */
import type { ComponentSpec, Specification } from "#harness/spec/shape.ts"
import {
  casesPageOf, chartsPageOf, decisionsPageOf, defectsPage, differencesPage, fieldsPage, formatsPage, hasTopicPages,
  inputLimitsPage, invariantsPage, type Links, manualPage, pageOf, scenarioPage
} from "#harness/spec/site/links.ts"
import { bullets, type Content, html, type Markup } from "#harness/spec/site/markup.ts"

export interface Section {
  readonly id: string
  readonly title: string
  readonly body: Content
  /** True for the checker's bookkeeping, which a reader opens on demand. */
  readonly isFolded?: boolean
  readonly parts?: ReadonlyArray<{ readonly id: string; readonly title: string }>
}

export const groupsOf = ({ components }: Specification): ReadonlyArray<[string, ReadonlyArray<ComponentSpec>]> =>
  [...new Set(components.map(({ group }) => group))].map((name) => [name, components.filter((c) => c.group === name)])

export interface Topic {
  readonly page: string
  readonly title: string
  /** Absent for the page of the event charts. */
  readonly decisions?: string
}

/** The further pages of a large component. */
export const topicsOf = (component: ComponentSpec): ReadonlyArray<Topic> => {
  if (!hasTopicPages(component)) return []
  const ofDecisions = component.decisions.map((decisions) =>
    ({ page: decisionsPageOf(component, decisions), title: decisions.replace(`${component.name}-`, ""), decisions }))
  return [...ofDecisions, { page: chartsPageOf(component), title: "event charts" }]
}

/** A name that links to its own anchor, so that a reader can copy its address. */
export const permalink = (id: string, text: Content): Markup => html`<a class="permalink" href="#${id}">${text}</a>`

const sectionHtml = ({ body, id, isFolded, title }: Section): Markup => isFolded === true
  ? html`<section><details class="folded"><summary><h2 id="${id}">${title}</h2></summary>${body}</details></section>\n`
  : html`<section><h2 id="${id}">${permalink(id, title)}</h2>${body}</section>\n`

export interface PageGroup {
  readonly title: string
  readonly pages: ReadonlyArray<{ readonly page: string; readonly title: string }>
}

const navigation = (links: Links, sections: ReadonlyArray<Section>, groups?: ReadonlyArray<PageGroup>): Markup => {
  const contents = bullets(sections.map(({ id, parts = [], title }) =>
    [links.to(links.page, id, title), bullets(parts.map((part) => links.to(links.page, part.id, part.title)))]))
  const entry = (page: string, title: string): Content => page === links.page
    ? html`<a href="#" aria-current="page">${title}</a>${contents}` : links.file(page, title)
  if (groups !== undefined) {
    return html`<nav aria-label="Pages">${bullets([entry("index.html", "Specification")])}
      ${groups.map(({ pages, title }) =>
        html`<p>${title}</p>${bullets(pages.map((one) => entry(one.page, one.title)))}`)}</nav>`
  }
  const componentEntry = (component: ComponentSpec): Content => {
    const hasCases = component.name in links.catalogue.specification.suites
    const topics = [...topicsOf(component), ...hasCases ? [{ page: casesPageOf(component.name), title: "cases" }] : []]
    const isOpen = topics.some(({ page }) => page === links.page)
    const topicEntries = isOpen && bullets(topics.map(({ page, title }) => entry(page, title)))
    return [entry(pageOf(component.name), component.name), topicEntries]
  }
  const general = [
    entry("index.html", "Start"), entry(manualPage, "Manual"), entry(invariantsPage, "Invariants"),
    entry(fieldsPage, "Fields"), entry(differencesPage, "Differences"), entry(defectsPage, "Known defects"),
    entry(inputLimitsPage, "Input limits"),
    entry(scenarioPage, "Scenarios and faults"), entry(formatsPage, "Data formats")
  ]
  return html`<nav aria-label="Pages">${bullets(general)}
    ${groupsOf(links.catalogue.specification).map(([group, components]) =>
      html`<p>${group}</p>${bullets(components.map(componentEntry))}`)}</nav>`
}

/** With `groups`, the navigation lists those pages instead of the components. */
export const framed = (
  links: Links, title: string, opening: Content, sections: ReadonlyArray<Section>, groups?: ReadonlyArray<PageGroup>
): string =>
  html`<!doctype html>
    <html lang="en" data-root="${links.root}">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>${title} · Plimsoll specification</title>
    <link rel="icon" href="data:,">
    <link rel="stylesheet" href="${links.root}assets/site.css">
    <script src="${links.root}assets/site.js"></script>
    <body>
    <header><a class="skip" href="#content">Skip to the content</a>
    ${links.file("index.html", "Plimsoll specification")}
    <span class="muted">${links.catalogue.specification.version}</span><div id="tools"></div></header>
    ${navigation(links, sections, groups)}
    <main id="content"><h1>${title}</h1>
    ${opening}
    ${sections.map(sectionHtml)}</main>
    </body>
    </html>\n`.markup
