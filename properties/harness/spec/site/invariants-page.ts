/** The page of all invariants, and the table in which a component's page shows its own. */
import type { InvariantSpec } from "#harness/spec/shape.ts"
import { framed, permalink } from "#harness/spec/site/frame.ts"
import { anchors, type Links } from "#harness/spec/site/links.ts"
import { html, joined, type Markup, prose, related, sentence, table } from "#harness/spec/site/markup.ts"

const kinds: Readonly<Record<InvariantSpec["kind"], string>> =
  { safety: "Safety", liveness: "Liveness", none: "Not guaranteed" }

export const invariantTable = (links: Links, invariants: ReadonlyArray<InvariantSpec>): Markup =>
  table("invariants", ["Number", "Claim"], invariants.map(({ kind, number, properties, says, source, unless }) =>
    html`<tr id="${anchors.invariant(number)}"><th scope="row">${permalink(anchors.invariant(number), number)}</th><td>
      <p>${sentence(says)} <span class="badge ${kind === "none" && "warn"}">${kinds[kind].toLowerCase()}</span></p>
      ${unless.length > 0 && html`<p>Unless: ${joined(unless.map(prose), "; ")}.</p>`}
      ${related("Source", [prose(source)])}
      ${related("Checked by", properties.map((id) => links.property(id)))}</td></tr>\n`))

export const invariantsPageHtml = (links: Links): string => framed(links, "Invariants",
  html`<p class="lead">An invariant is a claim about Kubernetes, with its source and the conditions under which it may
    be false. Properties are the executable checks that cite it.</p>`,
  Object.entries(kinds).map(([kind, title]) => ({ id: kind, title,
    body: invariantTable(links, links.catalogue.specification.invariants.filter((one) => one.kind === kind)) })))
