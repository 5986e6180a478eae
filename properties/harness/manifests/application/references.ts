/** Finds the references in manifests that match nothing. Kubernetes accepts them, so each is a warning. */
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import type { selects } from "#model/objects/label-selector.ts"
import { imageSettings, type ProgramRules } from "#model/objects/programs/settings.ts"
import { templateOf, unlessMalformed, valuesAt } from "#harness/manifests/application/objects.ts"
import {
  isCustomObject,
  type Labels,
  outsideSourceOf,
  selectedBy,
  unmatchedText
} from "#harness/manifests/application/selectors.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import type { MaySupply } from "#harness/manifests/application/unrendered.ts"

type Objects = ReadonlyArray<ScriptObject>
type Check = (object: ScriptObject, all: Objects) => ReadonlyArray<Omit<Warning, "subject">>

const containersOf = (workload: ScriptObject) => {
  const spec = templateOf(workload)?.template.spec
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
}

const autoscalerTarget: Check = (autoscaler, all) => {
  const { kind = "Deployment", name } = fieldOf(autoscaler, "spec.scaleTargetRef") as { kind?: string; name: string }
  const target = subjectOf({ kind, metadata: { ...autoscaler.metadata, name } })
  const workload = all.find((object) => subjectOf(object) === target)
  if (workload !== undefined) {
    if (fieldOf(autoscaler, "spec.minReplicas") !== 0 || fieldOf(workload, "spec.replicas") !== 0) return []
    const message = `its target ${target} begins with 0 replicas, and an HPA scales up only from a zero that it has set`
    return [{ id: "manifest.autoscaler-disabled", field: "spec.minReplicas", message }]
  }
  const workloads = all.filter((object) => templateOf(object) !== undefined).map(subjectOf)
  const message = `its target ${target} is not in the manifests${nearestHint("workload", target, workloads)}`
  return [{ id: "manifest.autoscaler-target", field: "spec.scaleTargetRef", message }]
}

const budgetSelector: Check = (budget, all) => {
  const selector = fieldOf(budget, "spec.selector") as Parameters<typeof selects>[0] | undefined
  const labels = selector?.matchLabels ?? {}
  if (selector && selectedBy(budget, selector, all).length > 0) return []
  if (["operator", "platform"].includes(outsideSourceOf(budget, labels, all) ?? "")) return []
  return [{ id: "manifest.budget-selector", field: "spec.selector", message: unmatchedText(budget, labels, all) }]
}

/** A program may listen on a port that its pod does not declare, so pods without declared ports get no warning. */
const targetPorts = (service: ScriptObject, backends: Objects): ReturnType<Check> => {
  const declared = backends.flatMap(containersOf).flatMap(({ ports }) => ports ?? [])
  const numbers = [...new Set(declared.map(({ containerPort }) => containerPort))]
  const isHeadless = fieldOf(service, "spec.clusterIP") === "None"
  const ports = fieldOf(service, "spec.ports") as ReadonlyArray<{ port: number; targetPort?: unknown }> | undefined
  return (ports ?? []).flatMap(({ port, targetPort }, index) => {
    // A headless Service forwards nothing, and often has a port only as a placeholder.
    const target = targetPort || (isHeadless ? undefined : port)
    const field = `spec.ports[${index}].targetPort`
    if (isHeadless && typeof target === "string" && !declared.some(({ name }) => name === target)) {
      const message = `port ${port} gets no DNS record, because no pod has a port named ${target}`
      return [{ id: "manifest.target-port", field, message }]
    }
    if (typeof target !== "number" || numbers.length === 0 || numbers.includes(target)) return []
    const message = `its target port is ${target}, but its pods declare only ${numbers.join(", ")}`
    return [{ id: "manifest.target-port", field, message }]
  })
}

const serviceBackends: Check = (service, all) => {
  const matchLabels = (fieldOf(service, "spec.selector") ?? {}) as Labels
  if (Object.keys(matchLabels).length === 0) return []
  const backends = selectedBy(service, { matchLabels }, all)
  if (backends.length > 0) return targetPorts(service, backends)
  if (outsideSourceOf(service, matchLabels, all) !== "program") return []
  const message = `${unmatchedText(service, matchLabels, all)}; a program may write pods, so it is not checked`
  return [{ id: "manifest.service-selector", field: "spec.selector", message }]
}

const probeHandlers = ["startupProbe", "readinessProbe", "livenessProbe"].flatMap((probe) =>
  ["httpGet", "tcpSocket", "grpc"].map((handler) => `${probe}.${handler}`)
)

const probePorts: Check = (workload) => {
  const declared = new Set(
    containersOf(workload)
      .flatMap(({ ports }) => ports ?? [])
      .map((port) => port.containerPort)
  )
  const reported = new Set<number>()
  const containers = valuesAt(workload, `${templateOf(workload)!.path}.spec.containers`)
  return containers
    .filter(({ value }) => valuesAt(value, "ports").length > 0)
    .flatMap(({ field, value }) => probeHandlers.flatMap((path) => valuesAt(value, path, field)))
    .flatMap(({ field, value }) => {
      const { host, port } = value as { host?: string; port?: unknown }
      if (host || typeof port !== "number" || declared.has(port)) return []
      if (reported.has(port)) return []
      reported.add(port)
      const message = `a probe calls port ${port}, but its pod declares only ${[...declared].join(", ")}`
      return [{ id: "manifest.probe-port", field: `${field}.port`, message }]
    })
}

/** Argo Rollouts creates no pod for such a Rollout, so this warning always fails the check. */
export const rolloutServiceId = "manifest.rollout-service"
const rolloutServiceFields = [
  "blueGreen.activeService",
  "blueGreen.previewService",
  "canary.stableService",
  "canary.canaryService"
]

const rolloutServices: Check = (rollout, all) => {
  const services = all.filter(({ kind }) => kind === "Service").map(subjectOf)
  return rolloutServiceFields
    .flatMap((path) => valuesAt(rollout, `spec.strategy.${path}`))
    .flatMap(({ field, value }) => {
      const service = subjectOf({ kind: "Service", metadata: { ...rollout.metadata, name: String(value) } })
      if (value === "" || services.includes(service)) return []
      const message = `it gets no pods, because ${service} does not exist${nearestHint("Service", service, services)}`
      return [{ id: rolloutServiceId, field, message }]
    })
}

const checks = new Map<string, Check>([
  ["HorizontalPodAutoscaler", autoscalerTarget],
  ["PodDisruptionBudget", budgetSelector],
  ["Service", serviceBackends],
  ["keda.sh/ScaledObject", autoscalerTarget],
  ["argoproj.io/Rollout", rolloutServices]
])

const checkFor = (object: ScriptObject): Check | undefined => {
  if (templateOf(object) !== undefined) return probePorts
  return checks.get(isCustomObject(object) ? `${object.apiVersion.split("/")[0]}/${object.kind}` : object.kind)
}

export const referenceWarnings = (all: Objects, maySupply: MaySupply): ReadonlyArray<Warning> => {
  const checked = all.filter(
    (object) => checkFor(object) === probePorts || (checkFor(object) && !maySupply(object.metadata))
  )
  const latest = new Map(checked.map((object) => [subjectOf(object), object]))
  return [...latest].flatMap(([subject, object]) =>
    unlessMalformed(() => checkFor(object)!(object, all), []).map((found) => ({ ...found, subject }))
  )
}

/** `laterImages` are those that steps set. */
export const programWarnings = (
  rules: ProgramRules,
  all: Objects,
  laterImages: ReadonlyArray<string>
): ReadonlyArray<Warning> => {
  const given = unlessMalformed(() => all.flatMap(containersOf).map(({ image }) => String(image)), [])
  // A served cluster or a controller gets its pods later.
  if (given.length === 0) return []
  const images = [...given, ...laterImages]
  return rules.flatMap((rule, index) => {
    if (images.some((image) => Object.keys(imageSettings([rule], image)).length > 0)) return []
    return {
      id: "manifest.program-image",
      subject: "the cluster description",
      field: `programs[${index}].image`,
      message: `the image "${rule.image}" of programs matches no container${nearestHint("image", rule.image, images)}`
    }
  })
}
