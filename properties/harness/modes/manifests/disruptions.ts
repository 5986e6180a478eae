/** The runs of the resilience table: one disruption each, aimed at the worst place for every workload. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { Condition, FaultBudget } from "#harness/manifests/application/flags.ts"
import { loadOf } from "#harness/manifests/application/loads.ts"
import {
  autoscalerOf, numberAt, resourceOf, rollable, targetOf, templateOf, triggerable
} from "#harness/manifests/application/objects.ts"
import { isUpdatedOnDelete, placementTrials, replacementOf } from "#harness/manifests/application/placement.ts"
import type { Trial } from "#harness/manifests/application/plan.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { selectedBy } from "#harness/manifests/application/selectors.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { isHook, subjectOf } from "#harness/run/script/apply.ts"

const settle: Step = { type: "settle" }

/** Few places, among which each workload has one that holds as many of its pods as any other. */
export const worstPlaces = (
  placement: ReadonlyArray<ReadonlyArray<string>>, fallback: ReadonlyArray<string>
): ReadonlyArray<string> => {
  let open = placement.filter(({ length }) => length > 0).map((places) => {
    const countOf = (place: string): number => places.filter((one) => one === place).length
    const most = Math.max(...places.map(countOf))
    return places.filter((place) => countOf(place) === most)
  })
  const chosen: Array<string> = []
  while (open.length > 0) {
    const gain = (place: string): number => open.filter((places) => places.includes(place)).length
    const best = [...new Set(open.flat())].sort().reduce((a, b) => gain(b) > gain(a) ? b : a)
    chosen.push(best)
    open = open.filter((places) => !places.includes(best))
  }
  return chosen.length > 0 ? chosen.sort() : fallback.slice(0, 1)
}

/** One sentence for each workload whose pods the rollout does not all replace. */
export const partialRollouts = (objects: ReadonlyArray<ScriptObject>): ReadonlyArray<string> =>
  objects.filter((object) => templateOf(object) !== undefined).flatMap((workload) => {
    const lead = `a whole rollout of ${subjectOf(workload)}`
    if (isUpdatedOnDelete(workload)) return `${lead}: its strategy is OnDelete, so one pod was deleted instead`
    if (fieldOf(workload, "spec.paused") === true) return `${lead}: it is paused`
    return numberAt(workload, "spec.updateStrategy.rollingUpdate.partition", 0) > 0 ? `${lead}: it has a partition` : []
  })

/** A finished pod stays, and a PDB that selects it beside a workload's pods may then allow no eviction. */
const nodesToDrainAfterJobs = (objects: ReadonlyArray<ScriptObject>, placement: Outcome["placement"]) => {
  const guarded = objects.filter((object) => resourceOf(object) === "poddisruptionbudgets")
    .map((budget) => selectedBy(budget, fieldOf(budget, "spec.selector") as Parameters<typeof selectedBy>[1], objects))
    .filter((selected) => selected.some(({ kind }) => kind === "CronJob"))
    .flatMap((selected) => selected.map(subjectOf))
  const places = placement.filter(({ subject }) => guarded.includes(subject)).map(({ nodes }) => nodes)
  return worstPlaces(places, worstPlaces(placement.map(({ nodes }) => nodes), []))
}

/** True if a workload ended with a pod on a node that these steps drained, and so made use of the uncordon. */
export const hasReturned = (steps: ReadonlyArray<Step>, { placement }: Outcome): boolean =>
  placement.some(({ nodes, subject, workloads }) =>
    workloads.includes(subject) && steps.some((step) => step.type === "drain" && nodes.includes(step.node)))

/** The same steps, but a drained node stays cordoned until the application has settled, as during maintenance. */
export const withLastingCordon = (steps: ReadonlyArray<Step>): ReadonlyArray<Step> =>
  steps.flatMap((step): ReadonlyArray<Step> => step.type !== "drain" ? [step]
    : [{ ...step, keepCordoned: true }, settle,
      ...step.node === "" ? [] : [{ type: "uncordon", node: step.node } as const]])

/** `placement` is that of a run without steps under the same seed. */
export const disruptions = (
  { objects, topology: { workers } }: Application, placement: Outcome["placement"], { classes }: FaultBudget,
  seed: number
): ReadonlyArray<Trial> => {
  const trial = (condition: Condition, place: string, ...steps: ReadonlyArray<Step>): Trial =>
    ({ condition, name: place === "" ? condition : `${condition === "drain" ? "drain" : "lost"}-${place}`,
      steps: [...steps, settle], seed })
  const zoneOf = new Map(workers.map(({ name, zone }) => [name, zone]))
  const places = placement.map(({ nodes }) => nodes)
  const nodes = worstPlaces(places, [...zoneOf.keys()])
  const zones = worstPlaces(placement.map((placed) => placed.zones), [...zoneOf.values()])
  const restarts = rollable(objects).flatMap(replacementOf)
  const cronJobs = triggerable(objects).map(targetOf)
  const triggers = cronJobs.map((target): Step => ({ type: "trigger", target }))
  const lostNodes = [
    ...nodes.map((node) => trial("node", node, { type: "loseNode", node })),
    ...cronJobs.map((target) => trial("node", `node-of-${target.name}`,
      { type: "trigger", target }, { type: "loseNode", node: "", placeOf: [target] }))
  ]
  const loads = rollable(objects).filter((one) => autoscalerOf(one, objects) !== undefined)
    .map((one) => loadOf(one, objects, 1))
  // Helm and Argo CD replace a workload that is a hook on every apply.
  const hasHookWorkload = objects.some((object) =>
    isHook(object) && placement.some(({ workloads }) => workloads.includes(subjectOf(object))))
  return [
    trial("rollout", "", ...restarts, ...triggers, ...hasHookWorkload ? [{ type: "apply" } as const] : []),
    ...placementTrials(objects, placement, seed),
    trial("reapply", "", ...loads, ...loads.length > 0 ? [settle] : [], { type: "apply" }),
    ...nodes.map((node) => trial("drain", node, { type: "drain", node })),
    ...(triggers.length === 0 ? [] : nodesToDrainAfterJobs(objects, placement)).map((node) =>
      trial("drain", `${node}-after-cronjobs`, ...triggers, settle, { type: "drain", node })),
    ...classes.includes("lose-node") ? lostNodes : [],
    ...classes.includes("lose-zone") && new Set(zoneOf.values()).size > 1
      ? zones.map((zone) => trial("zone", zone, { type: "loseZone", zone })) : [],
    ...restarts.length > 0 ? [trial("restart", "", { type: "restartAll" })] : []
  ]
}
