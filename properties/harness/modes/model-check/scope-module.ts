/** Loads the scopes of a user's module, and blames the module for what its functions throw. */
import { statSync } from "node:fs"
import { resolve } from "node:path"
import type { Scope } from "#model/cluster/scope.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { isRuleScope } from "#harness/modes/model-check/rule-scopes.ts"
import { checkedRuleScope, checkedScope, isScope } from "#harness/modes/model-check/user-scope.ts"

export type AnyScope = Scope | RuleScope

/** Every scope that the module exports, alone or in an array. */
const scopesIn = async (file: string): Promise<ReadonlyArray<AnyScope>> => {
  if (/\.(?:ya?ml|json)$/.test(file) || statSync(file, { throwIfNoEntry: false })?.isDirectory() === true) {
    throw new BadInput({ message: `--file ${file}: expected a JavaScript or TypeScript module; manifests take -f` })
  }
  const { loadUserModule } = await import("#harness/options/user-module.ts")
  const found = Object.values(await loadUserModule(file, "--file"))
    .flat()
    .filter((value) => isScope(value) || isRuleScope(value))
  if (found.length > 0) return [...new Map(found.map((scope) => [scope.name, scope])).values()]
  throw new BadInput({
    message:
      `--file ${file} exports no scope: an object with name, says, components and channels ` +
      "(the type Scope of plimsoll/model/cluster/scope.ts), or with name, says, objects, movers, sequences and " +
      "properties (the type RuleScope of plimsoll/model/composition/scope.ts)"
  })
}

/** The scope of this name, or all without one. Throws BadInput. */
export const chosenScopes = (scopes: ReadonlyArray<AnyScope>, name: string | undefined): ReadonlyArray<AnyScope> => {
  const chosen = scopes.filter((scope) => name === undefined || scope.name === name)
  if (chosen.length > 0) return chosen
  const names = scopes.map((scope) => scope.name).join(", ")
  throw new BadInput({ message: `--scope ${name}: there is no such scope; the scopes are ${names}` })
}

/** Rejects with BadInput. */
export const loadScopes = async (file: string, name: string | undefined): Promise<ReadonlyArray<AnyScope>> =>
  chosenScopes(await scopesIn(file), name).map((scope) =>
    isRuleScope(scope) ? checkedRuleScope(scope, file) : checkedScope(scope, file)
  )

/** The line of the user's module in which the error was thrown, as " at line 7". */
const placeOf = (error: unknown, file: string): string => {
  if (!(error instanceof Error)) return ""
  const line = Number.parseInt(error.stack?.split(`${resolve(file)}:`)[1] ?? "")
  return placeOf(error.cause, file) || (Number.isNaN(line) ? "" : ` at line ${line}`)
}

export const thrownBy = ({ name }: AnyScope, file: string, error: unknown): BadInput =>
  new BadInput({ message: `the scope ${name} of ${file} threw an exception: ${String(error)}${placeOf(error, file)}` })
