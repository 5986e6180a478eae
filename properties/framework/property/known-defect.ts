/**
 * What a known defect is to the harness. A property reports the defect's symptom like any other violation. The harness
 * then asks each defect that lists the property for its cause, and counts the case as exempt if the history shows it.
 */
import type { Line } from "#model/events.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import type { Resource } from "#model/kinds.ts"
import type { AnyObjects, KeptResource } from "#model/observed.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { ObjectRef } from "#properties/framework/object-ref.ts"
import type { Exemption, Obligation } from "#properties/framework/property/kinds.ts"
import type { Violation } from "#properties/framework/property/violation.ts"
import { defaultRelease, isAtLeast } from "#model/kinds/releases.ts"

/** A violation or an open obligation. One with neither `line` nor `obligation` was found at quiescence. */
export interface Finding extends Pick<Violation, "decision" | "field"> {
  /** The id of the property. */
  readonly id: string
  /** The objects concerned, the subject first. */
  readonly objects: ReadonlyArray<ObjectRef>
  /** The event at which a safety property was violated. */
  readonly line?: Line | undefined
  readonly obligation?: Obligation
}

/** The id of a finding about the outcome of a suite's case. Such a finding names no field and no event. */
export const endOfCase = "case.end-state-reached"

export interface KnownDefect extends Exemption {
  /** The symptom. */
  readonly says: string
  /** What `cause` requires, for the manual. */
  readonly requires: string
  /** The upstream issue, or else the function that has the defect. */
  readonly source: string
  /** The upstream issue or fix, if `source` is a function. */
  readonly upstream?: string
  /** The first release with the defect, if the default release does not have it yet. */
  readonly since?: string
  /** The first release without the defect. A component of that release or a later one gets no exemption. */
  readonly fixedIn?: string
  /** The path of a scenario whose last assertion is the symptom, or of a saved input if no scenario can show it. */
  readonly scenario: string
  /** True exactly if the scenario reproduces in the simulator. */
  readonly isSimulated: boolean
  /**
   * The components that have the defect. Required if the simulator lacks it, if a release has fixed it, or if it breaks
   * only the outcome of a case.
   */
  readonly components?: ReadonlyArray<Replaceable | "api-server">
  /** The ids of the properties that it violates. */
  readonly breaks: ReadonlyArray<string>
  /** The parts that `cause` gets from `history.part`. */
  readonly uses?: ReadonlyArray<new (moment: Moment, history: History) => Part>
  /**
   * True if the history shows the defect's cause for this finding; the symptom alone is not enough. It is asked once
   * for a safety violation, and at every check of an open obligation, whose deadline restarts when the cause ends.
   * Absent if the defect only delays work, and the component's rules count that delay under the defect's name.
   */
  readonly cause?: (finding: Finding, history: History) => boolean
}

/** A component of an unknown release may have any defect. */
const isFixed = ({ fixedIn }: KnownDefect, release: string | undefined): boolean =>
  fixedIn !== undefined && release !== undefined && isAtLeast(release, fixedIn)

/** False if the release has fixed the defect, or precedes it. */
export const isInRelease = (defect: KnownDefect, release: string | undefined): boolean =>
  !isFixed(defect, release) && (defect.since === undefined || release === undefined || isAtLeast(release, defect.since))

/** False if no component that could have caused the finding has the defect, be it simulated or real. */
export const canOccur = (defect: KnownDefect, { release, simulatedRelease, views }: History): boolean => {
  const { components = [], isSimulated } = defect
  if (components.some((component) => views.isReal(component))) return isInRelease(defect, release)
  return isSimulated && !isFixed(defect, simulatedRelease ?? defaultRelease)
}

/** The last state of the finding's first object of that resource. */
export const objectOf = <R extends KeptResource>(
  { objects }: Finding,
  { now }: History,
  resource: R
): AnyObjects[R] | undefined => {
  for (const { uid } of objects) {
    const object = uid === undefined ? undefined : now[resource].known(uid)
    if (object !== undefined) return object as AnyObjects[R]
  }
  return undefined
}

export const resourceWithUid = (store: Stored, uid: string): Resource | undefined =>
  resourcesIn(store).find((resource) => store[resource].known(uid) !== undefined)
