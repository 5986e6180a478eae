/** One case of a component's suite: what the user does, and what must come of it. */
import { stringify } from "yaml"
import { plural } from "#properties/harness/engine/report/terminal.ts"
import { checkedWith } from "#properties/harness/spec/components.ts"
import type { CaseSpec, JsonObject } from "#properties/harness/spec/shape.ts"
import { dataFiles, type Links } from "#properties/harness/spec/site/links.ts"
import { bullets, type Content, html, type Markup, sentence } from "#properties/harness/spec/site/markup.ts"
import { timedClaimText } from "#properties/outcome/claims.ts"
import { countText } from "#properties/outcome/counts.ts"

const yamlOf = (value: unknown): string => stringify(value, { aliasDuplicateObjects: false, lineWidth: 0 })

const stepOf = ({ request }: CaseSpec["given"][number]): Markup => {
  const { name, namespace: _, resource, subresource, verb, ...content } = request
  const metadata = (content["object"] as JsonObject | undefined)?.["metadata"] as JsonObject | undefined
  const path = [resource, name ?? metadata?.["name"], subresource].filter((part) => part !== undefined).join("/")
  const title = html`${verb as string} <code>${path}</code>`
  if (Object.keys(content).length === 0) return title
  return html`<details>
    <summary>${title}</summary>
    <pre>${yamlOf(content["object"] ?? content)}</pre>
  </details>`
}

const endOf = ({ having, ...count }: CaseSpec["ends"][number]): Content => [
  countText(count),
  having !== undefined &&
    html` with these fields:
      <pre>${yamlOf(having)}</pre>`
]

const part = (title: string, items: ReadonlyArray<Content>): Content =>
  items.length > 0 && [html`<p>${title}</p>`, bullets(items)]

/** These controllers share a suite, whose first cases are about Services. */
const namedCases: Readonly<Record<string, string>> = {
  "cloud-node": "A Node is deleted, and its kubelet registers a namesake",
  "cloud-node-lifecycle": "The Node of a stopped instance is tainted until it runs again",
  route: "The Node and the route of an instance that is gone are deleted"
}

/** Prefers a case that says what the component writes, and what comes of that. */
const chosenCase = (component: string, cases: ReadonlyArray<CaseSpec>): CaseSpec => {
  const named = cases.find(({ name }) => name === namedCases[component])
  const withEnds = cases.filter(({ ends }) => ends.length > 0)
  return named ?? withEnds.find(({ writes }) => writes.length > 0) ?? withEnds[0] ?? cases[0]!
}

const faultOf = (fault: CaseSpec["faults"][number]): Markup => html`<pre>${yamlOf(fault)}</pre>`

export const workedCase = (links: Links, component: string, cases: ReadonlyArray<CaseSpec>): Content => {
  const { ends, faults, given, id, name, timeline, when, writes } = chosenCase(component, cases)
  const [first = [], second = []] = [given, when].filter((steps) => steps.length > 0)
  const all = links.file(dataFiles.suite(checkedWith(component)), plural(cases.length, "case"))
  return [
    html`<p><b>${sentence(name)}</b></p>`,
    part("A user sends these requests:", first.map(stepOf)),
    part("Once the component has reacted, the user sends these:", second.map(stepOf)),
    part("Plimsoll injects these faults:", faults.map(faultOf)),
    part(
      "The component then:",
      writes.map(({ does }) => does)
    ),
    part("With times that count from the change, the case has:", timeline.map(timedClaimText)),
    part("In the end, the case has:", ends.map(endOf)),
    html`<p>The suite has ${all}. With <code>--case ${id}</code>, the command below plays only this one.</p>`
  ]
}
