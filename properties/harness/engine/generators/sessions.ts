/**
 * Sessions use the fields, options and kinds that the other operations leave out. A session is about one feature. It
 * creates the objects that it needs, and faults and other operations happen while it lasts.
 */
import { applySessions } from "#properties/harness/engine/generators/sessions/apply.ts"
import { focusAreaOf, isOwn } from "#properties/harness/engine/generators/focus-areas.ts"
import type { Scene } from "#properties/harness/engine/generators/operations/operation-kind.ts"
import { admissionSessions } from "#properties/harness/engine/generators/sessions/admission.ts"
import { apiSessions } from "#properties/harness/engine/generators/sessions/api.ts"
import { batchSessions } from "#properties/harness/engine/generators/sessions/batch.ts"
import { customSessions } from "#properties/harness/engine/generators/sessions/custom-resources.ts"
import { deviceSessions } from "#properties/harness/engine/generators/sessions/devices.ts"
import { foreignWriteSessions } from "#properties/harness/engine/generators/sessions/foreign-writes.ts"
import { ownershipSessions } from "#properties/harness/engine/generators/sessions/ownership.ts"
import { podLevelSessions } from "#properties/harness/engine/generators/sessions/pod-level-resources.ts"
import { podSessions } from "#properties/harness/engine/generators/sessions/pods.ts"
import { rareFieldSessions } from "#properties/harness/engine/generators/sessions/rare-fields.ts"
import { schedulingSessions } from "#properties/harness/engine/generators/sessions/scheduling.ts"
import { serviceSessions } from "#properties/harness/engine/generators/sessions/services.ts"
import type { Sessions } from "#properties/harness/engine/generators/sessions/steps.ts"
import { setSessions } from "#properties/harness/engine/generators/sessions/sets.ts"
import { storageSessions } from "#properties/harness/engine/generators/sessions/storage.ts"
import { topologySessions } from "#properties/harness/engine/generators/sessions/topology.ts"
import { workloadSessions } from "#properties/harness/engine/generators/sessions/workloads.ts"
import { legacySessions } from "#properties/harness/engine/generators/sessions/legacy.ts"
import { provisioningSessions } from "#properties/harness/engine/generators/sessions/provisioning.ts"

export const sessions: Sessions = {
  ...apiSessions, ...admissionSessions, ...podSessions, ...schedulingSessions, ...workloadSessions, ...batchSessions,
  ...serviceSessions, ...storageSessions, ...customSessions, ...setSessions, ...foreignWriteSessions,
  ...legacySessions, ...provisioningSessions, ...applySessions, ...rareFieldSessions, ...ownershipSessions,
  ...deviceSessions,
  ...podLevelSessions, ...topologySessions
}

/** The swarm option that a topic needs, by its first part. Most of them give the cluster the kinds that it uses. */
export const optionOf: Readonly<Record<string, string>> = {
  claim: "run:storage", service: "run:services", open: "run:openKinds", source: "about:programs",
  namespace: "operation:namespace.fill", dependent: "operation:dependent.create", budget: "operation:budget.create",
  quota: "operation:quota.create", job: "operation:job.create", cronJob: "operation:cronJob.create",
  deployment: "operation:deployment.create", autoscaler: "operation:autoscaler.create",
  statefulSet: "operation:statefulSet.create", daemonSet: "operation:daemonSet.create", device: "about:devices"
}

/** The sessions that fit a run: those of its focus area if that has any, and otherwise all that it can serve. */
export const sessionsIn = ({ on }: Scene): ReadonlyArray<readonly [topic: string, Sessions[string]]> => {
  const area = focusAreaOf(on)
  const served = Object.entries(sessions).filter(([topic]) => {
    const option = optionOf[topic.split(".")[0]!]
    return option === undefined || on.has(option)
  })
  const own = served.filter(([topic]) => topic.startsWith("open.") || (area !== undefined && isOwn(area, topic)))
  return own.length > 0 ? own : served
}
