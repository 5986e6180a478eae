/** A recipe is a scenario in the form in which it is varied: a workload, its features, and what then happens. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInResourceOf, isNamespaced } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { mergeDiff } from "#harness/objects/merge-diff.ts"
import type { Steps } from "#harness/search/recipes/actions.ts"
import { type Condition, effectOf_s, underCondition } from "#harness/search/recipes/conditions.ts"
import {
  apiVersionOf,
  batch,
  type Fields,
  type Fragment,
  object,
  peer,
  scalable,
  web,
  type WorkloadKind
} from "#harness/search/recipes/feature.ts"

/** By the name of the feature. */
export type Fragments = Readonly<Record<string, Fragment>>

export type Happening =
  | { readonly type: "action"; readonly name: string; readonly steps: Steps }
  /** The user edits the manifests. A feature without a fragment is removed. */
  | { readonly type: "edit"; readonly features: Readonly<Record<string, Fragment | undefined>> }
  /** The user creates the workload again, or creates a copy of it with this name. */
  | { readonly type: "apply"; readonly name: string }

export interface Recipe {
  readonly seed: number
  readonly nodes: number
  readonly zones: number
  readonly kind: WorkloadKind
  readonly features: Fragments
  /** What is done to the nodes before the objects are created. */
  readonly preparation?: Steps
  /** The time from the creation of the objects to the first happening. */
  readonly start: string
  readonly happenings: ReadonlyArray<Happening>
  readonly conditions?: ReadonlyArray<Condition>
}

/** A scenario, as its file has it. */
export interface ScenarioData {
  readonly kubernetes?: string
  readonly allProperties?: boolean
  readonly seed: number
  readonly cluster: Fields
  readonly namespace?: string
  readonly manifests?: ReadonlyArray<Fields>
  readonly steps: Steps
}

export const targetOf = (manifest: Fields): string =>
  `${String(manifest["kind"]).toLowerCase()}/${String((manifest["metadata"] as Fields)["name"])}`

const identityOf = (item: unknown): unknown => {
  if (!isRecord(item)) return item
  return "kind" in item ? targetOf(item) : (item["name"] ?? JSON.stringify(item))
}

/** The second value wins. Lists are joined, and their items with the same name are combined. */
const combined = (first: unknown, second: unknown): unknown => {
  if (isRecord(first) && isRecord(second)) {
    const names = Object.keys({ ...first, ...second })
    return Object.fromEntries(names.map((name) => [name, combined(first[name], second[name])]))
  }
  if (!Array.isArray(first) || !Array.isArray(second)) return second === undefined ? first : second
  const items = new Map(first.map((item) => [identityOf(item), item]))
  for (const item of second) items.set(identityOf(item), item)
  return [...items.values()]
}

export const sumOf = (features: Fragments): Fragment => Object.values(features).reduce(combined, {}) as Fragment

const specOf = (kind: WorkloadKind, template: Fields, job: Fields | undefined, labels: Fields): Fields => {
  if (kind === "Job") return { ...job, template }
  if (kind === "CronJob") return { schedule: "* * * * *", jobTemplate: { spec: { ...job, template } } }
  const selector = kind === "ReplicationController" ? labels : { matchLabels: labels }
  return { ...(scalable.includes(kind) && { replicas: 2 }), selector, template }
}

const workloadOf = (kind: WorkloadKind, sum: Fragment, name: string): Fields => {
  const main = { name: "main", image: "web:1", ...sum.container }
  const spec = combined({ ...(batch.includes(kind) && { restartPolicy: "Never" }), containers: [main] }, sum.pod)
  const metadata = { labels: { app: name }, ...sum.podMetadata }
  const head = { apiVersion: apiVersionOf(kind), kind }
  if (kind === "Pod") return { ...head, metadata: { name, ...metadata, ...sum.metadata }, spec }
  return {
    ...head,
    metadata: { name, ...sum.metadata },
    spec: { ...specOf(kind, { metadata, spec }, sum.job, sum.selector ?? { app: name }), ...sum.spec }
  }
}

/** The workload is the last object. */
export const manifestsOf = (kind: WorkloadKind, features: Fragments): ReadonlyArray<Fields> => {
  const sum = sumOf(features)
  const patched = (manifest: Fields): Fields => mergePatch(manifest, sum.patches?.[targetOf(manifest)] ?? {}) as Fields
  return [...(sum.objects ?? []), workloadOf(kind, sum, web)].map(patched)
}

export const resourceOf = ({ apiVersion, kind }: Fields): Resource =>
  builtInResourceOf(String(apiVersion), String(kind))!

const hasNamespace = (manifest: Fields): boolean => isNamespaced(resourceOf(manifest))

export const peerKindOf = (features: Fragments): WorkloadKind => sumOf(features).peerKind ?? "Deployment"

/** The step that creates the second workload, if the features have one. */
const peerSteps = (features: Fragments): Steps => {
  const own = sumOf(features).peer
  if (own === undefined) return []
  const { namespace, objects = [] } = own
  const manifests = [...objects, workloadOf(peerKindOf(features), own, peer)]
  if (namespace === undefined) return [{ apply: manifests }]
  const moved = manifests.map((one) => (hasNamespace(one) ? combined(one, { metadata: { namespace } }) : one))
  return [{ apply: [object("v1", "Namespace", namespace), ...moved] }]
}

/** The steps that turn one set of manifests into another. */
const editSteps = (before: ReadonlyArray<Fields>, after: ReadonlyArray<Fields>): Steps => {
  const namesakeIn = (all: ReadonlyArray<Fields>, manifest: Fields): Fields | undefined =>
    all.find((other) => targetOf(other) === targetOf(manifest))
  const changes = after.flatMap((manifest): Steps => {
    const old = namesakeIn(before, manifest)
    if (old === undefined) return [{ apply: manifest }]
    if (equal(old, manifest)) return []
    return [{ patch: { target: targetOf(manifest), type: "merge", patch: mergeDiff(old, manifest) } }]
  })
  const removed = before.filter((manifest) => namesakeIn(after, manifest) === undefined)
  return [...changes, ...removed.map((manifest) => ({ delete: targetOf(manifest) }))]
}

export const withEdit = (features: Fragments, edit: Readonly<Record<string, Fragment | undefined>>): Fragments =>
  Object.fromEntries(
    Object.entries({ ...features, ...edit }).filter(([, fragment]) => fragment !== undefined)
  ) as Fragments

const reaction = { advance: "20s" }

const creationSteps = ({ features, kind }: Recipe): Steps => {
  const [main, second] = [{ apply: manifestsOf(kind, features) }, peerSteps(features)]
  const { peerOrder = "together" } = sumOf(features)
  const gap = second.length === 0 || peerOrder === "together" ? [] : [{ advance: "10s" }]
  return peerOrder === "before" ? [...second, ...gap, main] : [main, ...gap, ...second]
}

const happeningSteps = ({ features: first, happenings, kind }: Recipe): Steps => {
  const steps: Array<Fields> = []
  let features = first
  for (const happening of happenings) {
    const manifests = manifestsOf(kind, features)
    if (happening.type === "action") steps.push(...happening.steps)
    else if (happening.type === "edit") {
      const before = peerSteps(features)
      features = withEdit(features, happening.features)
      const ofPeer = equal(before, peerSteps(features)) ? [] : peerSteps(features)
      steps.push(...editSteps(manifests, manifestsOf(kind, features)), ...ofPeer, reaction)
    } else {
      steps.push({ apply: combined(manifests.at(-1), { metadata: { name: happening.name } }) as Fields }, reaction)
    }
  }
  return steps
}

const allSteps = (recipe: Recipe): Steps => {
  const { conditions = [], preparation = [], start } = recipe
  const under = (steps: Steps, isEarly: boolean): Steps =>
    conditions.filter((one) => one.isEarly === isEarly).reduce(underCondition, steps)
  const effects = conditions.length === 0 ? [] : [{ advance: `${effectOf_s(conditions)}s` }]
  const later = under([...happeningSteps(recipe), ...effects], false)
  return [...preparation, ...under([...creationSteps(recipe), { advance: start }, ...later], true)]
}

export const scenarioOf = (recipe: Recipe): ScenarioData => {
  const { features, nodes, seed, zones } = recipe
  const steps = allSteps(recipe)
  const { cluster: settings, namespace, nodes: group, peer: second } = sumOf(features)
  const cluster = { zones, ...settings, nodes: [{ count: nodes, cpu: 4, memory: "16Gi", ...second?.nodes, ...group }] }
  // The tables name the second node as it is called in a second zone.
  const named = zones > 1 ? steps : (JSON.parse(JSON.stringify(steps).replaceAll("node-b1", "node-a2")) as Steps)
  return { seed, cluster, ...(namespace !== undefined && { namespace }), steps: named }
}

/** The resources whose objects the components create for a manifest of this resource. */
export const dependents: Readonly<Record<string, ReadonlyArray<string>>> = {
  cronjobs: ["jobs"],
  daemonsets: ["controllerrevisions"],
  deployments: ["replicasets"],
  persistentvolumeclaims: ["persistentvolumes", "volumeattachments"],
  resourceclaimtemplates: ["resourceclaims"],
  services: ["endpointslices"],
  statefulsets: ["controllerrevisions"]
}

/** The resources of the objects that the recipe begins with. */
export const resourcesIn = ({ features, kind }: Recipe): ReadonlyArray<string> => {
  const own = manifestsOf(kind, features).map(resourceOf)
  const ofTemplates = /volumeClaimTemplate/.test(JSON.stringify(features)) ? ["persistentvolumeclaims"] : []
  const all = ["pods", "nodes", ...own, ...ofTemplates].flatMap((one) => [one, ...(dependents[one] ?? [])])
  return [...new Set(all)]
}
