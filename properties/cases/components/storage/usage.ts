/** The cases of the condition Unused, which the protection controller of 1.37 writes to a bound PVC. */
import { firstWith } from "#model/kinds/releases.ts"
import { after } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, manual, removeNow } from "#properties/cases/objects.ts"
import { type Counts, never } from "#properties/cases/outcomes.ts"
import { bound, claim, claims, mounting, ofClaim, user } from "#properties/cases/components/storage/objects.ts"

const withUnused = (status: string): Counts =>
  counted(claims, 1, { status: { conditions: [{ type: "Unused", status }] } })

const situations: ReadonlyArray<Situation> = [
  {
    name: "A bound PVC without a pod is reported as unused",
    checks: ["protect.unused/unused"],
    given: bound,
    ends: withUnused("True")
  },
  {
    name: "A pod begins to use an unused PVC",
    checks: ["protect.unused/used"],
    given: bound,
    when: [user],
    ends: withUnused("False")
  },
  {
    name: "The last pod of a bound PVC is deleted",
    checks: ["protect.unused/unused"],
    given: [...bound, after(2_000, user)],
    when: [removeNow("pods", "pod")],
    ends: withUnused("True")
  },
  {
    name: "A pod that has no node uses its PVC",
    checks: ["protect.unused/used"],
    given: bound,
    when: [mounting(ofClaim, manual())],
    ends: withUnused("False")
  },
  {
    name: "A PVC that is not bound is not reported as unused",
    checks: ["protect.unused/pending"],
    given: [claim("absent")],
    timeline: never(withUnused("True")),
    ends: counted(claims, 1),
    needsNoWork: true
  }
]

export const usage: ReadonlyArray<Situation> = situations.map((situation) => ({
  ...situation,
  since: firstWith("PersistentVolumeClaimUnusedSinceTime")
}))
