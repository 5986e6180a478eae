/** The page of a component. */
import type { ComponentSpec, DecisionSpec, EventSpec, LimitSpec, PropertySpec } from "#harness/spec/shape.ts"
import { chartSection, headerFacts, termTable } from "#harness/spec/site/chart-section.ts"
import { limitsOf } from "#harness/spec/site/conditions.ts"
import { rulesSection, statechartSection } from "#harness/spec/site/decision-section.ts"
import { defectTable, exemptionTable } from "#harness/spec/site/exemption-sections.ts"
import { framed, permalink, type Section, type Topic, topicsOf } from "#harness/spec/site/frame.ts"
import { guideSections, stepsSections } from "#harness/spec/site/guide-section.ts"
import { serverCasesSections } from "#harness/spec/site/server-cases.ts"
import { stepCasesSections } from "#harness/spec/site/steps-section.ts"
import { invariantTable } from "#harness/spec/site/invariants-page.ts"
import { anchors, dataFiles, hasTopicPages, type Links, pageOf, shortName } from "#harness/spec/site/links.ts"
import {
  bullets, type Content, facts, html, joined, type Markup, prose, related, sentence, table
} from "#harness/spec/site/markup.ts"
import { chartOfPrograms, componentOfPrograms } from "#harness/spec/programs.ts"

/** The section about the programs of simulated containers. */
const programsSections = (links: Links, component: string): ReadonlyArray<Section> => {
  if (component !== componentOfPrograms) return []
  const opening = html`<p>
    A simulated container runs no image. It follows a <i>program</i>, which is data in the event
    ${links.event("container.created")}. The guards of ${links.chart(chartOfPrograms)} compare each exit with that
    program, in these terms.
  </p>`
  const body = [opening, termTable(links, links.catalogue.charts.get(chartOfPrograms)!)]
  return [{ id: "programs", title: "Simulated programs", body }]
}

/** The page of the component that defines an event lists all its uses, and any other page lists its own. */
const eventRow = (links: Links, component: string, event: EventSpec): Markup => {
  const { charts, description, fields, type } = event
  const { catalogue } = links
  const isHome = event.component === component
  const isListed = (user: { readonly component: string }): boolean => isHome || user.component === component
  const id = anchors.event(type)
  return html`<tr id="${id}"><th scope="row">${permalink(id, html`<code>${type}</code>`)}
    <p class="related">${links.file(dataFiles.event(type), "JSON Schema")}</p></th><td>
    ${description !== "" && html`<p>${prose(description)}</p>`}
    ${fields.length === 0 ? html`<p class="muted">No fields besides <code>type</code>.</p>`
      : html`<ul class="fields">${fields.map((field) => html`<li><code><b>${field.name}</b>${field.isOptional && "?"}:
        ${field.type}</code>${
        !description.includes(field.description) && [" – ", prose(field.description)]}</li>\n`)}</ul>`}
    ${related("Charts", charts.filter((name) => isListed(catalogue.charts.get(name)!)).map((one) => links.chart(one)))}
    ${related("Properties", catalogue.subscribersOf(type).filter(isListed).map((one) => links.property(one.id)))}
    ${!isHome && related("All uses", [links.to(pageOf(event.component), id, event.component)])}</td></tr>\n`
}

const eventTable = (links: Links, component: ComponentSpec): Markup => {
  const events = component.events.map((type) => links.catalogue.events.get(type)!)
    .toSorted((a, b) => Number(b.component === component.name) - Number(a.component === component.name))
  return table("events", ["Event", "Meaning and fields"], events.map((event, i) => [
    event.recordedAs !== events[i - 1]?.recordedAs &&
      html`<tr class="group"><td colspan="2">${sentence(event.recordedAs)}</td></tr>\n`,
    eventRow(links, component.name, event)
  ]))
}

/** A long duration in a larger unit: "5 min" for 300000 ms. */
const inLargerUnit = ({ unit, value }: LimitSpec): Content => {
  if (unit !== "ms" || typeof value !== "number" || value < 60_000 || value > 86_400_000) return false
  const [name, size] = ([["h", 3_600_000], ["min", 60_000]] as const).find(([, one]) => value % one === 0) ?? []
  return size !== undefined && html` <span class="muted">(${value / size} ${name})</span>`
}

const limitRow = (links: Links, limit: LimitSpec): Markup => {
  const { isAssumed, name, source, unit, value } = limit
  // The source may be the end of the description.
  const description = limit.description.replace(source, "").trim()
  const id = anchors.limit(limit.id)
  const guards = links.catalogue.specification.charts.filter(({ limits }) => limits.includes(limit.id))
    .flatMap((chart) => chart.guards.filter((guard) => limitsOf(chart, guard).includes(limit.id)).map((guard) =>
      links.inChart(chart.name, anchors.guard(chart.name, guard.name), `${shortName(chart.name)}: ${guard.name}`)))
  const others = links.catalogue.usersOf(limit.id).filter((user) => pageOf(user) !== links.page)
  return html`<tr id="${id}"><th scope="row">${permalink(id, html`<code>${name}</code>`)}</th>
    <td><code>${JSON.stringify(value, undefined, 1)}</code> ${unit}${inLargerUnit(limit)}</td>
    <td>${description !== "" && html`<p>${prose(description)}</p>`}
    <p>${isAssumed && html`<span class="badge warn">assumed</span> `}${prose(source.replace(/^ASSUMED:? ?/, ""))}</p>
    ${related("Guards", guards)}
    ${related("Also in", others.map((user) => links.to(pageOf(user), id, user)))}</td></tr>\n`
}

const limitTable = (links: Links, component: ComponentSpec): Markup => {
  const rows = (isOwn: boolean): ReadonlyArray<Markup> => component.limits
    .filter((id) => id.startsWith(`${component.name}.`) === isOwn)
    .map((id) => limitRow(links, links.catalogue.limits.get(id)!))
  const [own, shared] = [rows(true), rows(false)]
  return table("limits", ["Limit", "Value", "Meaning and source"], [own, own.length > 0 && shared.length > 0 &&
    html`<tr class="group"><td colspan="3">Shared with other components</td></tr>\n`, shared])
}

const propertyKinds: Readonly<Record<PropertySpec["kind"], string>> = {
  always: "holds at every event.",
  leadsTo: "must follow within a time limit.",
  eventually: "holds once the faults have ended and the cluster is quiescent.",
  sometimes: "is a situation that some generated run must reach. It requires nothing of an implementation."
}

const propertyRow = (links: Links, property: PropertySpec): Markup => {
  const { exemptions, invariants, isJudgeOnly, isSimulatorOnly, needs, says, subscribesTo } = property
  const id = anchors.property(property.id)
  const { defects } = links.catalogue.specification
  const anchorOf = (name: string): string =>
    defects.some((one) => one.name === name) ? anchors.defect(name) : anchors.exemption(name)
  const subscriptions = subscribesTo.map((prefix) => {
    const [first] = links.catalogue.eventsOf(prefix)
    const text = prefix.replace(/\.$/, ".*")
    return first === undefined ? html`<code>${text}</code>` : links.event(first.type, text)
  })
  const needed = needs.map(({ description, events }) =>
    events.length === 0 ? description : `${description} (${events.map((prefix) => `${prefix}*`).join(", ")})`)
  return html`<tr id="${id}"><th scope="row">${permalink(id, html`<code>${property.id}</code>`)}</th><td>
    <p>${sentence(says)} ${isSimulatorOnly && html`<span class="badge">simulator only</span>`}${
      isJudgeOnly && html`<span class="badge">judge only</span>`}</p>
    ${property.deadline !== undefined && html`<p>Deadline: ${prose(property.deadline)}.</p>`}
    ${exemptions.length > 0 && html`<p>Exemptions: ${joined(exemptions.map(({ atMost_ms, name }) => [
      links.to(links.page, anchorOf(name), name), atMost_ms !== undefined && ` (at most ${atMost_ms} ms)`
    ]), "; ")}.</p>`}
    ${related("Checks", invariants.map((number) => links.invariant(number)))}
    <details class="related"><summary>Inputs</summary>
    <p>Events: ${subscriptions.length === 0 ? "all" : joined(subscriptions)}</p>
    ${needs.length > 0 && html`<p>Skipped unless the trace has: ${needed.join("; ")}</p>`}
    </details></td></tr>\n`
}

const propertyTable = (links: Links, properties: ReadonlyArray<PropertySpec>): Markup =>
  table("properties", ["Property", "Claim"], Object.entries(propertyKinds).map(([kind, meaning]) => {
    const ofKind = properties.filter((property) => property.kind === kind)
    return ofKind.length > 0 && html`<tr class="group"><td colspan="2"><b>${kind}</b>: each ${meaning}</td></tr>
      ${ofKind.map((property) => propertyRow(links, property))}`
  }))

const decisionsNamed = ({ catalogue }: Links, name: string): DecisionSpec =>
  catalogue.specification.decisions.find((decisions) => decisions.name === name)!

const chartsSection = (links: Links, { charts, header }: ComponentSpec): Section => ({
  id: "charts",
  title: `Event charts (${charts.length})`,
  parts: charts.map((chart) => ({ id: anchors.chart(chart), title: shortName(chart) })),
  body: [html`<p>${prose(header.summary)}</p>`, facts(headerFacts(header)),
    charts.map((chart) => chartSection(links, links.catalogue.charts.get(chart)!))]
})

const topicsSection = (links: Links, component: ComponentSpec): Section => {
  const items = topicsOf(component).map(({ decisions, page, title }) => [
    html`<b>${links.file(page, title)}</b>: `,
    decisions === undefined ? "The order of the steps inside Plimsoll's own component."
      : prose(decisionsNamed(links, decisions).header.summary)
  ])
  const body = [html`<p>Each topic has its own page, with a statechart and its rules.</p>`, bullets(items)]
  return { id: "decisions", title: "Topics", body }
}

/** The statecharts that bind every implementation. Without decision charts, those are the event charts. */
const chartSections = (links: Links, component: ComponentSpec): ReadonlyArray<Section> => {
  const { charts, decisions } = component
  if (hasTopicPages(component)) return [topicsSection(links, component)]
  if (decisions.length === 0) return charts.length === 0 ? [] : [chartsSection(links, component)]
  const parts = decisions.length === 1 ? [] : decisions.map((name) => ({ id: anchors.decisions(name), title: name }))
  const body = decisions.map((name) => statechartSection(decisionsNamed(links, name)))
  return [{ id: "decisions", title: "Statechart", body, parts }]
}

const rulesOfCharts = (links: Links, decisions: ReadonlyArray<string>): Section =>
  ({ id: "rules", title: "Rules", body: decisions.map((name) => rulesSection(links, decisionsNamed(links, name))) })

const referenceSections = (links: Links, component: ComponentSpec): ReadonlyArray<Section> => {
  const { catalogue } = links
  const { charts, decisions, defects, deviations, events, exemptions, invariants, limits, properties } = component
  const section = (title: string, { length }: ReadonlyArray<unknown>, body: Content): ReadonlyArray<Section> =>
    length === 0 ? [] : [{ id: title.toLowerCase().replace(" ", "-"), title: `${title} (${length})`, body }]
  const hasCharts = charts.length > 0 && decisions.length > 0 && !hasTopicPages(component)
  return [
    ...decisions.length === 0 || hasTopicPages(component) ? [] : [rulesOfCharts(links, decisions)],
    ...section("Properties", properties, propertyTable(links, properties.map((id) => catalogue.properties.get(id)!))),
    ...section("Known defects", defects, defectTable(links, component)),
    ...section("Exemptions", exemptions, exemptionTable(links, component)),
    ...section("Limits", limits, limitTable(links, component)),
    ...hasCharts ? [chartsSection(links, component)] : [],
    ...section("Events", events, eventTable(links, component)),
    ...section("Invariants", invariants,
      invariantTable(links, catalogue.specification.invariants.filter(({ number }) => invariants.includes(number)))),
    ...section("Deviations", deviations, html`<p>Where Plimsoll differs from Kubernetes.</p>${bullets(
      deviations.map((one) => html`${prose(one.text)} <code class="muted">${one.file}</code>`))}`)
  ]
}

export const componentPage = (links: Links, component: ComponentSpec): string => {
  const charts = chartSections(links, component)
  // A page without a statechart has only its properties to say.
  const reference = referenceSections(links, component)
    .map((section, index) => ({ ...section, isFolded: charts.length > 0 || index > 0 }))
  const opening = html`<p class="lead">${prose(component.guide.purpose)}</p>`
  const steps = stepsSections(links, component)
  // An event chart is long, so an overview comes before it.
  const first = component.decisions.length === 0 ? [...steps, ...charts] : [...charts, ...steps]
  const sections = [...first, ...guideSections(links, component), ...programsSections(links, component.name),
    ...reference, ...stepCasesSections(links, component.name), ...serverCasesSections(links, component.name)]
  return framed(links, component.name, opening, sections)
}

export const topicPage = (links: Links, component: ComponentSpec, { decisions, title }: Topic): string => {
  const opening = html`<p>This is one topic of ${links.component(component.name)}.</p>`
  const sections = decisions === undefined ? [chartsSection(links, component)] : [
    { id: "decisions", title: "Statechart", body: statechartSection(decisionsNamed(links, decisions)) },
    rulesOfCharts(links, [decisions])
  ]
  return framed(links, `${component.name}: ${title}`, opening, sections)
}
