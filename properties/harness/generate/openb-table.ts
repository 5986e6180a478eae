/**
 * Reads a CSV table as spreadsheets save it: with any common separator, a `sep=` line, title rows above the header,
 * column names in any letter case, empty rows, and decimal commas.
 */
import { CsvError, parse } from "csv-parse/sync"
import { Schema } from "effect"
import { type DecimalMark, decimalMarkOf, readingsOf } from "#harness/generate/openb-numbers.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { inputLimits, overLimit } from "#harness/files/limits.ts"
import { fileKindOf, wrongFileKindError } from "#harness/files/file-kind.ts"

/** An invalid row: its place, and what was expected there. */
export class BadRow extends Schema.TaggedError<BadRow>()("BadRow", {
  file: Schema.String, line: Schema.Number, column: Schema.String, expected: Schema.String, found: Schema.String
}) {
  override get message(): string {
    const found = this.found.length > 200 ? `${this.found.slice(0, 200)}…` : this.found
    return `${this.file}:${this.line}: column ${this.column}: expected ${this.expected}, found "${found}"`
  }
}

export interface Table {
  /** The name for messages. */
  readonly file: string
  /** With "\n" line ends, as `readText` returns it. */
  readonly text: string
}

export interface Layout {
  /** "nodes" or "pods", which is also the name of the flag. */
  readonly of: string
  readonly required: ReadonlyArray<string>
  readonly optional: ReadonlyArray<string>
  readonly numeric: ReadonlyArray<string>
  readonly limit: "workloadNodes" | "workloadPods"
}

interface Header {
  readonly line: number
  readonly delimiter: string
  /** In lower case, with "_" for blanks and hyphens. */
  readonly columns: ReadonlyArray<string>
}
interface Format extends Header {
  readonly file: string
  readonly mark: DecimalMark | undefined
}

export class Row {
  readonly #format: Format
  readonly #line: number
  readonly #cells: ReadonlyArray<string>

  constructor(format: Format, line: number, cells: ReadonlyArray<string>) {
    this.#format = format
    this.#line = line
    this.#cells = cells
  }
  bad(column: string, expected: string): BadRow {
    return new BadRow({ file: this.#format.file, line: this.#line, column, expected, found: this.text(column) })
  }
  /** Empty for an optional column that the table lacks. */
  text(column: string): string {
    return this.#cells[this.#format.columns.indexOf(column)] ?? ""
  }
  integer(column: string): number {
    const value = this.#number(column)
    if (!Number.isInteger(value) || value >= 1e15) throw this.bad(column, "a whole number that is not negative")
    return value
  }
  seconds(column: string): number {
    const value = this.#number(column)
    if (!(value < 1e12)) throw this.bad(column, "a time in seconds")
    return value
  }
  #number(column: string): number {
    const [value = NaN, other] = readingsOf(this.text(column), this.#format.mark)
    if (other === undefined) return value
    throw this.bad(column, `an unambiguous number (this may be ${value} or ${other}; save the table without ` +
      "thousands separators, and with more or fewer than three decimals)")
  }
}

const delimiters = [",", ";", "\t", "|"]
/** The header is among this many first lines. */
const headerLines = 50
const options = { trim: true, relax_column_count: true }

const columnsIn = (line: string, delimiter: string): ReadonlyArray<string> => {
  try {
    const [cells = []] = parse(line, { ...options, delimiter })
    return cells.map((cell) => cell.replace(/^#/, "").trim().toLowerCase().replace(/[\s-]+/g, "_"))
  } catch {
    // A title may contain quotes that are not valid in CSV.
    return []
  }
}

/** The line and separator that yield most of the required columns, or undefined if none yields one. */
const headerOf = (text: string, { required }: Layout): Header | undefined => {
  const lines = text.slice(0, 1 << 16).split("\n", headerLines)
  const declared = /^"?sep=(.)/i.exec(lines[0]!)?.[1]
  let [best, most]: [Header | undefined, number] = [undefined, 0]
  for (const [index, line] of lines.entries()) {
    for (const delimiter of declared === undefined ? delimiters : [declared]) {
      const columns = columnsIn(line, delimiter)
      const found = required.filter((column) => columns.includes(column)).length
      if (found > most) [best, most] = [{ line: index + 1, delimiter, columns }, found]
    }
  }
  return best
}

const missingIn = (header: Header | undefined, { required }: Layout): string | undefined =>
  required.find((column) => header?.columns.includes(column) !== true)

/** Names the file's kind if it is not a table, or if it is the `other` table. */
const headerError = ({ file, text }: Table, layout: Layout, other: Layout): Error => {
  const [fileKind, header] = [fileKindOf(text), headerOf(text, layout)]
  const expected = `a CSV table of ${layout.of}`
  if (missingIn(headerOf(text, other), other) === undefined) {
    return new BadInput({ message: `${file}: this is a table of ${other.of}, for --${other.of}; expected ${expected}` })
  }
  if (fileKind === "archive" && /\[Content_Types\]\.xml|xl\/|opendocument/.test(text.slice(0, 1 << 12))) {
    return new BadInput({ message: `${file}: this is a spreadsheet; expected ${expected}. Hint: save it as CSV` })
  }
  if (fileKind !== "csv" && fileKind !== "text" && (header?.columns.length ?? 0) < 2) return wrongFileKindError(file,
    fileKind,
    expected)
  const line = header?.line ?? 1
  return new BadRow({ file, line, column: missingIn(header, layout)!, found: text.split("\n", line).at(-1)!,
    expected: `a header with the columns ${layout.required.join(", ")}` })
}

/** The text of the first `most` rows after the header. It enforces the limits before the slower CSV parser runs. */
const bodyOf = ({ file, text }: Table, header: Header, { limit }: Layout, most: number): string => {
  let [start, end, rows, isInQuotes] = [0, 0, 0, false]
  for (let line = 1; end < text.length && (rows < most || isInQuotes); line++) {
    const from = end
    end = text.indexOf("\n", from) + 1 || text.length
    if (end - from > inputLimits.csvRow) throw overLimit("csvRow", `${file}:${line}`)
    if (line - rows > inputLimits.linesWithoutRecord) throw overLimit("linesWithoutRecord", `${file}:${line}`)
    const content = text.slice(from, end)
    if (line <= header.line) start = end
    else {
      if (!isInQuotes && /\w/.test(content) && ++rows > inputLimits[limit]) throw overLimit(limit, `${file}:${line}`)
      if (content.includes("\"") && content.split("\"").length % 2 === 0) isInQuotes = !isInQuotes
    }
  }
  return text.slice(start, end)
}

interface Parsed {
  readonly info: { readonly lines: number }
  readonly record: ReadonlyArray<string>
}

const recordsIn = (body: string, file: string, { columns, delimiter, line }: Header): ReadonlyArray<Parsed> => {
  const bad = (at: number, found: string): BadRow => new BadRow({ file, line: line + at, column: "(the whole row)",
    expected: "a row with as many fields as the header, quoted as in RFC 4180", found })
  const width = columns.findLastIndex((column) => column !== "") + 1
  try {
    const records = (parse(body, { ...options, delimiter, info: true, skip_empty_lines: true }) as unknown as
      ReadonlyArray<Parsed>).filter(({ record }) => record.some((cell) => cell !== ""))
    // A row may end in extra separators only if all rows do: otherwise an unquoted comma has shifted its fields.
    const padded = records.every(({ record }) => record.length === records[0]!.record.length) && records.length > 1
    const uneven = records.find(({ record }) => record.length < width || record.slice(width).some(Boolean) ||
      (record.length > columns.length && !padded))
    if (uneven !== undefined) throw bad(uneven.info.lines, uneven.record.join(delimiter))
    return records
  } catch (error) {
    throw error instanceof CsvError ? bad(Number(error["lines"] ?? 1), body.split("\n", Number(error["lines"])).at(-1)!)
      : error
  }
}

/** Reads at most `most` rows. `other` is the table that this one may be confused with. Throws BadRow or BadInput. */
export const readTable = (
  table: Table, layout: Layout, other: Layout, most = Infinity
): { readonly header: Header; readonly rows: ReadonlyArray<Row> } => {
  const { file } = table
  const header = headerOf(table.text, layout)
  if (header === undefined || missingIn(header, layout) !== undefined) throw headerError(table, layout, other)
  const { columns, delimiter, line } = header
  const repeated = [...layout.required, ...layout.optional]
    .find((column) => columns.indexOf(column) !== columns.lastIndexOf(column))
  if (repeated !== undefined) {
    throw new BadRow({ file, line, column: repeated, expected: "one column of this name", found: columns.join(",") })
  }
  const records = recordsIn(bodyOf(table, header, layout, most), file, header).slice(0, most)
  if (records.length === 0) {
    throw new BadRow({ file, line: line + 1, column: layout.required[0]!, expected: "at least one row", found: "" })
  }
  const numbers = layout.numeric.flatMap((column) => records.map(({ record }) => record[columns.indexOf(column)] ?? ""))
  // openb's own form has commas between fields and a decimal point.
  const isPlain = delimiter === "," && !numbers.some((text) => text.includes(","))
  const format = { ...header, file, mark: decimalMarkOf(numbers, isPlain ? "." : undefined) }
  return { header, rows: records.map(({ info, record }) => new Row(format, line + info.lines, record)) }
}
