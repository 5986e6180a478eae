/** The first sections of a component's page: how it works, a worked case, and the command that checks it. */
import { checkedWith } from "#properties/harness/spec/components.ts"
import type { ComponentSpec, TopicSpec } from "#properties/harness/spec/shape.ts"
import type { Section } from "#properties/harness/spec/site/frame.ts"
import { anchors, type Links } from "#properties/harness/spec/site/links.ts"
import { blocks, type Content, html, prose } from "#properties/harness/spec/site/markup.ts"
import { workedCase } from "#properties/harness/spec/site/worked-case.ts"

const topicOf = ({ example, text, title }: TopicSpec): Content => [
  html`<h3>${title}</h3>`,
  blocks(text),
  example !== undefined && html`<pre>${example}</pre>`
]

export const guideSections = (links: Links, { command, guide, name }: ComponentSpec): ReadonlyArray<Section> => {
  const cases = links.catalogue.specification.suites[checkedWith(name)]
  const steps = guide.steps.map((step) => html`<li>${prose(step)}</li>`)
  const shared = links.to("index.html", anchors.shared, "What all components share")
  const how = [
    html`<ol>
      ${steps}
    </ol>`,
    (guide.topics ?? []).map(topicOf)
  ]
  const check = html`<pre>${command}</pre>
    <p>${shared} explains how a program is run, and how to read the rules below.</p>`
  return [
    ...(steps.length === 0 ? [] : [{ id: "steps", title: "How it works", body: how }]),
    ...(cases === undefined ? [] : [{ id: "case", title: "A worked case", body: workedCase(links, name, cases) }]),
    { id: "check", title: "Check an implementation", body: check }
  ]
}
