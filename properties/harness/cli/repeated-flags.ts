/** Lets --only and --skip take several values. */
import { existsSync } from "node:fs"

const isId = (argument: string): boolean =>
  /^\w[\w.-]*[.*][\w.*-]*$/.test(argument) && !/\.(json|jsonl|ndjson|ya?ml|log|gz)$/.test(argument)
  && !existsSync(argument)

/** The parser takes one value per flag, so this rewrites `--only A B` as `--only A --only B`. */
export const withRepeatedFlags = (given: ReadonlyArray<string>): ReadonlyArray<string> => {
  let currentFlag: string | undefined
  return given.flatMap((argument, i) => {
    if (given.slice(0, i).includes("--")) return [argument]
    const before = given[i - 1]
    if (before === "--only" || before === "--skip") currentFlag = before
    else if (currentFlag !== undefined && isId(argument)) return [currentFlag, argument]
    else currentFlag = undefined
    return [argument]
  })
}
