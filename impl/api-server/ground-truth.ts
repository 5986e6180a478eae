/**
 * Converts etcd's committed changes to ground truth events. Spec: model/pod.ts, model/api-server.ts,
 * model/leader-election.ts.
 *
 * An event depends only on its change. The simulator calls this once per change, when the first member applies it.
 */
import { compactionKey, decodeValue, isObjectKey, resourceOf, withVersion } from "#impl/api-server/codec.ts"
import { type ChartState, stateOf } from "#impl/api-server/ground-truth/states.ts"
import type { StateOf } from "#impl/journal.ts"
import type { charts as etcdCharts } from "#model/etcd.ts"
import type { EventOf, StoreChange } from "#model/events.ts"
import { ownWriter } from "#model/events/api-server.ts"

type HistoryState = StateOf<(typeof etcdCharts)["etcd.history"]>

export interface TruthLine extends ChartState {
  readonly entity: string
  readonly event: EventOf<"object" | "history">
}

const marked = (revision: number, value: { readonly revision: number }): TruthLine => {
  const state: HistoryState = "marked"
  const event: EventOf<"history"> =
    { type: "history.marked", key: compactionKey, revision, compacted: value.revision }
  return { chart: "etcd.history", entity: compactionKey, event, state }
}

/** The event for one change; undefined for a key that is neither an object nor the compaction key. */
export const groundTruth = (revision: number, change: StoreChange): TruthLine | undefined => {
  const { key, previous, request, value, writer = ownWriter } = change
  if (key === compactionKey) return marked(revision, value as unknown as { readonly revision: number })
  if (!isObjectKey(key)) return undefined
  const resource = resourceOf(key)
  const object = value === undefined ? withVersion(previous!, revision) : decodeValue(value, revision)
  // `previous` was decoded with its revision when it was written, and that result is cached.
  const before = previous === undefined ? undefined : decodeValue(previous, 0)
  const origin = request === undefined ? { writer } : { writer, request }
  const event: EventOf<"object"> = value === undefined
    ? { type: "object.deleted", revision, resource, key, ...origin, object }
    : before === undefined ? { type: "object.created", revision, resource, key, ...origin, object }
    : { type: "object.updated", revision, resource, key, ...origin, object, previous: before }
  const { chart, state } = stateOf(object, value === undefined)
  return { entity: object.metadata.uid, event, chart, state }
}
