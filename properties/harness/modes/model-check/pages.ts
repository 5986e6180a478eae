/** Writes a page for each counterexample of `model-check`. */
import { join } from "node:path"
import type { Scope } from "#model/cluster/scope.ts"
import { fileNameOf, writeText } from "#properties/harness/report/outcome.ts"
import { writePage } from "#properties/harness/report/write-pages.ts"
import { counterexamplePage } from "#properties/harness/pages/counterexample-page.ts"
import type { Verdict } from "#properties/harness/search.ts"

/** Adds `page` to the verdicts with a counterexample. */
export const withPages = (
  scope: Scope, verdicts: ReadonlyArray<Verdict>, out: string
): ReadonlyArray<Verdict & { readonly page?: string }> => {
  const names = new Set<string>()
  return verdicts.map((verdict, i) => {
    if (verdict.counterexample === undefined) return verdict
    const plain = fileNameOf(verdict.id.startsWith(`${scope.name}.`) ? verdict.id : `${scope.name}.${verdict.id}`)
    const name = plain === "" || names.has(plain) ? `${plain}-${i + 1}` : plain
    names.add(name)
    const page = writePage(join(out, `${name}.html`), (path) =>
      writeText(path, counterexamplePage(scope, verdict, verdict.counterexample!)))
    return page === undefined ? verdict : { ...verdict, page }
  })
}
