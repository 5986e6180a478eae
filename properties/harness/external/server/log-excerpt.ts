/** The few lines of a process's output that a report shows. */

const lines_max = 8
const panicLines_max = 16

/** The first line with which Go's runtime ends a process. */
export const beginsPanic = (line: string): boolean => /^(panic|fatal error): /.test(line)

/** The message of a Rust panic is on the line after its place, and a hint follows it. */
export const causeOfExit = (lastLines: ReadonlyArray<string>): string => {
  const panic = lastLines.findLastIndex((line) => /^thread '.*panicked at /.test(line))
  return panic >= 0 ? lastLines.slice(panic, panic + 2).join(" ") : (lastLines.at(-1) ?? "no output")
}

/** Keeps the last lines. Of a Go panic it keeps the first, which have the message and the place. */
export class LogExcerpt {
  lines: Array<string> = []
  hasPanic = false

  processStarts(): void {
    this.hasPanic = false
  }

  add(line: string): void {
    if (this.hasPanic) {
      if (this.lines.length < panicLines_max && line !== "") this.lines.push(line)
      return
    }
    this.hasPanic = beginsPanic(line)
    this.lines = this.hasPanic ? [line] : [...this.lines.slice(1 - lines_max), line]
  }
}
