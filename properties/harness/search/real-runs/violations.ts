/** Checks a user's properties on the events of one recording, in the same way as during a run. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { History, isChange } from "#properties/framework/history.ts"
import type { Property } from "#properties/framework/property.ts"
import { callbacksOf, observed, type Observer } from "#properties/framework/property/observation.ts"
import { allowsAll, disturbancesIn } from "#harness/checks/users/assumptions.ts"
import { withReportedCounts } from "#harness/checks/user-view.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { Checker } from "#harness/run/checker.ts"
import { omittedField, omittedResources, type Recording } from "#harness/search/real-runs/recording.ts"
import { type Screened, screenFor } from "#harness/search/stored/screen.ts"
import { UsersChecks } from "#harness/recordings/simulated-run.ts"

const firstViolation = (
  { end_ms, input, lines }: Recording,
  properties: ReadonlyArray<Property>
): Broken | undefined => {
  const checker = new Checker({ properties }, () => {})
  const checks = new UsersChecks(input, {
    monitors: checker.monitors,
    flush: () => checker.flush(),
    add: (broken) => checker.add(broken)
  })
  for (const line of lines) {
    // The periodic checks that are due before this event come first, and may find the violation.
    if (!checker.isDecided) checks.onEvent(line)
    if (!checker.isDecided) checker.write(line)
  }
  checker.flush()
  if (!checker.isDecided) checks.endAt(end_ms)
  return checker.violations[0]
}

/**
 * True if the property reads a field or a resource that recordings omit, so that its violation may be false. A property
 * need not declare all that it reads, so this observes its reads. Those of a hand-written monitor cannot be observed.
 */
const readsOmitted = (recording: Recording, property: Property): boolean => {
  if (callbacksOf(property) === undefined) return false
  let isOmitted = false
  const observer: Observer = {
    begin: () => true,
    premise: () => {},
    read: ({ path }) => void (isOmitted ||= path.includes(omittedField)),
    lookedUp: (query) => void (isOmitted ||= omittedResources.has(query.split(".")[0]!))
  }
  firstViolation(recording, [observed(property, observer)])
  return isOmitted
}

const propertyIdOf = ({ id, thrownBy }: Broken): string => thrownBy ?? id

/** A run ends at its first violation, so the other properties are then checked again. */
const allViolations = (recording: Recording, properties: ReadonlyArray<Property>): ReadonlyArray<Broken> => {
  const broken = properties.length === 0 ? undefined : firstViolation(recording, properties)
  if (broken === undefined) return []
  const violated = properties.find(({ id }) => id === propertyIdOf(broken))
  if (violated === undefined) throw new Error(`the check of a recording has failed: ${broken.message}`)
  const others = allViolations(
    recording,
    properties.filter((property) => property !== violated)
  )
  return readsOmitted(recording, violated) ? others : [broken, ...others]
}

const withCounts = (line: Line): Line => {
  const { event } = line
  if (!isChange(event)) return line
  const previous = event.type === "object.updated" && { previous: withReportedCounts(event.previous as ApiObject) }
  return { ...line, event: { ...event, object: withReportedCounts(event.object as ApiObject), ...previous } } as Line
}

/** Screening costs a small part of the whole check, and finds every violation that the whole check does. */
const screened = (
  { end_ms, lines: given }: Recording,
  properties: ReadonlyArray<Property>
): ReadonlyArray<Screened> => {
  const history = new History()
  const screens = properties.map((property) => screenFor(property, history))
  const lines = properties.length === 0 ? [] : given.map(withCounts)
  for (const line of lines) history.onEvent(line)
  return screens.map((screen) => screen({ lines, history, end_ms }))
}

export interface Judged {
  /** The properties whose premise the recording meets. */
  readonly concerned: ReadonlyArray<Property>
  /** The first violation or exception of each. */
  readonly violations: ReadonlyArray<Broken>
}

/** Checks the properties whose assumptions the whole recording keeps. */
export const judged = (recording: Recording, given: ReadonlyArray<Property>): Judged => {
  const disturbances = disturbancesIn(recording.lines)
  // A run that was ended early cannot show that something never happens.
  const properties = given.filter(
    ({ assume, kind }) => allowsAll(assume, disturbances) && (kind !== "eventually" || !recording.isCut)
  )
  const results = screened(recording, properties)
  const suspected = properties.filter((_, index) => results[index]!.suspicion !== undefined)
  return {
    concerned: properties.filter((_, index) => results[index]!.meetsPremise),
    violations: allViolations(recording, suspected)
  }
}
