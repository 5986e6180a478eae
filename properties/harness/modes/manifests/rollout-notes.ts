/** What a rollout or an upgrade needs or omits, although it finishes on the simulated cluster. */
import { isDeepStrictEqual } from "node:util"
import type { ScriptObject } from "#model/events/steps.ts"
import { selects } from "#model/objects/label-selector.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { autoscalerOf, numberAt, rollable, templateOf } from "#harness/manifests/application/objects.ts"
import { isUpdatedOnDelete } from "#harness/manifests/application/placement.ts"

type Objects = ReadonlyArray<ScriptObject>

const domains: Readonly<Record<string, string>> = { "kubernetes.io/hostname": "nodes", [zoneLabel]: "zones" }

/** The places of which an old and a new pod cannot share one, and the reason. */
const exclusionOf = (workload: ScriptObject): { readonly places: string; readonly reason: string } | undefined => {
  const { metadata, spec } = templateOf(workload)!.template
  const term = spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.find(
    ({ labelSelector, matchLabelKeys, namespaces, namespaceSelector }) =>
      labelSelector &&
      selects(labelSelector, metadata?.labels ?? {}) &&
      !matchLabelKeys?.includes("pod-template-hash") &&
      (namespaceSelector || !namespaces?.length || namespaces.includes(workload.metadata.namespace!))
  )
  if (term !== undefined) {
    return { places: domains[term.topologyKey] ?? `values of ${term.topologyKey}`, reason: "its anti-affinity" }
  }
  const ports = spec?.containers.flatMap((container) => container.ports ?? []) ?? []
  const hasHostPort = ports.some(({ hostPort }) => hostPort || spec?.hostNetwork)
  return hasHostPort ? { places: "nodes", reason: "its host port" } : undefined
}

/** The largest size at which the Deployment must start a new pod before it stops an old one, or 0. */
const surgingSize = (deployment: ScriptObject, all: Objects): number => {
  const limit = (name: string): string => String(fieldOf(deployment, `spec.strategy.rollingUpdate.${name}`) ?? "25%")
  if (fieldOf(deployment, "spec.strategy.type") === "Recreate" || parseInt(limit("maxSurge")) === 0) return 0
  const autoscaler = autoscalerOf(deployment, all)
  const replicas = numberAt(deployment, "spec.replicas", 1)
  const smallest = autoscaler === undefined ? replicas : numberAt(autoscaler, "spec.minReplicas", 1)
  const unavailable = parseInt(limit("maxUnavailable"))
  if (unavailable > 0 && !limit("maxUnavailable").endsWith("%")) return 0
  // A percentage is rounded down.
  const size = Math.min(numberAt(autoscaler, "spec.maxReplicas", replicas), Math.ceil(100 / unavailable) - 1)
  return size >= smallest ? size : 0
}

/** One sentence for each Deployment whose rollout needs more nodes or zones than it has replicas. */
export const surgeNotes = (objects: Objects): ReadonlyArray<string> =>
  rollable(objects).flatMap((workload) => {
    const exclusion = workload.kind === "Deployment" ? exclusionOf(workload) : undefined
    const size = exclusion === undefined ? 0 : surgingSize(workload, objects)
    if (exclusion === undefined || size === 0) return []
    const need = `a rollout of ${subjectOf(workload)} needs ${size + 1} ${exclusion.places}`
    const replicas = size === 1 ? "1 replica" : `${size} replicas`
    return `${need} for ${replicas}, because of ${exclusion.reason} and the surge; maxUnavailable: 1 avoids that`
  })

const whyNotReplaced = (workload: ScriptObject): string | undefined => {
  if (isUpdatedOnDelete(workload)) return "its strategy is OnDelete; delete each pod to update it"
  if (fieldOf(workload, "spec.paused") === true) return "it is paused"
  const partition = numberAt(workload, "spec.updateStrategy.rollingUpdate.partition", 0)
  return partition > 0 && partition >= numberAt(workload, "spec.replicas", 1)
    ? `its partition is ${partition}`
    : undefined
}

/** One sentence for each workload whose pod template the upgrade changes, and whose pods all stay. */
export const unreplacedNotes = (old: Objects, objects: Objects): ReadonlyArray<string> =>
  objects.flatMap((workload) => {
    const reason = templateOf(workload) && whyNotReplaced(workload)
    const before = reason && old.find((other) => subjectOf(other) === subjectOf(workload))
    if (!before || isDeepStrictEqual(templateOf(before), templateOf(workload))) return []
    return `the upgrade changes the template of ${subjectOf(workload)} but replaces no pod, because ${reason}`
  })
