/** Writes a page for each counterexample of `model-check`. */
import { join } from "node:path"
import type { Scope } from "#model/cluster/scope.ts"
import { BadInput, fileNameOf, writeText } from "#properties/harness/cli/outcome.ts"
import { counterexamplePage } from "#properties/harness/pages/counterexample-page.ts"
import type { Verdict } from "#properties/harness/search.ts"

/** Adds `page` to the verdicts with a counterexample. If a page cannot be written, this says so on standard error. */
export const withPages = (
  scope: Scope, verdicts: ReadonlyArray<Verdict>, out: string
): ReadonlyArray<Verdict & { readonly page?: string }> => {
  const names = new Set<string>()
  return verdicts.map((verdict, i) => {
    if (verdict.counterexample === undefined) return verdict
    const plain = fileNameOf(verdict.id.startsWith(`${scope.name}.`) ? verdict.id : `${scope.name}.${verdict.id}`)
    const name = plain === "" || names.has(plain) ? `${plain}-${i + 1}` : plain
    const page = join(out, `${name}.html`)
    names.add(name)
    try {
      writeText(page, counterexamplePage(scope, verdict, verdict.counterexample))
      return { ...verdict, page }
    } catch (error) {
      if (!(error instanceof BadInput)) throw error
      console.error(`plimsoll: ${error.message}`)
      return verdict
    }
  })
}
