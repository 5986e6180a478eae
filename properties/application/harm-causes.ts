/** Says why a workload lost its replicas, or why requests failed, in a run that violates no property. */
import type { Line } from "#model/events.ts"
import type { Availability, Harm } from "#properties/application/availability.ts"
import { blockedCronJobs } from "#properties/application/jobs.ts"
import { missingReplicas, unfinishedRollouts } from "#properties/application/problems.ts"
import { failureText } from "#properties/application/requests/failure-text.ts"
import type { Request } from "#properties/application/requests/request-log.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

/** `state` must be that of the moment at which the workload's ready replicas fell. */
export const lossText = ({ before = 0, nodes = [], ready = 0, subject }: Harm, state: ApplicationState): string => {
  const workload = state.workloads.find((candidate) => nameOf(candidate) === subject)
  if (workload === undefined) return "it was deleted"
  const needy = state.podsOf(workload).find((pod) => state.needs.unmetText(pod) !== undefined)
  if (needy !== undefined) return `pod ${needy.metadata.name} ${state.needs.unmetText(needy)}`
  const desired = state.desiredCount(workload)
  if (workload.kind !== "DaemonSet" && desired <= ready) return `its replica count was set from ${before} to ${desired}`
  if (ready > 0) return `its ready replicas fell from ${before} to ${ready}`
  const replicas = before === 1 ? "its only replica" : `all ${before} replicas`
  const lost = nodes.filter((node) => state.isLost(node))
  if (lost.length > 0) return `${replicas} ran on the lost ${lost.length === 1 ? "node" : "nodes"} ${lost.join(", ")}`
  const drained = nodes.find((node) => state.get("nodes", "", node)?.spec.unschedulable === true)
  if (drained !== undefined) return `the drain of ${drained} evicted ${replicas} before a replacement was ready`
  const isRecreated = workload.kind === "Deployment" && workload.spec.strategy.type === "Recreate"
  if (isRecreated) return `the strategy Recreate stops ${replicas} before it starts a new pod`
  return `${replicas} stopped before a replacement was ready`
}

interface Failures {
  readonly text: string
  readonly first_ms: number
  /** Clients send more requests around a change, so time says more than their number. */
  lasted_ms: number
}

export class HarmCauses {
  readonly #measured: Availability
  readonly #ofWorkloads = new Map<string, string>()
  readonly #stuck = new Map<string, string>()
  /** By subject, and then by the request's end and backend. */
  readonly #failures = new Map<string, Map<string, Failures>>()

  constructor(measured: Availability) {
    this.#measured = measured
  }

  /** Receives each event after the measurement has, with the harm that it did. */
  onEvent({ at_ms, event }: Line, harms: ReadonlyArray<Harm>): void {
    const { isMeasuring, state } = this.#measured
    for (const harm of harms) {
      if (harm.request === undefined) this.#ofWorkloads.set(harm.subject, lossText(harm, state))
      else this.#onFailure(harm.subject, harm.request)
    }
    if (!isMeasuring || event.type !== "step.ended" || event.outcome !== "unsettled") return
    const now = { state, at_ms, uncheckedServices: [] }
    for (const problem of [...unfinishedRollouts(now), ...missingReplicas(now), ...blockedCronJobs(state)]) {
      if (problem !== undefined) this.#stuck.set(problem.subject, problem.message)
    }
  }

  #onFailure(subject: string, request: Request): void {
    const groups = this.#failures.get(subject) ?? new Map<string, Failures>()
    const key = `${request.end?.type} ${request.backend?.ip}`
    const group = groups.get(key) ?? {
      text: `a request ${failureText(request, this.#measured.state)}`,
      first_ms: request.at_ms,
      lasted_ms: 0
    }
    group.lasted_ms = request.at_ms - group.first_ms
    this.#failures.set(subject, groups.set(key, group))
  }

  /** By subject. A Service has the failure that lasted longest, and a workload the reason why it is stuck, if it is. */
  get all(): ReadonlyMap<string, string> {
    const ofServices = [...this.#failures].map(([subject, groups]) => {
      const [longest] = [...groups.values()].toSorted((a, b) => b.lasted_ms - a.lasted_ms)
      return [subject, longest!.text] as const
    })
    return new Map([...ofServices, ...this.#ofWorkloads, ...this.#stuck])
  }
}
