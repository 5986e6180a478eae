/** The stored runs that may violate one property, in the order in which they are played. */
import type { Steps } from "#harness/search/recipes/actions.ts"
import { duration_ms } from "#model/events/expectation.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Recipe } from "#harness/search/recipes/recipe.ts"
import type { StoredRun } from "#harness/search/stored/runs.ts"
import type { Suspicion } from "#harness/search/stored/screen.ts"

export interface Suspect {
  readonly run: StoredRun
  readonly suspicion: Suspicion
}

/** Suspects that probably have the same outcome. */
interface Group {
  readonly suspects: Array<Suspect>
  plays: number
}

const ranks: Readonly<Record<Suspicion["is"], number>> = { violated: 0, open: 1, ended: 2 }

/** An early violation in a small run is the quickest to shrink. Otherwise the longest wait comes first. */
const costOf = ({ run, suspicion: { is, time_ms } }: Suspect): number =>
  is === "violated" ? run.events * (0.3 + time_ms / run.end_ms) : -time_ms

export class Suspects {
  count = 0
  readonly #groups = new Map<string, Group>()

  add(suspect: Suspect): void {
    const { is, state } = suspect.suspicion
    const key = is === "violated" ? suspect.run.disturbances.join() : `${is} ${state}`
    this.#groups.getOrInsertComputed(key, () => ({ suspects: [], plays: 0 })).suspects.push(suspect)
    this.count++
  }

  /** Takes the best suspect of one of the groups that have had the fewest plays. */
  take(isViolated: boolean): Suspect | undefined {
    const groups = [...this.#groups.values()].filter(
      ({ suspects: [one] }) => one !== undefined && (one.suspicion.is === "violated") === isViolated
    )
    for (const { suspects } of groups) suspects.sort((a, b) => costOf(a) - costOf(b))
    const [group] = groups.toSorted(
      ({ plays, suspects: [a] }, { plays: others, suspects: [b] }) =>
        plays - others || ranks[a!.suspicion.is] - ranks[b!.suspicion.is] || costOf(a!) - costOf(b!)
    )
    if (group !== undefined) group.plays++
    return group?.suspects.shift()
  }
}

const prolongedSteps = (steps: Steps, by_s: number): Steps =>
  steps.flatMap((step): Steps => {
    if ("heal" in step) return [{ advance: `${by_s}s` }, step]
    const [verb, body] = Object.entries(step)[0]!
    if (verb === "wait" || !isRecord(body) || typeof body["for"] !== "string") return [step]
    return [{ [verb]: { ...body, for: `${Math.ceil(duration_ms(body["for"]) / 1_000) + by_s}s` } }]
  })

/** The recipe in which each fault lasts for this much longer. */
export const prolonged = (recipe: Recipe, by_s: number): Recipe => {
  const happenings = recipe.happenings.map((one) =>
    one.type === "action" ? { ...one, steps: prolongedSteps(one.steps, by_s) } : one
  )
  const isHealed = happenings.some((one) => one.type === "action" && one.steps.some((step) => "heal" in step))
  const wait = { type: "action", name: "wait", steps: [{ advance: `${by_s}s` }] } as const
  return { ...recipe, happenings: isHealed ? happenings : [...happenings, wait] }
}
