/** Defaulting and validation of StatefulSets, DaemonSets and ControllerRevisions, without a server. */
import { expect, it } from "vitest"
import { bodyOf } from "#impl/api-server/body.ts"
import { builtIn, defaulted, prepareForCreate, prepareForUpdate } from "#impl/api-server/registry.ts"

const metadata = { name: "db", namespace: "default", uid: "u", generation: 1, resourceVersion: "1" }
const template = (spec = {}) =>
  ({ metadata: { labels: { app: "db" } }, spec: { containers: [{ name: "main", image: "db:1" }], ...spec } })
const write = (resource: any, object: object): any => {
  const served = builtIn(resource)
  const body = bodyOf(served.kind, { metadata, ...object })
  return body.type === "refused" ? body : prepareForCreate(served, defaulted(served, body.object), 0)
}
const create = (resource: string, spec: object) =>
  write(resource, { spec: { selector: { matchLabels: { app: "db" } }, template: template(), ...spec } })
const update = (resource: any, change: object, subresource?: "status"): any => {
  const { object } = create(resource, {})
  const part = subresource ?? "spec"
  const given = { ...object, [part]: { ...object[part], ...change } }
  return prepareForUpdate(builtIn(resource), object, given, subresource, 0)
}
const rolling = (rollingUpdate: object) => ({ updateStrategy: { type: "RollingUpdate", rollingUpdate } })

it("defaults the update strategies, and drops a StatefulSet's maxUnavailable", () => {
  const strategyOf = (resource: string, spec: object) => create(resource, spec).object.spec.updateStrategy
  for (const spec of [{}, rolling({ maxUnavailable: 2 }), { podManagementPolicy: "", updateStrategy: { type: "" } }]) {
    expect(strategyOf("statefulsets", spec)).toEqual(rolling({ partition: 0 }).updateStrategy)
  }
  expect(strategyOf("statefulsets", { updateStrategy: { type: "RollingUpdate" } })).toEqual({ type: "RollingUpdate" })
  expect(strategyOf("daemonsets", {})).toEqual(rolling({ maxUnavailable: 1, maxSurge: 0 }).updateStrategy)
})

it("lets a StatefulSet's container mount a claim template", () => {
  const containers = [{ name: "main", image: "db:1", volumeMounts: [{ name: "data", mountPath: "/data" }] }]
  const volumeClaimTemplates = [{ metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }]
  expect(create("statefulsets", { template: template({ containers }), volumeClaimTemplates }).status).toBeUndefined()
  expect(create("statefulsets", { template: template({ containers }) }).status.message).toContain('Not found: "data"')
})

it.each([
  ["statefulsets", { podManagementPolicy: "Any" }, `Invalid value: "Any": must be 'OrderedReady' or 'Parallel'`],
  ["statefulsets", { updateStrategy: { type: "Recreate" } }, "must be 'RollingUpdate' or 'OnDelete'"],
  ["statefulsets", { updateStrategy: { type: "OnDelete", rollingUpdate: {} } }, "only allowed for updateStrategy"],
  ["statefulsets", rolling({ partition: -1 }), "rollingUpdate.partition: Invalid value: -1: must be greater than"],
  ["statefulsets", { ordinals: { start: -1 } }, "spec.ordinals.start: Invalid value: -1"],
  ["statefulsets", { serviceName: "a.b" }, 'spec.serviceName: Invalid value: "a.b": must not contain dots'],
  ["statefulsets", { selector: undefined }, "spec.selector: Required value"],
  ["statefulsets", { selector: {} }, "empty selector is invalid for statefulset"],
  ["statefulsets", { persistentVolumeClaimRetentionPolicy: { whenScaled: "Keep" } },
    'whenScaled: Unsupported value: "Keep": supported values: "Retain", "Delete"'],
  ["statefulsets", { volumeClaimTemplates: [{ metadata: { name: "data" } }] },
    "spec.volumeClaimTemplates[0].spec.accessModes: Required value"],
  ["daemonsets", { selector: undefined }, "`selector` does not match template `labels`"],
  ["daemonsets", { template: template({ restartPolicy: "Never" }) }, 'restartPolicy: Unsupported value: "Never"'],
  ["daemonsets", { template: template({ activeDeadlineSeconds: 1 }) }, "in DaemonSet is not Supported"],
  ["daemonsets", rolling({ maxSurge: 1 }), "maxSurge: Invalid value: 1: may not be set when maxUnavailable is"],
  ["daemonsets", rolling({ maxUnavailable: "0%" }), "maxUnavailable: Required value: cannot be 0 when maxSurge is 0"],
  ["daemonsets", rolling({ maxUnavailable: "101%" }), "must not be greater than 100%"],
  ["daemonsets", { revisionHistoryLimit: -1 }, "spec.revisionHistoryLimit: Invalid value: -1"]
])("rejects %s with %j", (resource, spec, message) => {
  expect(create(resource, spec).status.message).toContain(message)
})

it("rejects updates of immutable fields and inconsistent counts", () => {
  expect(update("statefulsets", { replicas: 3 }).object.metadata.generation).toBe(2)
  expect(update("statefulsets", { serviceName: "other" }).status.message)
    .toContain("spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template'")
  expect(update("statefulsets", { readyReplicas: 1 }, "status").status.message)
    .toContain("status.readyReplicas: Invalid value: 1: cannot be greater than status.replicas")
  expect(update("daemonsets", { selector: { matchExpressions: [{ key: "app", operator: "Exists" }] } }).status.message)
    .toContain("field is immutable")
})

it("requires a ControllerRevision's data to be an object", () => {
  expect(write("controllerrevisions", { revision: 1, data: { a: 1 } }).status).toBeUndefined()
  expect(write("controllerrevisions", { revision: 1 }).status.message).toContain("data is mandatory")
  expect(write("controllerrevisions", { revision: 1, data: [1] }).status.message).toContain("a valid JSON object")
})
