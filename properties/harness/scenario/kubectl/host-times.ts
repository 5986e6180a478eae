/** kubectl compares some timestamps with the host's clock. It gets values that agree with simulated time. */
import { setTimeout } from "node:timers/promises"
import { timeOf } from "#model/objects/time.ts"
import type { Invocation } from "#harness/scenario/kubectl/invocation.ts"

/** kubectl prints these only as ages. Source: kubectl pkg/describe/describe.go and pkg/cmd/events, v1.36. */
const agedFields = new Set(["deletionTimestamp", "eventTime", "firstTimestamp", "lastObservedTime", "lastTimestamp"])
/** The description of a Node has the ages of its pods. */
const isAged = (field: string, resource: string): boolean =>
  agedFields.has(field) || (field === "creationTimestamp" && resource === "pods")

const longAgo = "1971-01-01T00:00:00Z"
const farAhead = "2200-01-01T00:00:00Z"
/** ASSUMED: kubectl prints an age within this time of the response. */
const printing_ms = 500

const wholeSeconds = (ms: number): number => Math.floor(ms / 1_000)

/** True if a drain no longer waits for this pod. Source: kubectl pkg/drain/filters.go shouldSkipPod, v1.36. */
export const isSkipped = (deletionTimestamp: string, { skipAfter_s }: Invocation, now_ms: number): boolean =>
  skipAfter_s !== undefined && wholeSeconds(now_ms - Date.parse(deletionTimestamp)) > skipAfter_s

/** An age has whole seconds. It is the same in every run if the host's second does not end before it is printed. */
export const untilEarlyInSecond = async (): Promise<void> => {
  const left_ms = 1_000 - (Date.now() % 1_000)
  if (left_ms < printing_ms) await setTimeout(left_ms + 1)
}

/** `response` is a result or an event of that resource, and `now_ms` the simulated time. */
export const withHostTimes = <Response>(
  response: Response,
  resource: string,
  invocation: Invocation,
  now_ms: number
): Response => {
  const { printsAges, skipAfter_s } = invocation
  if (!printsAges && skipAfter_s === undefined) return response
  const shift_ms = 1_000 * (wholeSeconds(Date.now()) - wholeSeconds(now_ms))
  const translated = (field: string, time: string): string => {
    if (!printsAges)
      return field !== "deletionTimestamp" ? time : isSkipped(time, invocation, now_ms) ? longAgo : farAhead
    if (!isAged(field, resource)) return time
    // A MicroTime must keep its six digits.
    const fraction = time.includes(".") ? ".000000Z" : "Z"
    return timeOf(1_000 * wholeSeconds(Date.parse(time)) + shift_ms).replace("Z", fraction)
  }
  return JSON.parse(JSON.stringify(response), (field, value: unknown) =>
    typeof value === "string" && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value) ? translated(field, value) : value
  ) as Response
}
