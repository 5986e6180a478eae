/** The start page: how to read a chart, the components by group, and the data files. */
import { framed, groupsOf } from "#properties/harness/spec/site/frame.ts"
import { anchors, dataFiles, invariantsPage, type Links, shortName } from "#properties/harness/spec/site/links.ts"
import { facts, html, joined, type Markup, prose, table } from "#properties/harness/spec/site/markup.ts"

const example = "leader-election.elector"

const howToRead = (links: Links): Markup => facts([
  ["Instances", prose("Each line of a trace is one event for one instance of a chart, which `actor`, `chart` and " +
    "`entity` identify. The first event creates the instance in the initial state (●). The checker forgets it in a " +
    "state tagged `gone`.")],
  ["Transitions", prose("`event [guard]` labels an arrow, or stands in its source state, which it leaves " +
    "only if the label ends with `→ target`. The first transition whose guard is true is taken, from the innermost " +
    "state outwards, and one in each parallel region. If there is none, the chart refuses the event.")],
  ["Envelope", prose("A guard reads the event's fields, the envelope (`seq`, `at_ms`, `clock_ms`, `actor`, " +
    "`entity`) and the instance's context, which the actions of earlier transitions have set. Conditions " +
    "write the first two as `event.FIELD`, and the last as `context.FIELD`.")],
  ["Clocks", prose("Charts have no timers. Guards compare `clock_ms`, the actor's own monotonic clock. `at_ms` is " +
    "the time of the whole trace, which orders events and measures deadlines.")],
  ["Obligations", "A transition may require another event within a deadline. The deadline is suspended while the " +
    "actor's process is paused, and waived when the process terminates or crashes."],
  ["Process events", html`The checker delivers the events of ${links.chart("hardware.process")}, such as
    ${links.event("process.crashed")}, to every instance of that process. An instance without a transition for one
    ignores it, and is forgotten if the process has ended.`]
])

const componentTable = (links: Links): Markup => table("components", ["Component", "Covers", "Charts", "Properties"],
  groupsOf(links.catalogue.specification).map(([group, components]) =>
    html`<tr class="group"><td colspan="4"><b>${group}</b></td></tr>
      ${components.map(({ charts, covers, name, properties }) =>
        html`<tr><th scope="row">${links.component(name)}</th><td>${prose(covers)}</td>
          <td>${joined(charts.map((chart) => links.inChart(chart, anchors.chart(chart), shortName(chart))))}</td>
          <td>${properties.length}</td></tr>\n`)}`))

const dataTable = (links: Links): Markup => {
  const row = (path: string, holds: string, pattern: string = path): Markup =>
    html`<tr><th scope="row">${links.file(path, html`<code>${pattern}</code>`)}</th><td>${holds}</td></tr>\n`
  return table("data", ["File", "Content"], [
    row("data/README.md", "The formats of these files and of a trace."),
    row("data/index.json", "The version of the export, and the list of its files, with the vectors of the pure rules."),
    ...["components", "events", "limits", "properties", "invariants"].map((list) =>
      row(`data/${list}.json`, `All ${list}.`)),
    ...["header", "line", "footer"].map((record) =>
      row(`data/schemas/${record}.json`, `The JSON Schema of a trace's ${record}.`)),
    row(dataFiles.chart(example), "A chart, as an XState 5 machine configuration.", dataFiles.chart("CHART")),
    row(dataFiles.vectors(example), "Event sequences that a chart accepts, and events that it refuses.",
      dataFiles.vectors("CHART")),
    row(dataFiles.event("elector.acquired"), "The JSON Schema of an event.", dataFiles.event("TYPE"))
  ])
}

export const startPage = (links: Links): string => {
  const { charts, events, invariants, limits, properties } = links.catalogue.specification
  const opening = html`<p class="lead">What each component of a Kubernetes cluster may do: ${charts.length} statecharts
    over ${events.length} events, with ${limits.length} limits, ${properties.length} properties and
    ${links.file(invariantsPage, `${invariants.length} invariants`)}.</p>
    <p>To implement a component, read its charts, pass their test vectors, record its events as a trace, and check the
    trace with <code>plimsoll judge</code>. ${links.chart(example)} is a small chart to begin with.</p>`
  return framed(links, "A Kubernetes cluster, specified", opening, [
    { id: "reading", title: "How to read a chart", body: howToRead(links) },
    { id: "components", title: "Components", body: componentTable(links) },
    { id: "data", title: "Data files", body: dataTable(links) }
  ])
}
