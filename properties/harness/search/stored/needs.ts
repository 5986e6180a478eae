/** Finds the columns of the stored runs that a property needs. Some of them show only while its callbacks run. */
import type { Property } from "#properties/framework/property.ts"
import { isResource, listOf } from "#properties/framework/property/declaration.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { isSource, type Need, needsOf, sources } from "#properties/framework/required-events.ts"
import { type Extra, keptSubjects } from "#harness/search/stored/format.ts"
import { columnsOfRenewals } from "#harness/search/stored/renewals.ts"
import { requestEvents, type StoredRun, type StoredRuns, timeEvents } from "#harness/search/stored/runs.ts"

const ofFaults = ["phase", "fault", "machine", "process"]

/** By a source of events, or by a field of the history. The stored runs cannot serve a name without a row. */
const columnsFor: Readonly<Record<string, ReadonlyArray<string>>> = {
  objects: [],
  times: [],
  versions: [],
  faults: ofFaults,
  faultFree: ofFaults,
  machines: ofFaults,
  processes: ofFaults,
  runtimes: ["container", "machine"],
  containers: ["container", "machine"],
  elections: ["elector", "process"],
  leases: ["leases", ...columnsOfRenewals],
  holders: ["leases"],
  clients: [requestEvents],
  requests: [requestEvents],
  at_ms: [timeEvents],
  at: [],
  coverage: [],
  covers: [],
  heartbeats: [],
  limits: [],
  nodeLimits: [],
  releaseOf: []
}

/** Only the runs with an extra serve these names. The others get their Leases from renewals.ts. */
const extraFor: Readonly<Record<string, Extra>> = {
  events: "events",
  endpoints: "events",
  elections: "elections",
  holders: "elections"
}

const subjectOf = (prefix: string): string => prefix.split(".")[0]!

export class StoredNeeds {
  /** The first event of a run tells the history that the run is simulated. */
  readonly columns = new Set(["run"])
  /** What the property needs and the stored runs lack. It is then not checked on them. */
  lacking: string | undefined
  readonly #known = new Set<string>()
  readonly #extras = new Set<Extra>()
  /** A run without an event in one of these has no subject. Undefined for a hand-written monitor. */
  readonly #subjects: ReadonlyArray<string> | undefined

  constructor(property: Property) {
    const each = callbacksOf(property)?.each
    this.#subjects = each === undefined ? undefined : listOf(each).map(subjectOf)
    const heard = each === undefined ? [] : (property.hears ?? []).map(subjectOf)
    const unkept = heard.find((subject) => !isResource(subject) && !keptSubjects.includes(subject))
    if (unkept !== undefined) this.lacking = `the events ${unkept}.*`
    for (const need of [...needsOf(property), ...(property.optional ?? [])]) this.add(need)
    if (property.kind === "leadsTo" && property.duringFaults !== true) this.add("faults")
  }

  /** Returns true if the name is new. */
  add(name: string): boolean {
    if (this.#known.has(name)) return false
    this.#known.add(name)
    const columns = columnsFor[name] ?? (isResource(name) ? [name] : undefined)
    if (columns === undefined) this.lacking ??= isSource(name as Need) ? sources[name as "raft"] : `history.${name}`
    for (const column of columns ?? []) this.columns.add(column)
    if (Object.hasOwn(extraFor, name)) this.#extras.add(extraFor[name]!)
    return true
  }

  /** True if the run has all that the property needs. */
  areMetBy({ extra }: StoredRun): boolean {
    return this.lacking === undefined && this.#extras.values().every((needed) => needed === extra)
  }

  hasSubjectIn(runs: StoredRuns, { number }: StoredRun): boolean {
    return this.#subjects?.some((column) => runs.has(number, column)) ?? true
  }
}
