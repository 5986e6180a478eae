/** Finds the selectors, names and claims in manifests that have no effect, and the workloads that share their pods. */
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import { type FoundReference, referencesIn } from "#model/objects/fields/references.ts"
import { isEmptySelector, selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import { labelTexts } from "#properties/framework/expectations/matches.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { numberAt, templateOf, unlessMalformed, valuesAt } from "#harness/manifests/application/objects.ts"
import {
  isCustomObject,
  isTypoOf,
  operatedIn,
  outsideSourceOf,
  podLabelsOf,
  selectedBy,
  unmatchedText,
  workloadsBeside
} from "#harness/manifests/application/selectors.ts"
import type { MaySupply } from "#harness/manifests/application/unrendered.ts"

type Objects = ReadonlyArray<ScriptObject>
type Found = ReadonlyArray<Omit<Warning, "subject">>

/** What the selector at this path belongs to. */
const ownerOf = (field: string): string => {
  if (field.includes(".podAntiAffinity.")) return "its anti-affinity"
  if (field.includes(".podAffinity.")) return "its pod affinity"
  return field.includes(".topologySpreadConstraints") ? "its spread constraint" : "its podSelector"
}

/** The labels that a selector asks for with one value. */
const requiredLabels = ({ matchExpressions = [], matchLabels }: LabelSelector): Record<string, string> => {
  const single = matchExpressions.filter(({ operator, values }) => operator === "In" && values?.length === 1)
  return { ...matchLabels, ...Object.fromEntries(single.map(({ key, values }) => [key, values![0]!])) }
}

const ofPodSelector = (
  { field, parent, value }: FoundReference,
  isPeer: boolean,
  object: ScriptObject,
  all: Objects
): Found => {
  const selector = value as LabelSelector
  const namespaces = valuesAt(parent, "namespaces").map((namespace) => namespace.value)
  if (parent["namespaceSelector"] || namespaces.some((name) => name !== object.metadata.namespace)) return []
  const workloads = workloadsBeside(object, all)
  if (workloads.length === 0 || isEmptySelector(selector) || selectedBy(object, selector, all).length > 0) return []
  const labels = requiredLabels(selector)
  if (outsideSourceOf(object, labels, all) !== undefined) return []
  const existing = workloads.flatMap((workload) => labelTexts(podLabelsOf(workload)))
  const isMisspelt = (label: string): boolean =>
    !existing.includes(label) && existing.some((other) => isTypoOf(label, other))
  if (isPeer && !labelTexts(labels).some(isMisspelt)) return []
  return [{ id: "manifest.empty-selector", field, message: unmatchedText(object, labels, all, ownerOf(field)) }]
}

/** Many a StatefulSet names a Service only because the field was once required, and never uses its pods' names. */
const needsAddresses = (set: ScriptObject, all: Objects): boolean => {
  const isHeadless = (service: ScriptObject): boolean =>
    service.kind === "Service" && fieldOf(service, "spec.clusterIP") === "None"
  const selectsSet = (service: ScriptObject): boolean =>
    selectedBy(service, { matchLabels: Object(fieldOf(service, "spec.selector")) }, [set]).length > 0
  return numberAt(set, "spec.replicas", 1) > 1 || all.filter(isHeadless).some(selectsSet)
}

/** Manifests without any object of the kind in that namespace leave them all to something else. */
const ofName = ({ field, parent, value }: FoundReference, kind: string, object: ScriptObject, all: Objects): Found => {
  const namespace = String(parent["namespace"] || object.metadata.namespace)
  const name = String(value)
  // The properties check the Services of webhooks, and Kubernetes itself has Roles in its own namespaces.
  if ((parent["kind"] ?? kind) !== kind || object.kind.endsWith("WebhookConfiguration")) return []
  if (name === "" || name === "default" || namespace.startsWith("kube-")) return []
  const names = all
    .filter((other) => other.kind === kind && other.metadata.namespace === namespace)
    .map(({ metadata }) => metadata.name)
  if (names.length === 0 || names.includes(name)) return []
  if (object.kind === "StatefulSet" && field === "spec.serviceName" && !needsAddresses(object, all)) return []
  if (operatedIn(namespace, all).some(({ metadata }) => name.includes(metadata.name))) return []
  const message = `${field} names ${kind} ${name}, which the manifests lack${nearestHint(kind, name, names)}`
  return [{ id: "manifest.unknown-name", field, message }]
}

const ofReferences = (object: ScriptObject, all: Objects): Found =>
  referencesIn(object).flatMap((found) => {
    const { reference } = found
    if (reference.type === "pods") return ofPodSelector(found, reference.isPeer === true, object, all)
    return reference.type === "name" ? ofName(found, reference.kind, object, all) : []
  })

/** The names of the volumes that a container of the workload uses. */
const mountedBy = (workload: ScriptObject): ReadonlyArray<unknown> =>
  ["containers", "initContainers"]
    .flatMap((list) => [`spec.${list}.volumeMounts.name`, `spec.${list}.volumeDevices.name`])
    .flatMap((path) => valuesAt(templateOf(workload)?.template, path))
    .map(({ value }) => value)

const unmountedId = "manifest.unmounted-claim"

const ofClaim = (claim: ScriptObject, all: Objects): Found => {
  const { name } = claim.metadata
  if (claim.kind !== "PersistentVolumeClaim") return []
  const workloads = workloadsBeside(claim, all)
  if (workloads.length === 0) return []
  const mounts = (workload: ScriptObject): boolean =>
    (templateOf(workload)!.template.spec?.volumes ?? []).some(
      (volume) => volume.persistentVolumeClaim?.claimName === name && mountedBy(workload).includes(volume.name)
    )
  const adopts = (set: ScriptObject): boolean =>
    valuesAt(set, "spec.volumeClaimTemplates.metadata.name").some(({ value }) =>
      name.startsWith(`${String(value)}-${set.metadata.name}-`)
    )
  // An operator may mount a claim that its custom object names, and another claim may be a clone of it.
  const isNamedIn = (other: ScriptObject): boolean =>
    other !== claim &&
    (isCustomObject(other) || other.kind === claim.kind) &&
    JSON.stringify(other["spec"] ?? {}).includes(`"${name}"`)
  if (workloads.some((workload) => mounts(workload) || adopts(workload)) || all.some(isNamedIn)) return []
  return [{ id: unmountedId, message: "no pod of the manifests mounts it, so it keeps none of their data" }]
}

const ofClaimTemplates = (set: ScriptObject): Found =>
  valuesAt(isCustomObject(set) ? {} : set, "spec.volumeClaimTemplates.metadata.name")
    .filter(({ value }) => !mountedBy(set).includes(value))
    .map(({ field, value }) => ({ id: unmountedId, field, message: `no container mounts its claim ${String(value)}` }))

const selectsPodsOf = (workload: ScriptObject, other: ScriptObject): boolean => {
  const selector = fieldOf(workload, "spec.selector") as Record<string, string> | undefined
  if (!selector) return false
  return selects(workload.kind === "ReplicationController" ? { matchLabels: selector } : selector, podLabelsOf(other))
}

/** If two workloads select each other's pods, only the later one gets the warning. */
const ofOverlap = (workload: ScriptObject, all: Objects): Found => {
  if (templateOf(workload) === undefined) return []
  const isWarnedInstead = (other: ScriptObject): boolean =>
    all.indexOf(other) >= all.indexOf(workload) && selectsPodsOf(other, workload)
  const other = workloadsBeside(workload, all).find((one) => selectsPodsOf(workload, one) && !isWarnedInstead(one))
  if (other === undefined) return []
  const overlap = selectsPodsOf(other, workload)
    ? `it and ${subjectOf(other)} select each other's pods`
    : `it also selects the pods of ${subjectOf(other)}`
  const message = `${overlap}, so an autoscaler or kubectl confuses them`
  return [{ id: "manifest.selector-overlap", field: "spec.selector", message }]
}

/** If later steps apply an object again, its last version counts. */
export const idlePartWarnings = (given: Objects, maySupply: MaySupply): ReadonlyArray<Warning> => {
  const all = [...new Map(given.map((object) => [subjectOf(object), object])).values()]
  return all.flatMap((object) => {
    const checks = maySupply(object.metadata)
      ? [ofClaimTemplates, ofOverlap]
      : [ofReferences, ofClaim, ofClaimTemplates, ofOverlap]
    return checks
      .flatMap((check) => unlessMalformed(() => check(object, all), []))
      .map((found) => ({ ...found, subject: subjectOf(object) }))
  })
}
