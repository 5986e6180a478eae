/** Refuses manifests that ask for more pods than a run can simulate. The manifests are not yet validated. */
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { checkLimit, runLimits } from "#harness/files/run-limits.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

/** An object, and its place in the user's files. */
interface Source {
  readonly object: ManifestObject
  readonly file: string
  lineOf(fieldPath: string): number
}

interface Count {
  readonly pods: number
  /** The field that decides the number. */
  readonly field: string
}

const countAt = (object: ManifestObject, ...fields: ReadonlyArray<string>): Count => {
  for (const field of fields) {
    const pods = fieldOf(object, field)
    if (typeof pods === "number") return { pods: Math.max(0, pods), field }
  }
  return { pods: 1, field: "kind" }
}

/** A Job's finished pods stay, so its completions count. An autoscaler's maximum is often a number never reached. */
const countOf = (object: ManifestObject, nodes: number): Count | undefined => {
  switch (builtInResourceOf(object.apiVersion, object.kind)) {
    case "pods":
      return countAt(object)
    case "deployments":
    case "replicasets":
    case "replicationcontrollers":
    case "statefulsets":
      return countAt(object, "spec.replicas")
    case "daemonsets":
      return { pods: nodes, field: "kind" }
    case "jobs":
      return countAt(object, "spec.completions", "spec.parallelism")
    case "cronjobs":
      return countAt(object, "spec.jobTemplate.spec.completions", "spec.jobTemplate.spec.parallelism")
    default:
      return object.kind === "HorizontalPodAutoscaler" ? countAt(object, "spec.minReplicas") : undefined
  }
}

const workloadOf = (object: ManifestObject): string =>
  JSON.stringify([
    object.metadata.namespace ?? "default",
    fieldOf(object, "spec.scaleTargetRef.kind") ?? object.kind,
    fieldOf(object, "spec.scaleTargetRef.name") ?? object.metadata.name
  ])

/** `where` is "FILE:LINE". Throws BadInput. */
export const checkPodCount = (pods: number, where: string): void => checkLimit("pods", pods, where)

/** Checks the sum over the workloads, each at its largest. Throws BadInput with the line of the largest workload. */
export const checkPods = (manifests: ReadonlyArray<Source>, nodes: number): void => {
  const workloads = new Map<string, Count & { readonly manifest: Source }>()
  for (const manifest of manifests) {
    const count = countOf(manifest.object, nodes)
    if (count === undefined) continue
    const workload = workloadOf(manifest.object)
    if (count.pods > (workloads.get(workload)?.pods ?? 0)) workloads.set(workload, { ...count, manifest })
  }
  const counts = [...workloads.values()]
  const total = counts.reduce((sum, { pods }) => sum + pods, 0)
  if (total <= runLimits.pods) return
  const { field, manifest, pods } = counts.reduce((largest, count) => (count.pods > largest.pods ? count : largest))
  const { kind, metadata } = manifest.object
  const others = pods < total ? " and the other workloads" : ""
  checkPodCount(total, `${manifest.file}:${manifest.lineOf(field)}: ${kind} ${metadata.name}${others}`)
}
