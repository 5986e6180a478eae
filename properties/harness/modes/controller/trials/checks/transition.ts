/** What the checks of one step without faults look at. */
import type { Step } from "#model/events/steps.ts"
import { hasFinished, isPaused, reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { contentOf, type Intent, leavesOf } from "#harness/modes/controller/trials/intent.ts"
import { type Entry, outsideKind, type State } from "#harness/modes/controller/trials/state.ts"
import { isCustomObject } from "#harness/modes/controller/trials/samples.ts"
import { type ObjectRef, refOfText, refText } from "#properties/framework/object-ref.ts"

export interface Snapshot {
  readonly state: State
  /** True if the controller still logged errors, or its requests still failed, when the state had stopped changing. */
  readonly isFailing: boolean
  /**
   * True if it called a server in this step that does not satisfy it for the samples either. Its errors then say
   * nothing.
   */
  readonly isCutOff: boolean
  /** True if its last attempt to reach some server has failed, and it still logged errors. */
  readonly stopsAtServer?: boolean
  /** True if it still logged errors that neither an unreachable server nor a made-up answer explains. */
  readonly hasOwnErrors?: boolean
}

export interface Transition {
  /** Absent for the creation of the manifests. */
  readonly step: Step | undefined
  readonly before: Snapshot
  readonly after: Snapshot
  readonly earlier: Intent
  readonly intent: Intent
  /** The subjects in which the two intents differ. */
  readonly touched: ReadonlyArray<string>
  /** The subject of the user's object for which the controller created the entry, if that is known. */
  readonly ownerOf: (entry: Entry) => string | undefined
  /** The keys, families and "KEY PATH" of what differs between two trials anyway. */
  readonly unstable: ReadonlySet<string>
  /** Whether the controller has deleted a claim after an edit: in this step, or only in an earlier one. */
  readonly prunesClaims?: "now" | "earlier" | undefined
}

/** The objects with one key. Several share a key if their names are generated. */
export interface Group {
  readonly entry: Entry
  readonly count: number
  readonly values: Entry["values"]
}

export const groupsOf = (state: State): ReadonlyMap<string, Group> => {
  const groups = new Map<string, Group>()
  for (const [key, entries] of Map.groupBy(state, (entry) => entry.key)) {
    const values = new Map<string, ReadonlyArray<string>>()
    for (const [path, own] of entries.flatMap((entry) => [...entry.values])) {
      values.set(path, [...(values.get(path) ?? []), ...own])
    }
    groups.set(key, { entry: entries[0]!, count: entries.length, values })
  }
  return groups
}

/** The items of the first list that the second lacks. An item that occurs twice must be there twice. */
export const beyond = (
  items: ReadonlyArray<string> = [],
  others: ReadonlyArray<string> = []
): ReadonlyArray<string> => {
  const remaining = [...others]
  return items.filter((item) => !remaining.includes(item) || remaining.splice(remaining.indexOf(item), 1).length === 0)
}

export const entryOf = (state: State, subject: string | undefined): Entry | undefined =>
  state.find(({ ref }) => refText(ref) === subject)

/** True if the status of the subject reports a problem, for which no server is to blame. */
export const hasOwnProblem = ({ isCutOff, state }: Snapshot, subject: string | undefined): boolean =>
  !isCutOff && reportsProblem(entryOf(state, subject))

/** True if the controller is not meant to act on the object any more. */
export const isAtRest = ({ after, before, earlier, intent }: Transition, subject: string): boolean =>
  isPaused(intent.get(subject) ?? earlier.get(subject)) ||
  [before, after].some(({ state }) => hasFinished(entryOf(state, subject)))

/** The entry, and then the user's objects that a waiver may name. */
export const objectsFor = (entry: Entry, subjects: ReadonlyArray<string | undefined>): ReadonlyArray<ObjectRef> => [
  entry.ref,
  ...[...new Set(subjects)].filter((subject) => subject && subject !== refText(entry.ref)).map((one) => refOfText(one!))
]

export const isOwnedBy = ({ ref, values }: Entry, subject: string): boolean => {
  const owner = refOfText(subject)
  const isInScope = owner.namespace === undefined || ref.namespace === undefined || owner.namespace === ref.namespace
  return isInScope && values.get("metadata.owners[]")?.includes(`${owner.kind} ${owner.name}`) === true
}

/** True if the name, or a label, has the subject's name as a whole part. */
const isNamedAfter = ({ ref, values }: Entry, subject: string): boolean => {
  const { name } = refOfText(subject)
  const labels = [...values].filter(([path]) => path.startsWith("metadata.labels.")).flatMap(([, all]) => all)
  const parts = (text: string): string => `-${text.replace(/[.:*]/g, "-")}-`
  return parts(ref.name).includes(parts(name)) || labels.includes(name)
}

/**
 * A resource outside the cluster has its owner's name somewhere, or was created in a step that concerned only that one.
 */
const ownerOfOutside = (
  entry: Entry,
  subjects: ReadonlyArray<string>,
  touched: ReadonlyArray<string>
): string | undefined => {
  const texts = [entry.ref.name.split("/").at(-1)!, ...[...entry.values.values()].flat()]
  const words = texts.flatMap((text) => [text, ...text.split(/[^\w.-]/)])
  const own = touched.filter((subject) => subjects.includes(subject))
  return subjects.find((subject) => words.includes(refOfText(subject).name)) ?? (own.length === 1 ? own[0] : undefined)
}

/** Goes by owner references, then by names. Among namesakes it prefers one that the step touched. */
export const findOwner = (entry: Entry, intent: Intent, touched: ReadonlyArray<string>): string | undefined => {
  const rank = (subject: string): number =>
    Number(refOfText(subject).namespace === entry.ref.namespace) * 2_000 +
    Number(touched.includes(subject)) * 1_000 +
    refOfText(subject).name.length
  const subjects = [...intent.keys()]
    .filter((subject) => !subject.startsWith("Namespace "))
    .sort((a, b) => rank(b) - rank(a))
  if (entry.ref.kind === outsideKind) {
    const isCustom = (subject: string): boolean =>
      intent.get(subject) === undefined || isCustomObject(intent.get(subject)!)
    return ownerOfOutside(entry, subjects.some(isCustom) ? subjects.filter(isCustom) : subjects, touched)
  }
  const asksForName = (subject: string): boolean =>
    leavesOf(contentOf(intent.get(subject))).some(({ value }) => value === entry.ref.name)
  return (
    [...subjects, ...intent.keys()].find((subject) => isOwnedBy(entry, subject)) ??
    subjects.find((subject) => isNamedAfter(entry, subject)) ??
    subjects.find(asksForName)
  )
}

const value_max = 60

/** Shows the part in which a long value differs from another. The values of a Secret are never shown. */
export const shownValues = (entry: Entry, values: ReadonlyArray<string>, other = ""): string => {
  if (values.length === 0) return "absent"
  if (entry.ref.kind === "Secret") return "set"
  const shown = values.slice(0, 3).map((value) => {
    const common = [...value].findIndex((character, index) => character !== other[index])
    const start = value.length > value_max ? Math.max(0, (common < 0 ? value.length : common) - value_max / 3) : 0
    const end = start + value_max
    return JSON.stringify(`${start > 0 ? "…" : ""}${value.slice(start, end)}${end < value.length ? "…" : ""}`)
  })
  return shown.join(", ") + (values.length > 3 ? ", …" : "")
}
