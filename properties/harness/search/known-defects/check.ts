/**
 * Checks a user's properties on the recordings of a release's known defects, and of the features that are not
 * simulated.
 */
import { defaultRelease } from "#model/kinds/releases.ts"
import type { Property } from "#properties/framework/property.ts"
import { isInRelease } from "#properties/framework/property/known-defect.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { isRecorded, readRecording, type Recording } from "#harness/search/known-defects/recording.ts"
import { violationsIn } from "#harness/search/known-defects/violations.ts"
import { allFeatures, allRecorded, type Recorded } from "#harness/search/known-defects/recorded.ts"

export interface RecordingsTask {
  /** The user's properties that are selected. */
  readonly properties: ReadonlyArray<Property>
  /** The value of --properties. */
  readonly module: string | undefined
  readonly kubernetes: string | undefined
  /** The names of the known defects and features that the user accepts. */
  readonly waived: ReadonlyArray<string>
}

/** A recording that violates a property. */
export interface Witness {
  readonly shown: Recorded
  readonly recording: Recording
  readonly broken: Broken
}

/** What the recordings say of one property. */
export interface Refutation {
  readonly property: Property
  /** The one with the fewest events before its violation comes first. */
  readonly witnesses: ReadonlyArray<Witness>
  /** Those that the user accepts. */
  readonly waived: ReadonlyArray<Witness>
}

export interface CheckedRecordings {
  /** The numbers of known defects and of features. */
  readonly count: number
  readonly features: number
  readonly events: number
  /** The real components of the recordings. */
  readonly on: string | undefined
  readonly refutations: ReadonlyArray<Refutation>
  /** For each property that has thrown an exception, the first recording in which it did. */
  readonly exceptions: ReadonlyArray<Witness>
  /** The properties that need events which no recording has. */
  readonly skipped: ReadonlyArray<Property>
}

export const waives = (names: ReadonlyArray<string>, { defect, name }: Recorded): boolean =>
  names.includes(name) || (defect === undefined && names.includes(allFeatures))

const isCheckable = (property: Property): boolean => property.isOurs !== true && needsOf(property).every(isRecorded)

const refutationOf = (property: Property, all: ReadonlyArray<Witness>, waived: ReadonlyArray<string>): Refutation => {
  const sizeOf = ({ broken, recording }: Witness): number => broken.line?.seq ?? recording.lines.length
  const isWaived = ({ shown }: Witness): boolean => waives(waived, shown)
  const open = all.filter((witness) => !isWaived(witness)).toSorted((a, b) => sizeOf(a) - sizeOf(b))
  return { property, witnesses: open, waived: all.filter(isWaived) }
}

/** Throws BadInput. */
export const refuseUnknownWaivers = (waived: ReadonlyArray<string>): void => {
  const unknown = waived.find((name) => !allRecorded.some((one) => waives([name], one)))
  if (unknown !== undefined) {
    const cause = "no known defect or recorded feature has this name; `plimsoll spec` lists the defects in defects.html"
    throw new BadInput({ message: `--waive ${unknown}: ${cause}` })
  }
}

export const checkRecordings = (task: RecordingsTask): CheckedRecordings => {
  const { kubernetes = defaultRelease, waived } = task
  const wanted = task.properties.filter(({ kind }) => kind !== "sometimes")
  const properties = wanted.filter(isCheckable)
  const all: Array<Witness> = []
  let count = 0
  let features = 0
  let events = 0
  let on: string | undefined
  for (const shown of properties.length === 0 ? [] : allRecorded) {
    const applies = shown.defect === undefined || isInRelease(shown.defect, kubernetes)
    const recording = applies ? readRecording(shown.name) : undefined
    if (recording === undefined) continue
    if (shown.defect === undefined) features++
    else count++
    events += recording.lines.length
    on = recording.on
    all.push(...violationsIn(recording, properties).map((broken) => ({ shown, recording, broken })))
  }
  const refutations = properties.flatMap((property) => {
    const witnesses = all.filter(({ broken }) => broken.id === property.id && broken.thrownBy === undefined)
    return witnesses.length === 0 ? [] : refutationOf(property, witnesses, waived)
  })
  const exceptions = properties.flatMap(({ id }) => all.find(({ broken }) => broken.thrownBy === id) ?? [])
  return {
    count,
    features,
    events,
    on,
    refutations,
    exceptions,
    skipped: wanted.filter((property) => !isCheckable(property))
  }
}
