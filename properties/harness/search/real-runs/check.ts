/** Checks a user's properties on the shipped runs of the real components. */
import { defaultRelease, releaseOf } from "#model/kinds/releases.ts"
import type { Property } from "#properties/framework/property.ts"
import { isInRelease } from "#properties/framework/property/known-defect.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { realRuns } from "#harness/search/real-runs/batches.ts"
import { allFeatures, allRecorded, type Recorded } from "#harness/search/real-runs/recorded.ts"
import { isRecorded, type Recording } from "#harness/search/real-runs/recording.ts"
import { judged } from "#harness/search/real-runs/violations.ts"

export interface RecordingsTask {
  /** The user's properties that are selected. */
  readonly properties: ReadonlyArray<Property>
  /** The value of --properties. */
  readonly module: string | undefined
  readonly kubernetes: string | undefined
  /** The names of the recordings that the user accepts. */
  readonly waived: ReadonlyArray<string>
}

/** A recording that violates a property. */
export interface Witness {
  /** Undefined for an ordinary run. */
  readonly shown: Recorded | undefined
  readonly recording: Recording
  readonly broken: Broken
}

/** What the recordings say of one property. */
export interface Refutation {
  readonly property: Property
  /** Ordinary runs come first, and then the one with the fewest events before its violation. */
  readonly witnesses: ReadonlyArray<Witness>
  /** Those that the user accepts. */
  readonly waived: ReadonlyArray<Witness>
}

export interface CheckedRecordings {
  /** The numbers of the checked runs. */
  readonly counts: Readonly<Record<"ordinary" | "defects" | "features", number>>
  /** By the id of a property: the number of runs that meet its premise. */
  readonly premises: ReadonlyMap<string, number>
  readonly events: number
  /** The real components of the recordings. */
  readonly on: string | undefined
  readonly refutations: ReadonlyArray<Refutation>
  /** For each property that has thrown an exception, the first recording in which it did. */
  readonly exceptions: ReadonlyArray<Witness>
  /** The properties that need events which no recording has. */
  readonly skipped: ReadonlyArray<Property>
}

const recordedByName: ReadonlyMap<string, Recorded> = new Map(allRecorded.map((one) => [one.name, one]))

/** A property that so many ordinary runs violate needs no further witness. */
const ordinaryWitnesses_max = 5

export const waives = (names: ReadonlyArray<string>, { recording, shown }: Omit<Witness, "broken">): boolean =>
  names.includes(recording.name) || (shown !== undefined && shown.defect === undefined && names.includes(allFeatures))

const isCheckable = (property: Property): boolean => property.isOurs !== true && needsOf(property).every(isRecorded)

/** A feature is assumed to be in every release. An ordinary run is evidence only of its own. */
const isOfRelease = ({ on }: Recording, shown: Recorded | undefined, release: string): boolean => {
  if (shown === undefined) return releaseOf(on.split(" ").at(-1)!) === releaseOf(release)
  return shown.defect === undefined || isInRelease(shown.defect, release)
}

const refutationOf = (property: Property, all: ReadonlyArray<Witness>, waived: ReadonlyArray<string>): Refutation => {
  const rankOf = ({ shown }: Witness): number => (shown === undefined ? 0 : 1)
  const sizeOf = ({ broken, recording }: Witness): number => broken.line?.seq ?? recording.lines.length
  const open = all.filter((witness) => !waives(waived, witness))
  return {
    property,
    witnesses: open.toSorted((a, b) => rankOf(a) - rankOf(b) || sizeOf(a) - sizeOf(b)),
    waived: all.filter((witness) => waives(waived, witness))
  }
}

/** Throws BadInput. */
export const refuseUnknownWaivers = (waived: ReadonlyArray<string>): void => {
  const isKnown = (name: string): boolean =>
    name === allFeatures || recordedByName.has(name) || realRuns().some((recording) => recording.name === name)
  const unknown = waived.find((name) => !isKnown(name))
  if (unknown !== undefined) {
    const cause = "no known defect or real run has this name; `plimsoll spec` lists the defects in defects.html"
    throw new BadInput({ message: `--waive ${unknown}: ${cause}` })
  }
}

export const checkRecordings = (task: RecordingsTask): CheckedRecordings => {
  const { kubernetes = defaultRelease, waived } = task
  const wanted = task.properties.filter(({ kind }) => kind !== "sometimes")
  const properties = wanted.filter(isCheckable)
  const all: Array<Witness> = []
  const counts = { ordinary: 0, defects: 0, features: 0 }
  const premises = new Map(properties.map(({ id }) => [id, 0]))
  const needsWitness = ({ id }: Property): boolean =>
    all.filter((one) => one.broken.id === id && one.shown === undefined && !waives(waived, one)).length <
    ordinaryWitnesses_max
  let events = 0
  let on: string | undefined
  for (const recording of properties.length === 0 ? [] : realRuns()) {
    const shown = recordedByName.get(recording.name)
    if (!isOfRelease(recording, shown, kubernetes)) continue
    counts[shown === undefined ? "ordinary" : shown.defect === undefined ? "features" : "defects"]++
    events += recording.lines.length
    on = recording.on
    const { concerned, violations } = judged(recording, properties.filter(needsWitness))
    for (const { id } of concerned) premises.set(id, premises.get(id)! + 1)
    all.push(...violations.map((broken) => ({ shown, recording, broken })))
  }
  const refutations = properties.flatMap((property) => {
    const witnesses = all.filter(({ broken }) => broken.id === property.id && broken.thrownBy === undefined)
    return witnesses.length === 0 ? [] : refutationOf(property, witnesses, waived)
  })
  const exceptions = properties.flatMap(({ id }) => all.find(({ broken }) => broken.thrownBy === id) ?? [])
  const skipped = wanted.filter((property) => !isCheckable(property))
  return { counts, premises, events, on, refutations, exceptions, skipped }
}
