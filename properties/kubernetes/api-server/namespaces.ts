/** Invariant 34: no object is created in a terminating or missing namespace. */
import type { ApiObject } from "#model/kinds.ts"
import { recentServerFault } from "#properties/framework/exemptions.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { always, type Property } from "#properties/framework/property.ts"

const namespaceOf = ({ object }: { readonly object: unknown }): string | undefined =>
  (object as ApiObject).metadata.namespace

export const namespaceProperties: ReadonlyArray<Property> = [
  always({ id: "api-server.no-create-in-terminating-namespace", invariants: [34],
    says: "while no fault is active, no object is created in a terminating or missing namespace",
    each: "object.created", needs: ["faults", "times"], while: (event) => namespaceOf(event) !== undefined,
    unless: [recentServerFault],
    check: (event, { at_ms, now: { namespaces } }) => {
      const { deletionTimestamp, name, uid } = namespaces.named(namespaceOf(event)!)?.metadata ?? {}
      if (uid === undefined) return "was created in a namespace that does not exist"
      if (deletionTimestamp === undefined) return true
      // The server decides from its cache.
      const since_ms = namespaces.since(uid, ({ metadata }) => metadata.deletionTimestamp !== undefined)!.at_ms
      return at_ms - since_ms <= sync_ms || `was created although ${name} has been terminating since ${since_ms} ms`
    } })
]
