/** Writes of custom objects and of kinds that are only stored. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { bodyOf } from "#impl/api-server/body.ts"
import { namedStatus } from "#impl/api-server/definitions.ts"
import { builtIn, defaulted, prepareForCreate, prepareForUpdate } from "#impl/api-server/registry.ts"
import { servedBy } from "#impl/api-server/registry/custom.ts"
import { make } from "#impl/client.ts"
import { build } from "#impl/cluster.ts"
import { definitions, locate, resourcesFor } from "#model/kinds/catalogue.ts"
import { isEstablished } from "#model/objects/custom-resource-definition.ts"
import { validateValue } from "#model/objects/custom-schema.ts"
import { scaleOf } from "#model/objects/scale.ts"

const definitionOf = (spec: object): any => ({
  apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "widgets.example.com" },
  spec: { group: "example.com", scope: "Namespaced", names: { kind: "Widget", plural: "widgets" }, versions: [{
    name: "v1", served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: {
      type: "object", properties: { spec, status: { "x-kubernetes-preserve-unknown-fields": true } } } }
  }] }
})
const definition = definitionOf({ type: "object", required: ["colour"], properties: {
  colour: { type: "string", pattern: "^[a-z]+$" }, size: { type: "integer", minimum: 1, default: 3 },
  port: { "x-kubernetes-int-or-string": true },
  tags: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "set" }
} })
const widgets = servedBy(definition, "example.com/v1")
const metadata = { name: "one", namespace: "default", uid: "u", generation: 1, resourceVersion: "1" }
const create = (served: any, object: object): any => {
  const body = bodyOf(served.kind, object)
  return body.type === "refused" ? body : prepareForCreate(served, defaulted(served, body.object), 0)
}

it("prunes and defaults a custom object, and drops the status of a new one", () => {
  const { object } = create(widgets, { metadata, spec: { colour: "red", other: 1, port: null }, status: { a: 1 } })
  expect(object.spec).toEqual({ colour: "red", size: 3 })
  expect(object.status).toBeUndefined()
})

it.each([
  [{}, "spec.colour: Required value"], [{ colour: "Red" }, "should match '^[a-z]+$'"],
  [{ colour: "red", size: 0 }, "greater than or equal to 1"], [{ colour: "red", port: true }, "integer,string"],
  [{ colour: "red", tags: ["a", "a"] }, "spec.tags[1]: Duplicate value"]
])("rejects the spec %j", (spec, message) => {
  expect(create(widgets, { metadata, spec }).status.message).toContain(message)
})

it("separates spec and status, and counts changes of the spec", () => {
  const { object } = create(widgets, { metadata, spec: { colour: "red" } })
  const given = { ...object, spec: { colour: "blue" }, status: { a: 1 } }
  expect((prepareForUpdate(widgets, object, given, "status", 0) as any).object).toEqual({ ...object, status: { a: 1 } })
  expect((prepareForUpdate(widgets, object, given, undefined, 0) as any).object)
    .toEqual({ ...object, metadata: { ...metadata, generation: 2 }, spec: { colour: "blue", size: 3 } })
})

it("establishes a definition whose names are free", () => {
  const { object } = create(builtIn(definitions), { ...definition, metadata: { ...definition.metadata, uid: "a" } })
  const established = { ...object, status: namedStatus(object, [object], 0) }
  expect([isEstablished(object), isEstablished(established)]).toEqual([false, true])
  const rival = { ...object, metadata: { uid: "b" } }
  expect(namedStatus(rival, [established, rival], 0).conditions)
    .toMatchObject([{ reason: "ListKindConflict", status: "False" }, { reason: "NotAccepted", status: "False" }])
})

it.each([
  [{ type: "array" }, "items: Required value"], [{ type: "object", anyOf: {} }, "cannot unmarshal object"],
  [{ type: "object", not: { pattern: "(" } }, "must be a valid regular expression"]
])("rejects a definition with the schema %j", (schema, message) => {
  expect(create(builtIn(definitions), definitionOf(schema)).status.message).toContain(message)
})

it.each([
  [{ type: "number", multipleOf: 0.1 }, 0.3, 0.35, "should be a multiple of 0.1"],
  [{ type: "string", format: "date-time" }, "2026-02-28T10:00:00Z", "2026-02-30T10:00:00Z", "of type date-time"],
  [{ type: "string", format: "cidr" }, "10.0.0.0/8", "10.0.0.0", "must be of type cidr"],
  [{ minProperties: 1 }, { a: 1 }, {}, "at least 1 properties"], [{ maxProperties: 0 }, {}, { a: 1 }, "Too many"],
  [{ oneOf: [{ required: ["a"] }, { required: ["b"] }] }, { a: 1 }, { a: 1, b: 1 }, "Found 2 valid alternatives"],
  [{ anyOf: [{ type: "integer" }, { type: "string" }] }, "a", true, "(anyOf)"],
  [{ allOf: [{ minimum: 1 }, { maximum: 2 }] }, 2, 3, "(allOf)"], [{ not: { enum: [1] } }, 2, 1, "(not)"]
])("evaluates %j", (schema, valid, invalid, message) => {
  expect(validateValue(schema, valid, "spec")).toEqual([])
  expect(validateValue(schema, invalid, "spec")[0].message).toContain(message)
})

const rules = (path) => ({ spec: { rules: [{ http: { paths: [path] } }] } })
const backend = { service: { name: "web", port: { number: 80 } } }
const webhook = { name: "a.example.com", sideEffects: "None", admissionReviewVersions: ["v1"],
  clientConfig: { service: { name: "a", namespace: "b" } } }
const binding = { roleRef: { kind: "ClusterRole", name: "view" }, subjects: [{ kind: "ServiceAccount", name: "a" }] }

it.each([
  ["ingresses", rules({ path: "/", backend }), "paths[0].pathType: Required value: pathType must be specified"],
  ["ingresses", rules({ path: "api", pathType: "Prefix", backend }), "must be an absolute path"],
  ["networkpolicies", { spec: { ingress: [{ from: [{}] }] } }, "spec.ingress[0].from[0]: Required value"],
  ["networkpolicies", { spec: { egress: [{ to: [{ ipBlock: { cidr: "10.0.0.0/8", except: ["11.0.0.0/16"] } }] }] } },
    "must be a strict subset of `cidr`"],
  ["roles", { rules: [{ resources: ["pods"], verbs: ["get"] }] }, "must supply at least one api group"],
  ["clusterrolebindings", binding, "subjects[0].namespace: Required value"],
  ["validatingwebhookconfigurations", { webhooks: [{ ...webhook, sideEffects: null }] }, "sideEffects: Required value"],
  ["replicationcontrollers", { spec: {} }, "spec.template: Required value"]
])("rejects a mistake in %s", (resource, object, message) => {
  expect(create(builtIn(resource), { metadata, ...object }).status.message).toContain(message)
})

it.each([
  ["networkpolicies", { spec: { egress: [{ ports: [{ port: 53 }] }] } },
    { spec: { policyTypes: ["Ingress", "Egress"], egress: [{ ports: [{ protocol: "TCP" }] }] } }],
  ["endpoints", { subsets: [{ addresses: [{ ip: "10.0.0.1" }], ports: [{ port: 53 }] }] },
    { subsets: [{ ports: [{ protocol: "TCP" }] }] }],
  ["rolebindings", binding, { roleRef: { apiGroup: "rbac.authorization.k8s.io" } }],
  ["mutatingwebhookconfigurations", { metadata: { name: "one" }, webhooks: [webhook] },
    { webhooks: [{ failurePolicy: "Fail", clientConfig: { service: { port: 443 } } }] }],
  ["horizontalpodautoscalers", { apiVersion: "autoscaling/v1", spec: { maxReplicas: 3,
    targetCPUUtilizationPercentage: 50, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } } },
  { apiVersion: "autoscaling/v2", spec: { metrics: [{ resource: { target: { averageUtilization: 50 } } }] } }]
])("completes %s", (resource, object, expected) => {
  expect(create(builtIn(resource), { metadata, ...object }).object).toMatchObject(expected)
})

it("derives the Scale of a ReplicationController", () => {
  const { object } = create(builtIn("replicationcontrollers"),
    { metadata, spec: { template: { metadata: { labels: { app: "web" } },
      spec: { containers: [{ name: "web", image: "web" }] } } } })
  expect(scaleOf(object)).toMatchObject({ spec: { replicas: 1 }, status: { replicas: 0, selector: "app=web" } })
})

it("allows colons in the names of RBAC objects only", () => {
  const named = { metadata: { name: "system:one", namespace: "default" } }
  expect(create(builtIn("roles" as never), named).type).toBe("ready")
  expect(create(builtIn("ingresses" as never), named).status.message).toContain("metadata.name")
})

it("locates kinds, and lists the resources that they need", () => {
  expect(locate("example.com/v1", "Widget", [definition])).toEqual({ resource: widgets.resource, namespaced: true })
  expect(locate("extensions/v1beta1", "Ingress")).toBeUndefined()
  expect(resourcesFor([definition, { apiVersion: "v1", kind: "Pod" }])).toEqual(["customresourcedefinitions"])
})

it("lets an autoscaling/v1 HorizontalPodAutoscaler scale a custom object, and be patched", () => {
  const written = new Map()
  const { world } = build({ seed: 1, listen: ({ event }) => event.object && written.set(event.key, event.object),
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, workers: [],
      resources: ["horizontalpodautoscalers", "customresourcedefinitions"] } })
  const scaled = structuredClone(definition)
  scaled.spec.versions[0].subresources.scale = { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" }
  const named = { name: "one", namespace: "default" }
  world.addProcess({ name: "user/0", machine: "cp-0", program: Effect.orDie(Effect.gen(function*() {
    yield* Effect.sleep(10_000)
    const api = yield* make("kubectl")
    yield* api.create(definitions, scaled)
    yield* api.create(widgets.resource, { metadata: named, spec: { colour: "red", size: 1 } })
    yield* api.create("horizontalpodautoscalers", { apiVersion: "autoscaling/v1", metadata: named, spec: {
      minReplicas: 4, maxReplicas: 9, scaleTargetRef: { apiVersion: "example.com/v1", kind: "Widget", name: "one" } } })
    yield* api.patch("horizontalpodautoscalers", "default", "one", { spec: { targetCPUUtilizationPercentage: 30 } })
    return yield* Effect.never
  })) })
  world.start()
  world.run(60_000)
  expect(world.panics).toEqual([])
  expect(written.get(`/registry/${widgets.resource}/default/one`).spec.size).toBe(4)
  expect(written.get("/registry/horizontalpodautoscalers/default/one").spec.metrics)
    .toMatchObject([{ resource: { target: { averageUtilization: 30 } } }])
})
