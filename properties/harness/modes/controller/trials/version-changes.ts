/** How the children of the same objects differ between the older and the newer version of a controller. */
import type { Step } from "#model/events/steps.ts"
import type { Baseline } from "#harness/modes/controller/trials/baseline.ts"
import { beyond, groupsOf, shownValues } from "#harness/modes/controller/trials/checks/transition.ts"
import { inCreationOrder } from "#harness/modes/controller/trials/confirmation.ts"
import { apply, deletion } from "#harness/modes/controller/trials/sequences/sequence.ts"
import type { Subject } from "#harness/modes/controller/trials/sequences/situations.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import type { State } from "#harness/modes/controller/trials/state.ts"
import type { TrialPlan } from "#harness/modes/controller/trials/trial.ts"
import { refText } from "#properties/framework/object-ref.ts"

export interface VersionChange {
  /** "Deployment shop/web". */
  readonly object: string
  /** Absent if only one version creates the object. */
  readonly field?: string
  readonly older: string
  readonly newer: string
  /** False if the difference needs an edit of the samples. */
  readonly isOfSamples: boolean
}

export interface VersionChanges {
  /** The number of specs for which both versions created their children. */
  readonly compared: number
  readonly changes: ReadonlyArray<VersionChange>
}

type Difference = Omit<VersionChange, "isOfSamples">

const versions_max = 6

export const differencesOf = (older: State, newer: State): ReadonlyArray<Difference> => {
  const [before, after] = [older, newer].map((state) => groupsOf(state.filter(({ isCreated }) => isCreated)))
  return [...new Set([...before!.keys(), ...after!.keys()])].flatMap((key): ReadonlyArray<Difference> => {
    const old = before!.get(key)
    const now = after!.get(key)
    const { entry } = (now ?? old)!
    const object = refText(entry.ref)
    const countText = (count = 0): string => ["absent", "created"][count] ?? `created ${count} times`
    if (old?.count !== now?.count) return [{ object, older: countText(old?.count), newer: countText(now?.count) }]
    return [...new Set([...old!.values.keys(), ...now!.values.keys()])].flatMap((field) => {
      const lost = beyond(old!.values.get(field), now!.values.get(field))
      const gained = beyond(now!.values.get(field), old!.values.get(field))
      if (lost.length + gained.length === 0 || field.startsWith("status.")) return []
      return [{ object, field, older: shownValues(entry, lost, gained[0]), newer: shownValues(entry, gained, lost[0]) }]
    })
  })
}

/** Creates the samples, and then some of their versions, with each program. A second seed shows what is random. */
export const versionChanges = async (
  session: Session,
  { samples, workload }: Baseline,
  versions: ReadonlyArray<Subject>
): Promise<VersionChanges> => {
  const chosen = versions.slice(0, versions_max)
  const later = chosen.flatMap(({ sample, supports, version }): ReadonlyArray<Step> => [
    deletion(workload, sample),
    apply(...inCreationOrder([...supports, version]))
  ])
  const steps = [apply(...samples), ...later]
  const plan: TrialPlan = {
    workload: { ...workload, initial: [], steps, isGenerated: true },
    seed: session.seed,
    faults: [],
    isUnchecked: true
  }
  // The upgrade comes after the last step, so the older version runs throughout.
  const never = [{ type: "upgrade" as const, step: steps.length + 2 }]
  const trials = await runAll(
    session,
    [{ ...plan, faults: never }, plan, { ...plan, seed: session.seed + 1 }],
    session.stop
  )
  const whole = trials.map(({ broken, isCut, records, startFailure }) =>
    broken || isCut || startFailure ? records.slice(0, -1) : records
  )
  const changes = new Map<string, VersionChange>()
  const keyOf = ({ field, object }: Difference): string => `${object} ${field}`
  let compared = 0
  for (let index = 1; whole.every((records) => index < records.length); index += 2) {
    const [older, newer, again] = whole.map((records) => records[index]!)
    if (older!.refusals.length + newer!.refusals.length > 0) continue
    const random = new Set(differencesOf(again!.state, newer!.state).map(keyOf))
    compared++
    for (const difference of differencesOf(older!.state, newer!.state)) {
      const key = keyOf(difference)
      if (!random.has(key) && !changes.has(key)) changes.set(key, { ...difference, isOfSamples: index === 1 })
    }
  }
  return { compared, changes: [...changes.values()] }
}
