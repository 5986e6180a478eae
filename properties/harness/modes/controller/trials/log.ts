/** Reads a controller's log for panics and errors, in the formats of the common logging libraries. */
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Clock } from "#harness/external/server/clock.ts"
import { beginsPanic } from "#harness/external/server/log-excerpt.ts"

/** Of Go's recovery handlers, of Rust and of Java. */
const panicPatterns = [
  /Observed a panic|\bpanic: .*\[recovered\]|runtime error: \w|http: panic serving/,
  /\brecover(?:ed|ing)(?: from)?(?: a)? panic|panic recovered/i,
  /panicked at|NullPointerException/
]
const errorLevel =
  /^[EF]\d{4} |\d [EC] \| |\b(?:ERROR|FATAL|ERR)\b|"(?:level|severity)": ?"(?:error|fatal)"|\blevel=(?:error|fatal)/
/** A correct controller logs these when its cache is behind. */
const ordinaryError = /the object has been modified|already exists|Plimsoll injected|because it is being terminated/
const libraryFrame = /(?:^|\/)(?:src\/(?:runtime|net|reflect)|runtime|apimachinery|client-go|controller-runtime)[@/]/

const kept_max = 400
const errors_max = 20
/** ASSUMED: a stack follows its message within this many lines. */
const stackLines_max = 80

export const isErrorLine = (text: string): boolean => errorLevel.test(text) && !ordinaryError.test(text)

/** True if Go's runtime raised the panic, and not the program in order to exit. Only the log shows which. */
export const isRuntimeError = (panic: string): boolean => /runtime error: |assignment to entry in nil map/.test(panic)

interface LogLine {
  readonly text: string
  readonly at_ms: number
  /** True if it came right after an answer that Plimsoll made up, which probably caused it. */
  readonly followsGuess: boolean
}

/** Errors that differ only in their numbers and ids are one error. */
const shapeOf = ({ text }: LogLine): string => text.replace(/[\da-f-]*\d[\da-f-]*/g, "")

/** "widget_controller.go:52": the innermost frame below the panic that belongs to no library. */
const placeIn = (stack: string): string | undefined => {
  const belowPanic = stack.slice(Math.max(0, stack.indexOf("runtime/panic.go")))
  const frames = [...belowPanic.replaceAll(/\\[nt]/g, " ").matchAll(/[\w./@+-]*\/([\w-]+\.(?:go|rs):\d+)/g)]
  return frames.find(([path]) => !libraryFrame.test(path))?.[1]
}

const panicMessageIn = (line: string): string =>
  /runtime error: [^"\\]*?(?= \[recovered|["\\]|\)?$)/.exec(line)?.[0] ??
  // client-go prints the panic's value as Go syntax, and then as text in parentheses.
  /Observed a panic: .*?[}"] \((.*)\)$/.exec(line)?.[1] ??
  /panic"?[=:] ?"?([^"\\]+)/.exec(line)?.[1] ??
  line.slice(0, 200)

/** A structured line has many fields before its error. */
export const shortened = (line: string, length_max: number): string => {
  const start = line.search(/\b(err|error|panic)"?[=:] ?"/)
  const text = line.length > length_max && start > 80 ? `${line.slice(0, 70)} … ${line.slice(start)}` : line
  return text.length > length_max ? `${text.slice(0, length_max - 1)}…` : text
}

/** The lines that have the object's name. If some of them have its kind too, the others are about a namesake. */
export const linesAbout = (
  lines: ReadonlyArray<string>,
  { kind, name }: { readonly kind: string; readonly name: string },
  needsKind = false
): ReadonlyArray<string> => {
  const named = lines.filter((line) => line.includes(name.replace(/\*$/, "")))
  const ofKind = named.filter((line) => line.toLowerCase().includes(kind.toLowerCase()))
  return needsKind || ofKind.length > 0 ? ofKind : named
}

export class ControllerLog {
  readonly #clock: Clock
  #lines: Array<LogLine> = []
  #errors: Array<LogLine> = []
  #panic: Array<string> | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns true at the first line of a panic that was recovered. */
  add(text: string, followsGuess = false): boolean {
    const line = { text, at_ms: this.#clock.now_ms(), followsGuess }
    if (this.#lines.push(line) > 2 * kept_max) this.#lines = this.#lines.slice(-kept_max)
    if (isErrorLine(text) && this.#errors.push(line) > 2 * kept_max) this.#errors = this.#errors.slice(-kept_max)
    if (this.#panic !== undefined) {
      if (this.#panic.length < stackLines_max) this.#panic.push(text)
      return false
    }
    if (beginsPanic(text) || panicPatterns.some((pattern) => pattern.test(text))) this.#panic = [text]
    return this.#panic !== undefined && !beginsPanic(text)
  }

  beginStep(): void {
    this.#errors = []
  }

  get lines(): ReadonlyArray<string> {
    return this.#lines.map(({ text }) => text)
  }

  hasErrorSince(since_ms: number): boolean {
    return (this.#errors.at(-1)?.at_ms ?? -Infinity) >= since_ms
  }

  /** The same without the errors that followed an answer that Plimsoll made up. */
  hasOwnErrorSince(since_ms: number): boolean {
    return this.#errors.some(({ at_ms, followsGuess }) => at_ms >= since_ms && !followsGuess)
  }

  /** The last errors of this step that differ in more than their numbers and ids. */
  get errors(): ReadonlyArray<string> {
    const byShape = new Map(this.#errors.map((line) => [shapeOf(line), line.text]))
    return [...byShape.values()].slice(-errors_max)
  }

  /** The same without those that Plimsoll's answers caused, unless there are no others. The most repeated is last. */
  get tellingErrors(): ReadonlyArray<string> {
    const all = [...Map.groupBy(this.#errors, shapeOf).values()]
    const own = all.filter((lines) => lines.some(({ followsGuess }) => !followsGuess))
    const byCount = (own.length > 0 ? own : all).toSorted((a, b) => a.length - b.length)
    return byCount.slice(-errors_max).map((lines) => lines.at(-1)!.text)
  }

  /** Returns the panic that was logged since the last call. Its place is the violation's field. */
  takePanic(): Pick<Violation, "field" | "message"> | undefined {
    const lines = this.#panic
    this.#panic = undefined
    if (lines === undefined) return undefined
    const place = placeIn(lines.join("\n"))
    const message = panicMessageIn(lines[0]!)
    return place === undefined ? { message } : { message: `${message}, in ${place}`, field: place }
  }
}
