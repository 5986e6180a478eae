/**
 * Gives a generated run watches on etcd that catch up in rounds, and faults after which they have to: an API server's
 * watches stall at a committed change, and break before they have delivered it. Meanwhile etcd may be compacted up to
 * about that change. The choices depend only on the run's seed.
 */
import * as fc from "fast-check"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { Chance } from "#impl/sim/draws.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { id, logUniform } from "#harness/generate/numbers.ts"
import { behind } from "#harness/generate/operations/compaction.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

/** etcd's own limit is 1,000 revisions, which no generated run would reach. */
const batch = fc.constantFrom(undefined, 1, 2, 5, 1_000)
const stall_max_ms = 10_000 // ASSUMED: long enough for a backlog.
const gapShare = 0.15 // ASSUMED
const serving_ms = 3_000 // ASSUMED: etcd has its first leader by then.

const gap = ({ topology }: RunInput) => fc.record({
  event: fc.constantFrom("object.created", "object.updated", "object.deleted", "object.deleted"),
  of: fc.constantFrom("pods/", "pods/", undefined), nth: logUniform(1, 6),
  server: fc.nat(topology.apiServers - 1), member: fc.nat(topology.etcds - 1), stall_ms: logUniform(50, stall_max_ms),
  behind: fc.option(behind, { nil: undefined, freq: 3 }), ids: fc.array(id, { minLength: 4, maxLength: 4 })
})

export const withEtcdWatches = (given: RunInput): RunInput => {
  const random = new Chance(given.seed).stream("generate/etcdWatches", "")
  const [etcdWatchBatch, drawn] = drawValues(fc.noBias(fc.tuple(batch, gap(given))),
    { seed: random.next() | 0, numRuns: 1 })[0]!
  const input = etcdWatchBatch === undefined ? given : { ...given, topology: { ...given.topology, etcdWatchBatch } }
  if (!input.swarm.includes("run:faults") || random.unit() >= gapShare) return input
  const { event, ids, member, nth, of, server, stall_ms } = drawn
  const when = (delay_ms: number) =>
    ({ at_ms: serving_ms, upon: { actor: "etcd", event, ...of === undefined ? {} : { of }, nth, delay_ms } })
  const faults: ReadonlyArray<Fault> = [
    { id: ids[0]!, ...when(0), type: "watch.hold", process: `api-server/${server}`, duration_ms: stall_ms + 1 },
    { id: ids[1]!, ...when(stall_ms), type: "process.crash", process: `etcd/${member}`, restart_ms: 10 }
  ]
  const compactions: ReadonlyArray<Operation> = drawn.behind === undefined ? [] : [
    { id: ids[2]!, at_ms: serving_ms, type: "etcd.compact", member, behind: 0 },
    { id: ids[3]!, ...when(0), type: "etcd.compact", member, behind: drawn.behind }
  ]
  return { ...input, faults: validFaults([...input.faults, ...faults], input.topology),
    operations: [...input.operations, ...compactions].toSorted((a, b) => a.at_ms - b.at_ms) }
}
