/**
 * Periodically compacts etcd, which keeps between one and two intervals of history. Spec: model/api-server.ts.
 *
 * Every server tries at each interval. A conditional write of one key decides which one compacts, and the others adopt
 * the key's version. The compaction goes up to the revision at which the server last wrote or read that key.
 * Source: apiserver storage/etcd3/compact.go, v1.36.
 *
 * Runs generate the interval, because the default of five minutes is longer than most of them.
 */
import { Effect } from "effect"
import { compactionKey as key } from "#impl/api-server/codec.ts"
import type { EtcdClient } from "#impl/api-server/etcd-client.ts"
import type { Process } from "#impl/ports.ts"
import { requestTimeout_ms } from "#model/limits.ts"


interface CompactionState {
  /** The version of the compaction key when this server last wrote or read it. */
  readonly version: number
  /** etcd's revision at that time. The next compaction goes up to it. */
  readonly revision: number
}
const initialState: CompactionState = { version: 0, revision: 0 }

export const compactor = (
  process: Process["Service"], etcd: EtcdClient, interval_ms: number
): Effect.Effect<never> => Effect.gen(function* () {
  const deadline = (): number => process.monotonic_ms() + requestTimeout_ms
  const tryCompact = ({ revision, version }: CompactionState) => Effect.gen(function* () {
    const response = yield* etcd.request({
      type: "txn", compare: [{ key, target: "version", equals: version }],
      success: [{ type: "put", key, value: { revision } }], failure: [{ type: "range", key }]
    }, key, deadline())
    if (response.type !== "txn") return initialState
    if (!response.succeeded) {
      const [found] = response.results
      const storedVersion = found?.type === "range" ? found.kvs[0]?.version : undefined
      return { version: storedVersion ?? 0, revision: response.revision }
    }
    // The first round has no earlier revision to compact.
    if (revision > 0) yield* etcd.request({ type: "compact", revision }, "compact", deadline())
    return { version: version + 1, revision: response.revision }
  })
  let state = initialState
  for (;;) {
    yield* Effect.sleep(interval_ms)
    state = yield* Effect.catch(tryCompact(state), () => Effect.succeed(state))
  }
})
