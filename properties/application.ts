/**
 * The properties of a user's application, which `check -f` and `run` check. By default only what never comes right is
 * a violation: each of these is checked after the last fault has ended, and must hold before the script's deadline.
 */
import type { Script } from "#model/events/steps.ts"
import {
  emptyServices, missingReplicas, type Now, type Problem, recentChanges, unfinishedDrains, unfinishedJobs,
  unfinishedRollouts, unreadyPods, unscheduledPods
} from "#properties/application/problems.ts"
import { PastCases } from "#properties/application/past-cases.ts"
import { requirements } from "#properties/application/requirements.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { refOfText } from "#properties/object-ref.ts"
import { always, eventually, type Property, satisfied, type Violation } from "#properties/property.ts"

/** The number of cases, from that of the objects examined at the end. */
type Count = (atEnd: number, past: PastCases) => number
const scheduledPods: Count = (atEnd, past) => Math.max(atEnd, past.scheduledPods)
const finishedDrains: Count = (_, past) => past.finishedDrains
const endedJobs: Count = (atEnd, past) => atEnd + past.endedJobs

/** A cause comes before its consequences, because a run reports the first property that does not hold. */
const checks = [
  ["app.rollout-finishes", "every rollout eventually finishes", unfinishedRollouts],
  ["app.pod-scheduled", "every pod is eventually scheduled", unscheduledPods, scheduledPods],
  ["app.pod-ready", "every pod eventually becomes ready and stays ready", unreadyPods],
  ["app.replicas-ready", "every workload eventually has all its replicas", missingReplicas],
  ["app.drain-finishes", "every drain of a node eventually finishes", unfinishedDrains, finishedDrains],
  ["app.job-ends", "every Job eventually completes or fails", unfinishedJobs, endedJobs],
  ["app.service-has-endpoint", "every Service with a selector eventually has a ready endpoint", emptyServices],
  ["app.settles", "pods eventually stop being created, deleted and restarted", recentChanges]
] as const

/** Lazy, so that a caller that needs only the first problem does not pay for the rest. */
export function* problemsOf(now: Now): Generator<Problem & { readonly id: string }> {
  for (const [id, , find] of checks) {
    for (const problem of find(now)) if (problem !== undefined) yield { ...problem, id }
  }
}

const violationOf = ({ field, message, subject }: Problem): Violation =>
  ({ objects: [refOfText(subject)], field, found: `${subject}: ${message}` })

const stepSucceeds = always("app.step-succeeds", "every step succeeds", [], (_, giveUp) => ({ entity, event }) => {
  // The deployment goes on after a refused object, so that one run shows all of them.
  if (event.type === "step.rejected") return entity === "0" ? undefined : violationOf(event)
  if (event.type !== "step.ended") return undefined
  if (event.unexercised !== undefined) return void giveUp?.(event.unexercised)
  if (event.outcome !== "failed") return satisfied
  const objects = event.subject === undefined ? [] : [refOfText(event.subject)]
  return { objects, field: event.field, found: event.message ?? "the step failed" }
}, ["step."])

/** The default properties, and those that the script requires. */
export const applicationProperties = (
  { requires = [], uncheckedServices = [] }: Pick<Script, "requires" | "uncheckedServices">
): ReadonlyArray<Property> => [
  ...checks.map(([id, says, find, count]) => eventually(id, says, [], (history) => {
    const state = history.part(ApplicationState)
    const past = history.part(PastCases)
    return { holds: () => {
      const findings = find({ state, at_ms: history.at_ms, uncheckedServices })
      const problem = findings.find((one) => one !== undefined)
      return problem === undefined ? count?.(findings.length, past) ?? findings.length : violationOf(problem)
    } }
  }, [])),
  stepSucceeds, ...requires.map((name) => requirements[name])
]
