/** The requirements of the specification that a case checks. */
import type { RequirementId } from "#model/steps.ts"
import type { Case, Family, Situation } from "#properties/cases/case.ts"

type Declaring = Pick<Situation, "checks" | "name">

/** Declares requirements for a situation, after those that it has already. */
export const withChecks = <One extends Declaring>(ids: ReadonlyArray<RequirementId>, situation: One): One => ({
  ...situation,
  checks: [...(situation.checks ?? []), ...ids]
})

/** The same for a group of situations. */
export const checking = <One extends Declaring>(
  ids: ReadonlyArray<RequirementId>,
  situations: ReadonlyArray<One>
): ReadonlyArray<One> => situations.map((situation) => withChecks(ids, situation))

/** These groups have the same meaning in every suite. */
const requirementsOfGroup: Readonly<Record<string, ReadonlyArray<RequirementId>>> = {
  watches: ["common.sync/change"],
  "failed-writes": ["common.retry/failed", "common.fresh/failed"],
  "long-failures": ["common.retry/persist", "common.retry/delay"],
  restarts: ["common.start/rebuild", "common.start/list"],
  "stale-caches": ["common.fresh/own-writes"],
  "expired-watches": ["common.watch/relist"],
  "undone-changes": ["common.fresh/again"],
  "at-rest": ["common.quiet/rest"]
} satisfies Record<Family | "watches", ReadonlyArray<RequirementId>>

/** Their ids, with the most specific one first. A derived case also has those of the situation that it comes from. */
export const requirementsOfCase = (one: Case): ReadonlyArray<RequirementId> => {
  const ofGroup = requirementsOfGroup[one.group] ?? []
  const declared = one.checks ?? []
  const ordered = one.derivedFrom === undefined ? [declared, ofGroup] : [ofGroup, declared]
  return [...new Set(ordered.flat())]
}
