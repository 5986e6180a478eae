/**
 * Properties of the Job controller. Most use committed objects alone, so that recorded clusters can be checked.
 * Kubernetes does not guarantee that a Job's program runs only once (91).
 * Source: pkg/controller/job/job_controller.go, v1.36; invariants 88, 89, 90.
 */
import { isTrue } from "#model/api-server/status-laws.ts"
import { expectationsLowered } from "#properties/controller/expectations-lowered.ts"
import { backOffRespected } from "#properties/controllers/job/back-off.ts"
import { counting } from "#properties/controllers/job/counting.ts"
import { creation } from "#properties/controllers/job/creation.ts"
import { decisions } from "#properties/controllers/job/decisions.ts"
import { uncountedOf } from "#properties/controllers/job/fields.ts"
import { finalizers } from "#properties/controllers/job/finalizers.ts"
import { indexes } from "#properties/controllers/job/indexes.ts"
import { outcome } from "#properties/controllers/job/outcome.ts"
import { scaleDown } from "#properties/controllers/job/scale-down.ts"
import { status } from "#properties/controllers/job/status.ts"
import { syncs } from "#properties/controllers/job/sync.ts"
import { type Property, sharing, sometimes, type Traits } from "#properties/property.ts"

const traits: Traits = { releasedBy: ["jobs/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...creation, ...counting, ...status, ...indexes, ...outcome, backOffRespected, ...syncs,
  expectationsLowered({ component: "job", name: "a Job", of: "jobs", owns: "pods", queue: "job" }),
  ...scaleDown, ...finalizers, ...decisions
])

export const situations: ReadonlyArray<Property> = [
  sometimes({ id: "job.completed", says: "a Job completes", each: "jobs.updated",
    while: (job) => isTrue(job.status.conditions, "Complete") }),
  sometimes({ id: "job.failed", says: "a Job fails", each: "jobs.updated",
    while: (job) => isTrue(job.status.conditions, "Failed") }),
  sometimes({ id: "job.uncounted-pods-recorded",
    says: "a Job lists more than one succeeded pod in uncountedTerminatedPods",
    each: "jobs.updated", while: (job) => uncountedOf(job, "succeeded").length > 1 })
]
