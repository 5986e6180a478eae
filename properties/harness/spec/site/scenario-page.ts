/** The page with the fields, steps and faults of a scenario, from its JSON Schema, and the faults of each mode. */
import { readFileSync } from "node:fs"
import { allFaultNames, injectedFor, type Place, places } from "#harness/options/fault-names.ts"
import { packageFile } from "#harness/package-files.ts"
import { framed } from "#harness/spec/site/frame.ts"
import type { Links } from "#harness/spec/site/links.ts"
import { bullets, type Content, html, type Markup, prose, sentence, table } from "#harness/spec/site/markup.ts"
import { sourceNotes } from "#harness/spec/source-notes.ts"

interface JsonSchema {
  readonly description?: string
  readonly properties?: Readonly<Record<string, JsonSchema>>
  readonly required?: ReadonlyArray<string>
  readonly items?: JsonSchema
  readonly anyOf?: ReadonlyArray<JsonSchema>
  readonly allOf?: ReadonlyArray<JsonSchema>
  readonly enum?: ReadonlyArray<string | number>
}

const row = (name: Content, ...cells: ReadonlyArray<Content>): Markup =>
  html`<tr>
    <th scope="row">${name}</th>
    ${cells.map((cell) => html`<td>${cell}</td>`)}
  </tr> `

const code = (name: string): Markup => html`<code>${name}</code>`
const alternativesOf = (schema: JsonSchema): ReadonlyArray<JsonSchema> => schema.anyOf ?? [schema]

/** The schema's form as a mapping, which has no fields if there is no such form. */
const mappingOf = (schema: JsonSchema): JsonSchema =>
  alternativesOf(schema).find(({ properties }) => properties !== undefined) ?? {}

const fieldList = ({ properties = {}, required = [] }: JsonSchema, omitted?: string): Content => {
  const fields = Object.entries(properties).filter(([name]) => name !== omitted)
  const texts = fields.map(([name, { enum: values }]) => {
    const text = values === undefined ? `\`${name}\`` : `\`${name}\` (${values.join(", ")})`
    return required.includes(name) ? text : `[${text}]`
  })
  return prose(texts.join(", "))
}

const fieldRows = ({ properties = {} }: JsonSchema, prefix = ""): ReadonlyArray<Markup> =>
  Object.entries(properties).flatMap(([name, field]) => [
    row(code(prefix + name), prose(field.description ?? field.allOf?.[0]?.description ?? "")),
    ...fieldRows(field, `${prefix}${name}.`)
  ])

const faultTable = (faults: JsonSchema): Markup => {
  const rows = alternativesOf(faults).map((fault) => {
    const type = String(fault.properties!["type"]!.enum![0])
    const [effect = "", ...items] = (fault.description ?? sourceNotes().faults[type]!).split(/ - (?=")/)
    return row(code(type), fieldList(fault, "type"), [sentence(effect), bullets(items.map(prose))])
  })
  return table("", ["Type", "Fields", "Effect"], rows)
}

const modeTable = (): Markup => {
  const columns = Object.keys(places) as ReadonlyArray<Place>
  const rows = allFaultNames.map((name) => {
    const cells = columns.map((place) => {
      const faults: ReadonlyArray<string> = injectedFor(name, place)
      return faults.includes(name) ? "yes" : prose(faults.map((fault) => `\`${fault}\``).join(", "))
    })
    return row(code(name), ...cells)
  })
  return table("", ["Name", ...columns.map((place) => places[place].command)], rows)
}

export const scenarioPageHtml = (links: Links): string => {
  const scenario = JSON.parse(readFileSync(packageFile("docs/scenario.schema.json"), "utf8")) as JsonSchema
  const { controllerFaults, steps } = scenario.properties!
  const forms = mappingOf(steps!.items!).properties!
  const stepRows = Object.entries(forms).map(([name, step]) => {
    const fields = name === "inject" ? html`<a href="#inject">See below</a>` : fieldList(mappingOf(step))
    return row(code(name), fields, prose(step.description ?? ""))
  })
  const lead = html`<p class="lead">
    These tables have the fields of a ${links.file("manual/scenarios.html", "scenario")}, and the names of the faults.
    Fields in brackets are optional.
  </p>`
  const modes = html`<p>A mode injects the narrower faults in its cell, and refuses a name whose cell is empty.</p>`
  return framed(links, "Scenarios and faults", lead, [
    { id: "fields", title: "Fields", body: table("", ["Field", "Meaning"], fieldRows(scenario)) },
    { id: "steps", title: "Steps", body: table("", ["Step", "Fields", "Effect"], stepRows) },
    { id: "inject", title: "Faults of the step inject", body: faultTable(forms["inject"]!) },
    { id: "controller-faults", title: "Faults of a controller", body: faultTable(controllerFaults!.items!) },
    { id: "modes", title: "The names that --faults takes", body: [modes, modeTable()] }
  ])
}
