/** Decides whose pods a selector in the manifests means: those of a workload, or those from outside the simulation. */
import type { ScriptObject } from "#model/events/steps.ts"
import { locate } from "#model/kinds/catalogue.ts"
import { selects } from "#model/objects/label-selector.ts"
import { labelTexts } from "#properties/framework/expectations/matches.ts"
import { templateOf } from "#harness/manifests/application/objects.ts"
import { workloadsAllowedTo } from "#harness/manifests/application/permissions.ts"
import { nameDistance, nearestHint } from "#properties/framework/nearest-name.ts"

export type Labels = Readonly<Record<string, string>>
type Objects = ReadonlyArray<ScriptObject>

export const isCustomObject = ({ apiVersion, kind }: ScriptObject): boolean => locate(apiVersion, kind) === undefined

export const podLabelsOf = (workload: ScriptObject): Labels => templateOf(workload)?.template.metadata?.labels ?? {}

/** The objects that run pods in the namespace of `object`. */
export const workloadsBeside = (object: ScriptObject, all: Objects): Objects =>
  all.filter((other) => other.metadata.namespace === object.metadata.namespace && templateOf(other) !== undefined)

/** The labels that a controller adds to those of its template. */
const addedLabels = new Map([
  ["StatefulSet", ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"]],
  ["Job", ["job-name", "batch.kubernetes.io/job-name"]]
])

/** The workloads whose pods the selector of `object` matches. */
export const selectedBy = (object: ScriptObject, selector: Parameters<typeof selects>[0], all: Objects): Objects =>
  workloadsBeside(object, all).filter((workload) => {
    const added = Object.entries(selector?.matchLabels ?? {}).filter(
      ([key, value]) =>
        addedLabels.get(workload.kind)?.includes(key) &&
        (!key.endsWith("name") || value.startsWith(workload.metadata.name))
    )
    return selects(selector, { ...Object.fromEntries(added), ...podLabelsOf(workload) })
  })

export const unmatchedText = (object: ScriptObject, selector: Labels, all: Objects, owner = "its selector"): string => {
  const labels = workloadsBeside(object, all).flatMap((workload) => labelTexts(podLabelsOf(workload)))
  const missing = labelTexts(selector).find((label) => !labels.includes(label))
  const lead = `${owner} matches no pod of the manifests`
  return missing === undefined ? lead : `${lead}: none has the label ${missing}${nearestHint("label", missing, labels)}`
}

/** ASSUMED: by convention, kinds with these endings configure something and run no pod. */
const podlessEndings = `Monitor Monitoring Probe Rule Policy Certificate Issuer Route VirtualService Middleware Secret
  SecretStore Class Config Dashboard Autoscaler ScaledObject Authentication Binding Constraints`.split(/\s+/)

/** The labels that a custom object's fields give to pods, as in `template.metadata.labels` or `podLabels`. */
const labelsWithin = (value: unknown): ReadonlyArray<string> => {
  if (typeof value !== "object" || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) => {
    if (/selector$/i.test(key)) return []
    return /labels$/i.test(key) ? labelTexts(inner) : labelsWithin(inner)
  })
}

const wordsOf = (text: string): string => ` ${text.toLowerCase().replace(/[^a-z0-9]+/g, " ")} `

const typoDistance_max = 2

export const isTypoOf = (text: string, other: string): boolean => nameDistance(text, other) <= typoDistance_max

/** True if the label has the custom object's kind or domain, or its name if no workload has that name too. */
const refersTo = (label: string, custom: ScriptObject, workloads: Objects): boolean => {
  const { name } = custom.metadata
  const domain = custom.apiVersion.split("/")[0]!.split(".").slice(-2).join(".")
  const isOwnName = !workloads.some(({ metadata }) => metadata.name === name)
  const value = label.slice(label.indexOf("=") + 1)
  return (
    (isOwnName && wordsOf(value).includes(wordsOf(name))) ||
    [custom.kind, domain].some((word) => wordsOf(label).includes(wordsOf(word)))
  )
}

/** True if a program may add the missing labels to a workload's pods, or create pods that are unlike them. */
const isLeftToProgram = (object: ScriptObject, selector: Labels, all: Objects): boolean => {
  const { namespace } = object.metadata
  const may = (...verbs: ReadonlyArray<string>): boolean =>
    workloadsAllowedTo({ verbs, resource: "pods", namespace }, all).length > 0
  return workloadsBeside(object, all)
    .map(podLabelsOf)
    .some((labels) => {
      const shared = Object.keys(selector).filter((key) => key in labels)
      if (shared.length === 0) return may("create")
      return shared.every((key) => labels[key] === selector[key]) && may("patch", "update")
    })
}

/** The custom objects for which an operator may run pods in this namespace. */
export const operatedIn = (namespace: string | undefined, all: Objects): Objects =>
  all
    .filter((other) => isCustomObject(other) && (other.metadata.namespace ?? namespace) === namespace)
    .filter(({ kind }) => !podlessEndings.some((ending) => kind.endsWith(ending)))

/**
 * For a selector that matches no workload: what outside the simulation creates or labels its pods. That is the operator
 * of a custom object to which it refers, the platform, or a program of the application. Undefined if there is no sign
 * of any.
 */
export const outsideSourceOf = (
  object: ScriptObject,
  selector: Labels,
  all: Objects
): "operator" | "platform" | "program" | undefined => {
  const { name, namespace } = object.metadata
  const candidates = operatedIn(namespace, all)
  const workloads = workloadsBeside(object, all)
  const existing = workloads.flatMap((workload) => labelTexts(podLabelsOf(workload)))
  const missing = labelTexts(selector).filter((label) => !existing.includes(label))
  if (candidates.some((custom) => labelsWithin(custom["spec"]).some((label) => missing.includes(label))))
    return "operator"
  const unknown = missing.filter((label) => !existing.some((other) => isTypoOf(label, other)))
  if (unknown.length === 0) return undefined
  if (unknown.some((label) => candidates.some((custom) => refersTo(label, custom, workloads)))) return "operator"
  if (namespace === "kube-system" && !workloads.some(({ metadata }) => metadata.name === name)) return "platform"
  return isLeftToProgram(object, selector, all) ? "program" : undefined
}
