/**
 * Properties of CustomResourceDefinitions and their objects, over committed objects.
 * Source: apiextensions-apiserver pkg/controller/{status,establish,finalizer}, pkg/apiserver/schema/pruning, v1.36.
 */
import type { ApiObject, Resource } from "#model/kinds.ts"
import { definitions, isCustom } from "#model/kinds/catalogue.ts"
import {
  asDefinition, cleanupFinalizer, type Definition, isEstablished
} from "#model/objects/custom-resource-definition.ts"
import type { CustomSchema } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { isRecord } from "#model/objects/record.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { definitionOf, separatesStatus } from "#properties/framework/history/definitions.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { always, eventually, leadsTo, type Property, sometimes } from "#properties/framework/property.ts"

/** A creation that was admitted before the deletion began can commit after the last list of the objects. */
const createdDuringDeletion = { name: "created-during-deletion" }

const each = "customresourcedefinitions"
const needs = ["customresourcedefinitions"] as const

/** Resource names and kinds are separate namespaces within a group. */
const claimsOf = (names: Partial<Definition["spec"]["names"]> = {}): ReadonlyArray<string> => [
  ...[names.plural, names.singular, ...names.shortNames ?? []].filter(Boolean).map((name) => `name ${name}`),
  ...[names.kind, names.listKind].filter(Boolean).map((kind) => `kind ${kind}`)
]
/** Another definition of the group that has accepted one of the claims. */
const rivalOf = (now: Stored, { metadata, spec }: Definition, claims: ReadonlyArray<string>): Definition | undefined =>
  now[definitions].all().map(asDefinition).find((other) => other.metadata.uid !== metadata.uid
    && other.spec.group === spec.group && claimsOf(other.status?.acceptedNames).some((one) => claims.includes(one)))

/** The path of the first field that the schema neither specifies nor preserves. */
const unknownField = (schema: CustomSchema, value: unknown, path: string): string | undefined => {
  const { additionalProperties: rest, items, properties } = schema
  if (Array.isArray(value)) return value.map((one) => items && unknownField(items, one, `${path}[]`)).find(Boolean)
  if (!isRecord(value)) return undefined
  const isResource = path === "" || schema["x-kubernetes-embedded-resource"] === true
  return Object.entries(value).map(([key, inner]) => {
    if (isResource && ["apiVersion", "kind", "metadata"].includes(key)) return undefined
    const own = ownValue(properties, key) ?? rest
    return typeof own === "object" ? unknownField(own, inner, `${path}.${key}`)
      : own === true || schema["x-kubernetes-preserve-unknown-fields"] === true ? undefined : `${path}.${key}`
  }).find(Boolean)
}

const objectsOf = (now: Stored, { metadata }: Definition): ReadonlyArray<ApiObject> =>
  now[metadata.name as Resource].all()
const fieldOf = (object: unknown, name: "spec" | "status"): unknown => (object as Record<string, unknown>)[name]

export const customResourceProperties: ReadonlyArray<Property> = [
  leadsTo({
    id: "api-server.definition-names-judged",
    says: "a new CustomResourceDefinition is eventually established or rejected",
    each, afterRecovery: true, within_ms: sync_ms, detail: () => "it has no conditions",
    while: (one) => one.metadata.deletionTimestamp === undefined && !asDefinition(one).status?.conditions?.length
  }),
  eventually({
    id: "api-server.definition-established", each,
    says: "at quiescence a CustomResourceDefinition is established, unless another one has one of its names",
    while: ({ metadata }) => metadata.deletionTimestamp === undefined,
    check: (object, { now }) => {
      const one = asDefinition(object)
      return isEstablished(one) || rivalOf(now, one, claimsOf(one.spec.names)) !== undefined
        || "is not established, although its names are free"
    }
  }),
  always({
    id: "api-server.definition-names-unique",
    says: "no two CustomResourceDefinitions of a group accept the same name",
    each, isOurs: true,
    check: (object, { now }) => {
      const one = asDefinition(object)
      const rival = rivalOf(now, one, claimsOf(one.status?.acceptedNames))
      return rival === undefined || `accepted a name that ${rival.metadata.name} has`
    }
  }),
  always({
    id: "api-server.custom-objects-removed-first",
    says: "no custom object outlives its CustomResourceDefinition",
    each: `${each}.deleted`,
    check: (object, { now }) => {
      const { name, uid } = object.metadata
      const deleted = now[definitions].versions(uid).find((one) => one.object?.metadata.deletionTimestamp !== undefined)
      const left = objectsOf(now, asDefinition(object))
      const older = left.find(({ metadata }) =>
        now[name as Resource].first(metadata.uid)!.seq < (deleted?.seq ?? Infinity))
      // A creation that was admitted before the deletion began can be committed after the last list of the objects.
      return older !== undefined ? `was removed before its object ${older.metadata.name}`
        : left.length === 0 || createdDuringDeletion
    }
  }),
  eventually({
    id: "api-server.definition-deletion-completes", each, isOurs: true,
    says: "at quiescence a terminating CustomResourceDefinition waits only for terminating objects",
    while: ({ metadata }) => metadata.deletionTimestamp !== undefined
      && metadata.finalizers?.includes(cleanupFinalizer) === true,
    check: (object, { now }) => objectsOf(now, asDefinition(object))
      .some(({ metadata }) => metadata.deletionTimestamp !== undefined) || "waits although no object is terminating"
  }),
  always({
    id: "api-server.custom-object-pruned",
    says: "a custom object is stored without fields that its schema does not have",
    renewals: "none",
    each: ["object.created", "object.updated"], needs,
    // An API server may use an earlier schema for a while.
    while: ({ resource }, { now }) => isCustom(resource) && definitionOf(now, resource)?.metadata.generation === 1,
    check: ({ object, resource }, { now }) => {
      const { group, versions } = definitionOf(now, resource)!.spec
      const schema = versions.find(({ name }) => `${group}/${name}` === (object as ApiObject).apiVersion)?.schema
      const path = schema?.openAPIV3Schema && unknownField(schema.openAPIV3Schema as CustomSchema, object, "")
      return path === undefined || `has the unknown field ${path}`
    }
  }),
  always({
    id: "api-server.custom-status-separate", each: "object.updated", needs,
    says: "with a status subresource, a write of a custom object's status changes neither its spec nor its generation",
    renewals: "none",
    while: ({ object, previous, resource }, { now }) => isCustom(resource) && separatesStatus(now, resource)
      && definitionOf(now, resource)!.metadata.generation === 1
      && !equal(fieldOf(object, "status"), fieldOf(previous, "status")),
    check: ({ object, previous }) => !equal(fieldOf(object, "spec"), fieldOf(previous, "spec"))
      ? "changed both its spec and its status"
      : (object as ApiObject).metadata.generation === (previous as ApiObject).metadata.generation
        || "changed its generation together with its status"
  }),
  sometimes({
    id: "api-server.definition-removed",
    says: "a CustomResourceDefinition is removed", each: `${each}.deleted`
  })
]
