/**
 * Which objects the scopes and the scopeSelector of a ResourceQuota include.
 * Source: kubernetes.io, "Resource Quotas", quota scopes; podMatchesScopeFunc and pvcMatchesScopeFunc in
 * pkg/quota/v1/evaluator/core, v1.36.
 */
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type ResourceQuota, type ScopeRequirement, scopesOf } from "#model/objects/resource-quota.ts"
import { allTermsOf } from "#model/scheduler/namespaces.ts"

/** Applies the operator to the name of a class, as a label selector does. "" stands for no class. */
const meets = ({ operator, values = [] }: ScopeRequirement, name: string): boolean => {
  switch (operator) {
    case "Exists":
      return name !== ""
    case "DoesNotExist":
      return name === ""
    case "In":
      return name !== "" && values.includes(name)
    case "NotIn":
      return name === "" || !values.includes(name)
  }
}

const includesPod = (requirement: ScopeRequirement, pod: Pod): boolean => {
  switch (requirement.scopeName) {
    case "Terminating":
      return pod.spec.activeDeadlineSeconds !== undefined
    case "NotTerminating":
      return pod.spec.activeDeadlineSeconds === undefined
    case "BestEffort":
      return pod.status.qosClass === "BestEffort"
    case "NotBestEffort":
      return pod.status.qosClass !== "BestEffort"
    case "PriorityClass":
      return meets(requirement, pod.spec.priorityClassName ?? "")
    case "CrossNamespacePodAffinity":
      return allTermsOf(pod).some((term) => term.namespaceSelector !== undefined || (term.namespaces ?? []).length > 0)
    case "VolumeAttributesClass":
      return false
  }
}

const includesClaim = (requirement: ScopeRequirement, { spec, status }: PersistentVolumeClaim): boolean => {
  if (requirement.scopeName !== "VolumeAttributesClass") return false
  const names = [
    spec.volumeAttributesClassName ?? "",
    status.currentVolumeAttributesClassName ?? "",
    status.modifyVolumeStatus?.targetVolumeAttributesClassName ?? ""
  ].filter((name) => name !== "")
  return names.length === 0 ? meets(requirement, "") : names.some((name) => meets(requirement, name))
}

export const withinScopes = ({ spec }: ResourceQuota, objects: ReadonlyArray<ApiObject>): ReadonlyArray<ApiObject> => {
  const requirements = scopesOf(spec)
  if (requirements.length === 0) return objects
  return objects.filter((object) =>
    requirements.every((requirement) => {
      if (isKind(object, "Pod")) return includesPod(requirement, object)
      return isKind(object, "PersistentVolumeClaim") && includesClaim(requirement, object)
    })
  )
}
