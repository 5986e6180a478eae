/** The smaller forms of a scenario, by kind. Each function lists the most promising forms first. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { duration_ms } from "#model/events/expectation.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { isAcceptedFor, withoutOnePart } from "#harness/generate/sessions/created-objects.ts"
import { create } from "#harness/generate/sessions/steps.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"
import { type ScenarioData, targetOf } from "#harness/search/recipes/recipe.ts"

export type Forms = (scenario: ScenarioData) => Iterable<ScenarioData>

export const appliedBy = (step: Fields | undefined): ReadonlyArray<Fields> => [step?.["apply"]].flat().filter(isRecord)

const waitOf_ms = (step: Fields | undefined): number | undefined =>
  typeof step?.["advance"] === "string" ? duration_ms(step["advance"]) : undefined

export const isWait = (step: Fields | undefined): boolean => waitOf_ms(step) !== undefined

const withStep = (scenario: ScenarioData, index: number, ...steps: ReadonlyArray<Fields>): ScenarioData => ({
  ...scenario,
  steps: scenario.steps.toSpliced(index, 1, ...steps)
})

/** Two waits in a row become one. */
export const withJoinedWaits = (scenario: ScenarioData): ScenarioData => {
  const steps: Array<Fields> = []
  for (const step of scenario.steps) {
    const before_ms = waitOf_ms(steps.at(-1))
    const own_ms = waitOf_ms(step)
    if (before_ms === undefined || own_ms === undefined) steps.push(step)
    else steps.splice(-1, 1, { advance: `${Math.ceil((before_ms + own_ms) / 1_000)}s` })
  }
  return { ...scenario, steps }
}

/** Removes one action. The wait after it stays. */
const withoutStep: Forms = (scenario) => {
  const { steps } = scenario
  const actions = [...steps.keys()].filter((index) => waitOf_ms(steps[index]) === undefined)
  return actions.toReversed().map((index) => withJoinedWaits(withStep(scenario, index)))
}

/** A scenario whose `wait` step times out fails for that reason. This one lets the same time pass at those steps. */
export const withoutConditions = (scenario: ScenarioData, failed: ReadonlySet<number>): ScenarioData => ({
  ...scenario,
  steps: scenario.steps.map((step, index) =>
    failed.has(index) && isRecord(step["wait"]) ? { advance: step["wait"]["timeout"] } : step
  )
})

const withoutWait: Forms = (scenario) =>
  scenario.steps.flatMap((step, index) => (waitOf_ms(step) === undefined ? [] : withStep(scenario, index)))

const shortWaits_s = [2, 15, 60, 120]

const withShorterWait: Forms = (scenario) =>
  scenario.steps.slice(0, -1).flatMap((step, index) => {
    const shorter = shortWaits_s.filter((wait_s) => 2_000 * wait_s <= (waitOf_ms(step) ?? 0))
    return shorter.map((wait_s) => withStep(scenario, index, { advance: `${wait_s}s` }))
  })

type Objects = ReadonlyArray<Fields>

/** The scenario with each form of the objects of one `apply` step, or of its manifests. */
const withObjects = (forms: (objects: Objects) => Iterable<Objects>): Forms =>
  function* (scenario) {
    for (const manifests of forms(scenario.manifests ?? [])) yield { ...scenario, manifests }
    for (const [index, step] of scenario.steps.entries()) {
      for (const objects of forms(appliedBy(step))) yield withStep(scenario, index, { apply: objects })
    }
  }

const withoutObject = withObjects((objects) =>
  objects.length < 2 ? [] : objects.map((_, index) => objects.toSpliced(index, 1))
)

const isValidChange = (object: Fields, changed: unknown): boolean => {
  const resource = builtInResourceOf(String(object["apiVersion"]), String(object["kind"]))
  return resource === undefined || isAcceptedFor(create(resource, object), changed)
}

/** The value with one of its counts of pods lowered. */
const withLowerCount = (value: unknown): ReadonlyArray<unknown> => {
  if (!isRecord(value)) return []
  return Object.entries(value).flatMap(([name, part]) => {
    const isCount = typeof part === "number" && /^(replicas|completions|parallelism)$/.test(name)
    const lower = isCount ? [1, 2, 3].filter((count) => count < part) : withLowerCount(part)
    return lower.map((smaller) => ({ ...value, [name]: smaller }))
  })
}

const withSmallerObject = withObjects((objects) =>
  objects.values().flatMap((object, index) => {
    const { apiVersion, kind, metadata, ...fields } = object
    const { name, ...otherMetadata } = metadata as Fields
    const forms = [
      ...withoutOnePart(otherMetadata).map((smaller) => ({ ...object, metadata: { name, ...(smaller as Fields) } })),
      ...[...withoutOnePart(fields), ...withLowerCount(fields)].map((smaller) => ({
        apiVersion,
        kind,
        metadata,
        ...(smaller as Fields)
      }))
    ]
    return forms
      .values()
      .filter((form) => isValidChange(object, form))
      .map((form) => objects.with(index, form))
  })
)

/** True for a late watch or a failing write. A search may have had it for the whole run. */
const isOfRequests = (step: Fields): boolean =>
  ["watch.hold", "request.fail"].includes(String(fieldOf(step, "inject.type")))

const shortFaults_s = [5, 15, 40, 120, 330]

/** Such a fault begins one step later, or ends sooner. */
const withShorterFault: Forms = (scenario) =>
  scenario.steps.flatMap((step, index) => {
    if (!isOfRequests(step)) return []
    const { steps } = scenario
    const fault = step["inject"] as Fields
    const lasted_ms = typeof fault["for"] === "string" ? duration_ms(fault["for"]) : Infinity
    const [next, afterNext] = steps.slice(index + 1)
    const mayWait = afterNext !== undefined && !isOfRequests(next!)
    return [
      ...(mayWait ? [withJoinedWaits({ ...scenario, steps: steps.toSpliced(index, 2, next!, step) })] : []),
      ...shortFaults_s
        .filter((for_s) => 1_000 * for_s < lasted_ms)
        .map((for_s) => withStep(scenario, index, { inject: { ...fault, for: `${for_s}s` } }))
    ]
  })

const optionalFields = ["force", "onNode", "cascade", "keepCordoned", "timeout", "for", "resource"]
/** Without one of these, a late watch or a failing write would be a larger fault. */
const limitsOfFault = ["for", "resource"]

const withSimplerStep: Forms = (scenario) =>
  scenario.steps.flatMap((step, index) => {
    const [name, body] = Object.entries(step)[0]!
    if (name === "apply" || !isRecord(body)) return []
    const { patch } = body
    const forms = [
      ...optionalFields
        .filter((field) => field in body && !(limitsOfFault.includes(field) && isOfRequests(step)))
        .map((field) => ({ ...body, [field]: undefined })),
      ...withoutOnePart(patch).map((smaller) => ({ ...body, patch: smaller })),
      ...withLowerCount(body)
    ]
    return forms.map((form) => withStep(scenario, index, { [name]: JSON.parse(JSON.stringify(form)) }))
  })

/** A restart is the plainest edit of a template. */
const withRestart: Forms = (scenario) =>
  scenario.steps.flatMap((step, index) => {
    const { patch, target } = isRecord(step["patch"]) ? step["patch"] : ({} as Fields)
    return fieldOf(patch, "spec.template") === undefined ? [] : withStep(scenario, index, { restart: target })
  })

/** The object has from its creation what a later patch gave it. */
const withEarlierPatch: Forms = (scenario) =>
  scenario.steps.flatMap((step, index) => {
    const { patch, target, type } = isRecord(step["patch"]) ? step["patch"] : ({} as Fields)
    const patched = (objects: ReadonlyArray<Fields>): ReadonlyArray<ReadonlyArray<Fields>> => {
      const position = objects.findIndex((object) => targetOf(object) === target)
      return position < 0 ? [] : [objects.with(position, mergePatch(objects[position], patch) as Fields)]
    }
    return type === "merge" ? [...withObjects(patched)(withJoinedWaits(withStep(scenario, index)))].slice(0, 1) : []
  })

const withSmallerCluster: Forms = (scenario) => {
  const { cluster, namespace, ...rest } = scenario
  const { gracefulNodeShutdown, ...abrupt } = cluster
  const groups = cluster["nodes"] as ReadonlyArray<Fields>
  const simpler = groups.flatMap((group, index) => {
    const fewer = [1, 2].filter((count) => count < Number(group["count"])).map((count) => ({ ...group, count }))
    const optional = ["labels", "taints", "pods", "maxCount"].filter((field) => field in group)
    const plainer = optional.map((field) =>
      Object.fromEntries(Object.entries(group).filter(([name]) => name !== field))
    )
    return [
      ...(groups.length > 1 ? [groups.toSpliced(index, 1)] : []),
      ...[...fewer, ...plainer].map((form) => groups.with(index, form))
    ]
  })
  return [
    ...simpler.map((nodes) => ({ ...scenario, cluster: { ...cluster, nodes } })),
    ...(gracefulNodeShutdown === undefined ? [] : [{ ...scenario, cluster: abrupt }]),
    ...(namespace === undefined ? [] : [{ ...rest, cluster }])
  ]
}

/** The objects of a leading `apply` step join the manifests, which a run deploys and then waits for. */
const withManifests: Forms = (scenario) => {
  const [first, ...steps] = scenario.steps
  if (appliedBy(first).length === 0) return []
  const { steps: _, ...settings } = scenario
  return [{ ...settings, manifests: [...(scenario.manifests ?? []), ...appliedBy(first)], steps }]
}

/** The cheap and large reductions come first, because they make every later run shorter. */
export const simplerForms: ReadonlyArray<Forms> = [
  withRestart,
  withSmallerCluster,
  withoutObject,
  withEarlierPatch,
  withSmallerObject,
  withSimplerStep,
  withShorterFault,
  withManifests,
  withoutWait,
  withShorterWait
]

/** A generated workload has many features that a violation does not need. An object goes once no field names it. */
export const bulkForms: ReadonlyArray<Forms> = [withSmallerObject, withoutObject]

/** For fast-check, which does the shrinking itself. */
export const smallerForms: ReadonlyArray<Forms> = [withoutStep, ...simplerForms]
