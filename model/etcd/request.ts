/**
 * etcd.request: one operation on a key, as etcd's client (the API server) saw it.
 *
 * States: idle, pending, ok, failed, unknown (initial: idle).
 * Time:   none; a request without a response ends as unknown, or when its client exits.
 * Errors: `unknown` is not a failure: the operation may have taken effect, or may still.
 * Source: etcd-io/etcd tests/robustness/model, v3.8.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export interface Context {
  readonly kind: string
  /** The modRevision that the write requires, or -1 if it is unconditional. */
  readonly expected: number
}
export type Event = Judged<EventOf<"kv">>

const { take, when } = typed<Context, Event>()

const isRead = (context: Context): boolean => context.kind === "get" || context.kind === "range"

const machine = setup({
  types: { context: {} as Context, events: {} as Event },
  guards: {
    isNamed: described(
      "event.id equals event.entity, and event.key is not empty.",
      when("kv.invoked", (_context, { entity, id, key }) => id === entity && key !== "")
    ),
    /** A write's modRevision is the store's revision at that point, and is higher than the one that it replaced. */
    isSuccess: described(
      `event.outcome is "ok", event.revision ≥ 1, and event.modRevision (0 if absent) ≤ event.revision. Unless the
        request is a read, event.revision exceeds context.expected, and event.modRevision is absent, 0 or
        event.revision.`,
      when("kv.returned", (context, { modRevision, outcome, revision }) => {
        if (outcome !== "ok" || revision < 1 || (modRevision ?? 0) > revision) return false
        if (isRead(context)) return true
        if (context.expected >= revision) return false
        return modRevision === undefined || modRevision === 0 || modRevision === revision
      })
    ),
    /** Only a conditional write can fail, and only if the key's modRevision differed from the expected one. */
    isFailure: described(
      `event.outcome is "failed", event.revision ≥ 1, and event.modRevision (0 if absent) ≤ event.revision. The request
        is not a read, context.expected ≥ 0, and event.modRevision is absent or differs from it.`,
      when("kv.returned", (context, { modRevision, outcome, revision }) =>
        outcome === "failed" && revision >= 1 && !isRead(context) && context.expected >= 0 &&
        modRevision !== context.expected && (modRevision ?? 0) <= revision)
    ),
    isUnknown: described(
      `event.outcome is "unknown".`,
      when("kv.returned", (_context, { outcome }) => outcome === "unknown")
    )
  },
  actions: {
    remember: assigning(
      "Sets context.kind to event.kind, and context.expected to event.expected (−1 if absent).",
      take("kv.invoked", (_context, { expected, kind }) => ({ kind, expected: expected ?? -1 }))
    )
  }
})

export const chart = machine.createMachine({
  id: "etcd.request",
  meta: {
    terms: {
      "a read": `context.kind is "get" or "range".`
    }
  },
  context: { kind: "", expected: -1 },
  initial: "idle",
  states: {
    idle: {
      description: "The request has not been sent.",
      on: { "kv.invoked": { guard: "isNamed", target: "pending", actions: "remember" } }
    },
    pending: {
      description: "The request is sent and has no response yet.",
      on: { "kv.returned": [
        { guard: "isSuccess", target: "ok" }, { guard: "isFailure", target: "failed" },
        { guard: "isUnknown", target: "unknown" }
      ] }
    },
    ok: { description: "The read returned, or the write took effect.", type: "final", tags: "gone" },
    failed: { description: "The condition was false, so the write had no effect.", type: "final", tags: "gone" },
    unknown: {
      description: "No response arrived. The request may have taken effect, or still may.", type: "final", tags: "gone"
    }
  }
})
