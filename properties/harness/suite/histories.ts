/**
 * Gives a case another history. Many bugs of controllers concern what a process remembers: it keeps something
 * by name that belongs to one UID, or it needs something that only its predecessor knew. All numbers are ASSUMED.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { createdBy } from "#harness/generate/sessions/created-objects.ts"
import { after, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { suites } from "#properties/cases/suites.ts"
import { type Case, caseId } from "#properties/cases/case.ts"
import { idOf } from "#properties/cases/ids.ts"

const deletionOf = (step: SessionStep, random: Random): SessionStep | undefined => {
  const { request } = step
  const metadata = createdBy(step)?.["metadata"]
  const name = isRecord(metadata) ? metadata["name"] : undefined
  if (typeof name !== "string" || !("namespace" in request) || request.resource === "namespaces") return undefined
  const isForced = request.resource === "pods" && random.chance(0.5)
  return remove(request.resource, name, { namespace: request.namespace, ...(isForced && { gracePeriodSeconds: 0 }) })
}

/** Deletes one of the objects at some point after its creation, and mostly creates it again with the same name. */
export const withRecreation = (steps: Steps, random: Random): Steps => {
  const creations = steps.filter((step) => createdBy(step) !== undefined)
  const creation = creations.length === 0 ? undefined : random.pick(creations)
  const deletion = creation && deletionOf(creation, random)
  if (creation === undefined || deletion === undefined) return steps
  const earliest = steps.indexOf(creation) + 1
  const place = random.pick([earliest, earliest + random.below(steps.length - earliest + 1), steps.length])
  const again = random.chance(0.75) ? [after(random.logUniform(1, 10_000), creation)] : []
  return steps.toSpliced(place, 0, after(random.logUniform(1, 20_000), deletion), ...again)
}

const processOf = (one: Case): string | undefined =>
  suites.find(({ component }) => component === one.component)?.process

/**
 * One write with which the component answers the first steps is delayed until after the change. The component has
 * decided on it in a state that is gone when it arrives. `isFirst` says that the case may have faults that reach all
 * cases of its run. Only such a fault can delay a write of a cluster-scoped object.
 */
export const withOvertakenWrite = (one: Case, isFirst: boolean, random: Random): Case => {
  const process = processOf(one)
  if (process === undefined || one.when === undefined) return one
  const stall = {
    type: "request.fail",
    outcome: "stall",
    process,
    ...(!isFirst && { namespace: caseId }),
    verb: random.pick(["create", "update", "patch", "delete"] as const),
    nth: random.pick([1, 1, 2, 3]),
    at_ms: -one.change_ms,
    duration_ms: one.change_ms + random.logUniform(100, 3_000)
  } as const
  return { ...one, faults: [...(one.faults ?? []), stall] }
}

const withCrash = (one: Case, before_ms: number, restart_ms: number): Case => {
  const process = processOf(one)
  if (process === undefined) return one
  const crash = { type: "process.crash", at_ms: -Math.min(one.change_ms, before_ms), process, restart_ms } as const
  return { ...one, faults: [...(one.faults ?? []), crash] }
}

/** The component restarts before the change, or is down during it. All cases of the run share that fault. */
export const withRestart = (one: Case, random: Random): Case =>
  withCrash(one, random.logUniform(100, 4_000), random.pick([100, 100, 5_000]))

const restartBefore_ms = 3_000

/** The cases about watches again, for a process that knows the earlier steps only from its first lists. */
export const afterRestarts = (cases: ReadonlyArray<Case>): ReadonlyArray<Case> =>
  cases
    .filter(({ change_ms, faults, group }) => group === "watches" && !faults && change_ms > 2 * restartBefore_ms)
    .map((one) => ({
      ...withCrash(one, restartBefore_ms, 100),
      id: idOf(one.id.replace(/-[^-]+$/, ""), `${one.name} after a restart`),
      name: `${one.name} after a restart`,
      group: "restarts"
    }))
