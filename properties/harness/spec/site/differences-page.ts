/** The page with the table of the differences between the simulator and Kubernetes. */
import { differences } from "#model/differences.ts"
import type { Difference } from "#model/differences/difference.ts"
import { framed, type Section } from "#harness/spec/site/frame.ts"
import type { Links } from "#harness/spec/site/links.ts"
import { html, type Markup, prose, table } from "#harness/spec/site/markup.ts"

const rowHtml = ({ fields, name, needs, recording, says, when }: Difference): Markup =>
  html`<tr id="difference-${name}">
    <th scope="row"><code>${name}</code></th>
    <td>
      <p>${prose(says)}.</p>
      <p>They differ when ${prose(when)}.${needs && ` That needs one of: ${needs.join(", ")}.`}</p>
      ${recording && html`<p>The real run <code>${recording}</code> has Kubernetes' behaviour.</p>`}
    </td>
    <td>${fields.join(", ")}</td>
  </tr> `

const sectionOf = (effect: Difference["effect"], title: string): Section => {
  const rows = differences.filter((row) => row.effect === effect).map(rowHtml)
  return { id: effect, title, body: table("fields", ["Name", "Difference", "What can differ"], rows) }
}

export const differencesPageHtml = (links: Links): string => {
  const lead = html`<p class="lead">
    A counterexample to your property is inconclusive if it passes through something that the simulator adds. The
    verdict <em>held</em> names each difference that can change what the property reads, unless a real run covers it.
  </p>`
  return framed(links, "Differences from Kubernetes", lead, [
    sectionOf("adds", "What the simulator adds"),
    sectionOf("lacks", "What the simulator lacks")
  ])
}
