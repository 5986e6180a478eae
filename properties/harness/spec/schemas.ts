/** The JSON Schemas of the events, and of a trace's header, lines and footer. */
import { Schema } from "effect"
import { Line } from "#model/events.ts"
import { eventSchemas, jsonSchemaOf } from "#harness/spec/events.ts"
import type { EventSpec, JsonObject } from "#harness/spec/shape.ts"
import { sourceNotes } from "#harness/spec/source-notes.ts"
import { Footer, formatVersion, Header } from "#traces/format.ts"

const $schema = "https://json-schema.org/draft/2020-12/schema"

/** Adds a title and descriptions to the schema of an object. `more` adds keywords to its fields. */
const documented = (
  title: string, description: string, schema: JsonObject, fields: Readonly<Record<string, string>>,
  more: Readonly<Record<string, JsonObject>> = {}
): JsonObject => ({
  $schema, title, description, ...schema,
  properties: Object.fromEntries(Object.entries(schema["properties"] as Record<string, JsonObject>).map(
    ([name, field]) => [name, { ...fields[name] ? { description: fields[name] } : {}, ...field, ...more[name] }]))
})

/** Selects by `type` with if and then, so that a validator reports the errors of one event and not of all. */
const anyEvent = (types: ReadonlyArray<string>): JsonObject => ({
  $schema, title: "Event", description: "Any event. Its `type` selects its schema in events/.",
  type: "object", required: ["type"], properties: { type: { enum: types } },
  allOf: types.map((type) => ({
    // oxlint-disable-next-line no-thenable
    if: { required: ["type"], properties: { type: { const: type } } }, then: { $ref: `events/${type}.json` }
  }))
})

/** By path below data/schemas/. */
export const schemaFiles = (events: ReadonlyArray<EventSpec>): ReadonlyMap<string, JsonObject> => {
  const { records } = sourceNotes()
  const schemas = eventSchemas()
  const formats = Array.from({ length: formatVersion }, (_, i) => i + 1)
  return new Map([
    ["header.json", documented("Trace header", "The first line of a trace.", jsonSchemaOf(Header), records["Header"]!,
      { format: { enum: formats } })],
    ["line.json", documented("Trace line", "Each line between a trace's header and its footer.",
      jsonSchemaOf(Schema.Struct({ ...Line.fields, event: Schema.Any })), records["Line"]!,
      { event: { $ref: "event.json" } })],
    ["footer.json", documented("Trace footer", "The last line of a trace.", jsonSchemaOf(Footer), records["Footer"]!)],
    ["event.json", anyEvent(events.map(({ type }) => type))],
    ...events.map(({ description, fields, recordedAs, type }) => [`events/${type}.json`, {
      ...documented(type, description, schemas.get(type)!,
        Object.fromEntries(fields.map((field) => [field.name, field.description]))),
      $comment: recordedAs
    }] as const)
  ])
}
