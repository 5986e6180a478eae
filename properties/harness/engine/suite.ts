/** The conformance suites: for each component, a fixed list of small cases. */
import { createHash } from "node:crypto"
import { componentsIn, partsOf, type Replaced } from "#model/events/replaceable.ts"
import type { Case, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { endpointSliceSuite } from "#properties/harness/engine/suite/components/endpoint-slice.ts"
import { casesWithFaults } from "#properties/harness/engine/suite/faults.ts"
import { changeOf_ms } from "#properties/harness/engine/suite/input.ts"

export const suites: ReadonlyArray<Suite> = [endpointSliceSuite]

/** ASSUMED: the pods of `given` are ready, and the component has reacted to that. */
const usualSettle_ms = 8_000
const hashLength = 5

const caseOf = (suite: Suite, situation: Situation, { feature, group }: Pick<Case, "feature" | "group">): Case => {
  const hash = createHash("sha256").update(situation.name).digest("hex").slice(0, hashLength)
  return {
    ...situation,
    id: `${suite.prefix}-${hash}`,
    component: suite.component,
    group,
    feature,
    change_ms: changeOf_ms(situation, suite.settle_ms ?? usualSettle_ms),
    cluster: { ...suite.cluster, ...situation.cluster }
  }
}

export const casesIn = (suite: Suite): ReadonlyArray<Case> => {
  const written = Object.entries(suite.groups).flatMap(([group, situations]) =>
    situations.map((situation) => caseOf(suite, situation, { group, feature: group }))
  )
  const derived = casesWithFaults(suite).map(({ family, feature, ...situation }) =>
    caseOf(suite, situation, { group: family, feature })
  )
  return [...written, ...derived]
}

/** The cases of the component, or of all its controllers. Empty if it has no suite. */
export const casesOf = (replaced: Replaced): ReadonlyArray<Case> => {
  const parts = componentsIn(replaced).flatMap(partsOf)
  return suites.filter(({ component }) => parts.includes(component)).flatMap(casesIn)
}
