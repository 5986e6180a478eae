/** The flags that choose what `check` and `judge` check. */
import { existsSync } from "node:fs"
import { Flag } from "effect/cli"
import { optional } from "#properties/harness/modes/flags.ts"

export const propertiesFlag = optional(Flag.String("properties"),
  "YAML file of expectations, or JavaScript or TypeScript module whose exported properties are checked too")

export const selectionFlags = {
  properties: propertiesFlag,
  only: Flag.String("only").pipe(Flag.atLeast(0),
    Flag.withDescription("Check only these properties and charts: ids, or prefixes like 'kubelet.*' (default: all)")),
  skip: Flag.String("skip").pipe(Flag.atLeast(0), Flag.withDescription("Do not check these properties and charts"))
}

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
