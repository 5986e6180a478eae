/** The text of `show --why` on a snapshot. */
import { keyOfRef, type ObjectRef, refText } from "#properties/framework/object-ref.ts"
import { chainLines } from "#harness/explain/link.ts"
import type { Timeline } from "#harness/explain/moment.ts"
import type { RootCause, Stuck } from "#harness/explain/stuck.ts"
import { plural, row } from "#harness/report/terminal.ts"
import { displayName } from "#harness/recordings/read/resource.ts"
import { listedNamespacesText } from "#harness/recordings/read/whole-lists.ts"

const listLength_max = 104

/** Breaks the list into lines that fit beside a label. */
const listLines = (items: ReadonlyArray<string>): ReadonlyArray<string> => {
  const lines: Array<string> = []
  for (const item of items) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + item.length < listLength_max) lines[lines.length - 1] = `${last}, ${item}`
    else lines.push(item)
  }
  return lines
}

/** The objects that the cause's chain does not name. */
const unnamedOf = ({ affected, chain, objects }: RootCause): ReadonlyArray<ObjectRef> => {
  const named = new Set(chain.map(({ object }) => object?.uid))
  return [...affected, ...objects].filter(({ uid }) => !named.has(uid))
}

const causeRows = (cause: RootCause, index: number): ReadonlyArray<string> => {
  const unnamed = unnamedOf(cause).map(refText)
  return [
    row(`Cause ${index + 1}`, cause.says),
    row("  Why", ...chainLines(cause.chain)),
    ...(unnamed.length === 0 ? [] : [row("  Also stuck", ...listLines(unnamed))]),
    ""
  ]
}

const coverageRow = ({ segments = [] }: Timeline): string => {
  const { hasExceptions, namespaces, resources = [] } = segments.at(-1)?.coverage ?? {}
  const scope =
    namespaces === undefined ? ["in all namespaces"] : listLines(namespaces.map((name) => `namespace/${name}`))
  const places = hasExceptions === true ? [listedNamespacesText] : scope
  return row("Covers", ...listLines(resources.map(displayName)), ...places, "Any other object is unknown.")
}

const namedPods_max = 3

const finishedRow = (pods: ReadonlyArray<ObjectRef>): string => {
  const names = pods.slice(0, namedPods_max).map(keyOfRef).join(", ")
  const more = pods.length > namedPods_max ? ` and ${pods.length - namedPods_max} more` : ""
  return row("Finished", `${plural(pods.length, "pod has", "pods have")} failed: ${names}${more}`)
}

export const stuckText = ({ asTold, causes, finished }: Stuck, snapshot: Timeline): ReadonlyArray<string> => {
  const stuck = new Set(causes.flatMap(({ affected, objects }) => [...objects, ...affected].map(({ uid }) => uid)))
  const summary =
    causes.length === 0
      ? "Nothing in the snapshot is stuck."
      : `${plural(stuck.size, "object is", "objects are")} stuck, for ${plural(causes.length, "root cause")}.`
  const told = asTold.map(({ by, object }) => `${refText(object)} (${by})`)
  return [
    ...causes.flatMap(causeRows),
    ...(told.length === 0 ? [] : [row("As told", ...listLines(told))]),
    ...(finished.length === 0 ? [] : [finishedRow(finished)]),
    coverageRow(snapshot),
    "",
    summary
  ]
}
