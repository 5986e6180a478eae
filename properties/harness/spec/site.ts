/**
 * The specification and the manual as a static site. All text is in the HTML. The scripts of assets/ add the drawings,
 * the stepper and the search. They are classic scripts and fetch nothing, so the site also works from a file.
 */
import { gunzipSync } from "node:zlib"
import { viewerFile } from "#harness/report/pages/html.ts"
import { storedVectors } from "#harness/spec/chart-vectors.ts"
import type { Specification } from "#harness/spec/shape.ts"
import { casesPage } from "#harness/spec/site/cases-page.ts"
import { componentPage, topicPage } from "#harness/spec/site/component-page.ts"
import { invariantsPageHtml } from "#harness/spec/site/invariants-page.ts"
import { casesPageOf, Catalogue, fieldsPage, invariantsPage, Links, pageOf } from "#harness/spec/site/links.ts"
import { Manual } from "#harness/spec/site/manual.ts"
import { searchIndex } from "#harness/spec/site/search-index.ts"
import { startPage } from "#harness/spec/site/start-page.ts"
import { fieldsPageHtml } from "#harness/spec/site/fields-page.ts"
import { topicsOf } from "#harness/spec/site/frame.ts"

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
