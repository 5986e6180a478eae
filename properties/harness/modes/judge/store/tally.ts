/** Adds up the results of a store's histories, with one finding for each violated requirement. */
import { type Checked, checkHistory, requirements } from "#properties/kubernetes/etcd/store.ts"
import { entryText } from "#properties/kubernetes/etcd/store/entry-text.ts"
import type { Entry } from "#properties/kubernetes/etcd/store/history.ts"
import { keysLinearizable } from "#properties/kubernetes/etcd/store/linearizable.ts"
import type { Requirement, Violation } from "#properties/kubernetes/etcd/store/requirement.ts"
import { type Filter, select } from "#harness/checks/selection.ts"
import { count, plural } from "#harness/counts.ts"
import { type Claim, type Finding, findingOf, optionalRow } from "#harness/report/report.ts"
import { excerptOf } from "#harness/modes/judge/store/excerpt.ts"

/** How many violations of one history compete for the shortest excerpt. */
const candidates_max = 5

export interface Example<Origin> {
  readonly violation: Violation
  readonly excerpt: ReadonlyArray<Entry>
  readonly origin: Origin
}

export interface Total<Origin = unknown> {
  readonly requirement: Requirement
  cases: number
  violations: number
  violatedRuns: number
  /** The exempted cases, by the name of the exemption. */
  readonly exempted: Record<string, number>
  undecided?: string | undefined
  /** The violation with the shortest excerpt. */
  example?: Example<Origin>
}

/** Throws BadInput. */
export const selectRequirements = ({ only, skip }: Filter): ReadonlyArray<Requirement> => {
  const { ids } = select(
    [],
    { only, skip },
    requirements.map(({ id }) => id)
  )
  return requirements.filter(({ id }) => ids.has(id))
}

export class StoreTally<Origin> {
  readonly totals: ReadonlyArray<Total<Origin>>

  constructor(selected: ReadonlyArray<Requirement>) {
    this.totals = selected.map((requirement) => ({
      requirement,
      cases: 0,
      violations: 0,
      violatedRuns: 0,
      exempted: {}
    }))
  }

  /** Checks a history, and returns the results of the requirements that it violates. */
  add(entries: ReadonlyArray<Entry>, origin: Origin): ReadonlyArray<Checked> {
    const results = checkHistory(
      entries,
      this.totals.map(({ requirement }) => requirement)
    )
    for (const [index, checked] of results.entries()) {
      const total = this.totals[index]!
      total.cases += checked.cases
      total.violations += checked.violations.length
      for (const { name } of checked.exempted) total.exempted[name] = (total.exempted[name] ?? 0) + 1
      total.undecided ??= checked.undecided
      if (checked.violations.length > 0) total.violatedRuns++
      for (const violation of checked.violations.slice(0, candidates_max)) {
        const excerpt = excerptOf(violation, checked)
        if (excerpt.length < (total.example?.excerpt.length ?? Infinity)) total.example = { violation, excerpt, origin }
      }
    }
    return results.filter(({ violations }) => violations.length > 0)
  }
}

/** A store is never held without a check of linearizability. */
export const claimOf = ({ cases, exempted, requirement, undecided }: Total): Claim => ({
  id: requirement.id,
  says: requirement.says,
  kind: requirement.isLiveness ? "leadsTo" : "always",
  isRequested: requirement === keysLinearizable,
  premises: cases,
  exempted,
  reason: undecided ?? "no request applied to it",
  undecided
})

export const undecidedIn = (totals: ReadonlyArray<Total>): ReadonlyArray<string> =>
  totals
    .filter(({ undecided, violations }) => undecided !== undefined && violations === 0)
    .map(({ requirement, undecided }) => `${requirement.id}, because ${undecided}`)

export const messageOf = ({ expected, found }: Violation): string => `${found}; expected ${expected}`

export const citationOf = ({ source }: Requirement): string | undefined =>
  source && `k8s.io/apiserver v0.36.3, pkg/storage: ${source}`

const stepOf = (entry: Entry): string => {
  const began = "began_ms" in entry ? `${entry.began_ms.toFixed(1)}–` : ""
  return `${began}${entry.at_ms.toFixed(1)} ms  ${entryText(entry)}`
}

export const storeFinding = (total: Total, { excerpt, violation }: Example<unknown>): Finding => {
  const { id, isLiveness, says } = total.requirement
  const { expected, found } = violation
  const kind = isLiveness ? "liveness" : "safety"
  return {
    ...findingOf({ id, says, kind, invariants: [], objects: [], expected, found, message: messageOf(violation) }),
    runs: total.violatedRuns,
    steps: excerpt.map(stepOf),
    details: [
      [
        "Count",
        `${count(total.violations)} of ${plural(total.cases, "check")}, in ${plural(total.violatedRuns, "run")}`
      ],
      ...optionalRow("Needed by", citationOf(total.requirement))
    ]
  }
}
