/**
 * Restricts administrative access to devices to the namespaces that have its label.
 * Source: AuthorizedForAdmin in pkg/registry/resource/utils.go, v1.36.
 * Deviates: The API server takes the label for adminAccess from its cache of Namespaces, and not from etcd.
 */
import { cachedNamed } from "#impl/api-server/admission/cached.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import { invalid } from "#impl/api-server/status.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import type { ResourceClaim, ResourceClaimTemplate } from "#model/objects/devices.ts"
import { adminAccessCauses, adminAccessLabel } from "#model/objects/devices/claims.ts"
import type { Status } from "#model/objects/status.ts"

export const checkAdminAccess = (
  cachers: Cachers,
  resource: Resource,
  object: ResourceClaim | ResourceClaimTemplate
): Status | undefined => {
  const { name, namespace } = object.metadata
  const labels = cachedNamed<ApiObject>(cachers, "namespaces", namespace)?.metadata.labels
  const causes = labels?.[adminAccessLabel] === "true" ? [] : adminAccessCauses(object)
  return causes.length === 0 ? undefined : invalid(resource, name, causes)
}
