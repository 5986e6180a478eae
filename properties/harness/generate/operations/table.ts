/**
 * The table of all kinds of operations.
 *
 * To add an operation, write a row in model/events/operations/kinds.ts and a file in this folder. Register it here and
 * in ../directed/profiles.ts.
 */
import type { Operation } from "#model/events/operations.ts"
import { roundedTime } from "#harness/generate/numbers.ts"
import { finalization } from "#harness/generate/operations/finalize.ts"
import { anyObjectOperation } from "#harness/generate/operations/any-object.ts"
import { budgetOperation } from "#harness/generate/operations/disruption-budgets.ts"
import { setOperation } from "#harness/generate/operations/sets.ts"
import { claimOperation } from "#harness/generate/operations/claims.ts"
import { compaction } from "#harness/generate/operations/compaction.ts"
import { deploymentOperation } from "#harness/generate/operations/deployments.ts"
import { dependentCreation } from "#harness/generate/operations/dependent-create.ts"
import { jobOperation } from "#harness/generate/operations/jobs.ts"
import { sourceOperation } from "#harness/generate/operations/sources.ts"
import { autoscalerOperation } from "#harness/generate/operations/autoscalers.ts"
import { cronJobOperation } from "#harness/generate/operations/cron-jobs.ts"
import { manifestOperation } from "#harness/generate/operations/static-pods.ts"
import { accountDeletion, namespaceOperation } from "#harness/generate/operations/namespaces.ts"
import { cordoning, labelling, tainting } from "#harness/generate/operations/node-changes.ts"
import { nodeCreation } from "#harness/generate/operations/node-create.ts"
import { draining } from "#harness/generate/operations/node-drain.ts"
import { openKindOperation } from "#harness/generate/operations/open-kinds.ts"
import type { Act, OperationKind, OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { podCreation } from "#harness/generate/operations/pod-create.ts"
import {
  podDebugging, podDeletion, podLabelling, podUngating, readinessGateOperation
} from "#harness/generate/operations/pod-changes.ts"
import { podInterception } from "#harness/generate/operations/pod-intercept.ts"
import { quotaOperation } from "#harness/generate/operations/quotas.ts"
import { reading } from "#harness/generate/operations/read.ts"
import { replicaSetChange, replicaSetCreation, replicaSetDeletion } from "#harness/generate/operations/replica-sets.ts"
import { replacement } from "#harness/generate/operations/replace.ts"
import { serviceChange, serviceCreation, serviceDeletion } from "#harness/generate/operations/services.ts"
import { sessionOperation } from "#harness/generate/operations/sessions.ts"
import { settingsOperation } from "#harness/generate/operations/config-maps.ts"
import { sliceOperation } from "#harness/generate/operations/endpoint-slices.ts"
import { trafficOperation } from "#harness/generate/operations/traffic.ts"
import { zoneOperation } from "#harness/generate/operations/zone.ts"
import { etcdSession } from "#harness/generate/operations/etcd-session.ts"

export const operationKinds: OperationKinds = {
  ...replicaSetCreation, ...replicaSetChange, ...replicaSetDeletion, ...finalization, ...podCreation, ...podDeletion,
  ...manifestOperation, ...podDebugging, ...podLabelling, ...podUngating, ...readinessGateOperation, ...podInterception,
  ...reading, ...sourceOperation, ...autoscalerOperation, ...cronJobOperation,
  ...cordoning, ...tainting, ...labelling, ...nodeCreation,
  ...zoneOperation, ...namespaceOperation, ...accountDeletion, ...trafficOperation, ...jobOperation,
  ...dependentCreation, ...deploymentOperation, ...serviceCreation, ...serviceChange, ...serviceDeletion,
  ...sliceOperation, ...draining, ...budgetOperation, ...quotaOperation, ...replacement,
  ...setOperation, ...compaction, ...etcdSession, ...anyObjectOperation,
  ...claimOperation, ...openKindOperation, ...settingsOperation, ...sessionOperation
}
const kindOf = (operation: Operation): OperationKind<Operation> =>
  operationKinds[operation.type] as unknown as OperationKind<Operation>

/** The API calls of one operation. */
export const perform = (operation: Operation): Act => kindOf(operation).act(operation)

/** Shrink candidates, most aggressive first: those of the kind, a rounder time, no delay. */
export const simplerOperation = (operation: Operation): ReadonlyArray<Operation> => {
  const { at_ms, upon } = operation
  const forms = [...kindOf(operation).simpler?.(operation) ?? []]
  if (roundedTime(at_ms) !== at_ms) forms.push({ ...operation, at_ms: roundedTime(at_ms) })
  if (upon !== undefined && upon.delay_ms > 0) forms.push({ ...operation, upon: { ...upon, delay_ms: 0 } })
  return forms
}
