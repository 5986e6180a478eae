/**
 * The utilities whose result follows from their arguments. Each function returns undefined for a form that it does not
 * know. Source: POSIX.1-2024, "test", "expr" and "sleep".
 */

export const integerOf = (text: string | undefined): number | undefined =>
  /^-?(0|[1-9]\d{0,14})$/.test(text ?? "") ? Number(text) : undefined

type Operation<Result> = (left: number, right: number) => Result

const arithmetic = new Map<string, Operation<number>>([
  ["+", (left, right) => left + right],
  ["-", (left, right) => left - right],
  ["*", (left, right) => left * right],
  ["/", (left, right) => Math.trunc(left / right)],
  ["%", (left, right) => left % right]
])

const comparisons = new Map<string, Operation<boolean>>([
  ["-eq", (left, right) => left === right],
  ["-ne", (left, right) => left !== right],
  ["-lt", (left, right) => left < right],
  ["-le", (left, right) => left <= right],
  ["-gt", (left, right) => left > right],
  ["-ge", (left, right) => left >= right]
])

/** The values of a command's words. Undefined stands for a value that is not known. */
export type Words = ReadonlyArray<string | undefined>

const applied = <Result>(operations: ReadonlyMap<string, Operation<Result>>, words: Words): Result | undefined => {
  const left = integerOf(words[0])
  const right = integerOf(words[2])
  if (words.length !== 3 || left === undefined || right === undefined) return undefined
  return operations.get(words[1] ?? "")?.(left, right)
}

/** The output of `expr LEFT OPERATOR RIGHT`. */
export const calculated = (words: Words): string | undefined => {
  const result = applied(arithmetic, words)
  return Number.isSafeInteger(result) ? String(result) : undefined
}

/** The result of `test` on strings and integers. */
export const tested = (words: Words): boolean | undefined => {
  if (words.includes(undefined)) return undefined
  const [first, second, third] = words
  if (words.length === 1) return first !== ""
  if (words.length === 2 && first === "-z") return second === ""
  if (words.length === 2 && first === "-n") return second !== ""
  if (words.length === 3 && (second === "=" || second === "==")) return first === third
  if (words.length === 3 && second === "!=") return first !== third
  return applied(comparisons, words)
}

const unit_ms: Readonly<Record<string, number>> = { "": 1_000, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

export const sleepTime_ms = ([time = "", ...rest]: Words): number | undefined => {
  if (rest.length > 0) return undefined
  if (time === "infinity" || time === "inf") return Infinity
  const [, count, unit = ""] = /^(\d+(?:\.\d+)?)([smhd]?)$/.exec(time) ?? []
  return count === undefined ? undefined : Math.round(Number(count) * unit_ms[unit]!)
}
