/**
 * etcd.member: the lifecycle of one member's data.
 *
 * States: down, torn, running, failed, dataLost (initial: down).
 * Time:   none.
 * Errors: a failed write or fsync ends the process (`wal.failed`, then it must crash). Lost or corrupt data excludes
 *         the member permanently, since it has lost its votes and acknowledged entries. Only a membership change, which
 *         is not modelled, could replace it.
 * Source: etcd-io/etcd server/storage/wal (repair.go, wal.go), server/etcdserver/bootstrap.go, v3.8.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export interface Context {
  /**
   * The number of WAL records that the member must recover to rejoin. 0: the trace shows no data directory for it.
   * Infinity: it lost its data and can never rejoin.
   */
  readonly records_min: number
}
export type Event = Judged<EventOf<"member" | "wal" | "process">>

const { take, when } = typed<Context, Event>()

const machine = setup({
  types: { context: {} as Context, events: {} as Event },
  guards: {
    /** A member may bootstrap again if it lost its disk before contacting any peer. */
    isNew: described(
      `event.members contains event.actor. context.records_min is 0, or it is finite and event.isUnknownToPeers is
        true.`,
      when("member.bootstrapped", ({ records_min }, { actor, isUnknownToPeers, members }) =>
        (records_min === 0 || (isUnknownToPeers && records_min < Infinity)) && members.includes(actor))
    ),
    /** A process may create the data directory and crash before recording that; the log is then empty. */
    hasData: described(
      "event.records ≥ context.records_min. If context.records_min is 0, event.lastIndex is 0.",
      when("member.recovered", ({ records_min }, { lastIndex, records }) =>
        records >= records_min && (records_min > 0 || lastIndex === 0))
    ),
    /**
     * Only records that were never durable, so never acknowledged, can be torn. After a first start that may be all.
     */
    isTornEnd: described(
      "Only records that were never durable are cut: event.cut ≥ 1, and event.records ≥ context.records_min.",
      when("wal.truncated", ({ records_min }, { cut, records }) => cut >= 1 && records >= records_min)
    )
  },
  actions: {
    join: assign({ records_min: 1 }),
    recover: assigning(
      "Sets context.records_min to event.records.",
      take("member.recovered", (_context, { records }) => ({ records_min: records }))
    ),
    bar: assign({ records_min: Infinity })
  }
})

const crashed = { "process.crashed": { target: "down" } } as const
const ended = { ...crashed, "process.stopped": { target: "down" } } as const
const fails = { "wal.failed": { target: "failed" } } as const
const recovers = { "member.recovered": { guard: "hasData", target: "running", actions: "recover" } } as const

export const chart = machine.createMachine({
  id: "etcd.member",
  context: { records_min: 0 },
  initial: "down",
  states: {
    down: {
      description: "The member is not running, or is reading its WAL.",
      on: {
        ...ended, ...fails, ...recovers,
        "wal.truncated": { guard: "isTornEnd", target: "torn" },
        "member.bootstrapped": { guard: "isNew", target: "running", actions: "join" },
        "member.dataLost": { target: "dataLost", actions: "bar" }
      }
    },
    torn: {
      description: "The member truncated a torn write at the end of its WAL, and replays the rest.",
      on: { ...ended, ...fails, ...recovers }
    },
    running: {
      description: "The member takes part in Raft and serves clients.",
      on: { ...ended, ...fails }
    },
    failed: {
      description: "A WAL write failed, so the disk's content is unknown. The member sends nothing more and must " +
        "crash; it cannot stop cleanly.",
      on: crashed
    },
    dataLost: {
      description: "The member lost its persistent state, and stays out of the cluster until it is replaced.",
      on: ended
    }
  }
})
