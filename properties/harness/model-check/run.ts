/** plimsoll model-check: searches every reachable state of a scope of the model. */
import { resolve } from "node:path"
import { scopes as chartScopes, successors } from "#model/cluster.ts"
import type { Scope } from "#model/cluster/scope.ts"
import { ruleScopes } from "#model/composition.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { count } from "#properties/harness/engine/counts.ts"
import type { ModeContext } from "#properties/harness/engine/mode/mode.ts"
import type { ModelCheckFlags } from "#properties/harness/model-check/flags.ts"
import { modelReport, qualifiedId, type Searched } from "#properties/harness/model-check/report.ts"
import { counterexamplePage } from "#properties/harness/model-check/counterexample-page.ts"
import { runYielding } from "#properties/harness/engine/processes/slices.ts"
import { BadInput, writeText } from "#properties/harness/engine/report/outcome.ts"
import type { Report } from "#properties/harness/engine/report/report.ts"
import { writePage } from "#properties/harness/engine/report/write-pages.ts"
import { type Report as SearchResult, slicedSearch } from "#properties/harness/engine/search.ts"
import { boundsText, isRuleScope, replacedLines, searchRuleScope } from "#properties/harness/model-check/rule-scopes.ts"
import { checkedRuleScope, checkedScope, isScope } from "#properties/harness/model-check/user-scope.ts"

type AnyScope = Scope | RuleScope

/** Every scope that the module exports, alone or in an array. */
const scopesIn = async (file: string): Promise<ReadonlyArray<AnyScope>> => {
  const { loadUserModule } = await import("#properties/harness/engine/mode/user-module.ts")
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

const checked = (scope: AnyScope, file: string | undefined): AnyScope => {
  if (file === undefined) return scope
  return isRuleScope(scope) ? checkedRuleScope(scope, file) : checkedScope(scope, file)
}

/** The line of the user's module in which the error was thrown, as " at line 7". */
const placeOf = (error: unknown, file: string): string => {
  if (!(error instanceof Error)) return ""
  const line = Number.parseInt(error.stack?.split(`${resolve(file)}:`)[1] ?? "")
  return placeOf(error.cause, file) || (Number.isNaN(line) ? "" : ` at line ${line}`)
}

const searchScope = async (
  scope: AnyScope,
  { file, statesMax }: ModelCheckFlags,
  signal: AbortSignal,
  onProgress: (states: number) => void
): Promise<SearchResult> => {
  const options = { states_max: statesMax, signal, onProgress }
  try {
    return await runYielding(isRuleScope(scope) ? searchRuleScope(scope, options) : slicedSearch(scope, options))
  } catch (error) {
    if (file === undefined) throw error
    const cause = String(error) + placeOf(error, file)
    throw new BadInput({ message: `the scope ${scope.name} of ${file} threw an exception: ${cause}` })
  }
}

const withPages = (scope: Scope, { verdicts }: SearchResult, { out }: ModeContext): Searched["verdicts"] =>
  verdicts.map((verdict) => {
    const { counterexample } = verdict
    if (counterexample === undefined) return verdict
    const file = out.pathsFor(qualifiedId(scope.name, verdict)).page
    return {
      ...verdict,
      page: writePage(file, (path) => writeText(path, counterexamplePage(scope, verdict, counterexample)))
    }
  })

export const checkModel = async (flags: ModelCheckFlags, context: ModeContext): Promise<Report> => {
  const scopes = flags.file === undefined ? [...chartScopes, ...ruleScopes] : await scopesIn(flags.file)
  const chosen = scopes
    .filter(({ name }) => flags.scope === undefined || name === flags.scope)
    .map((scope) => checked(scope, flags.file))
  if (chosen.length === 0) {
    const names = scopes.map(({ name }) => name).join(", ")
    throw new BadInput({ message: `--scope ${flags.scope}: there is no such scope; the scopes are ${names}` })
  }
  const searched: Array<Searched> = []
  for (const scope of chosen) {
    const done = searched.length / chosen.length
    context.progress.update(done, `searching ${scope.name}`)
    const onProgress = (states: number): void =>
      context.progress.update(done, `searching ${scope.name}: ${count(states)} states`)
    const began_ms = performance.now()
    const result = await searchScope(scope, flags, context.signal, onProgress)
    const seconds = (performance.now() - began_ms) / 1000
    if (isRuleScope(scope))
      searched.push({
        ...result,
        seconds,
        bounds: `${scope.says}; ${boundsText(scope)}`,
        replacedRules: replacedLines(scope)
      })
    else {
      const replacedBy = flags.file === undefined ? successors[scope.name] : undefined
      searched.push({ ...result, seconds, verdicts: withPages(scope, result, context), replacedBy })
    }
  }
  const report = modelReport(searched, flags.file)
  return context.signal.aborted ? { ...report, undecided: ["the search was interrupted"] } : report
}
