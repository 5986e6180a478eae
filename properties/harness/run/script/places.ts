/** Finds the node or the zone that a step names by its workloads, and says what a step will affect. */
import type { Effect } from "effect"
import type { Step, Target } from "#model/events/steps.ts"
import { type StepOf } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { until } from "#harness/run/script/stage.ts"

/** The nodes of each workload's running pods, by its subject. A node is listed once for each pod. */
const nodesByWorkload = (state: ApplicationState): ReadonlyMap<string, ReadonlyArray<string>> => {
  const pods = state.all("pods").filter((pod) => isActive(pod) && pod.spec.nodeName !== undefined)
  const groups = Map.groupBy(pods, (pod) => nameOf(state.rootOf(pod)))
  return new Map([...groups].map(([subject, own]) => [subject, own.map(({ spec }) => spec.nodeName!)]))
}

type Workers = Topology["workers"]

const placeOf = (node: string, step: Step, state: ApplicationState): string =>
  step.type === "loseZone" ? (state.zoneOf(node) ?? "") : node

/** The node or the zone that a step aims at. */
export const aimOf = (step: Step): string | undefined => {
  if (step.type === "loseZone") return step.zone
  return "node" in step ? step.node : undefined
}

export const withAim = (step: Step, place: string): Step => {
  const { placeOf: _workloads, ...fields } = step as StepOf<"drain">
  return { ...fields, [step.type === "loseZone" ? "zone" : "node"]: place } as Step
}

/** The places that have pods of all these workloads, those with the most pods first. */
const commonPlaces = (placesOfWorkloads: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> => {
  const all = placesOfWorkloads.flat()
  const countOf = (place: string): number => all.filter((other) => other === place).length
  return [...new Set(all)]
    .filter((place) => placesOfWorkloads.every((places) => places.includes(place)))
    .toSorted()
    .toSorted((a, b) => countOf(b) - countOf(a))
}

export const subjectOfTarget = (target: Target): string => subjectOf({ kind: target.kind, metadata: target })

const jobStart_max_ms = 120_000 // ASSUMED: a bound on the time to pull an image and attach a volume.
const jobPoll_ms = 200

/** A CronJob has a pod only for a moment, so a step that names its place by one waits until that pod runs. */
export const awaitJobs = (step: Step, state: ApplicationState): Effect.Effect<unknown> => {
  const targets = "placeOf" in step ? (step.placeOf ?? []) : []
  const cronJobs = targets.filter(({ kind }) => kind === "CronJob").map(subjectOfTarget)
  const isRunning = (subject: string): boolean =>
    state.all("pods").some((pod) => pod.status.phase === "Running" && nameOf(state.rootOf(pod)) === subject)
  return until(() => cronJobs.every(isRunning), jobStart_max_ms, jobPoll_ms)
}

export class Places {
  /** The place that stands for one that an earlier step preferred and did not get. */
  readonly #replacements = new Map<string, string>()

  /** The step with the name of its node or zone. Without a place that has the pods, it goes to any that exists. */
  resolved(step: Step, state: ApplicationState, workers: Workers): Step {
    const aim = aimOf(step)
    if (aim === undefined) return step
    const preferred = this.#replacements.get(aim) ?? aim
    if (!("placeOf" in step) || step.placeOf === undefined) return preferred === aim ? step : withAim(step, preferred)
    const nodes = nodesByWorkload(state)
    const placesOf = (target: Target): ReadonlyArray<string> =>
      (nodes.get(subjectOfTarget(target)) ?? []).map((node) => placeOf(node, step, state))
    const fitting = commonPlaces(step.placeOf.map(placesOf))
    const candidates = fitting.length > 0 ? fitting : workers.map(({ name }) => placeOf(name, step, state))
    const place = candidates.includes(preferred) ? preferred : candidates[0]!
    if (aim !== "") this.#replacements.set(aim, place)
    return withAim(step, place)
  }
}

export interface StepEffect {
  readonly place: string | undefined
  /** The workloads whose pods it hits or changes. */
  readonly affected: ReadonlyArray<string>
  /** Those of them that name this place by themselves, because it is the first of their places. */
  readonly naming: ReadonlyArray<string>
}

const changes = (step: Step & { readonly target: Target }, state: ApplicationState, hasPods: boolean): boolean => {
  const workload = state.workloads.find((candidate) => nameOf(candidate) === subjectOfTarget(step.target))
  if (step.type === "scale") return workload !== undefined && state.desiredCount(workload) !== step.replicas
  if (step.type !== "setImage") return hasPods
  const container = workload?.spec.template.spec?.containers.find(({ name }) => name === step.container)
  return hasPods && container?.image !== step.image
}

/** The steps that can lack an effect on workloads. */
export const disruptiveSteps: ReadonlySet<Step["type"]> = new Set([
  ...(["drain", "avoid", "upgrade", "loseNode", "loseZone", "partition", "killContainers"] as const),
  ...(["deletePod", "restart", "setImage", "scale", "load"] as const)
])

/** What the step is about to do, in the state in which it begins. */
export const effectOf = (step: Step, state: ApplicationState): StepEffect | undefined => {
  if (!disruptiveSteps.has(step.type)) return undefined
  const nodes = nodesByWorkload(state)
  if ("target" in step) {
    const subject = subjectOfTarget(step.target)
    return { place: undefined, affected: changes(step, state, nodes.has(subject)) ? [subject] : [], naming: [] }
  }
  const place = aimOf(step)
  const aims = step.type === "upgrade" ? step.nodes : [place]
  const placesOf = (subject: string): ReadonlyArray<string> =>
    nodes.get(subject)!.map((node) => placeOf(node, step, state))
  const affected = [...nodes.keys()]
    .filter((subject) => placesOf(subject).some((other) => aims.includes(other)))
    .filter((subject) => step.type !== "drain" || !subject.startsWith("DaemonSet "))
    .toSorted()
  return { place, affected, naming: affected.filter((subject) => commonPlaces([placesOf(subject)])[0] === place) }
}
