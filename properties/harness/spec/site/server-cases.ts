/** The section with the suite of a component that only answers requests. */
import type { ServerCaseSpec, ServerSuiteSpec } from "#harness/spec/shape.ts"
import { permalink, type Section } from "#harness/spec/site/frame.ts"
import { anchors, dataFiles, type Links } from "#harness/spec/site/links.ts"
import { bullets, type Content, html, type Markup, prose, related, sentence } from "#harness/spec/site/markup.ts"

const caseHtml = (links: Links, { does, group, id, name, requirements, since }: ServerCaseSpec): Markup => {
  const anchor = anchors.serverCase(id)
  const cited = requirements.map((requirement) => links.step(requirement))
  return html`<h3 id="${anchor}">${permalink(anchor, sentence(name))} <code class="name">${id}</code></h3>
    <p>Group: <code>${group}</code></p>
    ${related("Requirements", cited)} ${since !== undefined && html`<p>Only from Kubernetes ${since} on.</p>`}
    <ol>
      ${does.map((text) => html`<li>${prose(text)}</li>`)}
    </ol>`
}

const propertyList = ({ properties }: ServerSuiteSpec): Content => {
  const items = properties
    .filter(({ isOptional }) => !isOptional)
    .map(({ id, says }) => html`<code>${id}</code>: ${prose(says)}`)
  return (
    items.length > 0 && [
      html`<p>
        To put a key is to read it, and then to write it at the revision that was read. To compact is to write
        <code>compact_rev_key</code>, and then to call <code>Compact</code>. Each case ends with a list of all its keys,
        and its responses must have these properties:
      </p>`,
      bullets(items)
    ]
  )
}

export const serverCasesSections = (links: Links, component: string): ReadonlyArray<Section> => {
  const suite = links.catalogue.specification.serverSuites[component]
  if (suite === undefined) return []
  const opening = html`<p>The cases are also ${links.file(dataFiles.serverSuite(component), "available as JSON")}.</p>`
  const body = [opening, propertyList(suite), suite.cases.map((one) => caseHtml(links, one))]
  return [{ id: "cases", title: `Cases (${suite.cases.length})`, body, isFolded: true }]
}
