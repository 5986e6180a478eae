/** The page of a suite: each case with its objects and its outcome, under the first step that it cites. */
import type { CaseSpec } from "#harness/spec/shape.ts"
import { framed, permalink } from "#harness/spec/site/frame.ts"
import { dataFiles, type Links } from "#harness/spec/site/links.ts"
import { html, type Markup, related, sentence } from "#harness/spec/site/markup.ts"
import { storyOf } from "#harness/spec/site/worked-case.ts"

const caseHtml = (links: Links, one: CaseSpec): Markup => {
  const { before, id, name, requirements, since } = one
  const cited = requirements.map((requirement) => links.step(requirement))
  return html`<h3 id="${id}">${permalink(id, sentence(name))} <code class="name">${id}</code></h3>
    ${related("Checks", cited)} ${since !== undefined && html`<p>Only from Kubernetes ${since} on.</p>`}
    ${before !== undefined && html`<p>Only before Kubernetes ${before}.</p>`} ${storyOf(one)}`
}

export const casesPage = (links: Links, component: string, cases: ReadonlyArray<CaseSpec>): string => {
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
