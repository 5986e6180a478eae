/** A ReplicaSet or a ReplicationController, which have the same cases. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { type Fields } from "#harness/generate/sessions/steps.ts"
import { createWorkload } from "#properties/cases/components/shared/workloads.ts"

export interface Kind {
  readonly kind: string
  readonly resource: string
  readonly creationWith: (spec: Fields, podSpec?: Fields) => SessionStep
}

export const replicaSets: Kind = {
  kind: "ReplicaSet",
  resource: "replicasets",
  creationWith: (spec, podSpec) => createWorkload("replicasets", spec, podSpec)
}
