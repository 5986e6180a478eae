/**
 * The fields in which the comparisons of difference.ts find no difference. A rule reports only the first wrong field of
 * an object. So to accept one field and still check those after it, the rule must run again without that field.
 */

let overlooks: ((field: string) => boolean) | undefined

export const isOverlooked = (field: string): boolean => overlooks?.(field) === true

/** `compute` must have finished when it returns, so it cannot return a generator. */
export const overlooking = <Result>(fields: (field: string) => boolean, compute: () => Result): Result => {
  const outer = overlooks
  overlooks = fields
  try {
    return compute()
  } finally {
    overlooks = outer
  }
}
