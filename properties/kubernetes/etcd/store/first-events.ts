/**
 * etcd registers a new watch before it notes that the watch wants previous values. It sends a change that it handles in
 * between without that value. The API server then ends the watch and lists again.
 * Source: etcd-io/etcd server/etcdserver/api/v3rpc/watch.go, v3.6.8: recvLoop, sendLoop; k8s.io/apiserver
 * pkg/storage/etcd3/event.go, v0.36.3: parseEvent.
 */
import type { Changes } from "#properties/kubernetes/etcd/store/changes.ts"
import type { EntryOf } from "#properties/kubernetes/etcd/store/history.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"

type Event = EntryOf<"event">

export const previousValueAtWatchStart: Exemption = {
  name: "previous-value-at-watch-start",
  reason:
    "etcd can send the first events of a new watch without their previous values. The API server then lists again."
}

const hasPrevious = ({ previous }: Event): boolean => previous !== null

/**
 * Takes the events of each watch, and returns those that may have lost their previous value in that race.
 *
 * etcd sends nothing on a watch until the race is over. So the race cannot affect a write that began after the watch's
 * first event arrived, or an event after one with a previous value.
 *
 * The race is rare, so it does not explain a store that omits the values as a rule. No event is returned if the history
 * has no previous value at all. Neither is one if the watches that begin without one outnumber the others by two or
 * more. The margin allows the race in a history with a single watch.
 */
export const eventsInOpeningRace = (
  watches: ReadonlyArray<ReadonlyArray<Event>>,
  changes: Changes
): ReadonlySet<Event> => {
  const firstUpdates = watches.flatMap((events) => events.find(({ isCreation }) => !isCreation) ?? [])
  const beginWell = firstUpdates.filter(hasPrevious).length
  const beginWithout = firstUpdates.length - beginWell
  if (beginWithout > beginWell + 1 || !watches.flat().some(hasPrevious)) return new Set()

  const affected = new Set<Event>()
  for (const events of watches) {
    for (const event of events) {
      const write = changes.at(event.key, event.revision)?.write
      if (write === undefined || write.began_ms > events[0]!.at_ms || hasPrevious(event)) break
      affected.add(event)
    }
  }
  return affected
}
