/**
 * work-queue: a key to be reconciled, and how long it waits after a failure.
 *
 * States: key: absent, queued, processing, dirty (initial: absent);
 *         rateLimit: clean, waiting, failing (initial: clean).
 * Time:   `retry.due` comes no earlier than the back-off after its failure; if a key has two delays, the earlier wins.
 * Errors: a failed sync is `retry.postponed`; the queue never gives up on a key.
 * Source: client-go util/workqueue/{queue,delaying_queue,default_rate_limiters}.go v0.37.
 */
import { setup } from "xstate"
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import {
  clockGrain_ms, firstRetry_ms, queueBackoff_max_ms, queueBackoff_ms, slowestRetry_ms
} from "#model/limits/client.ts"

const key = setup({
  types: { events: {} as Judged<EventOf<"key">> }
}).createMachine({
  id: "key",
  initial: "absent",
  states: {
    absent: { description: "The key is not in the queue.", tags: ["gone"], on: { "key.added": "queued" } },
    queued: {
      description: "The key waits for a worker. Further adds are deduplicated.", on: { "key.taken": "processing" }
    },
    processing: {
      description: "One worker is processing the key.",
      on: { "key.added": "dirty", "key.done": "absent" }
    },
    dirty: {
      description: "The key was added again during processing, and is requeued when the worker is done.",
      on: { "key.done": "queued" }
    }
  }
})

const limits = { firstRetry_ms, queueBackoff_ms, queueBackoff_max_ms, slowestRetry_ms }
interface RetryContext {
  readonly limits: typeof limits
  readonly failures: number
  /** When the earliest pending delay ends. */
  readonly due_ms: number | undefined
}
/** The back-off of a key in `queue` after `failures` consecutive failures. */
export const backoff_ms = (queue: string, failures: number, of = limits): number =>
  exponentialBackoff_ms(of.firstRetry_ms[queue] ?? of.queueBackoff_ms,
    of.slowestRetry_ms[queue] ?? of.queueBackoff_max_ms, failures - 1)

const rateLimit = setup({
  types: {
    context: {} as RetryContext,
    input: {} as { readonly limits?: Partial<typeof limits> },
    events: {} as Judged<EventOf<"retry">>
  },
  guards: {
    isOneMoreFailure: described(
      "event.failures is context.failures + 1.",
      ({ context, event }) => event.type === "retry.postponed" && event.failures === context.failures + 1
    ),
    isDue: described(
      "context.due_ms is present, and event.clock_ms + clockGrain_ms ≥ context.due_ms.",
      ({ context, event }) => context.due_ms !== undefined && event.clock_ms + clockGrain_ms >= context.due_ms
    )
  },
  actions: {
    countFailure: assigning(
      `Sets context.due_ms to event.clock_ms plus the delay, unless it is present and earlier, then adds 1 to
        context.failures. The delay is the first delay, doubled context.failures times, up to the longest delay. The
        queue is event.entity up to its first ":". Its first delay is in context.limits.firstRetry_ms (default
        context.limits.queueBackoff_ms), and its longest in context.limits.slowestRetry_ms (default
        context.limits.queueBackoff_max_ms).`,
      ({ context, event }) => {
        const failures = context.failures + 1
        const queue = event.entity.slice(0, event.entity.indexOf(":"))
        const due_ms = event.clock_ms + backoff_ms(queue, failures, context.limits)
        return { failures, due_ms: Math.min(due_ms, context.due_ms ?? due_ms) }
      }
    ),
    endDelay: assigning("Removes context.due_ms.", { due_ms: () => undefined }),
    forgetFailures: assigning("Sets context.failures to 0.", { failures: () => 0 })
  }
}).createMachine({
  id: "rateLimit",
  context: ({ input }) => ({ limits: { ...limits, ...input?.limits }, failures: 0, due_ms: undefined }),
  initial: "clean",
  states: {
    clean: {
      description: "No failure since the last success.",
      on: { "retry.postponed": { guard: "isOneMoreFailure", target: "waiting", actions: "countFailure" } }
    },
    waiting: {
      description: "The sync failed, and the key is requeued when the back-off ends.",
      on: {
        "retry.postponed": { guard: "isOneMoreFailure", target: "waiting", actions: "countFailure" },
        "retry.due": { guard: "isDue", target: "failing", actions: "endDelay" },
        "retry.forgotten": { target: "clean", actions: "forgetFailures" }
      }
    },
    failing: {
      description: "The key was requeued after a failure, and has not succeeded since.",
      on: {
        "retry.postponed": { guard: "isOneMoreFailure", target: "waiting", actions: "countFailure" },
        "retry.forgotten": { target: "clean", actions: "forgetFailures" }
      }
    }
  }
})

export const charts = { "work-queue.key": key, "work-queue.rateLimit": rateLimit } as const
