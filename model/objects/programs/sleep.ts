/**
 * Recognises `sleep` in a command line, alone or in the script of `sh -c`.
 * Deviates: A script is only split at `&&`, `;` and line ends. Its first loop or condition ends the search.
 */
export interface Sleep {
  /** The sum of the sleeps; Infinity for `sleep infinity`. */
  readonly sleep_ms: number
  /** The command does nothing but sleep and print. */
  readonly isAll: boolean
}

const unit_ms: Readonly<Record<string, number>> = { "": 1_000, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }
const baseName = (path = ""): string => path.slice(path.lastIndexOf("/") + 1)

const sleepOfWords = (words: ReadonlyArray<string>): number | undefined => {
  const [name, time = "", ...rest] = words[0] === "exec" ? words.slice(1) : words
  if (baseName(name) !== "sleep" || rest.length > 0) return undefined
  if (time === "infinity" || time === "inf") return Infinity
  const [, count, unit = ""] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(time) ?? []
  return count === undefined ? undefined : Math.round(Number(count) * unit_ms[unit]!)
}

/** Undefined if the command does not sleep. */
export const sleepOf = (command: ReadonlyArray<string> = []): Sleep | undefined => {
  const flag = /^(ba|da|a|z)?sh$/.test(baseName(command[0])) ? command.findIndex((one) => /^-[a-z]*c[a-z]*$/.test(one))
    : -1
  const steps = flag < 0 ? [command]
    : (command[flag + 1] ?? "").split(/&&|[;\n]/).map((step) => step.trim().split(/\s+/)).filter(([name]) => name)
  const end = steps.findIndex(([name = ""]) => /^(while|until|for|if|case)$/.test(name))
  const sleeps = steps.slice(0, end < 0 ? undefined : end).flatMap((words) => sleepOfWords(words) ?? [])
  return sleeps.length === 0 ? undefined : {
    sleep_ms: sleeps.reduce((sum, one) => sum + one),
    isAll: steps.every((words) => words[0] === "echo" || sleepOfWords(words) !== undefined)
  }
}
