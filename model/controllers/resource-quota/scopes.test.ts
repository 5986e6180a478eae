import { expect, it } from "vitest"
import { withinScopes } from "#model/controllers/resource-quota/scopes.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"

const object = (kind: string, name: string, spec: object, status = {}) =>
  ({ apiVersion: "v1", kind, metadata: { name }, spec, status }) as ApiObject
const avoiding = (term: object) => ({
  affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] } }
})
const objects = [
  object("Pod", "plain", avoiding({})),
  object("Pod", "gold", { priorityClassName: "gold", activeDeadlineSeconds: 5 }),
  object("Pod", "silver", { priorityClassName: "silver", ...avoiding({ namespaceSelector: {} }) }),
  object("PersistentVolumeClaim", "classless", {}),
  object("PersistentVolumeClaim", "settled", { volumeAttributesClassName: "gold" }),
  object(
    "PersistentVolumeClaim",
    "moving",
    { volumeAttributesClassName: "silver" },
    { currentVolumeAttributesClassName: "gold" }
  )
]

it.each([
  ["PriorityClass", "In", [], ["gold"]],
  ["PriorityClass", "NotIn", [], ["plain", "silver"]],
  ["PriorityClass", "Exists", [], ["gold", "silver"]],
  ["PriorityClass", "Exists", ["NotTerminating"], ["silver"]],
  ["PriorityClass", "DoesNotExist", [], ["plain"]],
  ["CrossNamespacePodAffinity", "Exists", [], ["silver"]],
  ["VolumeAttributesClass", "In", [], ["settled", "moving"]],
  ["VolumeAttributesClass", "NotIn", [], ["classless", "moving"]]
])("the selector %s %s with the scopes %j includes %j", (scopeName, operator, scopes, names) => {
  const matchExpressions = [{ scopeName, operator, values: ["gold"] }]
  const quota = { spec: { scopes, scopeSelector: { matchExpressions } } } as unknown as ResourceQuota
  expect(withinScopes(quota, objects).map(({ metadata }) => metadata.name)).toEqual(names)
})
