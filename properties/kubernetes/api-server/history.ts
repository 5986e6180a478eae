/** Helpers for the events that record committed changes to objects. */
import type { EventOf, Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { always, type Invariants, type Property, type MonitorResult } from "#properties/framework/property.ts"

export type ObjectEvent = EventOf<"object">
export type Updated = Extract<ObjectEvent, { readonly type: "object.updated" }>

export const isObject = (event: Line["event"]): event is ObjectEvent => event.type === "object.created"
  || event.type === "object.updated" || event.type === "object.deleted"

export const at = ({ key, revision }: { readonly key: string; readonly revision: number }): string =>
  `${key} at revision ${revision}`

/** Builds a property that checks each committed update against the object's previous version. */
export const ofUpdates = (
  id: string, says: string, invariants: Invariants,
  wrong: (object: ApiObject, before: ApiObject, event: Updated) => MonitorResult
): Property => always(id, says, invariants, () => ({ event }) => event.type === "object.updated"
  ? wrong(event.object as ApiObject, event.previous as ApiObject, event) : undefined, ["object.updated"], {
    renewals: "none"
  })

export const versionOf = (object: ApiObject): number => Number(object.metadata.resourceVersion)
