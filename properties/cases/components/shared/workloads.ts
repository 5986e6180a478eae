/** What the suites of the workload controllers share. Every workload of a case is named "web". */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  named,
  ownerReference,
  patch,
  podsOf,
  remove,
  type Steps,
  strategic,
  workload
} from "#harness/generate/sessions/steps.ts"
import type { CaseFault, Write } from "#properties/cases/case.ts"
import { counted, podOf } from "#properties/cases/objects.ts"
import { type Counts, createdSince, withDeleted } from "#properties/cases/outcomes.ts"
import { failingInCase, restart } from "#properties/cases/components/shared/request-faults.ts"
import type { RequirementId } from "#model/steps.ts"

export const webPod = (name: string, spec?: Fields, metadata?: Fields): SessionStep =>
  podOf("web", name, spec, metadata)
export const webPods = podsOf("web")

/** A selector that matches a template without labels. */
export const withoutLabels = { matchExpressions: [{ key: "other", operator: "DoesNotExist" }] }

export const createWorkload = (resource: string, spec: Fields = {}, podSpec?: Fields): SessionStep =>
  create(resource, workload("web", spec, podSpec))

export const setImage = (resource: string, image: string): SessionStep =>
  patch(resource, "web", { spec: { template: { spec: { containers: [{ name: "main", image }] } } } }, strategic)

export const withImage = (count: number, image: string): Counts =>
  counted("pods", count, { spec: { containers: [{ image }] } })

/** An image that no registry has, so that its pods never become ready. */
export const brokenImage = "missing/web:2"

export const creates = { verb: "create", resource: "pods", does: "creates a pod" } as const
export const deletes = { verb: "delete", resource: "pods", does: "deletes a pod" } as const
export const reports = (resource: string): Write => ({
  verb: "update",
  resource: `${resource}/status`,
  does: "reports the status"
})

/** What the shared cases check in the controller of every workload. */
export type Duty =
  | "creation"
  | "ownerReference"
  | "adoption"
  | "terminatingOwner"
  | "podSync"
  | "finishedPod"
  | "succeededPod"
  | "failedPod"
  | "terminatingPod"
  | "statusWrite"
  | "statusAfterFailure"
  | "readyCount"
  | "availableCount"
  | "availabilityTimer"
  | "rollout"
  | "rollback"
  | "historyLimit"
  | "collision"
  | "revisionAnnotations"
  | "revisionAdoption"

export interface Workload {
  /** "ReplicaSet". */
  readonly kind: string
  readonly resource: string
  /** It asks for two pods. */
  readonly creation: (podSpec?: Fields, spec?: Fields) => SessionStep
  /** The requirements in which its controller's steps state each duty. */
  readonly duties?: Readonly<Partial<Record<Duty, ReadonlyArray<RequirementId>>>>
}

export const checksOf = ({ duties = {} }: Workload, ...checked: ReadonlyArray<Duty>): ReadonlyArray<RequirementId> =>
  checked.flatMap((duty) => duties[duty] ?? [])

/** Pods that have a controller, and have neither ended nor begun to terminate. */
export const livePods = (count: number): Counts =>
  counted("pods", count, {
    metadata: { deletionTimestamp: null, ownerReferences: [{ controller: true }] },
    status: { phase: { $oneOf: ["Pending", "Running"] } }
  })

export const withoutOwner = (resource: string, count: number): Counts =>
  counted(resource, count, { metadata: { ownerReferences: null } })

export const hasPod = (name: string): Counts => counted("pods", 1, { metadata: { name, deletionTimestamp: null } })

/** Counts what was created since the change, even if it is gone again. */
export const creations = (resource: string, count: number, having?: object): Counts =>
  withDeleted(createdSince(counted(resource, count, having)))

export const reportsReady = ({ kind, resource }: Workload, count: number): Counts =>
  counted(resource, 1, { status: { [kind === "DaemonSet" ? "numberReady" : "readyReplicas"]: count } })

export const annotate = (resource: string, name: string, annotations: Fields): SessionStep =>
  patch(resource, name, { metadata: { annotations } })

/** It asks for no work, but makes the controller sync the object without waiting for a back-off. */
export const touch = (resource: string, name = "web"): SessionStep =>
  annotate(resource, name, { "plimsoll.test/touched": "true" })

export const quotaOf = (hard: Fields): SessionStep => create("resourcequotas", named("quota", { spec: { hard } }))

export const refused_ms = 120_000

/** Ends two minutes of refusals. The back-off may have grown to 1,000 s by then, so the object is touched too. */
export const liftQuota = (resource: string, name = "web"): Steps => [
  after(refused_ms, remove("resourcequotas", "quota")),
  after(2_000, touch(resource, name))
]

export const otherOwner = kept("owner", create("configmaps", named("owner")))
export const controlledByOther = { ownerReferences: [ownerReference("owner", { controller: true })] }

export const terminalPhases = ["Succeeded", "Failed"] as const

/** The first such request after the change fails, and so do further ones for `duration_ms`. */
export const failing = (
  verb: Write["verb"] | "get" | "list",
  resource: string,
  duration_ms = 0
): ReadonlyArray<CaseFault> =>
  (verb === "update" ? (["update", "patch"] as const) : [verb]).map((one) =>
    failingInCase(one, resource, { duration_ms })
  )

/** The next process finds the change in its first lists. */
export const downAtChange: ReadonlyArray<CaseFault> = [restart()]
