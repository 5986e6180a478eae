/** Searches a derived scope exhaustively, for a user's property or for the endless writes of a user's change. */
import type { Change } from "#model/change.ts"
import { settles } from "#model/composition/properties.ts"
import type { Property } from "#properties/framework/property.ts"
import { searchedProperty } from "#harness/model-check/declared/properties.ts"
import { searchedResources, UnplannedRead, watchedChange, WatchedReads } from "#harness/model-check/declared/reads.ts"
import type { DerivedScope } from "#harness/model-check/declared/scopes.ts"
import type { RuleResult, RuleViolation } from "#harness/model-check/explore/composition.ts"
import type { Limits } from "#harness/model-check/explore/composition/checker.ts"
import { WholeCluster } from "#harness/model-check/explore/whole-cluster.ts"
import type { Sliced } from "#harness/processes/slices.ts"

export interface ScopeResult extends Pick<RuleResult, "end" | "states"> {
  /** The states or commits with a case. Without a property, the writes that the change has altered. */
  readonly premises: number
  readonly violation: RuleViolation | undefined
  /** What the callbacks have read, or a component would do, and the search lacks. */
  readonly lacking: ReadonlyArray<string>
}

function* searchOnce(
  scope: DerivedScope,
  property: Property | undefined,
  change: Change | undefined,
  limits: Limits,
  readsPrevious: boolean
): Sliced<ScopeResult> {
  const lacking = new Set<string>()
  const reads = new WatchedReads(searchedResources, (read) => lacking.add(`it reads ${read}`), {
    unplanned: (what) => (what === "previous" ? new UnplannedRead(property!.id, what) : undefined)
  })
  const ofChange = new WatchedReads(searchedResources, (read) => lacking.add(`the change reads ${read}`))
  let altered = 0
  const isSafety = property?.kind === "always" || property?.kind === "sometimes"
  const cluster: WholeCluster = new WholeCluster({
    ...scope,
    properties: [
      ...(property === undefined ? [] : [searchedProperty(property, reads, readsPrevious)]),
      ...(isSafety ? [] : [settles])
    ],
    change:
      change &&
      watchedChange(
        change,
        ofChange,
        () => cluster,
        () => altered++
      )
  })
  const { end, states, verdicts } = (yield* cluster.search(limits)).result
  return {
    end,
    states,
    premises: property === undefined ? altered : verdicts[0]!.premises,
    violation: verdicts.find(({ violation }) => violation !== undefined)?.violation,
    lacking: [...lacking, ...cluster.gaps.map(({ component, would }) => `the component ${component} ${would}`)]
  }
}

export function* searchDerived(
  scope: DerivedScope,
  property: Property | undefined,
  change: Change | undefined,
  limits: Limits
): Sliced<ScopeResult> {
  try {
    return yield* searchOnce(scope, property, change, limits, false)
  } catch (error) {
    if (!(error instanceof UnplannedRead)) throw error
    return yield* searchOnce(scope, property, change, limits, true)
  }
}
