/**
 * The form of a chart's descriptions. A text names each field that the code reads: context.FIELD, event.FIELD (which
 * includes the line's clock_ms, actor and entity), or a limit. Line breaks are spaces, and identifiers need no
 * backticks. A guard's text omits the event's type, which its transitions give.
 */
export type Texts = Readonly<Record<string, string>>

export interface ChartTexts {
  /** The conditions and quantities that several guards share, by the words with which they refer to them. */
  readonly terms?: Texts
  readonly guards?: Texts
  /** Only assignments that compute a value. The description of any other action is derived from the chart. */
  readonly actions?: Texts
}
export type ByChart = Readonly<Record<string, ChartTexts>>

/** For guards that differ in one value. */
export const each = (values: Texts, text: (value: string) => string): Texts =>
  Object.fromEntries(Object.entries(values).map(([guard, value]) => [guard, text(value)]))

/** For an action that stores the time of the event. */
export const stamps = (field: string): string => `Sets context.${field} to event.clock_ms.`
/** For an action that stores fields of the event under their own names. */
export const copies = (...fields: ReadonlyArray<string>): string =>
  `Sets ${fields.map((field) => `context.${field} to event.${field}`).join(", ")}.`
