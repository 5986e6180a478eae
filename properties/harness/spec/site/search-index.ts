/** The entries that the site's search finds. */
import { anchors, type Catalogue, invariantsPage, pageOf } from "#properties/harness/spec/site/links.ts"
import type { SearchEntry } from "#traces/page-data/site.ts"

const entry = (kind: SearchEntry["kind"], name: string, owner: string, text: string, url: string): SearchEntry =>
  ({ kind, name, owner, text: text.replaceAll("`", "").trim(), url })
const at = (component: string, anchor: string): string => `${pageOf(component)}#${anchor}`

export const searchIndex = (catalogue: Catalogue): ReadonlyArray<SearchEntry> => {
  const { charts, components, events, invariants, limits, properties } = catalogue.specification
  return [
    ...components.flatMap(({ covers, deviations, group, header, name }) => [
      entry("component", name, group, `${covers}. ${header.summary}`, pageOf(name)),
      ...deviations.map(({ file, text }) => entry("deviation", file, name, text, at(name, "deviations")))
    ]),
    ...charts.flatMap(({ actions, component, guards, header, name, states, terms }) => [
      entry("chart", name, component, header?.summary ?? `States: ${states.map(({ key }) => key).join(", ")}`,
        at(component, anchors.chart(name))),
      ...states.map(({ description, path }) =>
        entry("state", path, name, description, at(component, anchors.state(name, path)))),
      ...guards.map((guard) =>
        entry("guard", guard.name, name, guard.requires, at(component, anchors.guard(name, guard.name)))),
      ...actions.map((one) =>
        entry("action", one.name, name, one.description, at(component, anchors.action(name, one.name)))),
      ...Object.entries(terms).map(([term, text]) =>
        entry("term", term, name, text, at(component, anchors.term(name, term))))
    ]),
    ...events.map(({ component, description, fields, type }) => entry("event", type, component,
      description || fields.map(({ name }) => name).join(", "), at(component, anchors.event(type)))),
    ...limits.map(({ description, id, name, source, unit, value }) => {
      const [component] = catalogue.usersOf(id)
      return entry("limit", name, component!, `${`${JSON.stringify(value)} ${unit}`.trim()}. ${description} ${source}`,
        at(component!, anchors.limit(id)))
    }),
    ...properties.map(({ component, id, says }) =>
      entry("property", id, component, says, at(component, anchors.property(id)))),
    ...invariants.map(({ number, says }) =>
      entry("invariant", `invariant ${number}`, "", says, `${invariantsPage}#${anchors.invariant(number)}`))
  ]
}
