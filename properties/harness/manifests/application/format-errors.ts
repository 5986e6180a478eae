/** Finds the text that Go's printf writes for a value that is absent or has another type, such as "%!s(<nil>)". */
import type { Warning } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

export const formatErrorId = "manifest.format-error"

/** Only the verb and the type are quoted, because the value may be secret. */
const formatError = /%![a-zA-Z]?\((?:<nil>\)|MISSING\)|EXTRA |[\w.[\] {}]+=)/

function* stringsIn(value: unknown, field: string): Generator<readonly [field: string, text: string]> {
  if (typeof value === "string") yield [field, value]
  else if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) yield* stringsIn(item, `${field}[${index}]`)
  } else if (isRecord(value)) {
    for (const [key, child] of Object.entries(value)) yield* stringsIn(child, field === "" ? key : `${field}.${key}`)
  }
}

export const formatWarnings = ({ chart, object }: Manifest): ReadonlyArray<Warning> => {
  if (chart === undefined || isDefinition(object)) return []
  return [...stringsIn(object, "")].flatMap(([field, text]) => {
    const isEncoded = object.kind === "Secret" && field.startsWith("data.")
    const found = formatError.exec(isEncoded ? Buffer.from(text, "base64").toString() : text)
    if (found === null) return []
    const message = `${field} contains ${found[0]}, so its template formats a value that is absent or of another type`
    return [{ id: formatErrorId, subject: subjectOf(object), field, message }]
  })
}
