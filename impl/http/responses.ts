/**
 * Chooses the form of a response from the Accept header, and puts objects, lists and watch events into that form.
 *
 * Deviates: A response is in protobuf only if the client accepts neither JSON nor YAML, which cost less here. No
 * property sees this, because it changes only the encoding of a message.
 */
import { type ApiResource, groupVersionOf } from "#impl/http/api-resources.ts"
import type { Page } from "#impl/http/pages.ts"
import { notAcceptable } from "#impl/http/refusals.ts"
import { tableOf } from "#impl/http/tables.ts"
import type { WatchFrameEvent } from "#impl/ports/api.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { asRead } from "#model/objects/custom-resource-definition.ts"

const conversions = ["Table", "PartialObjectMetadata", "PartialObjectMetadataList", "APIGroupDiscoveryList"] as const

export const protobufType = "application/vnd.kubernetes.protobuf"

export interface Accepted {
  readonly mediaType: "application/json" | "application/yaml" | typeof protobufType
  readonly as: typeof conversions[number] | undefined
}

/** The first media range that can be served as text, or else the first in protobuf. Throws Refusal. */
export const negotiate = (header: string | undefined, hasTable = true): Accepted => {
  let binary: Accepted | undefined
  for (const range of (header || "*/*").split(",")) {
    const [type, ...parameters] = range.split(";").map((part) => part.trim())
    const valueOf = (key: string): string | undefined =>
      parameters.find((one) => one.startsWith(`${key}=`))?.slice(key.length + 1)
    const as = conversions.find((one) => one === valueOf("as"))
    if (valueOf("as") !== undefined && (as === undefined || !/^v[12]$/.test(valueOf("v") ?? ""))) continue
    if (as === "Table" && !hasTable) continue
    if (type === "application/yaml") return { mediaType: type, as }
    if (type === "application/json" || type === "application/*" || type === "*/*") {
      return { mediaType: "application/json", as }
    }
    if (type === protobufType && as !== "Table" && as !== "APIGroupDiscoveryList") binary ??= { mediaType: type, as }
  }
  if (binary === undefined) throw notAcceptable()
  return binary
}

export interface Form {
  readonly resource: ApiResource
  readonly as: Accepted["as"]
  /** The parameter of that name, for a Table. */
  readonly includeObject: string | null
  readonly now_ms: () => number
}

const metadataOnly = ({ metadata }: { readonly metadata: object }): object =>
  ({ kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata })
const isMetadataOnly = ({ as }: Form): boolean => as?.startsWith("PartialObjectMetadata") === true

/** Go writes these fields as null if they are unset. The simulator does not store them then. */
const withNulls = (object: ApiObject): ApiObject => {
  if (isKind(object, "HorizontalPodAutoscaler")) {
    return { ...object, status: { currentMetrics: null, ...object.status } } as ApiObject
  }
  return (object.kind as string) !== "Event" ? object
    : { ...object, ...{ firstTimestamp: null, lastTimestamp: null, eventTime: null, ...object as object } }
}

const inVersion = ({ resource }: Form, stored: ApiObject): ApiObject => {
  if (resource.custom !== undefined) return asRead(resource.custom.definition, stored, resource.custom.version)
  const object = withNulls(stored)
  return resource.view === undefined ? object
    : { ...resource.view.fromStored({ ...object }), apiVersion: groupVersionOf(resource) } as ApiObject
}

const table = (form: Form, objects: ReadonlyArray<ApiObject>, metadata: Page["metadata"]): object => {
  const { resourceVersion, ...rest } = metadata
  const rows = form.resource.custom === undefined ? objects : objects.map((object) => inVersion(form, object))
  return tableOf(form.resource, rows, {
    now_ms: form.now_ms(), resourceVersion, rest,
    inVersion: (object) => form.resource.custom === undefined ? inVersion(form, object) : object,
    includeObject: form.includeObject === "None" || form.includeObject === "Object" ? form.includeObject : "Metadata"
  })
}

/** The object of a dry run's creation has an empty resourceVersion, which Go omits. */
const withoutEmptyVersion = (object: ApiObject): ApiObject => {
  if (object.metadata.resourceVersion !== "") return object
  const { resourceVersion: _empty, ...metadata } = object.metadata
  return { ...object, metadata } as ApiObject
}

export const objectIn = (form: Form, object: ApiObject): object => {
  if (form.as === "Table") return table(form, [object], { resourceVersion: object.metadata.resourceVersion })
  const shown = withoutEmptyVersion(object)
  return isMetadataOnly(form) ? metadataOnly(shown) : inVersion(form, shown)
}

const withoutType = ({ apiVersion: _apiVersion, kind: _kind, ...rest }: ApiObject): object => rest

/** The items of a built-in kind have no apiVersion and kind. */
export const listIn = (form: Form, { items, metadata }: Page): object => {
  const { resource } = form
  return form.as === "Table" ? table(form, items, metadata) : isMetadataOnly(form)
    ? { kind: "PartialObjectMetadataList", apiVersion: "meta.k8s.io/v1", metadata, items: items.map(metadataOnly) }
    : { kind: resource.listKind, apiVersion: groupVersionOf(resource), metadata,
      items: items.map((one) => resource.custom ? inVersion(form, one) : withoutType(inVersion(form, one))) }
}

export interface WatchEvent {
  readonly type: string
  readonly object: object
}

export const eventIn = (form: Form, event: WatchFrameEvent): WatchEvent => {
  const { type } = event
  if (event.type === "ERROR") return { type, object: event.status }
  if (event.type !== "BOOKMARK") return { type, object: objectIn(form, event.object) }
  const { initialEventsEnd, resourceVersion } = event
  const metadata =
    { resourceVersion, ...initialEventsEnd ? { annotations: { "k8s.io/initial-events-end": "true" } } : {} }
  return { type, object: form.as === "Table" ? table(form, [], { resourceVersion })
    : isMetadataOnly(form) ? metadataOnly({ metadata })
    : { kind: form.resource.kind, apiVersion: groupVersionOf(form.resource), metadata } }
}
