/** Writes the commits of a simulated run as `plimsoll record` would have recorded them. */
import { recordUpdate } from "#impl/api-server/apply/updates.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, isResource, kinds, type Resource, resources } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import { isChange } from "#properties/framework/history.ts"

const watchTypes = {
  "object.seen": "ADDED",
  "object.created": "ADDED",
  "object.updated": "MODIFIED",
  "object.deleted": "DELETED"
} as const

const partOf = (object: ApiObject, part: string): unknown => (object as unknown as Record<string, unknown>)[part]

export class SimulatedRecording {
  /** By revision. The recording itself does not have them. */
  readonly writers = new Map<number, string>()
  readonly #records: Array<object> = [{ recording: 1 }]
  readonly #latest = new Map<string, ApiObject>()
  #epoch_ms: number = epoch_ms
  #at_ms = 0

  get records(): ReadonlyArray<object> {
    return [...this.#records, this.#timed({ type: "END" })]
  }

  #timed(record: object): object {
    return { at: new Date(this.#epoch_ms + this.#at_ms).toISOString(), ...record }
  }

  /** The simulator keeps no managedFields for its own clients. Bindings and deletions change none. */
  #managed(resource: Resource, object: ApiObject, manager: string): ApiObject {
    const previous = this.#latest.get(object.metadata.uid)
    const managedFields = previous?.metadata.managedFields
    const given = { ...object, metadata: { ...object.metadata, managedFields } } as ApiObject
    const changes = (part: string): boolean => !!previous && !equal(partOf(previous, part), partOf(object, part))
    const isBinding = resource === "pods" && changes("spec") && changes("status")
    if (isBinding || previous?.metadata.deletionTimestamp !== object.metadata.deletionTimestamp) return given
    const subresource = changes("status") && !changes("spec") ? "status" : undefined
    const writer = { kind: kinds[resource], manager, subresource, now_ms: this.#epoch_ms + this.#at_ms }
    return recordUpdate(writer, previous, given)
  }

  readonly listen = ({ at_ms, event }: Line): void => {
    this.#at_ms = at_ms
    if (event.type === "run.started") {
      this.#epoch_ms = event.epoch_ms ?? epoch_ms
      const object = { metadata: { resourceVersion: "1" }, items: [] }
      for (const resource of resources) this.#records.push(this.#timed({ resource, type: "LIST", object }))
    }
    if (event.type === "fault.injected") this.#records.push(this.#timed({ type: "FAULT", what: event.fault.type }))
    if (!isChange(event) || !isResource(event.resource)) return
    const { resource, revision } = event
    const writer = "writer" in event ? event.writer : "kube-apiserver"
    const managed = this.#managed(resource, event.object as ApiObject, writer)
    const object = { ...managed, metadata: { ...managed.metadata, resourceVersion: String(revision) } }
    this.#latest.set(object.metadata.uid, managed)
    this.writers.set(revision, writer)
    this.#records.push(this.#timed({ resource, type: watchTypes[event.type], object }))
  }
}
