/**
 * Operations: what users do to the cluster. `id` keys the operation's random numbers. `upon` is an event trigger that
 * replaces the time `at_ms`.
 *
 * Each kind has its schema in operations/, its generator, executor and shrinker in
 * properties/harness/generate/operations/, and a row in each table; a missing row is a type error. `name`
 * is the name of the object, and `node` a worker that must exist.
 */
import { Schema } from "effect"
import { finalizations } from "#model/events/operations/finalize.ts"
import { accountDeletions } from "#model/events/operations/account-delete.ts"
import { anyObjectOperations } from "#model/events/operations/any-object.ts"
import { budgetOperations } from "#model/events/operations/budgets.ts"
import { claimOperations } from "#model/events/operations/claims.ts"
import { deploymentOperations } from "#model/events/operations/deployments.ts"
import { dependentCreations } from "#model/events/operations/dependent-create.ts"
import { jobOperations } from "#model/events/operations/jobs.ts"
import { loadOperations } from "#model/events/operations/load.ts"
import { manifestOperations } from "#model/events/operations/manifests.ts"
import { namespaceOperations } from "#model/events/operations/namespaces.ts"
import { cordonings } from "#model/events/operations/node-cordon.ts"
import { nodeCreations } from "#model/events/operations/node-create.ts"
import { labellings } from "#model/events/operations/node-label.ts"
import { drainings } from "#model/events/operations/node-drain.ts"
import { compactions } from "#model/events/operations/compaction.ts"
import { settingsOperations } from "#model/events/operations/settings.ts"
import { taintings } from "#model/events/operations/node-taint.ts"
import { podCreations } from "#model/events/operations/pod-create.ts"
import { podDebuggings } from "#model/events/operations/pod-debug.ts"
import { podDeletions } from "#model/events/operations/pod-delete.ts"
import { podMarks } from "#model/events/operations/pod-label.ts"
import { podUngatings } from "#model/events/operations/pod-ungate.ts"
import { podVouchings } from "#model/events/operations/pod-readiness-gate.ts"
import { podMeetings } from "#model/events/operations/pod-intercept.ts"
import { openKindOperations } from "#model/events/operations/open-kinds.ts"
import { quotaOperations } from "#model/events/operations/quotas.ts"
import { readings } from "#model/events/operations/read.ts"
import { replicaSetChanges } from "#model/events/operations/replica-set-change.ts"
import { replicaSetCreations } from "#model/events/operations/replica-set-create.ts"
import { replicaSetDeletions } from "#model/events/operations/replica-set-delete.ts"
import { replacements } from "#model/events/operations/replace.ts"
import { serviceChanges } from "#model/events/operations/service-change.ts"
import { serviceCreations } from "#model/events/operations/service-create.ts"
import { serviceDeletions } from "#model/events/operations/service-delete.ts"
import { sessionOperations } from "#model/events/operations/sessions.ts"
import { setOperations } from "#model/events/operations/sets.ts"
import { sliceOperations } from "#model/events/operations/slices.ts"
import { timedOperations } from "#model/events/operations/timed.ts"
import { trafficOperations } from "#model/events/operations/traffic.ts"
import { zoneOperations } from "#model/events/operations/zone.ts"
import { etcdSessions } from "#model/events/operations/etcd-session.ts"

export const Operation = Schema.Union([
  ...replicaSetCreations, ...replicaSetChanges, ...replicaSetDeletions, ...finalizations, ...podCreations,
  ...podDeletions, ...podDebuggings, ...podMarks, ...podUngatings, ...podVouchings, ...podMeetings, ...readings,
  ...cordonings, ...labellings,
  ...taintings, ...nodeCreations, ...zoneOperations, ...namespaceOperations, ...accountDeletions, ...trafficOperations,
  ...jobOperations, ...manifestOperations, ...dependentCreations, ...deploymentOperations, ...serviceCreations,
  ...serviceChanges, ...loadOperations, ...timedOperations,
  ...serviceDeletions, ...sliceOperations, ...drainings, ...budgetOperations, ...quotaOperations,
  ...setOperations, ...compactions, ...etcdSessions, ...anyObjectOperations,
  ...claimOperations, ...openKindOperations, ...settingsOperations, ...replacements, ...sessionOperations
])
export type Operation = typeof Operation.Type
export type OperationOf<Type extends Operation["type"]> = Extract<Operation, { readonly type: Type }>
