/** The numbers of replicas that the manifests allow a workload, so that generated steps ask for nothing impossible. */
import type { ScriptObject } from "#model/events/steps.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import { parseNeed } from "#model/objects/programs/needs.ts"
import { annotatedSettings, imageSettings } from "#model/objects/programs/settings.ts"
import { quantity } from "#model/objects/quantity.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import { numberAt, type PodTemplate, resourceOf, templateOf } from "#harness/manifests/application/objects.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { fieldOf } from "#harness/objects/demand.ts"

type Objects = ReadonlyArray<ScriptObject>
type Labels = Readonly<Record<string, string>>

const listAt = (object: unknown, path: string): ReadonlyArray<unknown> => [fieldOf(object, path) ?? []].flat()
const ofResource = (objects: Objects, resource: string): Objects =>
  objects.filter((object) => resourceOf(object) === resource)

const needsQuorum = ({ metadata, spec }: PodTemplate, { programs = [] }: Application["topology"]): boolean =>
  [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].some(({ image = "", name }) => {
    const annotations = metadata?.annotations ?? {}
    const settings = {
      ...imageSettings(programs, image),
      ...annotatedSettings(annotations),
      ...annotatedSettings(annotations, name)
    }
    return [...(settings["start-needs"] ?? []), ...(settings["ready-needs"] ?? [])].some(
      (text) => parseNeed(text)!.isQuorum
    )
  })

/** Host ports and anti-affinity to its own pods allow one pod in each node or domain. */
const places = ({ metadata, spec }: PodTemplate, { workers }: Application["topology"]): number => {
  const nodes = workers
    .map(({ labels, name, zone }): Labels => ({
      "kubernetes.io/os": "linux",
      "kubernetes.io/arch": "amd64",
      ...labels,
      "kubernetes.io/hostname": name,
      [zoneLabel]: zone
    }))
    .filter((labels) => selects({ matchLabels: spec?.nodeSelector ?? {} }, labels))
  const hasHostPort = spec?.containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort || spec.hostNetwork))
  const domains = (spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    .filter(({ labelSelector }) => labelSelector && selects(labelSelector, metadata?.labels ?? {}))
    .map(({ topologyKey }) => new Set(nodes.map((labels) => labels[topologyKey])).size)
  return Math.min(hasHostPort === true ? nodes.length : Infinity, ...domains)
}

/** True if its pods share a claim that only one node can mount, or if its claims bind to the manifests' volumes. */
const hasFixedVolumes = (workload: ScriptObject, neighbours: Objects, all: Objects): boolean => {
  const names = (templateOf(workload)!.template.spec?.volumes ?? []).map(
    (volume) => volume.persistentVolumeClaim?.claimName
  )
  const sharesClaim = ofResource(neighbours, "persistentvolumeclaims").some(
    (claim) =>
      names.includes(claim.metadata.name) &&
      !listAt(claim, "spec.accessModes").some((mode) => String(mode).endsWith("Many"))
  )
  const classes = ofResource(all, "persistentvolumes").map((volume) => classNameOf(volume) ?? "")
  return (
    sharesClaim ||
    listAt(workload, "spec.volumeClaimTemplates").some((claim) => classes.includes(classNameOf(Object(claim)) ?? ""))
  )
}

/** In thousandths, so that sums of CPU are exact. */
const sum = (amounts: ReadonlyArray<unknown>): number =>
  amounts.reduce<number>((total, amount) => total + Math.round(1000 * quantity(String(amount ?? 0))), 0)

/** What one replica of the object, or a claim, counts against this key of a quota. */
const usage = (object: ScriptObject, key: string): number => {
  const claims = object.kind === "PersistentVolumeClaim" ? [object] : listAt(object, "spec.volumeClaimTemplates")
  if (key.endsWith("persistentvolumeclaims")) return sum([claims.length])
  if (key.endsWith("requests.storage"))
    return sum(claims.map((claim) => fieldOf(claim, "spec.resources.requests.storage")))
  const containers = templateOf(object)?.template.spec?.containers ?? []
  if (key === "pods" || key === "count/pods") return sum([Math.min(1, containers.length)])
  const name = key.replace(/^(requests|limits)\./, "")
  const ofPod = fieldOf(
    templateOf(object)?.template,
    `spec.resources.${key.startsWith("limits.") ? "limits" : "requests"}.${name}`
  )
  if (ofPod !== undefined) return sum([ofPod])
  return sum(
    containers.map(
      ({ resources }) =>
        (key.startsWith("limits.") ? undefined : resources?.requests?.[name]) ?? resources?.limits?.[name]
    )
  )
}

/** How many more replicas the quotas allow, by the resources that the manifests state. */
const quotaRoom = (workload: ScriptObject, neighbours: Objects, nodes: number): number => {
  const limits = ofResource(neighbours, "resourcequotas").flatMap((quota) =>
    Object.entries(fieldOf(quota, "spec.hard") ?? {})
  )
  const countOf = (object: ScriptObject): number =>
    object.kind === "DaemonSet" ? nodes : numberAt(object, "spec.replicas", 1)
  return Math.min(
    ...limits
      .filter(([key]) => usage(workload, key) > 0)
      .map(([key, hard]) => {
        const used = neighbours.reduce((total, object) => total + usage(object, key) * countOf(object), 0)
        return Math.floor((sum([hard]) - used) / usage(workload, key))
      })
  )
}

/** The range always contains the manifest's own number. */
export const replicaRange = (
  workload: ScriptObject,
  { objects, topology }: Application
): { readonly least: number; readonly most: number } => {
  const replicas = numberAt(workload, "spec.replicas", 1)
  const { template } = templateOf(workload)!
  // The members of a quorum are changed by a procedure of its own.
  if (needsQuorum(template, topology)) return { least: replicas, most: replicas }
  const neighbours = objects.filter(({ metadata }) => metadata.namespace === workload.metadata.namespace)
  const budgeted = ofResource(neighbours, "poddisruptionbudgets")
    .filter((budget) =>
      selects((fieldOf(budget, "spec.selector") ?? {}) as LabelSelector, template.metadata?.labels ?? {})
    )
    .map((budget) => numberAt(budget, "spec.minAvailable", 0))
  const room = hasFixedVolumes(workload, neighbours, objects)
    ? 0
    : quotaRoom(workload, neighbours, topology.workers.length)
  return {
    least: Math.min(replicas, Math.max(1, ...budgeted)),
    most: Math.max(replicas, Math.min(replicas + room, places(template, topology)))
  }
}
