/** Relates a user's property to the table of the differences between the simulator and Kubernetes. */
import { differences } from "#model/differences.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import { excludedBy } from "#model/events/assumptions.ts"
import { allReplaced } from "#model/events/replaceable.ts"
import { isWithin } from "#model/objects/fields/changes.ts"
import { objectsAt, objectWithUid } from "#properties/framework/event-objects.ts"
import type { History } from "#properties/framework/history.ts"
import { type ObjectRef, refsOf } from "#properties/framework/object-ref.ts"
import type { Property } from "#properties/framework/property.ts"
import { needsOf, type Source } from "#properties/framework/required-events.ts"
import { codeOf } from "#harness/checks/users/unwritten.ts"
import type { Broken } from "#harness/checks/violation.ts"

/** The entries of a row's `fields` that are no resource, with the events that show each. */
export const sourcesOfParts: Readonly<Record<string, ReadonlyArray<Source>>> = {
  containers: ["runtimes"],
  machines: ["machines"],
  processes: ["processes"],
  requests: ["clients", "requests"],
  traffic: ["traffic"]
}

/**
 * `field` is an entry of a row. `recorded` has what the property has read, as "Pod status.phase". Nothing records the
 * reads of an expectation or of a hand-written monitor, so its needs and its source decide.
 */
const reads = (property: Property, field: string, recorded: ReadonlyArray<string> | undefined): boolean => {
  const [resource = "", path = ""] = field.split(" ")
  const needs: ReadonlyArray<string> = [...needsOf(property), ...(property.optional ?? [])]
  const sources = sourcesOfParts[resource]
  if (sources !== undefined) {
    return sources.some((source) => needs.includes(source)) || codeOf(property).includes(`history.${resource}`)
  }
  if (recorded !== undefined) return recorded.some((read) => isWithin(read, field))
  const selected = property.expectation?.select.kind
  const isAbout = selected === undefined ? needs.includes(resource) : isWithin(`${selected} `, resource)
  return isAbout && codeOf(property).includes(path.split(".").at(-1)!.replace("[]", ""))
}

/** The rows that can make *held* wrong for the property, because no real run has Kubernetes' behaviour. */
export const differencesFor = (property: Property, recorded?: ReadonlyArray<string>): ReadonlyArray<Difference> => {
  const excluded = excludedBy(property.assume)
  return differences.filter(
    ({ fields, needs, recording }) =>
      recording === undefined &&
      needs?.every((name) => excluded.has(name)) !== true &&
      fields.some((field) => reads(property, field, recorded))
  )
}

/** An event at which the situation of a row arose, with the objects that it was about. */
interface Passage extends Pick<Line, "at_ms" | "seq"> {
  readonly objects: ReadonlyArray<ObjectRef>
}

interface Watched {
  readonly row: Difference
  readonly detect: Detector
  /** The first one for each set of objects. */
  readonly passages: Map<string, Passage>
}

/** Finds where one simulated run has done something that Kubernetes does not do. */
export class PassedDifferences {
  readonly #history: History
  /** Empty for a recording, and for a run of the real components. */
  #watched: ReadonlyArray<Watched> = []

  constructor(history: History) {
    this.#history = history
  }

  /** The history must have had the event. */
  onEvent(line: Line): void {
    const { at_ms, event, seq } = line
    if (event.type === "run.started" && event.replaced !== allReplaced) {
      const adding = differences.filter(({ effect }) => effect === "adds")
      this.#watched = adding.map((row) => ({ row, detect: row.detector!(), passages: new Map() }))
    }
    for (const { detect, passages, row } of this.#watched) {
      const found = detect(line)
      if (!found) continue
      const { now } = this.#history
      const named = found === true ? objectsAt(now, line) : refsOf(found.map((uid) => objectWithUid(now, uid)))
      const objects = row.spreads ? [] : named
      passages.getOrInsert(objects.map(({ uid }) => uid).join(), { at_ms, seq, objects })
    }
  }

  /** Names the first row that can explain the violation. */
  doubtAbout(property: Property, broken: Broken): string | undefined {
    const isEarlier = ({ at_ms, seq }: Passage): boolean => at_ms <= broken.at_ms && seq <= (broken.line?.seq ?? seq)
    const explains = (passage: Passage, { fields }: Difference): boolean =>
      isEarlier(passage) && fields.some((field) => this.#hasRead(property, broken, field, passage))
    const row = this.#watched.find(({ passages, row }) => passages.values().some((one) => explains(one, row)))?.row
    return row && `the simulator differs from Kubernetes when ${row.when} (difference ${row.name})`
  }

  /** True if the violated case has read the field of an object that the passage can have changed. */
  #hasRead(property: Property, broken: Broken, field: string, { objects }: Passage): boolean {
    const [resource = ""] = field.split(" ")
    const changedKind = resource === "containers" ? "pods" : resource
    const changed = objects.filter(({ kind }) => isWithin(`${kind} `, changedKind))
    const isChanged = ({ uid }: { readonly uid?: string | undefined }): boolean =>
      changed.length === 0 || changed.some((one) => one.uid === undefined || one.uid === uid)
    if (broken.reads === undefined || resource in sourcesOfParts) {
      const concerned = [...broken.objects, ...(broken.reads ?? [])]
      const hasSeenContainer = resource === "containers" && broken.reads?.some(({ isRunning }) => isRunning) === true
      return (
        (concerned.length === 0 || concerned.some(isChanged)) && (hasSeenContainer || reads(property, field, undefined))
      )
    }
    const recorded = broken.reads.filter(isChanged).flatMap(({ paths, uid }) => {
      const kind = objectWithUid(this.#history.now, uid)?.kind
      return [[], ...paths].map((path) => `${kind} ${path.filter((key) => typeof key === "string").join(".")}`)
    })
    return reads(property, field, recorded)
  }
}
