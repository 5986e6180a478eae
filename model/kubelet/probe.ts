/**
 * probe: one probe of one container, across all instances of the container. The kubelet probes once per period and
 * turns the outcomes into a result.
 *
 * States: none, unknown, success, failure, passed, condemned (initial: none).
 * Time:   no probe runs before the initial delay, and consecutive failures that count are one period apart. A readiness
 *         probe whose result is failure may also run between periods.
 * Errors: a probe that could not run (no runtime, no address) has no outcome and no event.
 * Source: pkg/kubelet/prober/worker.go, v1.36.
 *
 * An outcome emits an event only if it contradicts the current result, or ends a streak of such outcomes. The chart
 * therefore sees every streak, while a steady probe emits nothing.
 */
import { assign, setup } from "xstate"
import { assigning, type Condition, described, guardOf, type Rule } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

type Resumed = Judged<Extract<EventOf<"process">, { readonly type: "process.resumed" }>>
type ProbeEvent = Judged<EventOf<"probe">> | Resumed
type Began = Extract<ProbeEvent, { readonly type: "probe.began" }>
type Outcome = Exclude<ProbeEvent, Began | Resumed>

export interface ProbeContext {
  readonly id: string
  readonly kind: Began["kind"]
  /** The earliest time for a probe, on the machine's monotonic clock. */
  readonly notBefore_ms: number
  readonly period_ms: number
  readonly timeout_ms: number
  readonly successThreshold: number
  readonly failureThreshold: number
  /** The number of consecutive outcomes that contradict the result, and when the first of those probes began. */
  readonly row: number
  readonly rowSince_ms: number
  /** When this kubelet last resumed from a pause. */
  readonly resumed_ms: number
}

/** Tolerance for rounding between two readings of the same clock. */
const clockTolerance_ms = 1
/** A container's start time has a resolution of one second. */
const timestampResolution_ms = 1_000

const asked: Rule<ProbeContext, Outcome> = {
  isSameContainer: { requires: "event.id equals context.id", holds: (context, { id }) => id === context.id },
  isAfterDelay: {
    requires: "event.asked_ms is between context.notBefore_ms and event.clock_ms + 1",
    holds: ({ notBefore_ms }, { asked_ms, clock_ms }) =>
      asked_ms >= notBefore_ms && asked_ms <= clock_ms + clockTolerance_ms
  }
}
const failure: Rule<ProbeContext, Outcome> = {
  ...asked,
  /** A tick that fires during a probe is handled right after it, so the streak may have begun late by that much. */
  isInPeriod: {
    requires: `context.row is 0, or event.asked_ms ≥ context.rowSince_ms + context.row × context.period_ms −
      max(0, context.timeout_ms − context.period_ms) − 1`,
    holds: ({ period_ms, row, rowSince_ms, timeout_ms }, { asked_ms }) =>
      row === 0 || asked_ms >= rowSince_ms + row * period_ms - Math.max(0, timeout_ms - period_ms) - clockTolerance_ms
  }
}
/**
 * When the first probe of a streak was due. After a kubelet pause, that may be up to a period before it ran. If the
 * kubelet paused again before the outcome, the probe is also assumed to have run late.
 */
const dueSince_ms = ({ period_ms, resumed_ms }: ProbeContext, { asked_ms }: Outcome): number =>
  resumed_ms >= asked_ms - clockTolerance_ms ? asked_ms - period_ms : asked_ms
const reaches = (threshold: "failureThreshold" | "successThreshold", is: boolean): Condition<ProbeContext, never> => ({
  requires: `context.row + 1 ${is ? "≥" : "<"} context.${threshold}`,
  holds: (context) => context.row + 1 >= context[threshold] === is
})
const isReadiness = (is: boolean): Condition<ProbeContext, never> => ({
  requires: `context.kind is ${is ? "" : "not "}"readiness"`,
  holds: ({ kind }) => (kind === "readiness") === is
})
const endOfRow: Rule<ProbeContext, Outcome> = {
  endsRow: { requires: "context.row is positive", holds: ({ row }) => row > 0 },
  ...asked
}

const guard = guardOf<ProbeContext, ProbeEvent>
const { take, when } = typed<ProbeContext, ProbeEvent>()
/** A probe worker keeps its streak (resultRun) when the container restarts, so part of it may carry over. */
const isCarried = ({ id, row }: ProbeContext, { carried = 0, kind, successThreshold }: Began): boolean =>
  carried === 0 || (id !== "" && carried > 0 && carried <= (kind === "readiness" ? successThreshold - 1 : row))
/** Matches a container instance that this kubelet has not probed yet. */
const begins = (is: (event: Began) => boolean) =>
  when("probe.began", (context, event) => event.id !== context.id && isCarried(context, event) && is(event))

export const probe = setup({
  types: {} as { context: ProbeContext; events: ProbeEvent; input: object | undefined },
  guards: {
    /** A container that a restarted kubelet finds running stays started and ready if the pod's status says so. */
    hadPassed: described(
      `Probing begins for a new container, event.kind is "startup", and event.stays is true.`,
      begins(({ kind, stays }) => kind === "startup" && stays === true)
    ),
    isToStart: described(
      `Probing begins for a new container, event.kind is "startup", and event.stays is not true.`,
      begins(({ kind, stays }) => kind === "startup" && stays !== true)
    ),
    isTakenForWell: described(
      `Probing begins for a new container, and event.kind is "liveness", or it is "readiness" and event.stays is true.`,
      begins(({ kind, stays }) => kind === "liveness" || (kind === "readiness" && stays === true))
    ),
    isNotReadyYet: described(
      `Probing begins for a new container, event.kind is "readiness", and event.stays is not true.`,
      begins(({ kind, stays }) => kind === "readiness" && stays !== true)
    ),
    failureCounts: guard({ ...failure, isNotLast: reaches("failureThreshold", false) }),
    condemns: guard({ ...failure, isLast: reaches("failureThreshold", true), isOfKind: isReadiness(false) }),
    becomesUnready: guard({ ...failure, isLast: reaches("failureThreshold", true), isOfKind: isReadiness(true) }),
    successCounts: guard({ ...asked, isNotLast: reaches("successThreshold", false) }),
    succeeds: guard({ ...asked, isLast: reaches("successThreshold", true) }),
    endsRowOfFailures: guard(endOfRow),
    endsRowOfSuccesses: guard(endOfRow)
  },
  actions: {
    rememberRun: assigning(
      `Sets context.id to event.id, context.kind to event.kind, context.period_ms to event.period_ms, context.timeout_ms
        to event.timeout_ms, context.successThreshold to event.successThreshold, context.failureThreshold to
        event.failureThreshold. Sets context.notBefore_ms to event.started_ms + event.delay_ms − 1,000, context.row to
        event.carried (0 if absent), and context.rowSince_ms to 0 if context.row is then 0, and otherwise to
        −Infinity.`,
      take("probe.began", (_, event) => ({
        id: event.id, kind: event.kind, notBefore_ms: event.started_ms + event.delay_ms - timestampResolution_ms,
        period_ms: event.period_ms, timeout_ms: event.timeout_ms, successThreshold: event.successThreshold,
        failureThreshold: event.failureThreshold, row: event.carried ?? 0,
        rowSince_ms: (event.carried ?? 0) === 0 ? 0 : -Infinity
      }))
    ),
    countOutcome: assigning(
      `If context.row is 0, sets context.rowSince_ms to event.asked_ms, less context.period_ms if context.resumed_ms ≥
        event.asked_ms − 1. Then adds 1 to context.row.`,
      ({ context, event }) => event.type === "probe.began" || event.type === "process.resumed" ? {}
        : { row: context.row + 1, rowSince_ms: context.row === 0 ? dueSince_ms(context, event) : context.rowSince_ms }
    ),
    rememberResumption: assigning(
      "Sets context.resumed_ms to event.clock_ms.",
      { resumed_ms: ({ event }) => event.clock_ms }
    ),
    endRow: assign({ row: 0, rowSince_ms: 0 })
  }
}).createMachine({
  id: "kubelet.probe",
  meta: {
    terms: {
      "a new container": `event.id differs from context.id. event.carried is absent or 0; or it is positive, context.id
        is not empty, and it is at most event.successThreshold − 1 if event.kind is "readiness", and otherwise at most
        context.row.`
    }
  },
  context: {
    id: "", kind: "readiness", notBefore_ms: 0, period_ms: 0, timeout_ms: 0, successThreshold: 1, failureThreshold: 1,
    row: 0, rowSince_ms: 0, resumed_ms: -Infinity
  },
  initial: "none",
  on: {
    "process.resumed": { actions: "rememberResumption" },
    "probe.began": [
      { target: ".passed", guard: "hadPassed", actions: "rememberRun" },
      { target: ".unknown", guard: "isToStart", actions: "rememberRun" },
      { target: ".success", guard: "isTakenForWell", actions: "rememberRun" },
      { target: ".failure", guard: "isNotReadyYet", actions: "rememberRun" }
    ]
  },
  states: {
    none: { description: "This kubelet has not seen the container run." },
    unknown: {
      description: "The startup probe has not succeeded yet. The container's other probes do not run.",
      on: {
        "probe.succeeded": { target: "passed", guard: "succeeds", actions: "endRow" },
        "probe.failed": [
          { guard: "failureCounts", actions: "countOutcome" },
          { target: "condemned", guard: "condemns", actions: "endRow" }
        ]
      }
    },
    success: {
      description: "The container is live, or ready.",
      on: {
        "probe.succeeded": { guard: "endsRowOfFailures", actions: "endRow" },
        "probe.failed": [
          { guard: "failureCounts", actions: "countOutcome" },
          { target: "condemned", guard: "condemns", actions: "endRow" },
          { target: "failure", guard: "becomesUnready", actions: "endRow" }
        ]
      }
    },
    failure: {
      description: "The container is not ready, so Services send it no traffic.",
      on: {
        "probe.succeeded": [
          { guard: "successCounts", actions: "countOutcome" },
          { target: "success", guard: "succeeds", actions: "endRow" }
        ],
        "probe.failed": { guard: "endsRowOfSuccesses", actions: "endRow" }
      }
    },
    passed: { description: "The startup probe succeeded, and does not run again for this container instance." },
    condemned: { description: "The probe failed and the container is killed. Probing resumes with the next instance." }
  }
})
