/**
 * Reports each field that a server leaves out of its objects, or writes as null, once. The checks go on without a null.
 * They cannot go on without a field that the rules need, because they would blame the components that read the object.
 */
import type { Line } from "#model/events.ts"
import { kindOf } from "#model/observed.ts"
import { isChange } from "#properties/framework/history.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { plural } from "#harness/counts.ts"
import type { Allowance } from "#harness/modes/judge/check/allow.ts"
import { Findings } from "#harness/modes/judge/check/findings.ts"
import { missingFields, withoutNulls } from "#harness/modes/judge/check/object-fields.ts"
import { type Breach, objectOf, timestampOf, type Verdict } from "#harness/modes/judge/check/verdict.ts"
import type { Unidentified } from "#harness/recordings/read/facts.ts"
import { displayName } from "#harness/recordings/read/resource.ts"
import { withCompleteObjects } from "#harness/recordings/read/zero-values.ts"

const says = "the API server returns each object with the fields that it must set, and without null for an absent one"
export const objectComplete = { id: "api-server.object-complete", says }

interface Fault {
  readonly field: string
  readonly found: "absent" | "absent or malformed" | "null"
  /** The first occurrence in each object, by uid. */
  readonly places: Map<string, Pick<Breach, "at" | "object" | "objects" | "revision" | "seq" | "where">>
}

export class IncompleteObjects {
  /** The objects that have lacked a field which the rules need. */
  readonly uids = new Set<string | undefined>()
  /** By resource: the first such field. */
  readonly lacking = new Map<string, string>()
  readonly #faults = new Map<string, Fault>()
  /** An object occurs again as the `previous` of the next change. */
  readonly #cleaned = new WeakMap<object, object>()
  readonly #isVerbatim: boolean
  #checked = 0
  hasMissingField = false

  /** Unless `isVerbatim`, the only missing field that is reported is the generation, which the charts require. */
  constructor(isVerbatim: boolean) {
    this.#isVerbatim = isVerbatim
  }

  /** Returns the line without nulls, and with zero values. */
  complete(given: Line, where: string): Line {
    const { event } = given
    if (!isChange(event)) return given
    // Of an Event or a custom object, only the metadata is read by its type.
    const name = event.resource === "events" ? undefined : kindOf(event.resource)?.schema
    const metadata = { $ref: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta" }
    const schema = name === undefined ? { properties: { metadata } } : { $ref: name }
    const nulls = new Set<string>()
    const object = withoutNulls(event.object, schema, "", nulls) as object
    this.#cleaned.set(event.object, object)
    const before = event.type === "object.updated" ? event.previous : undefined
    const previous = before && (this.#cleaned.get(before) ?? withoutNulls(before, schema, "", new Set()))
    const isSame = object === event.object && previous === before
    const line = withCompleteObjects(
      isSame ? given : ({ ...given, event: { ...event, object, ...(before && { previous }) } } as Line)
    )

    this.#checked++
    for (const field of nulls) this.#note(field, "null", line, where)
    for (const field of missingFields(event.resource, (line.event as typeof event).object)) {
      this.hasMissingField = true
      if (!this.#isVerbatim && field !== "metadata.generation") continue
      this.uids.add(line.entity)
      if (!this.lacking.has(event.resource)) this.lacking.set(event.resource, field)
      const isWithinNull = [...nulls].some((path) => field === path || field.startsWith(`${path}.`))
      if (!isWithinNull) this.#note(field, "absent", line, where)
    }
    return line
  }

  /** For an object that a reader has left out. */
  addUnidentified({ at_ms, field, key, resource, where }: Unidentified): void {
    this.#checked++
    const object = `${displayName(resource)} ${key}`
    const fault = this.#faults.get(field) ?? { field, found: "absent or malformed", places: new Map() }
    this.#faults.set(field, fault)
    if (!fault.places.has(object)) fault.places.set(object, { object, at: timestampOf(at_ms), where, objects: [] })
  }

  #note(field: string, found: Fault["found"], line: Line, where: string): void {
    const fault = this.#faults.get(field) ?? { field, found, places: new Map() }
    this.#faults.set(field, fault)
    if (fault.places.has(line.entity) || !isChange(line.event)) return
    const objects = line.event.object.metadata === undefined ? [] : [refOf(line.event.object)]
    fault.places.set(line.entity, { ...objectOf(line), at: timestampOf(line.at_ms), seq: line.seq, where, objects })
  }

  verdict(allowances: ReadonlyArray<Allowance> | undefined): Verdict {
    const findings = new Findings(objectComplete.id, allowances)
    findings.times = this.#checked
    for (const { field, found, places } of this.#faults.values()) {
      const expected = found === "null" ? "a value, or no field" : "a value"
      const message = `the API server returned ${plural(places.size, "object")} whose ${field} is ${found}`
      for (const place of places.values()) {
        findings.add({ ...place, kind: "safety", actor: "api-server", field, found, expected, message }, "")
      }
    }
    return { ...objectComplete, kind: "always", invariants: [], ...findings.result }
  }
}
