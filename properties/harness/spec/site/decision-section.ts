/** The section of a decision chart: its drawing, the rules for each write, the work, and then the bookkeeping. */
import type { DecisionSpec } from "#harness/spec/shape.ts"
import { headerFacts } from "#harness/spec/site/chart-section.ts"
import { permalink } from "#harness/spec/site/frame.ts"
import { anchors, dataFiles, type Links } from "#harness/spec/site/links.ts"
import {
  blocks,
  bullets,
  type Content,
  facts,
  html,
  joined,
  type Markup,
  prose,
  related,
  table
} from "#harness/spec/site/markup.ts"
import type { ChartDrawing, DrawnState, DrawnTransition } from "#traces/page-data/chart.ts"

type StateSpec = DecisionSpec["states"][number]

const drawnStates = ({ description, name, phases }: StateSpec): ReadonlyArray<DrawnState> => [
  { path: name, kind: phases.length === 0 ? "atomic" : "compound", description, isInitial: false },
  ...phases.map((phase): DrawnState => ({
    path: `${name}.${phase.name}`,
    kind: "atomic",
    description: phase.description,
    isInitial: false
  }))
]

const phaseArrows = ({ name, phases }: StateSpec): ReadonlyArray<DrawnTransition> =>
  phases.flatMap((phase) =>
    Object.entries(phase.next).map(([target, event]) => ({ source: `${name}.${phase.name}`, event, target }))
  )

/** The place at which the site's script draws the chart. A write stays in its state, so it is drawn inside it. */
export const decisionDrawing = ({ name, rules, states, terms }: DecisionSpec): Markup => {
  const guardOf = (state: string): string => `is${state[0]!.toUpperCase()}${state.slice(1)}`
  const drawing: ChartDrawing = {
    name,
    isParallel: false,
    states: [
      { path: "idle", kind: "atomic", description: "The component is not deciding.", isInitial: true },
      ...states.flatMap(drawnStates)
    ],
    transitions: states
      .flatMap(({ allows, name: state, when }): ReadonlyArray<DrawnTransition> => [
        { source: "idle", event: "view.observed", target: state, ...(when.length > 0 && { guard: guardOf(state) }) },
        ...allows.map(({ rule, write }) => ({
          source: state,
          event: write,
          ...(rule !== undefined && { guard: rule })
        }))
      ])
      .concat(states.flatMap(phaseArrows)),
    guards: Object.fromEntries([
      ...states.map((state) => [guardOf(state.name), state.when.join("; ")]),
      ...rules.map((rule) => [rule.name, rule.conditions.map(({ requires }) => requires).join("; ")])
    ]) as Record<string, string>,
    terms
  }
  const json = JSON.stringify(drawing).replaceAll("<", "\\u003c")
  return html`<div class="drawing decisions"><script type="application/json">${{ markup: json }}</script></div>`
}

const definitions = (title: string, heading: string, texts: Readonly<Record<string, string>>): Content => {
  const rows = Object.entries(texts).map(
    ([name, text]) =>
      html`<tr>
        <th scope="row">${title === "Terms" ? name : html`<code>${name}</code>`}</th>
        <td>${blocks(text)}</td>
      </tr> `
  )
  return rows.length > 0 && [html`<h4>${title}</h4>`, table("terms", [heading, "Meaning"], rows)]
}

const whenCell = ({ description, when }: Pick<StateSpec, "description" | "when">): Markup =>
  html`<td>
    ${when.length === 0 ? html`<p>Otherwise.</p>` : when.map(blocks)}
    <p class="muted">${prose(description)}</p>
  </td>`

const stateRow = (chart: string, state: StateSpec): Markup => {
  const { allows, name, phases } = state
  const phaseRows = phases.map(
    (phase) =>
      html`<tr>
        <th scope="row">${name}.${phase.name}</th>
        ${whenCell(phase)}
      </tr>`
  )
  const writes = allows.map(({ rule, write }) => [
    html`<code>${write}</code>`,
    rule !== undefined && html` by <a href="#${anchors.rule(chart, rule)}"><code>${rule}</code></a>`
  ])
  return html`<tr>
      <th scope="row">${name}</th>
      ${whenCell(state)}
      <td rowspan="${phases.length + 1}">${writes.length === 0 ? "Nothing." : bullets(writes)}</td>
    </tr>
    ${phaseRows}`
}

export const conditionRows = (links: Links, { conditions }: DecisionSpec["rules"][number]): ReadonlyArray<Markup> =>
  conditions.map(({ name, properties, requires }) => {
    const checks = properties.map((property) => links.property(property))
    return html`<tr>
      <th scope="row"><code>${name}</code></th>
      <td>${blocks(requires)} ${related("Checked by", checks)}</td>
    </tr> `
  })

const stepLinks = (links: Links, steps: ReadonlyArray<string>): Content => joined(steps.map((id) => links.step(id)))

const ruleRow = (links: Links, chart: string, { conditions, name, write }: DecisionSpec["rules"][number]): Markup => {
  const id = anchors.rule(chart, name)
  const items = conditions.map(
    (condition) =>
      html`<li>
        ${blocks(condition.requires)}
        <code class="name">${condition.name}</code> ${stepLinks(links, condition.requirements)}
      </li>`
  )
  return html`<tr id="${id}">
    <th scope="row">
      ${permalink(id, html`<code>${name}</code>`)}
      <p class="related"><code>${write}</code></p>
    </th>
    <td>
      <ul class="conditions">
        ${items}
      </ul>
    </td>
  </tr> `
}

const workRow = (links: Links, chart: string, work: DecisionSpec["work"][number]): Markup => {
  const { due, name, requirements } = work
  const id = anchors.work(chart, name)
  return html`<tr id="${id}">
    <th scope="row">${permalink(id, name)}</th>
    <td>${blocks(due)} ${stepLinks(links, requirements)}</td>
  </tr> `
}

/** For each property, the conditions and the work that it checks. --waive takes these names. */
const checkRows = (links: Links, { rules, work }: DecisionSpec): ReadonlyArray<Markup> => {
  const checks = [...rules.flatMap(({ conditions }) => conditions), ...work].flatMap(({ name, properties }) =>
    properties.map((property) => ({ name, property }))
  )
  return Array.from(
    Map.groupBy(checks, ({ property }) => property),
    ([property, own]) => {
      const names = [...new Set(own.map(({ name }) => name))].map((name) => html`<code>${name}</code>`)
      return html`<tr>
        <th scope="row">${links.property(property)}</th>
        <td>${joined(names)}</td>
      </tr> `
    }
  )
}

const deadlineOf = (links: Links, { deadline_ms, retries_ms }: DecisionSpec): Markup => {
  const retries = retries_ms.length > 3 ? [...retries_ms.slice(0, 2), "…", retries_ms.at(-1)] : retries_ms
  return html`${links.to("index.html", "checking", `${deadline_ms} ms`)}. After failed attempts it may wait
  ${joined(retries)} ms more.`
}

const arrowsNote = html`<p class="muted">
  The arrows between phases show the usual changes. The rules allow any other change too.
</p>`

const headingOf = ({ title }: DecisionSpec): string => title.replace(/^the/, "The")

export const statechartSection = (decisions: DecisionSpec): Markup => {
  const id = anchors.decisions(decisions.name)
  return html`<section class="chart-section">
    <h3 id="${id}">${permalink(id, headingOf(decisions))}</h3>
    <p>${prose(decisions.header.summary)}</p>
    ${decisionDrawing(decisions)} ${decisions.states.flatMap(phaseArrows).length > 0 && arrowsNote}
  </section> `
}

export const rulesSection = (links: Links, decisions: DecisionSpec): Markup => {
  const { header, limits, name, reads, rules, states, subject, terms, view, work, writes } = decisions
  const values = Object.entries(limits).map(([id, value]) => [links.limit(id), ` = ${JSON.stringify(value)}`])
  const files = [
    links.file(dataFiles.decisions(name), "Rules as JSON"),
    links.file(dataFiles.decisionVectors(name), "Test vectors")
  ]
  const stateRows = states.map((state) => stateRow(name, state))
  const ruleRows = rules.map((rule) => ruleRow(links, name, rule))
  const workRows = work.map((one) => workRow(links, name, one))
  return html`<section>
    <h3>${headingOf(decisions)}</h3>
    <p>
      These conditions check the cited requirements. In them, <code>event</code> is the write and
      <code>context</code> is the view, whose fields are defined below.
    </p>
    ${rules.length > 0 && [html`<h4>What it may do</h4>`, table("terms", ["Rule", "Only if"], ruleRows)]}
    ${work.length > 0 && [html`<h4>What it must do</h4>`, table("terms", ["Work", "Is due if"], workRows)]}
    ${definitions("Terms", "Term", terms)}
    <h4>How the checker applies these rules</h4>
    ${facts([
      ["Watches", `${reads.join(", ")}. It decides for one of the ${subject} at a time.`],
      ["Deadline", deadlineOf(links, decisions)],
      ...headerFacts(header),
      ["Limits", values.length > 0 && joined(values)],
      ["Files", joined(files, " · ")]
    ])}
    <h4>States</h4>
    ${table("decisions", ["State", "When", "Allows"], stateRows)} ${definitions("View", "Field of context", view)}
    ${definitions("Writes", "Type of event", writes)}
    <h4>Checks</h4>
    ${table("properties", ["Property", "Conditions and work"], checkRows(links, decisions))}
  </section> `
}
