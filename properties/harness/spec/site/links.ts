/** The addresses of the site's pages and anchors, and the links between the parts of the specification. */
import { linkOfStep } from "#harness/report/requirement-rows.ts"
import { chartOfPrograms, componentOfPrograms } from "#harness/spec/programs.ts"
import type {
  CaseSpec, ChartSpec, ComponentSpec, EventSpec, LimitSpec, PropertySpec, Specification
} from "#harness/spec/shape.ts"
import { type Content, html, type Markup } from "#harness/spec/site/markup.ts"

export const pageOf = (component: string): string => `components/${component}.html`
export const casesPageOf = (component: string): string => `cases/${component}.html`

/** A component with more decision charts than this has a page for each, and one for its event charts. */
const decisionsPerPage_max = 3
export const hasTopicPages = ({ decisions }: ComponentSpec): boolean => decisions.length > decisionsPerPage_max
export const chartsPageOf = (component: ComponentSpec): string =>
  pageOf(hasTopicPages(component) ? `${component.name}-charts` : component.name)
export const decisionsPageOf = (component: ComponentSpec, decisions: string): string =>
  pageOf(hasTopicPages(component) ? decisions : component.name)

export const manualPage = "manual/index.html"
export const defectsPage = "defects.html"
export const differencesPage = "differences.html"
export const fieldsPage = "fields.html"
export const formatsPage = "formats.html"
export const scenarioPage = "scenario-format.html"
export const inputLimitsPage = "input-limits.html"
export const invariantsPage = "invariants.html"

/** "elector" for "leader-election.elector". */
export const shortName = (name: string): string => name.slice(name.indexOf(".") + 1)

export const anchors = {
  serverCase: (id: string): string => `case-${id}`,
  shared: "shared",
  chart: (chart: string): string => `chart-${shortName(chart)}`,
  state: (chart: string, path: string): string => `state-${shortName(chart)}-${path}`,
  transition: (chart: string, index: number): string => `transition-${shortName(chart)}-${index}`,
  guard: (chart: string, guard: string): string => `guard-${shortName(chart)}-${guard}`,
  action: (chart: string, action: string): string => `action-${shortName(chart)}-${action}`,
  term: (chart: string, term: string): string => `term-${shortName(chart)}-${term.replace(/\W+/g, "-")}`,
  decisions: (name: string): string => `decisions-${name}`,
  rule: (decisions: string, rule: string): string => `rule-${decisions}-${rule}`,
  work: (decisions: string, work: string): string => `work-${decisions}-${work}`,
  exemption: (name: string): string => `exemption-${name}`,
  defect: (name: string): string => `defect-${name}`,
  event: (type: string): string => `event-${type}`,
  limit: (id: string): string => `limit-${id}`,
  property: (id: string): string => `property-${id}`,
  invariant: (number: number): string => `invariant-${number}`,
  field: (type: string, name: string): string => `${type}.${name}`,
  stepTerm: (term: string): string => `definition-${term.replace(/\W+/g, "-")}`,
  stepCases: (step: string): string => `cases-${step}`
}

/** The files that `plimsoll spec` writes beside the site. */
export const dataFiles = {
  steps: (component: string): string => `data/steps/${component}.json`,
  suite: (component: string): string => `data/suites/${component}.json`,
  serverSuite: (component: string): string => `data/server-suites/${component}.json`,
  chart: (chart: string): string => `data/charts/${chart}.json`,
  vectors: (chart: string): string => `data/vectors/charts/${chart}.json`,
  decisions: (name: string): string => `data/decisions/${name}.json`,
  outcomeVectors: (name: string): string => `data/vectors/outcomes/${name}.json`,
  decisionVectors: (name: string): string => `data/vectors/decisions/${name}.json`,
  event: (type: string): string => `data/schemas/events/${type}.json`
}

const by = <T, K>(items: ReadonlyArray<T>, keyOf: (item: T) => K): ReadonlyMap<K, T> =>
  new Map(items.map((item) => [keyOf(item), item]))

/** Looks the parts of a specification up by their names. */
export class Catalogue {
  readonly specification: Specification
  readonly charts: ReadonlyMap<string, ChartSpec>
  readonly events: ReadonlyMap<string, EventSpec>
  readonly limits: ReadonlyMap<string, LimitSpec>
  readonly properties: ReadonlyMap<string, PropertySpec>
  /** The component whose suite has the case, by the case's id. */
  readonly suiteOfCase: ReadonlyMap<string, string>
  readonly #subscribers = new Map<string, ReadonlyArray<PropertySpec>>()

  constructor(specification: Specification) {
    this.specification = specification
    this.charts = by(specification.charts, ({ name }) => name)
    this.events = by(specification.events, ({ type }) => type)
    this.limits = by(specification.limits, ({ id }) => id)
    this.properties = by(specification.properties, ({ id }) => id)
    this.suiteOfCase = new Map(Object.entries(specification.suites).flatMap(([component, cases]) =>
      cases.map(({ id }) => [id, component])))
  }

  component(name: string): ComponentSpec {
    return this.specification.components.find((component) => component.name === name)!
  }

  pageOfChart(chart: string): string {
    return chartsPageOf(this.component(this.charts.get(chart)!.component))
  }

  /** The events that a property's subscription selects. "pods.updated" selects `object.updated`, for pods only. */
  eventsOf(prefix: string): ReadonlyArray<EventSpec> {
    const starting = (start: string) => this.specification.events.filter(({ type }) => type.startsWith(start))
    return starting(prefix).length > 0 ? starting(prefix) : starting(`object.${shortName(prefix)}`)
  }

  subscribersOf(type: string): ReadonlyArray<PropertySpec> {
    if (this.#subscribers.size === 0) {
      const { events, properties } = this.specification
      const prefixes = [...new Set(properties.flatMap(({ subscribesTo }) => subscribesTo))]
        .map((prefix) => ({ prefix, selected: this.eventsOf(prefix) }))
      for (const event of events) {
        const selecting = new Set(prefixes.flatMap(({ prefix, selected }) => selected.includes(event) ? [prefix] : []))
        this.#subscribers.set(event.type, properties.filter((one) => one.subscribesTo.some((to) => selecting.has(to))))
      }
    }
    return this.#subscribers.get(type)!
  }

  /** The components that list the limit. The one that defines it comes first. */
  usersOf(limit: string): ReadonlyArray<string> {
    const isDefining = (name: string): number => Number(limit.startsWith(`${name}.`))
    return this.specification.components.filter(({ limits }) => limits.includes(limit)).map(({ name }) => name)
      .toSorted((a, b) => isDefining(b) - isDefining(a))
  }
}

/** The links from one page. An event, a limit or an invariant that the page shows itself is linked there. */
export class Links {
  readonly catalogue: Catalogue
  readonly page: string
  /** The relative path to the root of the site. */
  readonly root: string
  readonly #component: ComponentSpec | undefined

  constructor(catalogue: Catalogue, page: string) {
    this.catalogue = catalogue
    this.page = page
    this.root = page.includes("/") ? "../" : ""
    this.#component = catalogue.specification.components.find(({ name }) => pageOf(name) === page)
  }

  to(page: string, anchor: string, text: Content): Markup {
    const path = page === this.page && anchor !== "" ? "" : this.root + page
    return html`<a href="${path}${anchor !== "" && `#${anchor}`}">${text}</a>`
  }

  file(path: string, text: Content): Markup {
    return this.to(path, "", text)
  }

  component(name: string): Markup {
    return this.to(pageOf(name), "", name)
  }

  step(id: string): Markup {
    const [page, anchor] = linkOfStep(id).split("#")
    return this.to(page!, anchor!, html`<code>${id}</code>`)
  }

  case({ id, name }: CaseSpec): Markup {
    return this.to(casesPageOf(this.catalogue.suiteOfCase.get(id)!), id, name)
  }

  /** A link to an anchor in the section of a chart. */
  inChart(chart: string, anchor: string, text: Content): Markup {
    return this.to(this.catalogue.pageOfChart(chart), anchor, text)
  }

  chart(name: string): Markup {
    return this.inChart(name, anchors.chart(name), name)
  }

  event(type: string, text: string = type): Markup {
    const page = this.#component?.events.includes(type) ? this.page : pageOf(this.catalogue.events.get(type)!.component)
    return this.to(page, anchors.event(type), html`<code>${text}</code>`)
  }

  term(chart: string, term: string, text: string): Markup {
    const anchor = anchors.term(chart, term)
    if (chart === chartOfPrograms) return this.to(pageOf(componentOfPrograms), anchor, text)
    return this.inChart(chart, anchor, text)
  }

  limit(id: string, text: string = this.catalogue.limits.get(id)!.name): Markup {
    const page = this.#component?.limits.includes(id) ? this.page : pageOf(this.catalogue.usersOf(id)[0]!)
    return this.to(page, anchors.limit(id), html`<code>${text}</code>`)
  }

  property(id: string): Markup {
    return this.to(pageOf(this.catalogue.properties.get(id)!.component), anchors.property(id), id)
  }

  invariant(number: number): Markup {
    const page = this.#component?.invariants.includes(number) ? this.page : invariantsPage
    return this.to(page, anchors.invariant(number), `invariant ${number}`)
  }
}
