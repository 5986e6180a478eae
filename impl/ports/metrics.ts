/** The resource metrics API, as metrics-server provides it. */
import type { EventOf } from "#model/events.ts"

export type PodMetrics = EventOf<"metrics">["pods"][number]
export interface Metrics {
  /** The usage of those of the pods that have a sample. `reader` identifies the caller in the journal. */
  readonly of: (reader: string, uids: ReadonlyArray<string>) => ReadonlyArray<PodMetrics>
}

/** The resource in an external client's request for the usage of pods. No API server gets such a request. */
export const podMetricsResource = "pods.metrics.k8s.io"
