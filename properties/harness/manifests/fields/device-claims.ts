/** Finds the ResourceClaims of workloads. */
import type { ScriptObject } from "#model/events/steps.ts"
import { templateOf, unlessMalformed } from "#properties/harness/manifests/application/objects.ts"

type Objects = ReadonlyArray<ScriptObject>

/** For each of the pod's resourceClaims: its claim or its template, or undefined if the objects lack that. */
export const deviceClaimsIn = (workload: ScriptObject, all: Objects): ReadonlyArray<ScriptObject | undefined> => {
  const find = (kind: string, name: string | undefined): ScriptObject | undefined =>
    all.find(
      ({ kind: its, metadata }) =>
        its === kind && metadata.name === name && metadata.namespace === workload.metadata.namespace
    )
  return unlessMalformed(() => {
    const entries = templateOf(workload)?.template.spec?.resourceClaims ?? []
    return entries.map(
      (entry) =>
        find("ResourceClaim", entry.resourceClaimName) ?? find("ResourceClaimTemplate", entry.resourceClaimTemplateName)
    )
  }, [])
}
