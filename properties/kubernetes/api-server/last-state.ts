/**
 * A deletion event carries the object's last state, at the deletion's own revision. Source: apiserver
 * storage/etcd3/event.go (the previous value of a deleted key), v1.36.
 */
import { equal } from "#model/objects/equality.ts"
import { type KeptResource, keptResources } from "#model/observed.ts"
import { always, type Property } from "#properties/framework/property.ts"

interface ObjectLike {
  readonly metadata: Readonly<Record<string, unknown>>
}
const isKept = (resource: string): resource is KeptResource =>
  (keptResources as ReadonlyArray<string>).includes(resource)
const unversioned = (object: ObjectLike): object =>
  ({ ...object, metadata: { ...object.metadata, resourceVersion: "" } })

export const lastStateProperties: ReadonlyArray<Property> = [
  always({ id: "api-server.deleted-event-has-last-state",
    says: "a deletion event carries the object's last committed state",
    each: "object.deleted",
    while: ({ resource }, { line, now }) => isKept(resource) && now[resource].before(line)?.object !== undefined,
    check: ({ object, resource, revision }, { line, now }) => {
      const before = now[resource as KeptResource].before(line)!
      return equal(unversioned(before.object as unknown as ObjectLike), unversioned(object as unknown as ObjectLike))
        || `has a deletion event at revision ${revision} that differs from its state at revision ${before.revision}`
    } })
]
