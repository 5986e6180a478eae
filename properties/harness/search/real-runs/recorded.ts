/** What the real components do and the simulator may not: the known defects, and the features that it lacks. */
import { allGaps } from "#model/objects/fields/changes.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"
import { recordedDeviations } from "#harness/search/real-runs/deviations.ts"

export interface Recorded extends Pick<KnownDefect, "name" | "says" | "scenario"> {
  /** Absent for a feature. */
  readonly defect?: KnownDefect
}

/** The value of --waive that stands for all features. */
export const allFeatures = "unsimulated-features"

const ofFields = Array.from(Map.groupBy(allGaps, ({ recording }) => recording)).flatMap(([name, gaps]) =>
  name === undefined ? [] : [[name, gaps.map(({ says }) => says).join(". ")] as const]
)

export const recordedFeatures: ReadonlyArray<Recorded> = [...ofFields, ...Object.entries(recordedDeviations)].map(
  ([name, says]) => ({ name, says, scenario: `examples/unsimulated/${name}.scenario.yaml` })
)

export const allRecorded: ReadonlyArray<Recorded> = [
  ...knownDefects.map((defect) => ({ ...defect, defect })),
  ...recordedFeatures
]
