/**
 * Finds what a chart gives to most of its objects and forgets in one. Kubernetes accepts that, so each is a warning.
 */
import { relative, sep } from "node:path"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import { autoscalerOf, templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import { type Problem, warningAt } from "#harness/modes/manifests/values/problems.ts"
import { generatedWord, wordsIn } from "#harness/modes/manifests/values/typical-values.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { isDeployed } from "#harness/objects/tools.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

type Manifests = ReadonlyArray<Manifest>

/** A field of an object, which may be absent. */
interface Place {
  readonly manifest: Manifest
  readonly field: string
  readonly value: unknown
}

/** ASSUMED: a value that reaches this share of the places, and three of them, is meant for all. */
const mostPlaces = 0.75
const reached_min = 3

const podFields = ["imagePullSecrets", "tolerations", "priorityClassName"]

const isMost = (part: number, whole: number): boolean => part >= reached_min && part >= whole * mostPlaces

const isNamespaced = ({ object }: Manifest): boolean => locate(object.apiVersion, object.kind)?.namespaced === true

const placesIn = (manifests: Manifests, field: string): ReadonlyArray<Place> =>
  manifests.map((manifest) => ({ manifest, field, value: fieldOf(manifest.object, field) }))

const podSpecField = (manifest: Manifest): string => `${templateOf(manifest.object)!.path}.spec`.replace(/^\./, "")

/** Without those that the values hold, of which the user writes the whole. */
const containersOf = (manifest: Manifest, valuesText: string): ReadonlyArray<Place> => {
  const isGiven = (container: unknown): boolean =>
    valuesText.includes(JSON.stringify(container)) ||
    valuesText.includes(`"image":${JSON.stringify(fieldOf(container, "image"))}`)
  return ["initContainers", "containers"]
    .flatMap((list) => valuesAt(manifest.object, `${podSpecField(manifest)}.${list}`))
    .filter(({ value }) => !isGiven(value) && !String(fieldOf(value, "name")).includes(generatedWord))
    .map((container) => ({ manifest, ...container }))
}

/** A place with another generated value has a key of its own. */
const unreached = (places: ReadonlyArray<Place>, what: string): ReadonlyArray<Problem> => {
  const words = places.map(({ value }) => wordsIn(value))
  const reachOf = (word: string): number => words.filter((some) => some.includes(word)).length
  const common = [...new Set(words.flat())].find((word) => isMost(reachOf(word), places.length))
  if (common === undefined) return []
  return places
    .filter((_, index) => words[index]!.length === 0)
    .map(({ field, manifest }) => {
      const text = `lacks the value in its ${what}, which ${reachOf(common)} of ${places.length} get`
      return warningAt(manifest, { id: "values.partly-applied", field, text, faulty: common })
    })
}

const partlyApplied = (manifests: Manifests, workloads: Manifests, valuesText: string): ReadonlyArray<Problem> => {
  const images = workloads
    .flatMap((workload) => containersOf(workload, valuesText))
    .map(({ field, manifest, value }) => ({ manifest, field: `${field}.image`, value: fieldOf(value, "image") }))
  const inPods = (field: string): ReadonlyArray<Place> =>
    workloads.flatMap((manifest) => placesIn([manifest], `${podSpecField(manifest)}.${field}`))
  // A generated name is also the value of some labels, which is no concern here.
  const keysOf = (field: string): ReadonlyArray<Place> =>
    placesIn(manifests, `metadata.${field}`).map((place) => ({ ...place, value: Object.keys(Object(place.value)) }))
  return [
    ...["labels", "annotations"].flatMap((field) => unreached(keysOf(field), field)),
    ...unreached(images, "image"),
    ...podFields.flatMap((field) => unreached(inPods(field), field))
  ]
}

/** `helm template | kubectl apply`, and an override of the namespace, then put the object apart from the others. */
const withoutNamespace = (manifests: Manifests, unplaced: WeakSet<Manifest>): ReadonlyArray<Problem> => {
  const namespaced = manifests.filter(isNamespaced)
  const few = namespaced.filter((manifest) => unplaced.has(manifest))
  if (!isMost(namespaced.length - few.length, namespaced.length)) return []
  const text = "names no namespace, unlike most objects of the chart"
  return few.map((manifest) => warningAt(manifest, { id: "values.namespace", field: "metadata", text }))
}

/** The restricted Pod Security Standard needs this of every container, and a pod's own context cannot give it. */
const isRestricted = ({ value }: Place): boolean =>
  fieldOf(value, "securityContext.allowPrivilegeEscalation") === false ||
  valuesAt(value, "securityContext.capabilities.drop").length > 0

const withoutSecurityContext = (manifest: Manifest, valuesText: string): ReadonlyArray<Problem> => {
  const containers = containersOf(manifest, valuesText)
  const restricted = containers.find(isRestricted)
  if (restricted === undefined) return []
  return containers
    .filter((container) => fieldOf(container.value, "securityContext") === undefined)
    .map(({ field, value }) => {
      const names = [value, restricted.value].map((container) => String(fieldOf(container, "name")))
      const text = `gives its container ${names[0]} no securityContext, although it restricts ${names[1]}`
      const problem = warningAt(manifest, { id: "values.security-context", field, text })
      return { ...problem, key: `${problem.key} ${names[0]}` }
    })
}

const replicasBesideAutoscaler = (workloads: Manifests, manifests: Manifests): ReadonlyArray<Problem> => {
  const objects = manifests.map(({ object }) => object)
  return workloads.flatMap((manifest) => {
    const autoscaler = autoscalerOf(manifest.object, objects)
    if (autoscaler === undefined || typeof fieldOf(manifest.object, "spec.replicas") !== "number") return []
    const text = `sets replicas, so an upgrade conflicts with ${subjectOf(autoscaler)} or overrules it`
    return warningAt(manifest, { id: "values.autoscaled-replicas", field: "spec.replicas", text })
  })
}

export interface Circumstances {
  /** The manifests whose template names no namespace. */
  readonly unplaced: WeakSet<Manifest>
  /** The JSON of all values. */
  readonly valuesText: string
  /** True for a template that only passes on the objects in the values. */
  readonly passesOn: (file: string) => boolean
}

export const omissions = (
  all: Manifests,
  { passesOn, unplaced, valuesText }: Circumstances
): ReadonlyArray<Problem> => {
  const isOfSubchart = ({ chart = "", file }: Manifest): boolean => relative(chart, file).startsWith(`charts${sep}`)
  const own = all.filter(
    (one) =>
      isDeployed(one.object) &&
      !isDefinition(one.object) &&
      !isOfSubchart(one) &&
      !passesOn(relative(one.chart ?? "", one.file))
  )
  const workloads = own.filter(({ object }) => templateOf(object) !== undefined)
  return [
    ...withoutNamespace(own, unplaced),
    ...partlyApplied(own, workloads, valuesText),
    ...workloads.flatMap((manifest) => withoutSecurityContext(manifest, valuesText)),
    ...replicasBesideAutoscaler(workloads, own)
  ]
}
