/** Users apply and delete a CustomResourceDefinition, its objects, Ingresses and Roles. */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { namespaceName } from "#properties/harness/generators/operations/namespaces.ts"
import { namespace as usual, sendRequest } from "#properties/harness/generators/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#properties/harness/generators/operations/operation-kind.ts"

const needs = "run:openKinds"
/** The `topology.resources` of a run with these operations. */
export const openResources = ["customresourcedefinitions", "ingresses", "roles"]

const widgets = "widgets.example.com"
const widgetSchema = { type: "object", properties: { spec: { type: "object", properties: {
  size: { type: "integer", minimum: 1 }, colour: { type: "string", default: "red" }
} } } }
const definition = { metadata: { name: widgets }, spec: {
  group: "example.com", scope: "Namespaced", names: { kind: "Widget", plural: "widgets" },
  versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: widgetSchema } }]
} } as unknown as GivenObject

type Apply = OperationOf<"open.apply">
/** A Widget has an unknown field, and its size 0 is invalid. */
const contentOf = ({ resource, size }: Apply): object => resource === widgets ? { spec: { size, unknown: true } }
  : resource === "roles" ? { rules: [{ apiGroups: [""], resources: [`things-${size}`], verbs: ["get"] }] }
  : { spec: { defaultBackend: { service: { name: "web", port: { number: 80 + size } } } } }

const apply = (operation: Apply): Act => sendRequest((client) => Effect.gen(function*() {
  const { name, namespace, resource } = operation
  if (resource === widgets || resource === "customresourcedefinitions") {
    yield* Effect.catchTag(client.create(definitions, definition), "AlreadyExists", () => Effect.void)
  }
  if (resource === "customresourcedefinitions") return
  const content = contentOf(operation)
  yield* Effect.catchTag(client.create(resource as Resource, { metadata: { name, namespace }, ...content }),
    "AlreadyExists", () => client.patch(resource as Resource, namespace, name, content))
}))

const target = {
  resource: fc.constantFrom(widgets, widgets, widgets, "ingresses", "roles", "customresourcedefinitions"),
  namespace: fc.oneof(fc.constant(usual), namespaceName), name: fc.constantFrom("open-0", "open-1")
}

export const openKindOperation: OperationKinds<"open.apply" | "open.delete"> = {
  "open.apply": {
    weight: 6, likelihood: 0.9, needs, generate: () => fields("open.apply", { ...target, size: fc.nat(3) }), act: apply
  },
  "open.delete": {
    weight: 3, needs, generate: () => fields("open.delete", target),
    act: ({ name, namespace, resource }) => sendRequest((client) => resource === "customresourcedefinitions"
      ? client.delete(definitions, "", widgets) : client.delete(resource as Resource, namespace, name))
  }
}
