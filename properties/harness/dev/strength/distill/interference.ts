/**
 * Interferes with each kind of write that the components make. A component has code for a write that fails, and for an
 * object that changes or goes between its cached read and its write. Faults at random times rarely reach that code.
 */
import type { Line } from "#model/events.ts"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { isDeletable } from "#harness/generate/operations/any-object.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

export interface Write {
  /** The component, the request, and the event and work queue that preceded it. */
  readonly kind: string
  readonly process: string
  readonly verb: NonNullable<FaultOf<"request.fail">["verb"]>
  /** With its subresource, as in "pods/status". */
  readonly resource: string
  readonly key: string
  readonly at_ms: number
}

/** Collects a run's first write of each kind. */
export class Writes {
  readonly first = new Map<string, Write>()
  readonly #before = new Map<string, Line>()

  onEvent(line: Line): void {
    const { actor, at_ms, chart, event } = line
    if (chart !== "client.request") this.#before.set(actor, line)
    if (event.type !== "request.sent" || actor.startsWith("user")) return
    const { key, subresource, verb } = event
    const resource = subresource === undefined ? event.resource : `${event.resource}/${subresource}`
    const before = this.#before.get(actor)
    const queue = /^[a-z_-]+(?=:)/.exec(before?.entity ?? "")?.[0]
    const kind = [actor.split("/")[0], verb, resource, queue ?? before?.event.type].join(" ")
    if (!this.first.has(kind)) this.first.set(kind, { kind, process: actor, verb, resource, key, at_ms })
  }
}

type Body<T> = T extends unknown ? Omit<T, "id" | "at_ms"> : never
interface Added {
  readonly faults: ReadonlyArray<Body<Fault>>
  readonly operations?: ReadonlyArray<Body<Operation>>
}

const [stall_ms, lasting_ms] = [500, 12_000] // ASSUMED: a user's requests pass, and a component retries a few times.
const failing = (outcome: FaultOf<"request.fail">["outcome"], duration_ms = 0) =>
  ({ process, resource, verb }: Write): Added =>
    ({ faults: [{ type: "request.fail", process, verb, resource, nth: 1, outcome, duration_ms }] })
const baseOf = ({ resource }: Write): string => resource.split("/")[0]!

/** The user deletes the object while the write is under way. */
const overtaken = (options: { readonly gracePeriodSeconds?: number; readonly held_ms?: number }) =>
  (write: Write): Added | undefined => {
    const [name, namespace = ""] = write.key.split("/").toReversed()
    return write.verb === "create" && !write.resource.includes("/") || !isDeletable(baseOf(write)) ? undefined : {
      ...failing("stall", stall_ms)(write),
      operations: [{ type: "any.delete", resource: baseOf(write), namespace, name: name!, ...options }]
    }
  }

const ways: ReadonlyArray<(write: Write) => Added | undefined> = [
  failing("error"), overtaken({ gracePeriodSeconds: 0 }), failing("timeout"),
  (write) => write.verb === "create" ? undefined : failing("conflict", lasting_ms)(write),
  // The component's cache lacks its own write.
  (write) => ({ faults: [...failing("timeout")(write).faults,
    { type: "watch.hold", process: write.process, resource: baseOf(write), duration_ms: lasting_ms }] }),
  // The reads with which it recovers fail too.
  (write) => ({ faults: [...failing("error", lasting_ms)(write).faults, { type: "request.fail", process: write.process,
    verb: "get", nth: 1, outcome: "error", duration_ms: lasting_ms }] }),
  overtaken({ held_ms: lasting_ms })
]
export const wayCount = ways.length

/** The input with that way of interference, unless it does not apply to the write. */
export const interfered = (input: RunInput, write: Write, way: number): RunInput | undefined => {
  const added = ways[way]!(write)
  if (added === undefined) return undefined
  const at_ms = Math.ceil(write.at_ms) - 1
  let id = Math.max(0, ...[...input.faults, ...input.operations].map((one) => one.id))
  const placed = <T>(bodies: ReadonlyArray<Body<T>> = []): ReadonlyArray<T> =>
    bodies.map((body) => ({ ...body, id: ++id, at_ms }) as T)
  return {
    ...input, safety_ms: Math.max(input.safety_ms, at_ms + lasting_ms),
    faults: validFaults([...input.faults, ...placed<Fault>(added.faults)], input.topology),
    operations: [...input.operations, ...placed<Operation>(added.operations)].toSorted((a, b) => a.at_ms - b.at_ms)
  }
}
