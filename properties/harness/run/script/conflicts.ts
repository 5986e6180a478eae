/**
 * A server-side apply conflicts with every earlier kubectl command that changed one of its fields, whatever the
 * manifests are. So the run forces such an apply, as the operator who caused the conflict would.
 */
import { type ApiError, hasCause, messageOf } from "#impl/client/errors.ts"
import type { Warning } from "#model/events/steps.ts"

/** The field manager of the steps' own writes. Deviates: Some commands have a name of their own, as kubectl-set. */
export const stepManager = "kubectl"

/** Kubernetes names the other manager only in the message of each cause. */
export const isConflictWithKubectl = (error: ApiError): boolean =>
  hasCause(error, "FieldManagerConflict") &&
  "status" in error &&
  error.status.details!.causes!.every(({ message }) => message?.includes(`with "${stepManager}"`))

export const forcedId = "step.forced-apply"

export const forcedWarning = (subject: string, conflict: ApiError): Warning => ({
  id: forcedId,
  subject,
  message: `after an earlier step its apply needs --force-conflicts, which the run added: ${messageOf(conflict)}`
})
