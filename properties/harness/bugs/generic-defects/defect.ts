/** The names of the generic defects, and the interface through which one is switched on. */

export const handlerDefects = [
  "ignores adds",
  "ignores updates",
  "ignores deletions",
  "sees only the new object"
] as const
export const defectTypes = [
  ...handlerDefects,
  "relist misses deletions",
  "no retry",
  "no wait for own writes",
  "needless writes"
] as const
export type DefectType = (typeof defectTypes)[number]

export interface GenericDefect {
  readonly type: DefectType
  /** The watched resource, for a defect of an informer or its handlers. */
  readonly resource?: string
}

export const nameOfDefect = ({ resource, type }: GenericDefect): string =>
  resource === undefined ? type : `${resource}: ${type}`

/**
 * Called when a component sets up something that can have the defect. The result is called at each occasion for the
 * defect, and returns true if the defect takes effect there.
 */
export type Switches = (defect: GenericDefect) => () => boolean
