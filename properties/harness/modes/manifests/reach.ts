/**
 * Makes sure that each kind of disruption reaches each workload. The first disruptions are aimed by the placement of
 * another run, and a pod may be elsewhere when one begins.
 */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { Condition, Requirements } from "#harness/manifests/application/flags.ts"
import { targetOf, templateOf } from "#harness/manifests/application/objects.ts"
import type { Ran, Trial } from "#harness/manifests/application/plan.ts"

type Runs = ReadonlyArray<Pick<Ran, "outcome" | "trials">>

const placedConditions = ["drain", "node", "zone"] as const

const titles = { drain: "drain", node: "loss of a node", zone: "loss of a zone", rollout: "rollout" } as const

/** The workloads that were measured under the condition, and that none of its runs has disrupted. */
const unreachedUnder = (condition: Condition, runs: Runs): ReadonlyArray<string> => {
  const outcomes = runs
    .filter(({ trials = [] }) => trials.some((trial) => trial.condition === condition))
    .map(({ outcome }) => outcome)
  const reached = new Set(outcomes.flatMap((outcome) => outcome.reached))
  const measured = new Set(outcomes.flatMap(({ replicas }) => replicas.map(([subject]) => subject)))
  // A drain leaves the pods of a DaemonSet, and a CronJob has disruptions of its own.
  return [...measured].filter((subject) => !reached.has(subject) && !/^(?:DaemonSet|CronJob) /.test(subject))
}

const aimedStep = (condition: (typeof placedConditions)[number], workload: ScriptObject): Step => {
  const placeOf = [targetOf(workload)]
  if (condition === "zone") return { type: "loseZone", zone: "", placeOf }
  return { type: condition === "drain" ? "drain" : "loseNode", node: "", placeOf }
}

/** One more disruption for each workload that one has missed. It finds the workload's pods when it begins. */
export const missedTrials = (runs: Runs, objects: ReadonlyArray<ScriptObject>, seed: number): ReadonlyArray<Trial> =>
  placedConditions.flatMap((condition) => {
    const missed = unreachedUnder(condition, runs)
    return objects
      .filter((object) => templateOf(object) !== undefined && missed.includes(subjectOf(object)))
      .map((workload): Trial => {
        const name = `${condition === "drain" ? "drain" : `lost-${condition}`}-of-${workload.metadata.name}`
        return { condition, name, steps: [aimedStep(condition, workload), { type: "settle" }], seed }
      })
  })

/** The manifests may exclude a rollout, as with `paused`. That matters only to a requirement that names it. */
export const unreachedReasons = (runs: Runs, requirements: Requirements): ReadonlyArray<string> => {
  const isRolloutRequired = requirements.some(({ isNamed, under }) => isNamed && under === "rollout")
  const conditions = isRolloutRequired ? ([...placedConditions, "rollout"] as const) : placedConditions
  return conditions.flatMap((condition) =>
    unreachedUnder(condition, runs).map((subject) => `no ${titles[condition]} reached a pod of ${subject}`)
  )
}
