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

const isAsked = (context: ProbeContext, { asked_ms, clock_ms, id }: Outcome): boolean =>
  id === context.id && asked_ms >= context.notBefore_ms && asked_ms <= clock_ms + clockTolerance_ms
/** A tick that fires during a probe is handled right after it, so the streak may have begun late by that much. */
const isInPeriod = (context: ProbeContext, event: Outcome): boolean => {
  const late_ms = Math.max(0, context.timeout_ms - context.period_ms)
  return isAsked(context, event)
    && (context.row === 0 || event.asked_ms >= context.rowSince_ms + context.row * context.period_ms - late_ms
      - clockTolerance_ms)
}
/**
 * When the first probe of a streak was due. After a kubelet pause, that may be up to a period before it ran. If the
 * kubelet paused again before the outcome, the probe is also assumed to have run late.
 */
const dueSince_ms = ({ period_ms, resumed_ms }: ProbeContext, { asked_ms }: Outcome): number =>
  resumed_ms >= asked_ms - clockTolerance_ms ? asked_ms - period_ms : asked_ms
const isLastFailure = (context: ProbeContext): boolean => context.row + 1 >= context.failureThreshold
const isLastSuccess = (context: ProbeContext): boolean => context.row + 1 >= context.successThreshold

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
    hadPassed: begins(({ kind, stays }) => kind === "startup" && stays === true),
    isToStart: begins(({ kind, stays }) => kind === "startup" && stays !== true),
    isTakenForWell: begins(({ kind, stays }) => kind === "liveness" || (kind === "readiness" && stays === true)),
    isNotReadyYet: begins(({ kind, stays }) => kind === "readiness" && stays !== true),
    failureCounts: when("probe.failed", (context, event) => isInPeriod(context, event) && !isLastFailure(context)),
    condemns: when("probe.failed", (context, event) =>
      context.kind !== "readiness" && isInPeriod(context, event) && isLastFailure(context)),
    becomesUnready: when("probe.failed", (context, event) =>
      context.kind === "readiness" && isInPeriod(context, event) && isLastFailure(context)),
    successCounts: when("probe.succeeded", (context, event) => isAsked(context, event) && !isLastSuccess(context)),
    succeeds: when("probe.succeeded", (context, event) => isAsked(context, event) && isLastSuccess(context)),
    endsRowOfFailures: when("probe.succeeded", (context, event) => context.row > 0 && isAsked(context, event)),
    endsRowOfSuccesses: when("probe.failed", (context, event) => context.row > 0 && isAsked(context, event))
  },
  actions: {
    rememberRun: assign(take("probe.began", (_, event) => ({
      id: event.id, kind: event.kind, notBefore_ms: event.started_ms + event.delay_ms - timestampResolution_ms,
      period_ms: event.period_ms, timeout_ms: event.timeout_ms, successThreshold: event.successThreshold,
      failureThreshold: event.failureThreshold, row: event.carried ?? 0,
      rowSince_ms: (event.carried ?? 0) === 0 ? 0 : -Infinity
    }))),
    countOutcome: assign(({ context, event }) => event.type === "probe.began" || event.type === "process.resumed" ? {}
      : { row: context.row + 1, rowSince_ms: context.row === 0 ? dueSince_ms(context, event) : context.rowSince_ms }),
    rememberResumption: assign({ resumed_ms: ({ event }) => event.clock_ms }),
    endRow: assign({ row: 0, rowSince_ms: 0 })
  }
}).createMachine({
  id: "kubelet.probe",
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
