/** The workloads that autoscalers scale, and their pods. */
import type { ApiObject } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { LabelSelector } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Stored } from "#properties/history/store.ts"

export type Target = ApiObject & { readonly spec: { readonly replicas: number; readonly selector?: LabelSelector } }

/** A custom resource may have no selector. */
export const podsOf = (pods: Stored["pods"], { metadata, spec: { selector } }: Target): ReadonlyArray<Pod> =>
  selector === undefined
    ? []
    : pods.by("namespace", metadata.namespace ?? "").filter((pod) => selects(selector, pod.metadata.labels ?? {}))
