/** The cases about a Job's podFailurePolicy. */
import { after, container, nthPod, podsOf, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  activePods,
  editJob,
  ending,
  exit,
  exited,
  idle,
  job,
  lingers,
  onCodes,
  onDisruption,
  policyOf,
  ruled,
  three,
  tracked,
  withCondition,
  withInit,
  withStatus
} from "#properties/cases/components/job/steps.ts"
import { creations } from "#properties/cases/components/shared/workloads.ts"
import { exiting } from "#properties/cases/objects.ts"
import { firstBetween, throughout } from "#properties/cases/outcomes.ts"
import { withChecks } from "#properties/cases/requirements.ts"

const disrupted = (status: string): Steps => [
  activePods,
  exit(137, 0, { conditions: [{ type: "DisruptionTarget", status }] })
]
const failed = withCondition("Failed", "PodFailurePolicy")
const countedOnce = withStatus({ failed: 1, conditions: null })
export const failurePolicy: ReadonlyArray<Situation> = [
  withChecks(
    ["job.outcome/policy", "job.count.action/codes"],
    ruled("FailJob applies to a listed exit code", policyOf(onCodes("FailJob", "In")), ending(42), failed)
  ),
  withChecks(
    ["job.count.action/codes"],
    ruled("FailJob does not apply to another exit code", policyOf(onCodes("FailJob", "In")), ending(2), countedOnce)
  ),
  withChecks(
    ["job.count.action/codes"],
    ruled("NotIn matches an exit code that is not listed", policyOf(onCodes("FailJob", "NotIn")), ending(2), failed)
  ),
  withChecks(
    ["job.count.action/codes"],
    ruled("NotIn does not match a listed exit code", policyOf(onCodes("FailJob", "NotIn")), ending(42), countedOnce)
  ),
  withChecks(
    ["job.count.action/zero"],
    ruled(
      "NotIn does not match a container that has succeeded",
      policyOf(onCodes("FailJob", "NotIn")),
      [activePods, exit(0, 0, { phase: "Failed" })],
      countedOnce
    )
  ),
  {
    name: "A rule that names a container ignores the others",
    checks: ["job.count.action/container"],
    given: [
      job(policyOf(onCodes("FailJob", "In", { containerName: "second" })), {
        ...idle,
        containers: [container(), container({ name: "second" })]
      })
    ],
    when: ending(42),
    ends: countedOnce
  },
  withChecks(
    ["job.count.action/first"],
    ruled(
      "The first rule that matches decides",
      policyOf(onCodes("Count", "In"), onCodes("FailJob", "In")),
      ending(42),
      countedOnce
    )
  ),
  withChecks(
    ["job.count/failures", "job.record/failed"],
    ruled(
      "An ignored failure does not count towards backoffLimit",
      { backoffLimit: 0, ...policyOf(onDisruption("Ignore")) },
      disrupted("True"),
      [...withStatus({ failed: null, active: 1 }), ...creations("pods", 1)]
    )
  ),
  withChecks(
    ["job.count.action/conditions"],
    ruled(
      "A rule does not match a condition that is False",
      policyOf(onDisruption("FailJob")),
      disrupted("False"),
      countedOnce
    )
  ),
  withChecks(
    ["job.count.action/conditions"],
    ruled("FailJob applies to a condition", policyOf(onDisruption("FailJob")), disrupted("True"), failed)
  ),
  withChecks(
    ["job.count.action/first"],
    ruled(
      "Count for a condition comes before a later Ignore",
      policyOf(onDisruption("Count"), onCodes("Ignore", "NotIn")),
      disrupted("True"),
      countedOnce
    )
  ),
  {
    name: "A rule matches the exit code of an init container",
    checks: ["job.count.action/codes"],
    given: [job(policyOf(onCodes("FailJob", "In")), withInit(idle))],
    when: [
      activePods,
      exit(42, 0, {
        initContainerStatuses: [exited("init", 42)],
        containerStatuses: [{ ...exited("main", 0), state: { waiting: { reason: "PodInitializing" } } }]
      })
    ],
    ends: failed
  },
  {
    name: "A rule is applied to a deleted pod only when that has ended",
    checks: ["job.outcome/policy", "job.manage.create/stopping"],
    given: [job(policyOf(onCodes("FailJob", "In", { values: [137] })), lingers)],
    when: [podsOf("work"), remove("pods", nthPod(0))],
    timeline: throughout(withStatus({ failed: 0, conditions: null }), { until_ms: 13_000 }),
    lasts_ms: 20_000,
    ends: [...failed, ...creations("pods", 0)]
  },
  {
    name: "A Job still fails by its policy when the pod that matched is gone",
    checks: ["job.outcome/kept"],
    given: [job({ ...three, ...policyOf(onCodes("FailJob", "In")) })],
    when: [...ending(42), remove("pods", nthPod(0))],
    ends: [...failed, ...tracked(0)]
  },
  {
    name: "Ignored failures lengthen the back-off",
    checks: ["job.manage.back-off/failure"],
    given: [job(policyOf(onCodes("Ignore", "In")), exiting(1, 3_000)), after(60_000, editJob({ parallelism: 0 }))],
    timeline: firstBetween(33_000, 58_000, creations("pods", 3)),
    ends: [...creations("pods", 3), ...withStatus({ failed: 0 })]
  }
]
