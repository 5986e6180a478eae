/** Reads the numbers of a CSV table with either decimal mark, and with or without thousands separators. */

export type DecimalMark = "." | ","

const patterns: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^\+?(\d+|[1-9]\d{0,2}(?:[,\s'’]\d{3})+)(?:\.(\d+))?$/,
  ",": /^\+?(\d+|[1-9]\d{0,2}(?:[.\s'’]\d{3})+)(?:,(\d+))?$/
}

const read = (text: string, mark: DecimalMark): number | undefined => {
  const [, whole, fraction = "0"] = patterns[mark].exec(text) ?? []
  return whole === undefined ? undefined : Number(`${whole.replace(/\D/g, "")}.${fraction}`)
}

/**
 * The mark that the table's numbers prove: "0,5" and "1.234.567" are valid with a decimal comma only. Without such a
 * number it is `usual`. Undefined if the numbers contradict each other.
 */
export const decimalMarkOf = (cells: Iterable<string>, usual: DecimalMark | undefined): DecimalMark | undefined => {
  const proven = new Set<DecimalMark>()
  for (const text of cells) {
    if (!/[.,]/.test(text)) continue
    const valid = ([".", ","] as const).filter((mark) => patterns[mark].test(text))
    if (valid.length === 1) proven.add(valid[0]!)
  }
  return proven.size > 1 ? undefined : [...proven][0] ?? usual
}

/** The values that the text may have: none if it is not a number, and two if it is ambiguous, as 1,234 can be. */
export const readingsOf = (text: string, mark: DecimalMark | undefined): ReadonlyArray<number> => {
  if (/^\d+$/.test(text)) return [Number(text)]
  const [, digit, decimals = "", exponent] = /^(\d)(?:[.,](\d+))?e\+?(\d+)$/i.exec(text) ?? []
  // A spreadsheet shows 12537496 as 1.25E+07. Only a form that has all digits is read.
  if (digit !== undefined) return decimals.length < Number(exponent) ? [] : [Number(`${digit}.${decimals}e${exponent}`)]
  const all = (mark === undefined ? [".", ","] as const : [mark]).flatMap((one) => read(text, one) ?? [])
  return [...new Set(all)]
}
