/**
 * Splits text into JSON records: one a line, with or without a prefix; concatenated; pretty-printed; or the elements of
 * a top-level array. After a damaged record the reader goes on with the next line.
 */
import { JsonValue, parseJson } from "#harness/files/json-value.ts"
import { inputLimits, isTooDeep, overLimit, SinceLastRecord } from "#harness/files/limits.ts"
import { type InputRecord, type RecordReader, shortLine, type Unreadable } from "#harness/files/record.ts"

/** Finds the next record. It also skips byte order marks (\s), which concatenated files have between records. */
const significant = /[^\s,]/g
/** Matches the start of an array, but not the prefix "[pod/name]" of `kubectl logs --prefix`. */
const arrayStart = /\[\s*(?:[{[\]]|$)/y

export class JsonReader implements RecordReader {
  readonly #name: string
  readonly #emit: (record: InputRecord) => void
  readonly #sinceLast: SinceLastRecord
  #openValue: JsonValue | undefined
  /** The open value must end on its first line, as the record before it did. */
  #isOneLine = false
  /** The last character of the previous line of the open value. */
  #lastCharacter = ""
  #isInArray = false
  #isAtLineStart = true
  /** The length so far of a line whose rest is being skipped. */
  #skippedLength: number | undefined
  /** Held back until more text follows: at the end of the input it means that the file was cut. */
  #damaged: Unreadable | undefined
  #line = 1

  constructor(name: string, emit: (record: InputRecord) => void) {
    this.#name = name
    this.#emit = emit
    this.#sinceLast = new SinceLastRecord(name)
  }
  end(): void {
    const line = this.#openValue?.line ?? this.#damaged?.line ?? (this.#isInArray ? this.#line : undefined)
    if (line === undefined) return
    this.#emit({ line, problem: "cut", why: "is cut short: the file ends within a record",
      start: this.#openValue?.start ?? this.#damaged?.start ?? "" })
  }

  take(text: string, line: number, isEnd: boolean): void {
    const isStart = this.#isAtLineStart
    this.#isAtLineStart = isEnd
    this.#line = line
    if (this.#skippedLength !== undefined) return this.#skip(text.length, isEnd)
    if (this.#openValue !== undefined && isStart && text.startsWith("{") && !"[,:".includes(this.#lastCharacter)) {
      this.#abandon()
    }
    if (this.#openValue === undefined) {
      if (!/\S/.test(text)) return this.#sinceLast.add(text.length, line)
      this.#reportDamaged()
      if (isStart && isEnd && text.startsWith("{") && text.endsWith("}") && this.#parseLine(text)) return
    }
    this.#scan(text, isStart, isEnd)
    if (this.#openValue === undefined || !isEnd) return
    if (this.#openValue.isInString || (this.#isOneLine && text.trim() !== "{")) return this.#abandon()
    this.#isOneLine = false
    const last = text.trimEnd().at(-1)
    if (last === undefined) this.#sinceLast.add(text.length, line)
    else this.#lastCharacter = last
  }

  #scan(text: string, isStart: boolean, isEnd: boolean): void {
    for (let at = 0; at >= 0;) {
      if (this.#openValue !== undefined) {
        at = this.#openValue.take(text, at, this.#line)
        if (at >= 0) this.#close(this.#openValue)
        continue
      }
      significant.lastIndex = at
      const next = significant.exec(text)
      if (next === null) return at === 0 ? this.#sinceLast.add(text.length, this.#line) : undefined
      const isFirst = isStart && at === 0
      arrayStart.lastIndex = at = next.index
      if (next[0] === "{" || (next[0] === "[" && this.#isInArray)) this.#openValue =
        new JsonValue(this.#name, this.#line)
      else if (this.#isInArray ? next[0] === "]" : arrayStart.test(text)) {
        this.#isInArray = !this.#isInArray
        this.#isOneLine = false
        this.#sinceLast.add(1, this.#line)
        at++
      } else at = this.#scanPrefixedLine(text, isFirst ? text.indexOf("{\"") : -1, isEnd)
    }
  }

  /** Handles a line that begins with other text and may have a record at `start`. Returns where to scan on, or -1. */
  #scanPrefixedLine(text: string, start: number, isEnd: boolean): number {
    if (start >= 0 && text.length > shortLine) {
      this.#isOneLine = true
      return start
    }
    if (start >= 0 && this.#parseLine(text.slice(start, text.lastIndexOf("}") + 1))) return -1
    if (start >= 0) this.#noteDamaged(this.#line, text.slice(start))
    else {
      this.#reportDamaged()
      this.#emit({ line: this.#line, problem: "text", why: "is not JSON" })
    }
    this.#skip(text.length, isEnd)
    return -1
  }
  #skip(length: number, isEnd: boolean): void {
    const total = (this.#skippedLength ?? 0) + length
    if (total > inputLimits.line) throw overLimit("line", `${this.#name}:${this.#line}`)
    this.#skippedLength = isEnd ? undefined : total
    if (isEnd) this.#sinceLast.add(total, this.#line)
  }

  #parseLine(text: string): boolean {
    const value = text.length > shortLine ? undefined : parseJson(text)
    if (value === undefined) return false
    if (text.length > 2 * inputLimits.nesting && isTooDeep(value)) {
      throw overLimit("nesting", `${this.#name}:${this.#line}`)
    }
    this.#isOneLine = !this.#isInArray
    this.#sinceLast.reset()
    this.#emit({ value: value as object, line: this.#line })
    return true
  }
  #close(jsonValue: JsonValue): void {
    this.#openValue = undefined
    const parsed = jsonValue.parsed()
    this.#reportDamaged()
    if (parsed === undefined) {
      this.#sinceLast.add(0, jsonValue.line)
      return this.#emit({ line: jsonValue.line, problem: "damaged", why: "is not JSON", start: jsonValue.start })
    }
    this.#sinceLast.reset()
    this.#emit(parsed)
  }
  #abandon(): void {
    this.#sinceLast.add(0, this.#line)
    this.#noteDamaged(this.#openValue!.line, this.#openValue!.start)
    this.#openValue = undefined
  }
  #noteDamaged(line: number, start: string): void {
    this.#reportDamaged()
    this.#damaged = { line, problem: "damaged", why: "is not JSON", start }
  }
  #reportDamaged(): void {
    if (this.#damaged !== undefined) this.#emit(this.#damaged)
    this.#damaged = undefined
  }
}
