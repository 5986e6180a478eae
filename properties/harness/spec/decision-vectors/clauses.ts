/**
 * The clauses of a condition, as far as they show from outside. A clause is a field that the condition reads. The order
 * of the reads, with the kinds of their values, also tells which branches it has taken.
 */
import type { Path, Read } from "#properties/framework/specification/reads.ts"

const maps: ReadonlySet<unknown> = new Set([
  "labels",
  "annotations",
  "matchLabels",
  "nodeSelector",
  "selector",
  "zones",
  "nominatedTo",
  "crowd",
  "disruptedPods",
  "versions",
  "attachmentsOn"
])

/** True for an index of a list, and for a key that a user has chosen. Kubernetes' own labels have a prefix. */
export const isItem = (path: Path, index: number): boolean => {
  const key = path[index]!
  if (typeof key === "number") return true
  return maps.has(path[index - 1]) && !/^(match|.*\.io\/|controller-revision-hash|pod-template-hash)/.test(key)
}

/** "view.pods.*.status.phase". */
export const placeOf = (path: Path): string => path.map((key, index) => (isItem(path, index) ? "*" : key)).join(".")

/** Flags, capitalized words and zero stand for themselves. Rules compare other values only with each other. */
export const kindOf = (value: unknown): string => {
  if (value === undefined || value === null) return "absent"
  if (typeof value === "object") return "present"
  return /^([A-Z][A-Za-z]*|true|false|0|)$/.test(String(value)) ? JSON.stringify(value) : "present"
}

/** Each read that has no fields of its own, together with the one before it. */
export const branchesOf = (reads: ReadonlyArray<Read>): ReadonlySet<string> => {
  const branches = new Set<string>()
  let previous = ""
  for (const { path, value } of reads) {
    if (typeof value === "object" && value !== null) continue
    // Only a list with several items shows an order, or whether a rule is about some items or all.
    const kind = path.at(-1) === "length" ? Math.min(Number(value), 2) : kindOf(value)
    const current = `${placeOf(path)} ${kind}`
    branches.add(`${previous} > ${current}`)
    previous = current
  }
  return branches
}

/** The fields whose values the reads have taken, without the lengths of lists. */
export const clausesOf = (reads: ReadonlyArray<Read>): ReadonlySet<string> => {
  const leaves = reads.filter(({ path, value }) => path.at(-1) !== "length" && typeof value !== "object")
  return new Set(leaves.map(({ path }) => placeOf(path)))
}
