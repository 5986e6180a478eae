/**
 * Deploys the application once in the simulator. The search begins with the objects that the API server has stored, so
 * that defaults, admission and Helm's hooks are the same as in a run.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { runYielding } from "#harness/processes/slices.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { type Outcome, slicedTrial } from "#harness/manifests/application/trial.ts"

export interface Installation {
  readonly application: Application
  readonly outcome: Outcome
  /** The objects at the end of the run. */
  readonly objects: ReadonlyArray<ApiObject>
}

export const install = async (
  application: Application,
  { choice, seed, signal }: { readonly choice: Choice; readonly seed: number; readonly signal: AbortSignal }
): Promise<Installation> => {
  const stored = new Map<string, ApiObject>()
  const record = ({ entity, event }: Line): void => {
    if (!isChange(event)) return
    if (event.type === "object.deleted") stored.delete(entity)
    else stored.set(entity, event.object as ApiObject)
  }
  const input = withSimpleControlPlane(runInputFor(application, [], seed), choice)
  const outcome = await runYielding(slicedTrial(input, { choice, record, signal }))
  return { application, outcome, objects: [...stored.values()] }
}

export const ofKind = <Kind extends ApiObject["kind"]>(
  { objects }: Installation,
  kind: Kind
): ReadonlyArray<Extract<ApiObject, { readonly kind: Kind }>> => objects.filter((object) => isKind(object, kind))
