/** Writes of custom objects and of kinds that are only stored, without a server. */
import { expect, it } from "vitest"
import { bodyOf } from "#impl/api-server/body.ts"
import { builtIn, prepareForCreate, prepareForUpdate } from "#impl/api-server/registry.ts"
import { servedBy } from "#impl/api-server/registry/custom.ts"
import { definitions, locate, resourcesFor } from "#model/kinds/catalogue.ts"

const definitionOf = (spec: object, kind = "Widget"): any => ({
  apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "widgets.example.com" },
  spec: { group: "example.com", scope: "Namespaced", names: { kind, plural: "widgets" }, versions: [{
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
  return body.type === "refused" ? body : prepareForCreate(served, body.object, 0)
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
    .toEqual({ ...object, metadata: { ...metadata, generation: 2 }, spec: { colour: "blue" } })
})

it("establishes a valid definition, and rejects others", () => {
  const served = builtIn(definitions)
  expect(create(served, definition).object.status.conditions[1]).toMatchObject({ type: "Established", status: "True" })
  expect(create(served, definitionOf({ type: "array" })).status.message).toContain("items: Required value")
  expect(create(served, definitionOf({ type: "object" }, "Service")).status.message).toContain("spec.names.kind")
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
