/**
 * Finds a loop that feeds itself, at any pace. Work on a timer goes on when the controller does not see its own writes,
 * and such a loop stops.
 */
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import type { Stage } from "#harness/modes/controller/trials/stage.ts"

export interface Series {
  readonly request: string
  /** The longest of the last intervals between its writes. */
  readonly interval_ms: number
}

const writes_min = 4
const interval_min_ms = 1_000

/** The requests that the controller has repeated in this step, and still repeats. */
export const ongoingSeries = ({ clock, observer }: Stage): ReadonlyArray<Series> =>
  [...Map.groupBy(observer.timedWrites, ({ request }) => request)].flatMap(([request, writes]) => {
    const last = writes.slice(-writes_min).map(({ at_ms }) => at_ms)
    const interval_ms = Math.max(interval_min_ms, ...last.slice(1).map((at_ms, index) => at_ms - last[index]!))
    const goesOn = last.length === writes_min && clock.now_ms() - last.at(-1)! <= 1.5 * interval_ms
    return goesOn ? [{ request, interval_ms }] : []
  })

/** Holds the watch of the written resource, and then releases it. */
export const feedbackLoop = async (stage: Stage, { interval_ms, request }: Series): Promise<Violation | undefined> => {
  const { key, resource } = namedRequest(request)
  const count = (): number => stage.observer.timedWrites.filter((write) => write.request === request).length
  const writesWithin = async (duration_ms: number, enough: number): Promise<number> => {
    const before = count()
    await stage.wait(duration_ms, () => count() - before >= enough)
    return count() - before
  }
  // A series that ends by itself, such as the progress of a rollout, is no loop.
  if ((await writesWithin(2 * writes_min * interval_ms, writes_min)) < writes_min) return undefined
  const release = stage.interceptor.hold((watch) => watch.request.resource === resource)
  await stage.wait(2 * interval_ms)
  const unseen = await writesWithin(3 * interval_ms, 1)
  release("deliver")
  if (unseen > 0 || (await writesWithin(2 * writes_min * interval_ms, writes_min)) < writes_min) return undefined
  const pace = `about every ${Math.round(interval_ms / 1_000)} s`
  return {
    id: "operator.no-feedback-loop",
    objects: [stage.observer.tracker.refFor(resource, key)],
    message: `the controller sends "${request}" ${pace} without end, and stops only while it does not see its own write`
  }
}
