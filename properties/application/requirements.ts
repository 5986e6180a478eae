/** The properties that `--expect` and a scenario can require: they forbid harm that would pass by itself. */
import type { Line } from "#model/events.ts"
import type { Accepted, RequirementName } from "#model/events/steps.ts"
import { isAccepted } from "#properties/application/accepted.ts"
import { Availability, type Harm } from "#properties/application/availability.ts"
import { blockedCronJobs } from "#properties/application/jobs.ts"
import { missingReplicas, violationOf } from "#properties/application/problems.ts"
import { failureText } from "#properties/application/requests/failure-text.ts"
import { whyNoEffect, whyNoReplicas, whyNoRequests } from "#properties/application/unexercised.ts"
import type { History } from "#properties/framework/history.ts"
import { always, type MonitorResult, type Property, satisfied } from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

const events = ["run.started", "phase.", "object.", "fault.", "machine.", "step.", "connection.", "packet.", "needs."]

/** With `mayMiss`, a run counts only if one of its steps had a pod to act on. */
type Accepting = (accepted: ReadonlyArray<Accepted>, mayMiss: boolean) => Property

interface Requirement {
  readonly id: string
  readonly says: string
  /** The monitor receives each event after the measurement has, with the harm that it did. */
  readonly make: (measured: Availability, counts: (subject: string) => boolean) =>
    (line: Line, harms: ReadonlyArray<Harm>) => MonitorResult
  readonly whyUnexercised: (measured: Availability) => string | undefined
  readonly whyUndecided?: (measured: Availability, counts: (subject: string) => boolean) => string | undefined
}

const requirement = (given: Requirement): Accepting => (accepted, mayMiss) => {
  const { id, make, says, whyUndecided, whyUnexercised } = given
  const runs = new WeakMap<History, Availability>()
  const counts = (subject: string): boolean => !isAccepted(accepted, id, subject)
  const property = always(id, says, [], (history) => {
    const measured = new Availability()
    const monitor = make(measured, counts)
    runs.set(history, measured)
    return (line: Line) => {
      const result = monitor(line, measured.onEvent(line).filter(({ subject }) => counts(subject)))
      return typeof result === "number" && mayMiss && measured.effectiveSteps.size === 0 ? undefined : result
    }
  }, events)
  const reasonOf = (measured: Availability): string =>
    (mayMiss ? whyNoEffect(measured) : undefined) ?? whyUnexercised(measured) ?? "no disruptive step ended"
  return {
    ...property,
    whyUnexercised: (history) => reasonOf(runs.get(history)!),
    whyUndecided: (history) => whyUndecided?.(runs.get(history)!, counts)
  }
}

/** Each measured workload is one case for each step. */
const workloadCases = ({ event }: Line, { replicas }: Availability): MonitorResult =>
  event.type === "step.ended" ? replicas.size : undefined

const unmetText = (subject: string, { state }: Availability): string => {
  const pod = state.workloads.filter((workload) => nameOf(workload) === subject)
    .flatMap((workload) => state.podsOf(workload)).find((own) => state.needs.unmetText(own) !== undefined)
  return pod === undefined ? "" : `; pod ${pod.metadata.name} ${state.needs.unmetText(pod)}`
}

const available = requirement({
  id: "app.available",
  says: "every workload keeps at least one ready replica",
  whyUnexercised: whyNoReplicas,
  make: (measured) => (line, harms) => {
    const harm = harms.find(({ ready }) => ready === 0)
    if (harm === undefined) return workloadCases(line, measured)
    const { before, nodes = [], subject } = harm
    const places = nodes.length === 0 ? "" : `; its pods are on ${nodes.join(", ")}`
    const message = `its ready replicas fell from ${before} to 0${places}${unmetText(subject, measured)}`
    return violationOf({ subject, message })
  }
})

const steady = requirement({
  id: "app.steady",
  says: "no workload has fewer ready replicas than before",
  whyUnexercised: whyNoReplicas,
  make: (measured) => (line, harms) => {
    const harm = harms.find(({ type }) => type === "replicas")
    if (harm === undefined) return workloadCases(line, measured)
    const message = `its ready replicas fell from ${harm.before} to ${harm.ready}`
    return violationOf({ subject: harm.subject, message })
  }
})

const noFailedRequests = requirement({
  id: "app.no-failed-requests",
  says: "every request to a Service succeeds",
  whyUnexercised: whyNoRequests,
  whyUndecided: ({ uncalled }, counts) => {
    const found = uncalled.found.find(({ subject }) => counts(subject))
    return found && `no client called ${found.subject} throughout, because ${found.why}; if that is intended, waive it`
  },
  make: (measured) => ({ event }, harms) => {
    const harm = harms.find(({ type }) => type === "request")
    if (harm?.request !== undefined) {
      return violationOf({ subject: harm.subject, message: `a request ${failureText(harm.request, measured.state)}` })
    }
    return event.type === "connection.answered" && measured.hasSentRequest ? satisfied : undefined
  }
})

const recovers = requirement({
  id: "app.recovers",
  says: "every workload gets all its replicas back while the fault lasts",
  whyUnexercised: (measured) => whyNoReplicas(measured)
    ?? 'no settle step waited during a fault; a fault with "for" ends first, and with a controller settle never waits',
  make: ({ replicas, state }, counts) => {
    const faults = new Set<number>()
    let settle: Line | undefined
    return (line) => {
      const { at_ms, entity, event } = line
      if (event.type === "fault.injected") faults.add(event.fault.id)
      if (event.type === "fault.ended") faults.delete(event.fault.id)
      if (event.type === "step.began" && event.step.type === "settle") settle = line
      if (event.type !== "step.ended" || entity !== settle?.entity || at_ms === settle.at_ms) return undefined
      const problem = missingReplicas({ state, at_ms, uncheckedServices: [] })
        .find((found) => found !== undefined && counts(found.subject) && replicas.get(found.subject)?.isStuck === true)
      if (problem !== undefined) return violationOf(problem)
      const blocked = blockedCronJobs(state).find(({ subject }) => counts(subject))
      if (blocked !== undefined && event.outcome === "unsettled") return violationOf(blocked)
      const isDisrupted = faults.size > 0 || state.all("nodes").some(({ spec }) => spec.unschedulable === true)
      return isDisrupted ? replicas.size : undefined
    }
  }
})

export const requirements: Readonly<Record<RequirementName, Accepting>> =
  { available, steady, "no-failed-requests": noFailedRequests, recovers }
