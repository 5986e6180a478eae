/** The section of a chart: the place of its drawing, its states and transitions, guards, actions and context. */
import { charts as machines } from "#model/cluster.ts"
import { chartDrawing } from "#harness/report/pages/chart-drawing.ts"
import { chartOfPrograms } from "#harness/spec/programs.ts"
import type { ActionSpec, ChartSpec, GuardSpec, HeaderSpec, TransitionSpec } from "#harness/spec/shape.ts"
import { condition, limitNamed, limitsOf } from "#harness/spec/site/conditions.ts"
import { permalink } from "#harness/spec/site/frame.ts"
import { anchors, dataFiles, type Links } from "#harness/spec/site/links.ts"
import {
  bullets, type Content, facts, html, joined, type Markup, prose, related, sentence, table
} from "#harness/spec/site/markup.ts"

export const headerFacts = ({ errors, source, time }: HeaderSpec): ReadonlyArray<readonly [string, Content]> =>
  [["Time", sentence(time)], ["Errors", sentence(errors)], ["Source", source !== "" && prose(source)]]

const effectsOf = (links: Links, chart: ChartSpec, { actions }: TransitionSpec): Content =>
  joined(actions.map((name) => [links.inChart(chart.name, anchors.action(chart.name, name), html`<code>${name}</code>`),
    chart.actions.some((one) => one.name === name && one.kind === "emit") &&
      html` <span class="badge warn">obligation</span>`]))

const transitionRow = (links: Links, chart: ChartSpec, transition: TransitionSpec): Markup => {
  const { event, guard, index, source, target = source } = transition
  const id = anchors.transition(chart.name, index)
  return html`<tr id="${id}"><td>${permalink(id, index)}</td><td>${links.event(event)}</td>
    <td>${guard !== undefined &&
      links.inChart(chart.name, anchors.guard(chart.name, guard), html`<code>${guard}</code>`)}</td>
    <td>${target === source ? html`<span class="muted">unchanged</span>`
      : links.inChart(chart.name, anchors.state(chart.name, target), target)}</td>
    <td>${effectsOf(links, chart, transition)}</td></tr>\n`
}

const stateTable = (links: Links, chart: ChartSpec): Markup => {
  const rowsFrom = (path: string): ReadonlyArray<Markup> =>
    chart.transitions.filter(({ source }) => source === path).map((one) => transitionRow(links, chart, one))
  const badge = (text: string): Markup => html` <span class="badge">${text}</span>`
  return table("transitions", ["#", "Event", "Guard", "Next state", "Actions"], [
    chart.states.map(({ description, isInitial, path, tags, type }) => {
      const id = anchors.state(chart.name, path)
      const badges = [...isInitial ? ["initial"] : [], .../final|parallel/.test(type) ? [type] : [], ...tags]
      return html`<tr class="group" id="${id}"><td colspan="5"><b>${permalink(id, path)}</b>${badges.map(badge)}
        ${prose(description)}</td></tr>\n${rowsFrom(path)}`
    }),
    rowsFrom("").length > 0 && html`<tr class="group"><td colspan="5"><b>In any state</b></td></tr>\n${rowsFrom("")}`
  ])
}

const definitionRow = (id: string, name: Content, cells: ReadonlyArray<Content>): Markup =>
  html`<tr id="${id}"><th scope="row">${permalink(id, name)}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>\n`

const uses = (links: Links, chart: ChartSpec, isUse: (transition: TransitionSpec) => boolean): Content =>
  joined(chart.transitions.filter(isUse).map(({ index }) =>
    links.inChart(chart.name, anchors.transition(chart.name, index), index)))

const guardRow = (links: Links, chart: ChartSpec, guard: GuardSpec): Markup => {
  const { name, rejectsWhen, requires } = guard
  const value = (id: string): Content =>
    [links.limit(id), ` = ${JSON.stringify(links.catalogue.limits.get(id)!.value)}`]
  return definitionRow(anchors.guard(chart.name, name), html`<code>${name}</code>`, [[
    condition(links, chart, requires), related("Limits", limitsOf(chart, guard).map(value)),
    rejectsWhen.length === 1 && related("Failure message", rejectsWhen.map(prose)),
    rejectsWhen.length > 1 && html`<details class="related"><summary>Failure messages (${rejectsWhen.length})</summary>
      ${bullets(rejectsWhen.map(prose))}</details>`
  ], uses(links, chart, (transition) => transition.guard === name)])
}

const actionRow = (links: Links, chart: ChartSpec, { description, name, obligation }: ActionSpec): Markup =>
  definitionRow(anchors.action(chart.name, name), html`<code>${name}</code>`, [[
    condition(links, chart, description),
    obligation !== undefined && related("See", [links.event(obligation.event), links.chart(obligation.chart)])
  ], uses(links, chart, ({ actions }) => actions.includes(name))])

const titledTable = (title: string, headings: ReadonlyArray<string>, rows: ReadonlyArray<Content>): Content =>
  rows.length > 0 && html`<h4>${title}</h4>${table(title.toLowerCase(), headings, rows)}`

export const termTable = (links: Links, chart: ChartSpec): Content => {
  const rows = Object.entries(chart.terms).map(([term, definition]) =>
    definitionRow(anchors.term(chart.name, term), term, [condition(links, chart, definition)]))
  return titledTable("Terms", ["Term", "Definition"], rows)
}

const contextTable = (links: Links, chart: ChartSpec): Content => {
  const limit = ([name, value]: [string, unknown]): Content => {
    const id = limitNamed(chart, name)
    return [id === undefined ? html`<code>${name}</code>` : links.limit(id), ` = ${JSON.stringify(value)}`]
  }
  const rows = Object.entries(chart.context).map(([field, value]) =>
    html`<tr><th scope="row"><code>${field}</code></th>${field === "limits"
      ? html`<td colspan="2">${joined(Object.entries(value!).map(limit))}</td>`
      : html`<td><code>${JSON.stringify(value)}</code></td><td>${prose(chart.contextDescriptions[field] ?? "")}</td>`
    }</tr>\n`)
  return titledTable("Context", ["Field", "Initial value", "Meaning"], rows)
}

/** How the trace names the chart's instances, if the notes of its events say so. */
const recordedAs = (links: Links, chart: ChartSpec): Content => {
  const notes = new Set(chart.events.filter((type) => !type.startsWith("process.") || chart.name === "hardware.process")
    .map((type) => links.catalogue.events.get(type)!.recordedAs))
  const isAbout = (note: string): boolean =>
    note.includes(`"${chart.name}"`) || notes.size === 1 && !/chart "/i.test(note)
  return sentence([...notes].find(isAbout) ?? "")
}

export const chartSection = (links: Links, chart: ChartSpec): Markup => {
  const { actions, guards, header, name } = chart
  const drawing = JSON.stringify(chartDrawing(name, machines[name]!)).replaceAll("<", "\\u003c")
  return html`<section class="chart-section">
    <h3 id="${anchors.chart(name)}">${permalink(anchors.chart(name), name)}</h3>
    ${header !== undefined && html`<p>${prose(header.summary)}</p>`}
    ${facts([...header === undefined ? [] : headerFacts(header), ["Instances", recordedAs(links, chart)],
      ["Files", html`${links.file(dataFiles.chart(name), "Chart as JSON")} ·
        ${links.file(dataFiles.vectors(name), "Test vectors")}
        <details class="inline"><summary>Event schemas</summary>${
          joined(chart.events.map((type) => links.file(dataFiles.event(type), type)))}</details>`]])}
    <div class="drawing"><script type="application/json">${{ markup: drawing }}</script></div>
    <h4>States and transitions</h4>
    ${stateTable(links, chart)}
    ${titledTable("Guards", ["Guard", "True if", "Transitions"], guards.map((one) => guardRow(links, chart, one)))}
    ${titledTable("Actions", ["Action", "Effect", "Transitions"], actions.map((one) => actionRow(links, chart, one)))}
    ${name !== chartOfPrograms && termTable(links, chart)}
    ${contextTable(links, chart)}</section>\n`
}
