/** Splits a watch's response into revisions. Their order stays as it is, because a property judges it. */
import type { WatchEvent } from "#impl/ports/etcd.ts"

export interface RevisionEvents {
  readonly revision: number
  readonly events: Array<WatchEvent>
}

export const byRevision = (events: ReadonlyArray<WatchEvent>): ReadonlyArray<RevisionEvents> => {
  const revisions: Array<RevisionEvents> = []
  for (const event of events) {
    const last = revisions.at(-1)
    if (last?.revision === event.kv.modRevision) last.events.push(event)
    else revisions.push({ revision: event.kv.modRevision, events: [event] })
  }
  return revisions
}
