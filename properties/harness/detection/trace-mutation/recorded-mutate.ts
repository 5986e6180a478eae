/**
 * Mutations that apply to any event of a recording: dropping, duplicating or reordering it, and changing a field in
 * that event alone or from then on.
 */
import {
  edited, editedAt, type Mutator, nameOf, type RecordedHistory, type RecordedLine, revisionOf, withoutAll
} from "#harness/detection/trace-mutation/recorded-history.ts"
import type { Pick } from "#harness/detection/trace-mutation/mutate.ts"

const whatOf = (line: RecordedLine): string => `${line.type} ${nameOf(line)} ${revisionOf(line)}`

const dropped = (type: string): Mutator => ({ lines }, place) => lines[place]!.type !== type ? undefined
  : { what: `${whatOf(lines[place]!)} is dropped`, place, edits: withoutAll([place]) }

const repeated: Mutator = ({ lines }, place) =>
  ({ what: `${whatOf(lines[place]!)} is duplicated`, place, edits: new Map(), repeats: new Set([place]) })

/** Swaps two lines but not their arrival times. */
const exchanged = (a: RecordedLine, b: RecordedLine): [RecordedLine, RecordedLine] => [
  { ...b, ...(a.at === undefined ? {} : { at: a.at }) }, { ...a, ...(b.at === undefined ? {} : { at: b.at }) }]

const arrivesLate: Mutator = (history, place) => {
  const other = history.neighbour(place)
  if (other === undefined) return undefined
  const [first, second] = [history.lines[place]!, history.lines[other]!]
  const [earlier, later] = exchanged(first, second)
  return { what: `${whatOf(second)} arrives before ${whatOf(first)}`, place, other,
    edits: new Map([[place, earlier], [other, later]]) }
}

const withRevision = (line: RecordedLine, revision: number): RecordedLine => edited(line, (object) => {
  object.metadata.resourceVersion = String(revision)
})
/** Swaps two changes but not their revisions, as if the second had been committed first. */
const reordered = (which: (history: RecordedHistory, place: number) => number | undefined): Mutator =>
  (history, place) => {
  const other = which(history, place)
  if (other === undefined) return undefined
  const [first, second] = [history.lines[place]!, history.lines[other]!]
  const [earlier, later] = exchanged(first, second)
  return { what: `${whatOf(second)} comes before ${whatOf(first)}`, place, other, edits: new Map([
    [place, withRevision(earlier, revisionOf(first))], [other, withRevision(later, revisionOf(second))]]) }
}

const revised: Mutator = ({ lines }, place, pick) => {
  const line = lines[place]!
  const by = [-40, -3, -1, 1, 3, 40][pick(6)]!
  const revision = revisionOf(line) + by
  return revision < 1 ? undefined
    : { what: `${whatOf(line)} is ${revision}`, place, edits: new Map([[place, withRevision(line, revision)]]) }
}

/** Collects the paths of all scalar fields. */
const leavesOf = (value: unknown, path: ReadonlyArray<string>, into: Array<ReadonlyArray<string>>): void => {
  if (typeof value !== "object" || value === null) {
    if (value !== null) into.push(path)
    return
  }
  for (const [key, inner] of Object.entries(value)) leavesOf(inner, [...path, key], into)
}
const at = (object: any, path: ReadonlyArray<string>): any => path.reduce((value, key) => value?.[key], object)
const put = (object: any, path: ReadonlyArray<string>, value: unknown): void => {
  at(object, path.slice(0, -1))[path.at(-1)!] = value
}
const timestampPattern = /^\d{4}-\d\d-\d\dT/
const opposites: Readonly<Record<string, string>> = { True: "False", False: "True", Unknown: "True", Pending: "Running",
  Running: "Pending", Succeeded: "Failed", Failed: "Succeeded" }
/** Another plausible value. */
const otherThan = (value: unknown): unknown => typeof value === "number" ? value + 1
  : typeof value === "boolean" ? !value
    : typeof value !== "string" ? "other"
      : timestampPattern.test(value) ? new Date(Date.parse(value) + 3_600_000).toISOString().replace(/\.\d+/, "")
        : opposites[value] ?? (/^\d+$/.test(value) ? String(Number(value) + 1) : `${value}x`)

/** managedFields is the server's bookkeeping, and the resourceVersion has a mutation of its own. */
const isOfServer = ([first, second]: ReadonlyArray<string>): boolean =>
  first === "metadata" && (second === "managedFields" || second === "resourceVersion")

const changed = (isFromThere: boolean): Mutator => (history, place, pick: Pick) => {
  const line = history.lines[place]!
  const paths: Array<ReadonlyArray<string>> = []
  leavesOf(line.object, [], paths)
  const mutablePaths = paths.filter((one) => !isOfServer(one))
  if (mutablePaths.length === 0) return undefined
  const path = mutablePaths[pick(mutablePaths.length)]!
  const was = at(line.object, path)
  const is = otherThan(was)
  const places = (isFromThere ? history.from(place) : [place]).filter((one) =>
    at(history.lines[one]!.object, path) === was)
  if (isFromThere && places.length < 2) return undefined
  return { what: `${whatOf(line)}: ${path.join(".")} ${JSON.stringify(was)} is ${JSON.stringify(is)}`
    + (isFromThere ? ` from there on (${places.length})` : ""), place, path,
  edits: editedAt(history, places, (object) => put(object, path, is)) }
}

const disowned: Mutator = (history, place) => {
  const line = history.lines[place]!
  if (line.object.metadata.ownerReferences === undefined) return undefined
  return { what: `${whatOf(line)} and what follows: no owner`, place, edits: editedAt(history, history.from(place),
    ({ metadata }) => { delete metadata.ownerReferences }) }
}
const unlabelled: Mutator = (history, place, pick) => {
  const line = history.lines[place]!
  const labels = Object.keys(line.object.metadata.labels ?? {})
  if (labels.length === 0) return undefined
  const label = labels[pick(labels.length)]!
  return { what: `${whatOf(line)} and what follows: no label ${label}`, place, path: ["metadata", "labels", label],
    edits: editedAt(history, history.from(place), ({ metadata }) => { delete metadata.labels?.[label] }) }
}

export const ofEvents = {
  "creation dropped": dropped("ADDED"),
  "change dropped": dropped("MODIFIED"),
  "deletion dropped": dropped("DELETED"),
  "told twice": repeated,
  "arrives out of order": arrivesLate,
  "swapped with its object's next": reordered((history, place) => history.nextOf(place)),
  "swapped with its kind's next": reordered((history, place) => history.neighbour(place)),
  "revision": revised,
  "field, once": changed(false),
  "field, from there on": changed(true),
  "owner taken away": disowned,
  "label taken away": unlabelled
} as const satisfies Readonly<Record<string, Mutator>>

