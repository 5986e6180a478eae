/** A restart of a quiescent controller changes nothing. What it repairs, the controller had missed. */
import { recordsHistory } from "#harness/modes/controller/trials/checks/conventions.ts"
import {
  beyond,
  groupsOf,
  objectsFor,
  shownValues,
  type Transition
} from "#harness/modes/controller/trials/checks/transition.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { type Entry, outsideKind, type State } from "#harness/modes/controller/trials/state.ts"
import { refText } from "#properties/framework/object-ref.ts"

export interface RestartChange {
  readonly entry: Entry
  readonly field?: string
  readonly text: string
}

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet"]
const templateField = "spec.template"

/** `scheduled` has the families and "KEY PATH" of what changes on a schedule. */
export const changesBetween = (before: State, after: State, scheduled: ReadonlySet<string>): Array<RestartChange> => {
  const written = new Set(after.filter(({ isWritten }) => isWritten).map(({ key }) => key))
  const isCompared = ({ family, isCreated, key }: Entry): boolean =>
    (isCreated || written.has(key)) && !scheduled.has(family)
  const earlier = groupsOf(before.filter(isCompared))
  const later = groupsOf(after.filter(isCompared))
  return [...new Set([...earlier.keys(), ...later.keys()])].flatMap((key): ReadonlyArray<RestartChange> => {
    const old = earlier.get(key)
    const now = later.get(key)
    const { entry } = (now ?? old)!
    if (old?.count !== now?.count)
      return [{ entry, text: (old?.count ?? 0) < (now?.count ?? 0) ? "created" : "deleted" }]
    const changes = [...new Set([...old!.values.keys(), ...now!.values.keys()])].flatMap((field) => {
      const lost = beyond(old!.values.get(field), now!.values.get(field))
      const gained = beyond(now!.values.get(field), old!.values.get(field))
      const isOfController = !entry.isCreated || !field.startsWith("status.")
      if (lost.length + gained.length === 0 || !isOfController || scheduled.has(`${key} ${field}`)) return []
      if (recordsHistory(field) && !field.startsWith(templateField)) return []
      const values = ` from ${shownValues(entry, lost, gained[0])} to ${shownValues(entry, gained, lost[0])}`
      return [{ entry, field, text: `changed ${field}${entry.ref.kind === "Secret" ? "" : values} in` }]
    })
    // The state has no order of lists, but a new order in a template replaces the pods.
    const isReordered = workloadKinds.includes(entry.ref.kind) && old!.entry.template !== entry.template
    if (changes.length > 0 || !isReordered) return changes
    return [{ entry, field: templateField, text: "reordered the pod template of" }]
  })
}

/** A controller may note each start, but must not replace pods or credentials at each, or create a resource outside. */
const isHarmful = ({ entry, field = "" }: RestartChange): boolean =>
  (entry.ref.kind === outsideKind && field === "") ||
  field.startsWith(templateField) ||
  (entry.ref.kind === "Secret" && field.startsWith("data."))

/** `first` and `second` are the changes of two restarts in a row. */
export const restartViolations = (
  { intent, ownerOf }: Pick<Transition, "intent" | "ownerOf">,
  first: ReadonlyArray<RestartChange>,
  second: ReadonlyArray<RestartChange>
): ReadonlyArray<Violation> =>
  first
    .toSorted((a, b) => Number(b.entry.isCreated) - Number(a.entry.isCreated))
    .flatMap((change): ReadonlyArray<Violation> => {
      const { entry, field, text } = change
      const recurs = second.some((other) => other.entry.family === entry.family && other.field === field)
      const isOfWorkload = ownerOf(entry) !== undefined || intent.has(refText(entry.ref))
      if (recurs && !(isHarmful(change) && isOfWorkload)) return []
      const isRepair = !recurs && field !== templateField
      const message = `${recurs ? "each" : "a"} restart of the quiescent controller ${text} ${refText(entry.ref)}`
      return [
        {
          id: "operator.restart-changes-nothing",
          objects: objectsFor(entry, [ownerOf(entry)]),
          message: isRepair ? `${message}, so the controller had missed that` : message,
          ...(field !== undefined && { field })
        }
      ]
    })
