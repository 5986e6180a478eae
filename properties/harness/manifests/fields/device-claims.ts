/** Finds the ResourceClaims of workloads. */
import type { ScriptObject } from "#model/events/steps.ts"
import type { ResourceClaim } from "#model/objects/devices.ts"
import { adminAccessCauses, adminAccessLabel } from "#model/objects/devices/claims.ts"
import { templateOf, unlessMalformed } from "#harness/manifests/application/objects.ts"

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

const needsAdminAccess = (object: ScriptObject): boolean =>
  /^ResourceClaim(Template)?$/.test(object.kind) &&
  unlessMalformed(() => adminAccessCauses(object as unknown as ResourceClaim).length > 0, false)

/** A Namespace that the manifests lack. It is assumed to allow the administrative access that its claims request. */
export const namespaceFor = (name: string, all: Objects): ScriptObject => {
  const isForAdmin = all.some((object) => object.metadata.namespace === name && needsAdminAccess(object))
  const labels = isForAdmin && { labels: { [adminAccessLabel]: "true" } }
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, ...labels } }
}
