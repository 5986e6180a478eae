/** Why a default campaign does not reach some branches of impl/. */

/** The groups of the published page, in its order. */
export const groups = {
  given: "Reached only by given inputs",
  refused: "Requests that no simulated client sends",
  bugs: "Reached only with a planted bug or a replaced part",
  defensive: "Defensive code",
  size: "Needs more objects or time than a generated run has",
  rare: "Rare"
}

/**
 * A place is a file below impl/ without its extension, optionally followed by `#` and functions with commas between
 * them. A function's reason comes before its file's.
 */
export type Reason = readonly [place: string, group: keyof typeof groups, why: string]

export const reasons: ReadonlyArray<Reason> = []
