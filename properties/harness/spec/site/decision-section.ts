/** The section of a decision chart: its states, the rules for each write, and their terms. */
import type { DecisionSpec } from "#properties/harness/spec/shape.ts"
import { permalink } from "#properties/harness/spec/site/frame.ts"
import type { Links } from "#properties/harness/spec/site/links.ts"
import { bullets, html, type Markup, prose, related, sentence, table } from "#properties/harness/spec/site/markup.ts"

const stateRow = ({ allows, description, name, when }: DecisionSpec["states"][number]): Markup => {
  const writes = allows.map(
    ({ rule, write }) =>
      html`<code>${write}</code>${rule !== undefined && html` by <a href="#rule-${rule}"><code>${rule}</code></a>`}`
  )
  return html`<tr>
    <th scope="row">${name}</th>
    <td>
      <p>${when.length === 0 ? "Otherwise." : when.map(sentence)}</p>
      <p class="muted">${prose(description)}</p>
    </td>
    <td>${writes.length === 0 ? "Nothing." : bullets(writes)}</td>
  </tr> `
}

const ruleRows = (links: Links, { conditions, name, write }: DecisionSpec["rules"][number]): Markup => {
  const id = `rule-${name}`
  const rows = conditions.map((condition) => {
    const checks = condition.properties.map((property) => links.property(property))
    return html`<tr>
      <th scope="row"><code>${condition.name}</code></th>
      <td>
        <p>${sentence(condition.requires)}</p>
        ${related("Checked by", checks)}
      </td>
    </tr> `
  })
  return html`<tr class="group" id="${id}">
      <td colspan="2"><b>${permalink(id, name)}</b>, for <code>${write}</code></td>
    </tr>
    ${rows}`
}

export const decisionSection = (links: Links, { rules, states, terms }: DecisionSpec): Markup => {
  const definitions = Object.entries(terms).map(
    ([term, definition]) =>
      html`<tr>
        <th scope="row">${term}</th>
        <td>${prose(definition)}</td>
      </tr> `
  )
  return html`<p>
      A sync or a scheduling cycle is in the first state that its view calls for. It may make a write if that state
      lists it, and every condition of the rule holds. <code>context</code> is the view, and <code>event</code> is the
      write.
    </p>
    ${table("decisions", ["State", "When", "Allows"], states.map(stateRow))}
    <h4>Rules</h4>
    ${table(
      "rules",
      ["Condition", "Requires"],
      rules.map((rule) => ruleRows(links, rule))
    )}
    ${
      definitions.length > 0 &&
      html`<h4>Terms</h4>
        ${table("terms", ["Term", "Definition"], definitions)}`
    }`
}
