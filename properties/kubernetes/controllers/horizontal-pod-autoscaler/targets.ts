/** The workloads that autoscalers scale, and their pods. */
import { viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import type { AutoscalerView } from "#model/events/controllers/horizontal-pod-autoscaler.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Stored } from "#properties/framework/history/store.ts"

export type Target = ApiObject & {
  readonly spec: { readonly replicas: number; readonly selector?: LabelSelector }
  readonly status?: { readonly replicas?: number }
}
type Spec = HorizontalPodAutoscaler["spec"]

const resources = { Deployment: "deployments", ReplicaSet: "replicasets", StatefulSet: "statefulsets" } as const
export type TargetResource = (typeof resources)[keyof typeof resources]

/** Undefined for any other kind of target. */
export const targetResourceOf = ({ scaleTargetRef }: Spec): TargetResource | undefined => {
  if (scaleTargetRef.apiVersion?.startsWith("apps/") !== true) return undefined
  return Object.entries(resources).find(([kind]) => kind === scaleTargetRef.kind)?.[1]
}

/** A custom resource may have no selector. */
export const isPodOf = ({ metadata, spec: { selector } }: Target, pod: Pod): boolean =>
  selector !== undefined &&
  pod.metadata.namespace === metadata.namespace &&
  selects(selector, pod.metadata.labels ?? {})

export const podsOf = (pods: Stored["pods"], target: Target): ReadonlyArray<Pod> =>
  pods.by("namespace", target.metadata.namespace ?? "").filter((pod) => isPodOf(target, pod))

/** An autoscaler's spec and its target, as one sync can have read them. */
export interface Observed {
  readonly key: string
  readonly spec: Spec
  readonly target: Target
  readonly view: AutoscalerView
}

/** True if a metric's proposal can depend on the replicas in the target's status. */
const readsStatus = ({ metrics = [] }: Spec): boolean =>
  metrics.some(({ external, object }) => (external ?? object)?.target.averageValue !== undefined)

/** Every distinct pair in the views, the newest first. */
export const targetsInViews = (views: PossibleViews, key: string): ReadonlyArray<Observed> => {
  const distinct = new Map<string, Observed>()
  for (const autoscaler of views.versions("horizontalpodautoscalers", key)) {
    const resource = autoscaler && targetResourceOf(autoscaler.spec)
    if (autoscaler === undefined || resource === undefined) continue
    const { metadata, spec, status } = autoscaler
    for (const version of views.versions(resource, `${metadata.namespace}/${spec.scaleTargetRef.name}`)) {
      if (version === undefined) continue
      const target = version as Target
      const view = viewOf(spec, target.spec.replicas, status)
      const statusReplicas = readsStatus(spec) ? target.status?.replicas : undefined
      distinct.set(JSON.stringify([spec, view, target.spec.selector, statusReplicas]), { key, spec, target, view })
    }
  }
  return [...distinct.values()]
}
