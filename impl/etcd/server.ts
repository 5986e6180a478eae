/**
 * Serves a member's clients: reads, transactions and watches. Spec: model/etcd.ts, chart etcd.request.
 *
 * Transactions go through raft. Linearizable reads are batched into rounds, and wait until a majority has confirmed the
 * leader and this member has applied the entries committed by then. Serializable reads use the local store.
 * Deviates: A member without a leader rejects a request at once, with no effect. etcd holds it until a leader is
 * elected or it times out, and its outcome is then unknown. (row outage-timing)
 */
import type { Connection, Timer } from "#impl/ports.ts"
import type { ClientFrame, Request, Response } from "#impl/ports/etcd.ts"
import { readIndexRetry_ms, requestTimeout_ms } from "#model/limits/etcd.ts"
import { drain, sendTo, type Member } from "#impl/etcd/member.ts"
import type { Command } from "#impl/etcd/messages.ts"
import * as Mvcc from "#impl/etcd/mvcc.ts"
import { propose } from "#impl/etcd/replication.ts"
import * as Watch from "#impl/etcd/watch.ts"

interface Pending {
  readonly deadline_ms: number
  readonly respond: (response: Response) => void
  isDone: boolean
  /** The id of the raft proposal, or "" for a read. */
  readonly proposal: string
}
interface Read {
  readonly pending: Pending
  readonly serve: () => Response
}

export interface Server {
  readonly member: Member
  connections: number
  proposals: number
  /** Round ids differ between incarnations, so that a late response cannot confirm a later read. */
  readRound: number
  /** Reads for the next round. */
  waiting: Array<Read>
  round: { readonly id: number; readonly reads: ReadonlyArray<Read>; timer: Timer } | undefined
  /** Confirmed reads whose index this member has not applied yet. */
  confirmed: Array<{ readonly index: number; readonly reads: ReadonlyArray<Read> }>
  /** All requests have the same timeout, so they expire in FIFO order and share one timer. */
  expiries: Array<Pending>
  expiryTimer: Timer | undefined
}

const noLeader: Response = { type: "error", code: "noLeader" }
const timedOut: Response = { type: "error", code: "timeout" }

export const make = (member: Member): Server => {
  const server: Server = { member, connections: 0, proposals: 0, readRound: member.process.incarnation * 1e9,
    waiting: [], round: undefined, confirmed: [], expiries: [], expiryTimer: undefined }
  member.onRead = (id, index) => confirmRound(server, id, index)
  member.onApplied = () => serveConfirmed(server)
  return server
}

export const accept = (server: Server, connection: Connection): void => {
  const client: Watch.Client = { number: server.connections++, connection, watches: new Map() }
  const { hub } = server.member
  connection.handle({
    frame: (frame: ClientFrame) => {
      switch (frame.type) {
        case "request":
          handle(server, connection, frame.id, frame.request)
          return
        case "watch":
          Watch.open(hub, client, frame.id, frame.prefix, frame.startRevision, server.member.raft.leader !== "")
          return
        case "watchCancel":
          Watch.close(hub, client, frame.id, true)
          return
        case "progress":
          Watch.progress(hub, client, frame.id)
          return
        case "defragment":
      }
    },
    closed: () => Watch.closeAll(hub, client)
  })
}

const handle = (server: Server, connection: Connection, id: number, request: Request): void => {
  const respond = (response: Response): void =>
    connection.send({ type: "response", id, response }, "response")
  if (request.type === "range") {
    const serve = (): Response => Mvcc.range(server.member.store, request)
    if (request.serializable === true) respond(serve())
    else read(server, respond, serve)
  } else write(server, respond, request)
}

const write = (server: Server, respond: (response: Response) => void, command: Command): void => {
  const { member } = server
  const { raft, process } = member
  if (raft.leader === "") {
    respond(noLeader)
    return
  }
  const proposal = `${process.name}#${process.incarnation}-${++server.proposals}`
  const pending = addPending(server, respond, proposal)
  member.waiters.set(proposal, (response) => finish(server, pending, response))
  if (raft.role === "leader") {
    propose(raft, proposal, command)
    drain(member)
  } else sendTo(member, raft.leader, { type: "propose", proposal, command })
}

const read = (server: Server, respond: (response: Response) => void, serve: () => Response): void => {
  if (server.member.raft.leader === "") {
    respond(noLeader)
    return
  }
  server.waiting.push({ pending: addPending(server, respond, ""), serve })
  if (server.round === undefined) startRound(server)
}

const startRound = (server: Server): void => {
  const reads = server.waiting
  server.waiting = []
  if (reads.length === 0) return
  server.round = { id: ++server.readRound, reads, timer: retryLater(server) }
  requestReadIndex(server, server.readRound)
}

const requestReadIndex = (server: Server, id: number): void => {
  const { member } = server
  const { raft } = member
  if (raft.role === "leader") {
    raft.parts.readIndex(raft, raft.id, id)
    drain(member)
  } else if (raft.leader !== "") sendTo(member, raft.leader, { type: "readIndex", id })
}

/** Retries the ReadIndex request, in case it or its response was lost or the leader changed. */
const retryLater = (server: Server): Timer => server.member.process.after(readIndexRetry_ms, () => {
  const { round } = server
  if (round === undefined) return
  round.timer = retryLater(server)
  requestReadIndex(server, round.id)
})

const confirmRound = (server: Server, id: number, index: number): void => {
  const { round } = server
  if (round === undefined || round.id !== id) return
  round.timer.cancel()
  server.round = undefined
  server.confirmed.push({ index, reads: round.reads })
  serveConfirmed(server)
  startRound(server)
}

const serveConfirmed = (server: Server): void => {
  const { confirmed, member } = server
  server.confirmed = confirmed.filter(({ index }) => index > member.applied)
  for (const { index, reads } of confirmed) {
    if (index > member.applied) continue
    for (const { pending, serve } of reads) if (!pending.isDone) finish(server, pending, serve())
  }
}

const addPending = (server: Server, respond: (response: Response) => void, proposal: string): Pending => {
  const deadline_ms = server.member.process.monotonic_ms() + requestTimeout_ms
  const pending: Pending = { deadline_ms, respond, isDone: false, proposal }
  server.expiries.push(pending)
  if (server.expiryTimer === undefined) armExpiry(server)
  return pending
}

const finish = (server: Server, pending: Pending, response: Response): void => {
  pending.isDone = true
  server.member.waiters.delete(pending.proposal)
  pending.respond(response)
}

const armExpiry = (server: Server): void => {
  const now_ms = server.member.process.monotonic_ms()
  const isOver = (pending: Pending): boolean => pending.isDone || pending.deadline_ms <= now_ms
  const firstOpen = server.expiries.findIndex((pending) => !isOver(pending))
  const finished = server.expiries.splice(0, firstOpen === -1 ? server.expiries.length : firstOpen)
  for (const pending of finished) if (!pending.isDone) finish(server, pending, timedOut)
  const next = server.expiries[0]
  server.expiryTimer = next === undefined ? undefined
    : server.member.process.after(next.deadline_ms - now_ms, () => armExpiry(server))
}
