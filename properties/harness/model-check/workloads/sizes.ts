/** The numbers of replicas with which a workload is searched. */
import type { Workload } from "#model/composition/workloads.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { autoscalerOf, numberAt } from "#harness/manifests/application/objects.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { replicaRange } from "#harness/manifests/application/replica-range.ts"

/** With more pods than this, even the steps of one state take long to list. */
export const pods_max = 12

const manifestOf = ({ objects }: Application, workload: Workload): ScriptObject | undefined =>
  objects.find((object) => nameOf(object as ApiObject) === nameOf(workload))

export const autoscalerFor = (application: Application, workload: Workload): ScriptObject | undefined => {
  const manifest = manifestOf(application, workload)
  return manifest && autoscalerOf(manifest, application.objects)
}

const rangeOf = (autoscaler: ScriptObject): ReturnType<typeof replicaRange> => ({
  least: numberAt(autoscaler, "spec.minReplicas", 1),
  most: numberAt(autoscaler, "spec.maxReplicas", 1)
})

/** An idle workload shrinks under its HPA. The search begins with the manifest's size, within the HPA's range. */
export const autoscaledSize = (application: Application, workload: Workload): number | undefined => {
  const autoscaler = autoscalerFor(application, workload)
  if (autoscaler === undefined) return undefined
  const { least, most } = rangeOf(autoscaler)
  return Math.min(most, Math.max(least, numberAt(manifestOf(application, workload), "spec.replicas", 1)))
}

/**
 * One replica more and one fewer, as far as the manifests allow those. Spread constraints may conflict only at a larger
 * size, so a workload that has some is also scaled to the maximum of its HPA. A size may exceed `pods_max`.
 */
export const sizesOf = (application: Application, workload: Workload): ReadonlyArray<number> => {
  const manifest = manifestOf(application, workload)
  if (manifest === undefined || workload.kind === "DaemonSet" || workload.kind === "Job") return []
  const { replicas, template } = workload.spec
  const ranges = [replicaRange(manifest, application)]
  const sizes = new Set([replicas + 1, replicas - 1])
  const autoscaler = autoscalerFor(application, workload)
  if (autoscaler !== undefined) {
    const range = rangeOf(autoscaler)
    const isSpread = (template.spec.topologySpreadConstraints ?? []).length > 0
    ranges.push(range)
    if (isSpread && range.most !== replicas) sizes.add(range.most)
  }
  return [...sizes].filter((size) => ranges.every(({ least, most }) => least <= size && size <= most))
}
