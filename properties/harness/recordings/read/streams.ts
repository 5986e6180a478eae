/**
 * Checks what a watch guarantees by itself, in order of arrival: revisions rise, each change comes once, and an event
 * concerns an object that was listed or added and has not been deleted since.
 * Source: apiserver storage/cacher (dispatch in order of revisions, watch from a resourceVersion), v1.36.
 */
import type { Change, Observation } from "#harness/recordings/read/observations.ts"
import { displayName } from "#harness/recordings/read/resource.ts"
import { type ObjectRef, refOf } from "#properties/framework/object-ref.ts"

export const watchOrder = {
  id: "watch.events-in-order",
  says: "a watch delivers each change once, in order of revision, and only for objects that it has listed or added"
}

export interface StreamBreach {
  readonly at_ms: number
  readonly where: string
  readonly object: string
  readonly objects: ReadonlyArray<ObjectRef>
  readonly revision: number
  readonly message: string
}

interface Stream {
  revision: number
  /** The uids of the existing objects. Undefined before the first list and after a gap. */
  present: Set<string> | undefined
}

export class Streams {
  readonly #streams = new Map<string, Stream>()
  /** The number of changes checked. */
  times = 0
  /** The first violation for each object. */
  readonly breaches = new Map<string, StreamBreach>()

  onEvent(observation: Observation): void {
    if (!("resource" in observation)) return
    let stream = this.#streams.get(observation.resource)
    if (stream === undefined) this.#streams.set(observation.resource, stream = { revision: 0, present: undefined })
    if (observation.what === "listed") {
      stream.revision = observation.revision
      stream.present = new Set(observation.objects.map(({ metadata }) => metadata.uid))
    } else if (observation.what === "opened") {
      // A watch that resumes from an earlier revision repeats events.
      if (observation.revision > 0) stream.revision = Math.min(stream.revision, observation.revision)
    } else if (observation.what === "gap") stream.present = undefined
    else if (observation.what === "change") this.#change(observation, stream)
  }

  #change(change: Change, stream: Stream): void {
    const { at_ms, isAfterHole, object: { kind, metadata }, resource, revision, type, where } = change
    this.times++
    const { name, namespace, uid } = metadata
    const message = revision <= stream.revision ? `the watch sent revision ${revision} after ${stream.revision}`
      : stream.present === undefined || isAfterHole || stream.present.has(uid) !== (type === "created") ? undefined
        : type === "created" ? "the watch added an object that already existed"
          : `the watch ${type} an object that it had not listed or added`
    stream.revision = Math.max(stream.revision, revision)
    if (type === "deleted") stream.present?.delete(uid)
    else stream.present?.add(uid)
    if (message === undefined) return
    const object = `${displayName(resource)} ${namespace === undefined ? "" : `${namespace}/`}${name}`
    const objects = [refOf({ kind: kind ?? resource, metadata })]
    if (!this.breaches.has(object)) this.breaches.set(object, { at_ms, where, revision, message, object, objects })
  }
}
