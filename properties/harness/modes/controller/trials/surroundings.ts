/** Chooses what is around the controller: the world that it calls, and the objects that it looks for. */
import type { ScriptObject } from "#model/events/steps.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import { entryOf } from "#harness/modes/controller/trials/checks/transition.ts"
import {
  isFurther,
  isFurtherWithRefusals,
  isUntroubled,
  progressOf
} from "#harness/modes/controller/trials/progress.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { isCustomObject } from "#harness/modes/controller/trials/samples.ts"
import { objectFor, selectedBy } from "#harness/modes/controller/trials/sequences/sought-objects.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import { soughtIn } from "#harness/modes/controller/trials/sought.ts"
import type { TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { homeOf, type Workload } from "#harness/modes/controller/trials/workload.ts"
import { hasContact, hasServerContact } from "#harness/modes/controller/trials/world/calls.ts"
import { defaultWorld, type WorldName, worldNames } from "#harness/manifests/world-settings.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

const candidates_max = 8

/** Quick trials of the first steps. None is run twice. */
export class Probes {
  readonly session: Session
  readonly #results = new Map<string, Promise<TrialResult>>()

  constructor(session: Session) {
    this.session = session
  }

  /** Without `count`, the trial ends when the samples have been created. */
  of(workload: Workload, count = workload.initial.length === 0 ? 1 : 0): Promise<TrialResult> {
    const { session } = this
    const { application, initial, shipped, world = defaultWorld } = workload
    const steps = workload.steps.slice(0, count)
    const key = JSON.stringify([world.name, application.objects.length, shipped?.absentFiles, initial, steps])
    const plan = { workload: { ...workload, steps }, seed: session.seed, faults: [], isUnchecked: true }
    const result = this.#results.get(key) ?? runAll(session, [plan], session.stop).then(([trial]) => trial!)
    this.#results.set(key, result)
    return result
  }
}

export const hasCalled = ({ calls }: StepRecord): boolean => calls !== undefined && hasContact(calls)
export const hasCalledServer = ({ calls }: StepRecord): boolean => calls !== undefined && hasServerContact(calls)

/** The world in which the controller gets furthest within these steps. Other dialects are tried only after an error. */
export const bestWorld = async (probes: Probes, workload: Workload, steps: number): Promise<WorldName> => {
  let best: { readonly name: WorldName; readonly progress: ReturnType<typeof progressOf> } | undefined
  for (const name of worldNames) {
    if (best !== undefined && name !== "refuses" && isUntroubled(best.progress)) continue
    probes.session.onProgress(`trying a world that ${name}`)
    const world = { ...(workload.world ?? defaultWorld), name }
    const progress = progressOf(await probes.of({ ...workload, world }, steps))
    const isBetter = name === "refuses" ? isFurtherWithRefusals : isFurther
    if (best === undefined || isBetter(progress, best.progress)) best = { name, progress }
  }
  return best!.name
}

/** True if the controller is not satisfied when it first calls a server for the samples, or when it deletes them. */
export const isHindered = ({ broken, records }: TrialResult, created: number): boolean => {
  const record = records.slice(created).find(hasCalled)
  if (record === undefined) return false
  const { calls, errors, state } = record
  const hasProblem = state.some((entry) => isCustom(entry.resource) && entry.isWritten && reportsProblem(entry))
  if (calls!.failures.size > 0 || (calls!.guessed.size > 0 && (errors.length > 0 || hasProblem))) return true
  const last = records.at(-1)!
  return broken?.id === "operator.finalizer-removed" && last.calls!.guessed.size > 0 && last.errors.length > 0
}

export const resourcesIn = ({ actions, records }: TrialResult): Parameters<typeof selectedBy>[2] => ({
  read: new Set(actions.map(({ resource }) => resource)),
  created: new Set(
    records.flatMap(({ state }) => state.filter(({ isCreated }) => isCreated).map(({ resource }) => resource))
  )
})

/** The objects that the controller has looked for and not found, apart from its own children. */
export const soughtObjects = (
  first: TrialResult,
  created: StepRecord,
  samples: ReadonlyArray<ScriptObject>
): ReadonlyArray<ScriptObject> => {
  const { workload } = first.plan
  const custom = samples.filter(isCustomObject)
  const namespace = custom[0]?.metadata.namespace ?? homeOf(workload)
  const complaints = [...created.errors, ...created.stored.map((object) => JSON.stringify(object))]
  const all = [
    ...custom.flatMap((sample) => selectedBy(sample, homeOf(workload), resourcesIn(first))),
    ...complaints.flatMap((text) => soughtIn(text, namespace)),
    ...first.sought.map((sought) => ({ ...sought, namespace: sought.namespace || namespace }))
  ]
  const children = JSON.stringify(first.records.flatMap((record) => record.created.map(({ object }) => object)))
  const existing = JSON.stringify([workload.application.objects, samples])
  const isOwn = ({ kind, metadata }: ScriptObject): boolean => {
    const { labels, name } = metadata as { labels?: object; name: string }
    const pairs = Object.entries(labels ?? { name }).map(
      ([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`
    )
    if (labels !== undefined)
      return !["Node", "Namespace"].includes(kind) && pairs.every((pair) => children.includes(pair))
    const isNamedAfterSample = custom.some((sample) => name.includes(sample.metadata.name))
    return (
      isNamedAfterSample ||
      children.includes(pairs[0]!) ||
      first.records.some(({ state }) => entryOf(state, subjectOf({ kind, metadata })))
    )
  }
  const objects = all.flatMap((sought) => objectFor(sought, workload.application) ?? [])
  const isNew = (object: ScriptObject): boolean => !isOwn(object) && !existing.includes(JSON.stringify(object.metadata))
  return [...new Map(objects.filter(isNew).map((object) => [subjectOf(object), object])).values()].slice(
    0,
    candidates_max
  )
}

/** Those of the candidates with which the controller gets further. `workloadWith` gives the steps for some of them. */
export const usefulObjects = async (
  probes: Probes,
  candidates: ReadonlyArray<ScriptObject>,
  workloadWith: (objects: ReadonlyArray<ScriptObject>) => Workload
): Promise<ReadonlyArray<ScriptObject>> => {
  const useful: Array<ScriptObject> = []
  let best = progressOf(await probes.of(workloadWith([])))
  for (const candidate of candidates) {
    probes.session.onProgress(`trying ${subjectOf(candidate)}`)
    const trial = await probes.of(workloadWith([...useful, candidate]))
    const remains = entryOf(trial.records.at(-1)?.state ?? [], subjectOf(candidate)) !== undefined
    const isHarmful = isUntroubled(best) && !isUntroubled(progressOf(trial))
    if (!remains || isHarmful || !isFurther(progressOf(trial), best)) continue
    useful.push(candidate)
    best = progressOf(trial)
  }
  return useful
}
