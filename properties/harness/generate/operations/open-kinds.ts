/** Users apply and delete CustomResourceDefinitions, their objects, Ingresses, Roles and quotas that count them. */
import { Effect } from "effect"
import * as fc from "fast-check"
import type { Client } from "#impl/client.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { definitions, isCustom } from "#model/kinds/catalogue.ts"
import { namespaceName } from "#harness/generate/operations/namespaces.ts"
import { namespace as usual, sendRequest } from "#harness/generate/operations/objects.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { legacyResources } from "#harness/generate/sessions/legacy.ts"

const needs = "run:openKinds"
/** The `topology.resources` of a run with these operations. */
export const openResources = ["customresourcedefinitions", "ingresses", "roles", "runtimeclasses", ...legacyResources]

const [widgets, services, gizmos] = ["widgets.example.com", "services.example.com", "gizmos.example.com"] as const
const size = { type: "integer", minimum: 1 }
const version = (name: string, storage: boolean): object => ({
  name, served: true, storage,
  subresources: { status: {}, scale: { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" } },
  schema: { openAPIV3Schema: { type: "object", properties: {
    spec: { type: "object", properties: { size, colour: { type: "string", default: "red" } } },
    status: { type: "object", properties: { size } }
  } } }
})
/** A custom Service has the kind of a built-in one. Gizmos are cluster-scoped, and compete with it for a short name. */
const names: Readonly<Record<string, object>> = {
  [widgets]: { kind: "Widget", plural: "widgets" },
  [services]: { kind: "Service", plural: "services", shortNames: ["x"] },
  [gizmos]: { kind: "Gizmo", plural: "gizmos", shortNames: ["x"] }
}
const definitionOf = (name: string): GivenObject => ({ metadata: { name }, spec: {
  group: "example.com", scope: name === gizmos ? "Cluster" : "Namespaced", names: names[name],
  versions: [version("v1beta1", false), version("v1", true)]
} }) as unknown as GivenObject
const definitionNamed = (name: string): string => Object.hasOwn(names, name) ? name : widgets
export const openScopeOf = (resource: string, namespace: string): string => resource === gizmos ? "" : namespace

type Apply = OperationOf<"open.apply">
/** A custom object has an unknown field and a status, which are dropped, and its size 0 is invalid. */
const contentOf = ({ resource, size }: Apply): object => isCustom(resource)
  ? { apiVersion: `example.com/${size === 2 ? "v1beta1" : "v1"}`, spec: { size, unknown: true }, status: { size } }
  : resource === "roles" ? { rules: [{ apiGroups: [""], resources: [`things-${size}`], verbs: ["get"] }] }
  : resource === "ingresses" ? { spec: { defaultBackend: { service: { name: "web", port: { number: 80 + size } } } } }
  : { spec: { hard: { [`count/${widgets}`]: `${size}`, [`count/${services}`]: "2" } } }

const ensureDefinition = (client: Client["Service"], name: string) => !isCustom(name) ? Effect.void
  : Effect.catchTag(client.create(definitions, definitionOf(name)), "AlreadyExists", () => Effect.void)

const ensureOwner = (client: Client["Service"], owner: Apply) => {
  const [resource, metadata] =
    [owner.resource as Resource, { name: owner.name, namespace: openScopeOf(owner.resource, owner.namespace) }]
  return Effect.catchTag(client.get(resource, metadata.namespace, metadata.name), "NotFound", () =>
    Effect.andThen(ensureDefinition(client, resource), client.create(resource, { ...contentOf(owner), metadata })))
}

const applyObject = (client: Client["Service"], operation: Apply) => Effect.gen(function*() {
  const { hasFinalizer, name, owner, size, subresource } = operation
  const [resource, namespace] = [operation.resource as Resource, openScopeOf(operation.resource, operation.namespace)]
  const content = contentOf(operation)
  if (subresource === "status") return yield* client.patchStatus(resource, namespace, name, content)
  if (subresource === "scale") return yield* client.scale(resource as "deployments", namespace, name, size)
  const found = owner && (yield* ensureOwner(client, { ...operation, ...owner, size: 1 }))
  const metadata = {
    ...hasFinalizer === undefined ? {} : { finalizers: hasFinalizer ? ["plimsoll.test/held"] : [] },
    ...found && { ownerReferences: [{ apiVersion: found.apiVersion, kind: found.kind, name: found.metadata.name,
      uid: found.metadata.uid, blockOwnerDeletion: size !== 3 }] }
  }
  return yield* Effect.catchTag(client.patch(resource, namespace, name, { ...content, metadata }), "NotFound",
    () => client.create(resource, { ...content, metadata: { ...metadata, name, namespace } }))
})

const apply = (operation: Apply): Act => sendRequest((client) => Effect.gen(function*() {
  const { name, resource } = operation
  const isDefinition = resource === "customresourcedefinitions"
  yield* ensureDefinition(client, isDefinition ? definitionNamed(name) : resource)
  if (!isDefinition) yield* applyObject(client, operation)
}))

const owned = [widgets, widgets, widgets, services, gizmos, "ingresses", "roles"] as const
const name = fc.constantFrom("open-0", "open-1", "open-2")
const namespace = fc.oneof({ arbitrary: fc.constant(usual), weight: 4 }, namespaceName)
const object = { resource: fc.constantFrom(...owned), namespace, name }
const applying = { ...object, size: fc.constantFrom(1, 2, 3, 1, 2, 0) }
const dependent = fields("open.apply", { ...applying, owner: fc.record({ resource: object.resource, name }) })

export const openKindOperation: OperationKinds<"open.apply" | "open.delete"> = {
  "open.apply": {
    weight: 16, likelihood: 0.9, needs, act: apply,
    generate: () => fc.oneof(
      { weight: 3, arbitrary: fields("open.apply", applying) },
      { weight: 5, arbitrary: dependent },
      fields("open.apply", { ...applying, hasFinalizer: fc.boolean() }),
      fields("open.apply", { ...applying, resource: fc.constant("resourcequotas" as const) }),
      { weight: 2, arbitrary: fields("open.apply", { ...applying, resource: fc.constant(widgets),
        subresource: fc.constantFrom("status", "scale") }) })
  },
  "open.delete": {
    weight: 8, likelihood: 0.9, needs,
    generate: () => fc.oneof(
      { weight: 3, arbitrary:
        fields("open.delete", { ...object, policy: fc.constantFrom("Background", "Foreground", "Orphan") }) },
      fields("open.delete", { resource: fc.constant("customresourcedefinitions" as const), namespace: fc.constant(""),
        name: fc.constantFrom(widgets, services, gizmos) })),
    act: ({ name, namespace, policy, resource }) => sendRequest((client) => resource === "customresourcedefinitions"
      ? client.delete(definitions, "", definitionNamed(name))
      : client.delete(resource as Resource, openScopeOf(resource, namespace), name,
        policy && { propagationPolicy: policy }))
  }
}
