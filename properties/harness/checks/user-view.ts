/**
 * The objects as users' properties get them. They differ from the committed ones only in fields that are not
 * enumerable: an omitted count is 0, and a field that Plimsoll does not write notes which property reads it. So does a
 * hidden value.
 */
import type { Line } from "#model/events.ts"
import { withZeroCounts } from "#model/objects/omitted-counts.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isChange } from "#properties/framework/history.ts"
import { getsProxies } from "#properties/framework/property/observation.ts"
import { UnknownRead } from "#properties/framework/property/reads.ts"
import type { Monitor } from "#harness/checks/monitor.ts"
import { UnwrittenRead, UnwrittenReads } from "#harness/checks/unwritten-reads.ts"

/** Release 0.9.0 stored the zeros that the controllers of these kinds report, and its properties rely on them. */
const kindsWithZeros: ReadonlySet<string> = new Set(["DaemonSet", "ReplicaSet", "ReplicationController", "StatefulSet"])

export const withReportedCounts = (object: ApiObject): ApiObject =>
  kindsWithZeros.has(object.kind) && "observedGeneration" in Object(Reflect.get(object, "status"))
    ? withZeroCounts(object)
    : object

const copiedText =
  "it copies a part of an object that lacks a field which Kubernetes writes and Plimsoll does not; " +
  "read the fields by their names"

export class UserView {
  readonly #reads = new UnwrittenReads()
  /** False for a recording of a real cluster, in which an absent field is really absent. */
  #isOwnRun = false

  readonly of = (line: Line): Line => {
    const { event } = line
    if (event.type === "run.started") this.#isOwnRun = true
    if (!isChange(event)) return line
    const object = this.#ofObject(event.object as ApiObject)
    const previous = event.type === "object.updated" && this.#ofObject(event.previous as ApiObject)
    if (object === event.object && (!previous || previous === event.previous)) return line
    return { ...line, event: { ...event, object, ...(previous && { previous }) } } as Line
  }

  /** Once the monitor has read an unwritten field or an unknown resource, it gives up and claims nothing. */
  guard(monitor: Monitor, giveUp: (cause: string) => void): void {
    let hasGivenUp = false
    const guarded = <Result>(evaluate: () => Result): Result | undefined => {
      if (hasGivenUp) return undefined
      const result = this.#resultOf(evaluate, monitor)
      if (!(result instanceof UnwrittenRead || result instanceof UnknownRead)) return result
      hasGivenUp = true
      giveUp(result.message)
      return undefined
    }
    const { holds, onEvent, open } = monitor
    monitor.onEvent = (line) => guarded(() => onEvent(line))
    monitor.open = () => guarded(() => [...open()]) ?? []
    monitor.holds = () => guarded(holds)
  }

  #resultOf<Result>(evaluate: () => Result, { property }: Monitor): Result | UnwrittenRead | UnknownRead {
    try {
      return this.#reads.resultOf(evaluate, property.expectation !== undefined)
    } catch (error) {
      if (error instanceof UnknownRead) return error
      // `structuredClone` refuses a proxy without calling it. A search then repeats the run without its own proxies.
      const isRefusedCopy = error instanceof DOMException && error.name === "DataCloneError"
      if (isRefusedCopy && this.#isOwnRun && !getsProxies(property)) return new UnwrittenRead(copiedText)
      throw error
    }
  }

  #ofObject(committed: ApiObject): ApiObject {
    const object = withReportedCounts(this.#reads.withWatchedContents(committed))
    return this.#isOwnRun ? this.#reads.watched(object) : object
  }
}
