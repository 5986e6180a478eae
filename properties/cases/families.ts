/** Derives further cases from the situations of a suite. Every component gets the same families. */
import { patch, type Steps } from "#harness/generate/sessions/steps.ts"
import {
  type Case,
  type CaseFault,
  caseId,
  type Family,
  type Situation,
  type Suite,
  type Write
} from "#properties/cases/case.ts"
import { held_ms, heldWatch, lead_ms, missedByWatch } from "#properties/cases/watch-faults.ts"
import { unlessDefect, withoutDeadlines } from "#properties/cases/outcomes.ts"
import { undoneCase } from "#properties/cases/undone-changes.ts"

const touchedAfter_ms = 2_000
/** ASSUMED: the write has been committed, and a sync has not sent many more. */
const crashAfter_ms = 10
const restart_ms = 500
const downtime_ms = 2_000
const rest_ms = 30_000
/** A work queue has tried a key 15 times by then. */
const longFailure_ms = 120_000

interface Target {
  readonly resource: string
  readonly name: string
}

const verbsOf = ({ verb }: Write): ReadonlyArray<Write["verb"] | "patch"> =>
  verb === "update" ? ["update", "patch"] : [verb]

const failing = (
  { process }: Suite,
  write: Write,
  outcome: "conflict" | "error" | "timeout",
  duration_ms = 0
): ReadonlyArray<CaseFault> => {
  const { name, resource } = write
  const place = name === undefined ? { namespace: caseId } : {}
  const common = { type: "request.fail", at_ms: -lead_ms, process, resource, nth: 1, outcome, duration_ms } as const
  return verbsOf(write).map((verb) => ({ ...common, ...place, verb }))
}

const crashAfter = ({ process }: Suite, write: Write): ReadonlyArray<CaseFault> =>
  verbsOf(write).map((verb) => {
    const of = `${verb} ${write.resource} ${write.name ?? `${caseId}/`}`
    const upon = { actor: process, event: "request.sent", of, nth: 1, delay_ms: crashAfter_ms }
    return { type: "process.crash", at_ms: -lead_ms, process, restart_ms, upon }
  })

/** The last object of the resource that the steps create. */
const createdIn = (steps: Steps, resource: string): Target | undefined => {
  const creation = steps.findLast(({ request }) => request.verb === "create" && request.resource === resource)
  const request = creation?.request as { readonly object: { readonly metadata: Target } } | undefined
  return request && { resource, name: request.object.metadata.name }
}

/** Adds a change that asks for no work, and so only makes the component sync again. */
const withSecondSync = (suite: Suite, situation: Situation): Situation | undefined => {
  const { given, when } = situation
  const steps = [...given, ...(when ?? [])]
  const subject = createdIn(steps, suite.subject)
  const isDeleted = steps.some(({ request }) => request.verb === "delete" && request.resource === suite.subject)
  if (subject === undefined || isDeleted) return undefined
  const touch = patch(subject.resource, subject.name, {
    metadata: { annotations: { "plimsoll.test/touched": "true" } }
  })
  // The component may have deleted the subject by then.
  const step = { ...touch, after_ms: touchedAfter_ms, mayFail: true }
  return when === undefined ? { ...situation, given: [...given, step] } : { ...situation, when: [...when, step] }
}

type Derived = Situation & { readonly family: Family }

const watchOf = ({ resource }: Write): string => resource.split("/")[0]!

const casesOfWrite = (suite: Suite, situation: Situation, write: Write): ReadonlyArray<Derived> => {
  const { does, verb } = write
  const failed = (name: string, faults: ReadonlyArray<CaseFault>, base = situation): Derived => ({
    ...base,
    family: "failed-writes",
    name,
    faults
  })
  const cases: Array<Derived> = [
    failed(`The request that ${does} fails once with status 500`, failing(suite, write, "error")),
    failed(`The request that ${does} takes effect, but its response is lost`, failing(suite, write, "timeout")),
    {
      ...situation,
      family: "long-failures",
      name: `The request that ${does} fails for two minutes`,
      faults: failing(suite, write, "error", longFailure_ms)
    },
    {
      ...situation,
      family: "restarts",
      name: `The process restarts after the request that ${does}`,
      faults: crashAfter(suite, write)
    }
  ]
  if (verb === "update") {
    cases.push(failed(`The request that ${does} meets a conflict`, failing(suite, write, "conflict")))
  }
  const twice = withSecondSync(suite, situation)
  if (twice === undefined) return cases
  const duringBackOff = `The request that ${does} fails for seconds, and an object changes during the back-off`
  cases.push(failed(duringBackOff, failing(suite, write, "error", held_ms), twice))
  // One held watch hides all writes of its resource.
  if (situation.writes!.find((other) => watchOf(other) === watchOf(write)) !== write) return cases
  return [
    ...cases,
    {
      ...twice,
      family: "stale-caches",
      name: `A second sync begins before the watch shows the request that ${does}`,
      faults: [heldWatch(suite.process, watchOf(write))]
    }
  ]
}

const workloads = [
  "cronjobs",
  "daemonsets",
  "deployments",
  "jobs",
  "replicasets",
  "replicationcontrollers",
  "statefulsets"
]

const replacesWorkload = ({ when = [] }: Situation): boolean => {
  const verbs = when.filter(({ request }) => workloads.includes(request.resource)).map(({ request }) => request.verb)
  return verbs.includes("delete") && verbs.includes("create")
}

/** The garbage collector shares the watch if the whole controller manager is replaced. */
const withExpiredWatch = ({ process }: Suite, situation: Situation): ReadonlyArray<Derived> => {
  const ofCollector = replacesWorkload(situation) ? { "expired-watches": "recreated-owner-missed" } : {}
  const defects = { ...ofCollector, ...situation.defects }
  return missedByWatch(process, situation).map((missed) => ({ ...missed, defects, family: "expired-watches" }))
}

/** The next process finds the work in its first lists, and no later event reminds it. */
const whileDown = ({ process }: Suite, situation: Situation): ReadonlyArray<Derived> => {
  if (situation.when === undefined || situation.writes === undefined) return []
  const faults = [{ type: "process.crash", at_ms: -lead_ms, process, restart_ms: downtime_ms } as const]
  return [{ ...situation, family: "restarts", name: `${situation.name} while the process is down`, faults }]
}

const undone = (suite: Suite, situation: Situation): ReadonlyArray<Derived> =>
  undoneCase(suite, situation).map((derived) => ({ ...derived, family: "undone-changes" }))

/** A run usually ends soon after its work is done, which is too early to tell a loop of writes from a few retries. */
const atRest = (situation: Situation): ReadonlyArray<Derived> => {
  const { lasts_ms = 0, writes: [write] = [] } = situation
  if (write === undefined) return []
  const name = `Nothing more is written after the request that ${write.does}`
  return [{ ...situation, family: "at-rest", name, lasts_ms: lasts_ms + rest_ms }]
}

export const withOutcomeUnderFault = (derived: Derived): Derived => {
  const { defects, ends = [], family, faults = [], timeline = [] } = derived
  const failsRepeatedly = faults.some((fault) => fault.type === "request.fail" && fault.duration_ms !== 0)
  const defect = defects?.[failsRepeatedly ? "long-failures" : family]
  return {
    ...derived,
    timeline: withoutDeadlines(timeline),
    ends: defect === undefined ? ends : unlessDefect(defect, ends)
  }
}

/** Only the situations of the group "watches" are missed by a watch or by a process that is down, or undone. */
export const derivedCases = (suite: Suite): ReadonlyArray<Derived & Pick<Case, "derivedFrom" | "feature">> =>
  Object.entries(suite.groups).flatMap(([feature, situations]) =>
    situations.flatMap((situation) => {
      const ofWrites = situation.writes?.flatMap((write) => casesOfWrite(suite, situation, write)) ?? []
      const misses = feature === "watches" ? [withExpiredWatch, whileDown, undone] : []
      const missed = misses.flatMap((family) => family(suite, situation))
      const delayed = [...ofWrites, ...missed].map(withOutcomeUnderFault)
      return [...delayed, ...atRest(situation)].map((derived) => ({ ...derived, feature, derivedFrom: situation.name }))
    })
  )
