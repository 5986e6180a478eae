/** Accounts for every record of one input file: it is checked, or skipped for a named reason. */

/**
 * "irrelevant": the record holds nothing to check. "unusable": it shows a write that the input cannot support a check
 * of, by the choice of its author. "hidden": it should have been checked, and a gap or damage prevented that.
 */
export type Loss = "irrelevant" | "unusable" | "hidden"

export const skipReasons = {
  control: ["irrelevant", "headers, bookmarks and marks"],
  duplicate: ["irrelevant", "duplicates, or writes that changed nothing"],
  read: ["irrelevant", "reads"],
  stage: ["irrelevant", "audit stages before the response"],
  "dry-run": ["irrelevant", "dry runs"],
  "not-stored": ["irrelevant", "not about a stored object"],
  rejected: ["irrelevant", "rejected requests"],
  "in-recording": ["irrelevant", "writes that the recording or watch shows"],
  "container-log": ["irrelevant", "container logs"],
  message: ["irrelevant", "warnings, prompts and other text between outputs"],
  "other-log": ["irrelevant", "entries of other logs"],
  "damaged-file": ["irrelevant", "damaged, so the file was skipped"],
  "other-file": ["irrelevant", "not an input of judge"],
  "no-body": ["unusable", "writes logged without a response body"],
  "unknown-object": ["unusable", "writes to objects whose state the input does not show"],
  "outside": ["unusable", "requests outside the recorded period"],
  "early-event": ["unusable", "events of the early trace shape that have no counterpart today"],
  truncated: ["hidden", "truncated audit events"],
  "unknown-outcome": ["hidden", "writes of unknown outcome"],
  gap: ["hidden", "within a gap"],
  unreadable: ["hidden", "unreadable"],
  unrecognized: ["hidden", "of an unknown shape"]
} as const satisfies Readonly<Record<string, readonly [Loss, string]>>
export type SkipReason = keyof typeof skipReasons

export type Form = "trace" | "recording" | "watch" | "snapshot" | "audit log" | "other"

/** The summary of one file in the JSON output. `records` is `checked` plus the counts of `skipped`. */
export interface Accounted {
  readonly file: string
  readonly form: Form
  readonly records: number
  readonly checked: number
  readonly skipped: ReadonlyArray<{ readonly reason: SkipReason; readonly count: number; readonly first: string }>
  /** How many of the skipped records should have been checked. */
  readonly hidden: number
  /** True if the file ends within a record. */
  readonly isCut: boolean
  /** True if the file was found in a directory. */
  readonly isInDirectory: boolean
}

export class Account {
  readonly file: string
  readonly form: Form
  readonly #isInDirectory: boolean
  readonly #skipped = new Map<SkipReason, { count: number; readonly first: string }>()
  #records = 0
  /** Records that are hidden although their reason is not of that class. */
  alsoHidden = 0
  isCut = false

  constructor(file: string, form: Form, isInDirectory = false) {
    this.file = file
    this.form = form
    this.#isInDirectory = isInDirectory
  }

  /** Counts a record. It counts as checked unless `skip` is called for it, at once or by a later stage. */
  read(): void {
    this.#records++
  }
  /** Returns no events, for a reader to pass on. */
  skip(reason: SkipReason, where: string): readonly [] {
    const skipped = this.#skipped.get(reason)
    if (skipped === undefined) this.#skipped.set(reason, { count: 1, first: where })
    else skipped.count++
    return []
  }

  get accounted(): Accounted {
    const skipped = [...this.#skipped].map(([reason, { count, first }]) => ({ reason, count, first }))
      .sort((a, b) => b.count - a.count)
    const total = (entries: typeof skipped): number => entries.reduce((sum, { count }) => sum + count, 0)
    return {
      file: this.file, form: this.form, records: this.#records, checked: this.#records - total(skipped), skipped,
      hidden: total(skipped.filter(({ reason }) => skipReasons[reason][0] === "hidden")) + this.alsoHidden,
      isCut: this.isCut, isInDirectory: this.#isInDirectory
    }
  }
}
