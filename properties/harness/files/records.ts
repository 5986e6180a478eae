/** Streams the JSON or YAML records of an input, in any of the layouts that tools write. */
import { BadInput } from "#harness/files/bad-input.ts"
import { headLength, type Input } from "#harness/files/input.ts"
import { JsonReader } from "#harness/files/json.ts"
import { LineSplitter } from "#harness/files/lines.ts"
import { beginsYamlOutput } from "#harness/files/outputs.ts"
import {
  type InputRecord, type Parsed, type RecordReader, shortLine, withoutContainerLogs
} from "#harness/files/record.ts"
import { isYaml } from "#harness/files/file-kind.ts"
import { YamlReader } from "#harness/files/yaml.ts"

/** Gives each line to the reader of JSON or to that of YAML. Outputs that were appended to a file may be of both. */
class TextReader {
  readonly #name: string
  readonly #emit: (record: InputRecord) => void
  readonly #splitter: LineSplitter
  #reader: RecordReader
  #isAtLineStart = true

  constructor(head: string, name: string, into: Array<InputRecord>) {
    this.#name = name
    this.#emit = (record) => into.push(record)
    this.#reader = new (isYaml(head) ? YamlReader : JsonReader)(name, this.#emit)
    // A dump has no "---" between a container's log and the next list.
    const onLog = (record: InputRecord): void => {
      if (this.isYaml) this.#reader.end()
      this.#emit(record)
    }
    this.#splitter = new LineSplitter(shortLine, withoutContainerLogs(name, onLog, this.#take.bind(this)))
  }

  get isYaml(): boolean {
    return this.#reader instanceof YamlReader
  }

  take(chunk: string): void {
    this.#splitter.take(chunk)
  }

  end(): void {
    this.#splitter.end()
    this.#reader.end()
  }

  #beginsOtherFormat(text: string): boolean {
    const reader = this.#reader
    if (!(reader instanceof YamlReader)) return beginsYamlOutput(text)
    return text.startsWith("{") && reader.isInDocument && !reader.isInFlow
  }

  #take(text: string, line: number, isEnd: boolean): void {
    if (this.#isAtLineStart && this.#beginsOtherFormat(text)) {
      this.#reader.end()
      this.#reader = new (this.isYaml ? JsonReader : YamlReader)(this.#name, this.#emit)
    }
    this.#isAtLineStart = isEnd
    this.#reader.take(text, line, isEnd)
  }
}

/**
 * The records in batches, with a record whose `problem` is set for any text that is not one. Cut gzip data ends with
 * the problem "cut". Throws BadInput if the file cannot be read or exceeds a limit.
 */
export async function* recordsOf(input: Input, onChunk?: () => void): AsyncGenerator<ReadonlyArray<InputRecord>> {
  const records: Array<InputRecord> = []
  const reader = new TextReader(input.head, input.name, records)
  let line = 1
  for await (const chunk of input.chunks()) {
    reader.take(chunk)
    onChunk?.()
    line = records.at(-1)?.line ?? line
    if (records.length > 0) yield records.splice(0)
  }
  // A YAML document that was cut would still parse, with fields missing.
  if (!(input.isCut && reader.isYaml)) reader.end()
  if (input.isCut && records.at(-1)?.problem !== "cut") {
    records.push({ line: records.at(-1)?.line ?? line, problem: "cut",
      why: "is cut short: the file ends within its compressed data" })
  }
  if (records.length > 0) yield records
}

/** The records that are complete within the input's head. It does not consume a pipe. */
export const firstRecordsOf = ({ head, name }: Input): ReadonlyArray<Parsed> => {
  const records: Array<InputRecord> = []
  const reader = new TextReader(head, name, records)
  reader.take(head)
  if (head.length < headLength) reader.end()
  return records.filter((record) => record.problem === undefined)
}

/** All records of a text from `readText`. Throws BadInput, with file and line, if any part of it is not a record. */
export const recordsIn = (text: string, name: string): ReadonlyArray<Parsed> => {
  const records: Array<InputRecord> = []
  const reader = new TextReader(text.slice(0, headLength), name, records)
  reader.take(text)
  reader.end()
  return records.map((record) => {
    if (record.problem !== undefined) throw new BadInput({ message: `${name}:${record.line} ${record.why}` })
    return record
  })
}
