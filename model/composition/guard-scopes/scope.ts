/** Builds a scope that tests the guards of some components. */
import type { Mover } from "#model/composition/mover.ts"
import { type MoverOptions, moversFor } from "#model/composition/movers.ts"
import { settles } from "#model/composition/properties.ts"
import { type RuleProperty, type RuleScope, withSymmetry } from "#model/composition/scope.ts"
import { type Neighbours, stepsOf, widened, type WriteGuarantee } from "#model/composition/guard-scopes/widening.ts"

interface GuardSetting extends Omit<RuleScope, "movers"> {
  /** The components whose guards alone decide. */
  readonly tests: ReadonlyArray<Neighbours>
  readonly options?: MoverOptions
}

const isWriteGuarantee = (property: RuleProperty): property is WriteGuarantee => "covers" in property

export const guardScope = ({ options, properties, tests, ...scope }: GuardSetting): RuleScope => {
  const widenedIfTested = (mover: Mover): Mover => {
    const neighbours = tests.find(({ specification }) => specification.chart === stepsOf(mover)?.specification.chart)
    return neighbours === undefined ? mover : widened(mover, neighbours, properties.filter(isWriteGuarantee))
  }
  return withSymmetry({
    ...scope,
    movers: moversFor(scope.objects, options).map(widenedIfTested),
    properties: [...properties, settles]
  })
}
