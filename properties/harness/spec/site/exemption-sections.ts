/** The tables of a component's exemptions, and of the known defects that violate its properties. */
import type { ComponentSpec } from "#harness/spec/shape.ts"
import { permalink } from "#harness/spec/site/frame.ts"
import { anchors, type Links } from "#harness/spec/site/links.ts"
import { html, type Markup, prose, related, sentence, table } from "#harness/spec/site/markup.ts"

export const exemptionTable = (links: Links, component: ComponentSpec): Markup => {
  const own = links.catalogue.specification.exemptions.filter(({ components }) => components.includes(component.name))
  const aliasNote = (name: string): Markup | false => {
    const aliasOf = own.find((one) => one.name === name)?.aliasOf
    return aliasOf !== undefined && html`<p>An alias of <code>${aliasOf}</code>.</p>`
  }
  const rows = component.exemptions.map(
    (name) =>
      html`<tr id="${anchors.exemption(name)}">
        <th scope="row">${permalink(anchors.exemption(name), html`<code>${name}</code>`)}</th>
        <td>
          ${own.filter((one) => one.name === name).map(({ reason }) => html`<p>${prose(reason)}</p>`)}${aliasNote(name)}
        </td>
      </tr> `
  )
  return html`<p>In these cases a property is not checked, or its deadline is postponed. Reports count them by name.</p>
    ${table("rules", ["Exemption", "Reason"], rows)}`
}

export const defectTable = (links: Links, component: ComponentSpec): Markup => {
  const own = links.catalogue.specification.defects.filter(({ name }) => component.defects.includes(name))
  const rows = own.map(({ breaks, name, requires, says, scenario, source }) => {
    const violated = breaks.filter((id) => links.catalogue.properties.has(id)).map((id) => links.property(id))
    return html`<tr id="${anchors.defect(name)}">
      <th scope="row">${permalink(anchors.defect(name), html`<code>${name}</code>`)}</th>
      <td>
        <p>${sentence(says)}</p>
        <p class="muted">Recognized if: ${sentence(requires)}</p>
        <p class="related">Source: ${prose(source)}. Scenario: <code>${scenario}</code></p>
        ${related("Violates", violated)}
      </td>
    </tr> `
  })
  return html`<p>Kubernetes violates its properties in these ways. Another implementation need not do the same.</p>
    ${table("rules", ["Defect", "Symptom and cause"], rows)}`
}
