/**
 * The specification and the manual as a static site. All text is in the HTML. The scripts of assets/ add the drawings,
 * the stepper and the search. They are classic scripts and fetch nothing, so the site also works from a file.
 */
import { gunzipSync } from "node:zlib"
import { viewerFile } from "#harness/report/pages/html.ts"
import { storedVectors } from "#harness/spec/chart-vectors.ts"
import type { CaseSpec, Specification } from "#harness/spec/shape.ts"
import { componentPage, topicPage } from "#harness/spec/site/component-page.ts"
import { defectsPageHtml } from "#harness/spec/site/defects-page.ts"
import { differencesPageHtml } from "#harness/spec/site/differences-page.ts"
import { inputLimitsPageHtml } from "#harness/spec/site/input-limits-page.ts"
import { invariantsPageHtml } from "#harness/spec/site/invariants-page.ts"
import {
  casesPageOf, Catalogue, dataFiles, defectsPage, differencesPage, fieldsPage, formatsPage, inputLimitsPage,
  invariantsPage, Links, pageOf, scenarioPage
} from "#harness/spec/site/links.ts"
import { Manual } from "#harness/spec/site/manual.ts"
import { html, type Markup, related, sentence } from "#harness/spec/site/markup.ts"
import { searchIndex } from "#harness/spec/site/search-index.ts"
import { startPage } from "#harness/spec/site/start-page.ts"
import { fieldsPageHtml } from "#harness/spec/site/fields-page.ts"
import { formatsPageHtml } from "#harness/spec/site/formats-page.ts"
import { scenarioPageHtml } from "#harness/spec/site/scenario-page.ts"
import { framed, permalink, topicsOf } from "#harness/spec/site/frame.ts"
import { storyOf } from "#harness/spec/site/worked-case.ts"

const caseHtml = (links: Links, one: CaseSpec): Markup => {
  const { before, id, name, requirements, since } = one
  const cited = requirements.map((requirement) => links.step(requirement))
  return html`<h3 id="${id}">${permalink(id, sentence(name))} <code class="name">${id}</code></h3>
    ${related("Checks", cited)} ${since !== undefined && html`<p>Only from Kubernetes ${since} on.</p>`}
    ${before !== undefined && html`<p>Only before Kubernetes ${before}.</p>`} ${storyOf(one)}`
}

/** The page of a suite: each case with its objects and its outcome, under the first step that it cites. */
const casesPage = (links: Links, component: string, cases: ReadonlyArray<CaseSpec>): string => {
  const opening = html`<p>
    These are the cases of ${links.component(component)}, also ${links.file(dataFiles.suite(component), "as JSON")}.
    Each case has a namespace with the name of its id. Open a request to see its object.
  </p>`
  const byStep = Map.groupBy(cases, ({ group, steps }) => steps[0] ?? group)
  const sections = Array.from(byStep, ([step, own]) => ({
    id: `step-${step}`,
    title: `${step} (${own.length})`,
    body: own.map((one) => caseHtml(links, one))
  }))
  return framed(links, `${component}: cases`, opening, sections)
}

/** The content of each file, by its path from the root of the site. The pages also link the files of data/. */
export const siteFiles = (specification: Specification): Map<string, string> => {
  const catalogue = new Catalogue(specification)
  const manual = new Manual()
  const entries = [...searchIndex(catalogue), ...manual.searchEntries()]
  const page = (path: string, render: (links: Links) => string): [string, string] =>
    [path, render(new Links(catalogue, path))]
  return new Map([
    page("index.html", startPage),
    page(invariantsPage, invariantsPageHtml),
    page(fieldsPage, fieldsPageHtml),
    page(differencesPage, differencesPageHtml),
    page(defectsPage, defectsPageHtml),
    page(inputLimitsPage, inputLimitsPageHtml),
    page(scenarioPage, scenarioPageHtml),
    page(formatsPage, formatsPageHtml),
    ...specification.components.map((component) =>
      page(pageOf(component.name), (links) => componentPage(links, component))),
    ...specification.components.flatMap((component) =>
      topicsOf(component).map((topic) => page(topic.page, (links) => topicPage(links, component, topic)))),
    ...Object.entries(specification.suites).map(([component, cases]) =>
      page(casesPageOf(component), (links) => casesPage(links, component, cases))),
    ...manual.files(catalogue),
    ...["site.js", "site.css", "engine.js", "THIRD-PARTY-LICENSES.txt"].map((name): [string, string] =>
      [`assets/${name}`, viewerFile(name).toString()]),
    ["assets/elk.js", gunzipSync(viewerFile("elk.js.gz")).toString()],
    ["assets/search-index.js", `globalThis.plimsollSearchIndex = ${JSON.stringify(entries)}\n`],
    ...[...storedVectors()].map(([chart, json]): [string, string] =>
      [`assets/vectors/${chart}.js`, `(globalThis.plimsollVectors ??= {})[${JSON.stringify(chart)}] = ${json}\n`])
  ])
}
