/** A report file has the hash of its own text, which shows whether the user has edited it, wherever the file is. */
import { hash } from "node:crypto"

const label = "plimsoll-sha256:"
const length = 64

/** The place of the hash's digits, or -1. */
const placeIn = (text: string): number => (text.includes(label) ? text.lastIndexOf(label) + label.length : -1)

/** Markup gets a comment, and a SARIF log a property. */
export const withChecksum = (text: string): string => {
  const labelled = text.startsWith("{")
    ? text.replace(/\s*\}\s*$/, `,\n  "properties": {\n    "checksum": "${label}"\n  }\n}\n`)
    : `${text}\n<!-- ${label} -->\n`
  const place = placeIn(labelled)
  return labelled.slice(0, place) + hash("sha256", labelled) + labelled.slice(place)
}

/** Releases up to 0.11.0 wrote no checksum. */
export const checksumState = (text: string): "absent" | "edited" | "intact" => {
  const place = placeIn(text)
  if (place < 0) return "absent"
  const expected = hash("sha256", text.slice(0, place) + text.slice(place + length))
  return text.startsWith(expected, place) ? "intact" : "edited"
}
