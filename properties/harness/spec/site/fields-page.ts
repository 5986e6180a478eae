/** The page with the table of fields. */
import { defaultControllers, defaultPlugins } from "#model/default-components.ts"
import { kindsWithoutRows } from "#model/objects/fields/cluster.ts"
import type { FieldRowSpec, GapSpec } from "#harness/spec/fields.ts"
import { framed, type Section } from "#harness/spec/site/frame.ts"
import { anchors, type Links, pageOf } from "#harness/spec/site/links.ts"
import { html, joined, type Markup, prose, table } from "#harness/spec/site/markup.ts"

const gapHtml = ({ decides, isAssumption, says }: GapSpec): Markup =>
  html`<p><span class="badge warn">${isAssumption ? "assumption" : `can decide: ${decides}`}</span> ${says}.</p>`

const rowHtml = (links: Links, row: FieldRowSpec): Markup => {
  const { by, gaps, isAnnotation, isLabel, name, note, support, type } = row
  const components = by.map((component) => links.file(pageOf(component), component))
  return html`<tr id="${anchors.field(type, name)}">
    <th scope="row">${isAnnotation && "annotation "}${isLabel && "label "}<code>${name}</code></th>
    <td>
      <p>${support}${by.length > 0 && html` by ${joined(components, ", ")}`}</p>
      ${note !== "" && html`<p>${note}.</p>`}${gaps.map(gapHtml)}
    </td>
  </tr> `
}

const otherKinds = (): Section => {
  const rows = Object.entries(kindsWithoutRows).map(
    ([kind, reason]) =>
      html`<tr>
        <th scope="row">${kind}</th>
        <td>${reason}.</td>
      </tr> `
  )
  return { id: "other-kinds", title: "Other kinds", body: table("fields", ["Kind", "Why it has no rows"], rows) }
}

/** The default admission plugins and controllers that the simulator lacks, or has with a limit. */
const defaultComponents = (): Section => {
  const controllers = Object.entries(defaultControllers).map(
    ([name, support]) => [`${name}-controller`, support] as const
  )
  const rows = [...Object.entries(defaultPlugins), ...controllers].map(([name, support]) => {
    const lack = "missing" in support && `No. ${support.missing}.`
    const limit = "limit" in support && `Yes: ${support.limit}.`
    const text = lack || limit
    return (
      text &&
      html`<tr>
        <th scope="row">${name}</th>
        <td>${prose(text)}</td>
      </tr> `
    )
  })
  return {
    id: "default-components",
    title: "Admission plugins and controllers",
    body: table("fields", ["Name", "Simulated"], rows)
  }
}

export const fieldsPageHtml = (links: Links): string => {
  const sections = [...Map.groupBy(links.catalogue.specification.fields, ({ type }) => type)].map(([type, fields]) => {
    const rows = fields.map((field) => rowHtml(links, field))
    return { id: type, title: type, body: table("fields", ["Field", "In Plimsoll"], rows) }
  })
  const lead = html`<p class="lead">
    Each field of Kubernetes' schemas is modelled, has no effect on what Plimsoll checks, or is not modelled. A row
    covers the fields below it, unless their type has a section.
  </p>`
  return framed(links, "Fields", lead, [...sections, otherKinds(), defaultComponents()])
}
