/** Writes events as a Mermaid sequence diagram: an arrow leads from the actor of an event's cause to its own. */
import type { Line } from "#model/events.ts"
import { clip, describe, isOfRun, type Selection, selectedCauses } from "#traces/export/selection.ts"

/** Mermaid's default `maxTextSize`. It draws no longer diagram. */
export const diagram_max = 50_000
const details_max = 120
const note_max = 400
const actor_max = 60
const columns = { event: 44, note: 72 }
/** Backgrounds that suit a light and a dark theme. */
const colours = { run: "rgba(0, 120, 255, 0.25)", violation: "rgba(255, 0, 0, 0.25)" }

/**
 * Replaces each character that Mermaid, HTML or Markdown could interpret by an entity code, and shows control
 * characters as in JSON. A colon is safe before a space.
 */
const escape = (text: string): string => text
  .replace(/[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069]/gu,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)
  .replace(/[^A-Za-z0-9 .,/=?()[\]{}'"_+→…✗:-]|:(?! )/gu, (one) => `#${one.codePointAt(0)};`)

/** Joins paragraphs, each broken at spaces into lines of about `width` characters. */
const label = (width: number, ...paragraphs: ReadonlyArray<string>): string => paragraphs
  .flatMap((text) => text.replace(/\s+/g, " ").match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, "gu")) ?? [])
  .map(escape).join("<br/>")

const heading = ({ at_ms, event, seq }: Line, mark: number | undefined): string =>
  `${seq === mark ? "✗ " : ""}${event.type} (${seq}, ${(at_ms / 1_000).toFixed(3)} s)`

const on = (colour: string, note: string): ReadonlyArray<string> => [`rect ${colour}`, `  ${note}`, "end"]

/** The diagram without its first `omitted` events. */
const diagram = (selection: Selection, seen: ReadonlyArray<string>, omitted: number): ReadonlyArray<string> => {
  const { mark, names, violation } = selection
  const lines = selection.lines.filter(({ seq }, i) => i >= omitted || seq === mark)
  const causes = selectedCauses({ ...selection, lines })
  const actors = [...new Set(lines.filter((line) => !isOfRun(line)).map(({ actor }) => actor))]
  if (actors.length === 0) actors.push("world")
  const id = (actor: string): string => `p${actors.indexOf(actor)}`
  // A note over several actors does not grow with its text, and over fewer than four it is too narrow.
  const everyActor = actors.length < 4 ? `p${(actors.length - 1) >> 1}` : `p0,p${actors.length - 1}`
  const across = (...paragraphs: ReadonlyArray<string>): string =>
    `Note over ${everyActor}: ${label(columns.note, ...paragraphs)}`
  const row = (line: Line): string | ReadonlyArray<string> => {
    const { details, subject } = describe(line, names)
    if (isOfRun(line)) return on(colours.run, across(heading(line, mark), clip(details, details_max)))
    const body = label(columns.event, clip(subject, details_max), clip(details, details_max))
    const text = escape(heading(line, mark)) + (body === "" ? "" : `<br/>${body}`)
    const cause = causes[line.seq]
    return cause === undefined || isOfRun(cause) || cause.actor === line.actor ? `Note over ${id(line.actor)}: ${text}`
      : `${id(cause.actor)}${cause.seq === line.cause ? "->>" : "-->>"}${id(line.actor)}: ${text}`
  }
  const left = selection.lines.length - lines.length
  const conclusion = violation === undefined ? [] : on(colours.violation, across(
    `✗ Violation of ${clip(violation.id, note_max)}: ${clip(violation.says, note_max)}`,
    clip(violation.message, note_max), violation.isDeadline ? `Event ${mark} started the deadline.` : ""))
  return ["sequenceDiagram", ...[
    // A leading "wrap: " would be a directive, so no colon of a name stays.
    ...actors.map((actor) =>
      `participant ${id(actor)} as ${escape(clip(actor.trim() || "(unnamed)", actor_max)).replaceAll(":", "#58;")}`),
    ...left === 0 ? [] : [across(`Earlier events left out, because Mermaid limits a diagram's size: ${left}`)],
    ...lines.flatMap(row),
    ...seen.slice(0, 3).map((sentence) => across(`Informer cache: ${clip(sentence, note_max)}`)),
    ...conclusion
  ].map((statement) => `  ${statement}`)]
}

/**
 * The lines of the diagram. `seen` has sentences about informer caches. If the events do not fit into `diagram_max`
 * characters, the diagram has the marked event and the last ones that do.
 */
export const mermaid = (selection: Selection, seen: ReadonlyArray<string> = []): ReadonlyArray<string> => {
  const { length } = selection.lines
  // No event takes fewer than 25 characters.
  for (let kept = Math.min(length, diagram_max / 25); ; kept = Math.floor(kept * 0.9)) {
    const lines = diagram(selection, seen, length - kept)
    if (kept === 0 || lines.reduce((size, line) => size + line.length + 1, 0) <= diagram_max) return lines
  }
}
