/** One connection to a running member. It carries the clients' requests, and Plimsoll's own observations. */
import type { Duplex } from "node:stream"
import type { ClientFrame, ServerFrame } from "#impl/ports/etcd.ts"
import type { ObservedEtcdEvent } from "#model/events/etcd-observed.ts"
import { configMap, prefix } from "#harness/generate/operations/etcd-values.ts"
import { methodOf, type StatusResponse } from "#harness/external/real-etcd/api.ts"
import { EtcdClient, request } from "#harness/external/real-etcd/client.ts"
import { GrpcClient } from "#harness/external/real-etcd/grpc.ts"
import type { CommittedHistory } from "#harness/external/real-etcd/history.ts"
import type { MemberOutput } from "#harness/generate/member-output.ts"

const probeKey = `${prefix}probe`

const revisionOf = (frame: ServerFrame): number => {
  const content = frame.type === "response" ? frame.response : frame
  return "revision" in content ? content.revision : 0
}

const roleIn = ({ header, leader }: StatusResponse): "leader" | "follower" | "leaderless" => {
  if (leader === 0) return "leaderless"
  return leader === header.memberId ? "leader" : "follower"
}

export class MemberLink {
  isOpen = true
  readonly #grpc: GrpcClient
  readonly #history: CommittedHistory
  readonly #emit: (output: MemberOutput) => void
  readonly #isCurrent: () => boolean
  /** By the number of their connection. */
  readonly #clients = new Map<number, EtcdClient>()
  #isObserving = false
  /** Undefined until the member has answered. */
  #role: string | undefined
  #listedRevision: number | undefined
  #isPolling = false
  /** The probe that has succeeded or is under way. */
  #probe: string | undefined

  /** `isCurrent` returns false once the process has been killed, whose answers are then dropped. */
  constructor(
    connection: Duplex,
    history: CommittedHistory,
    emit: (output: MemberOutput) => void,
    isCurrent: () => boolean
  ) {
    this.#history = history
    this.#emit = (output) => {
      if (isCurrent()) emit(output)
    }
    this.#isCurrent = isCurrent
    this.#grpc = new GrpcClient(connection, () => this.close())
  }

  get isServing(): boolean {
    return this.isOpen && this.#role !== undefined
  }

  close(): void {
    this.isOpen = false
    this.#grpc.close()
    this.#history.forget(this.#emit)
    for (const connection of this.#clients.keys()) this.#emit({ type: "closed", connection })
    this.#clients.clear()
  }

  /** Without a frame, the client has gone. */
  fromClient(connection: number, frame: ClientFrame | undefined): void {
    if (frame !== undefined) return this.#clientAt(connection).send(this.#withinHistory(frame))
    this.#clients.get(connection)?.close()
    this.#clients.delete(connection)
  }

  /** Asks for the member's status, and lists its keys if it has another revision. */
  poll(): void {
    if (this.#isPolling) return
    this.#isPolling = true
    this.#grpc.call<StatusResponse>(methodOf("status"), {}, (status) => {
      this.#isPolling = false
      if (status === undefined) return
      const role = roleIn(status)
      if (role !== this.#role) this.#emit({ type: "observed", event: { type: "member.reported", role } })
      this.#role = role
      if (!this.#isObserving) this.#observe()
      if (status.header.revision !== this.#listedRevision) this.#list(status.header.revision)
    })
  }

  /** Writes `id` to a key, unless the write with this name has succeeded or is under way. */
  probe(name: string, id: string): void {
    if (this.#probe === name || !this.isServing) return
    this.#probe = name
    const put = { type: "put", key: probeKey, value: configMap(probeKey, id) } as const
    request(this.#grpc, { type: "txn", compare: [], success: [put], failure: [] }, (response) => {
      if (response.type === "txn") this.#observed({ type: "member.probed", revision: response.revision })
      else this.#probe = undefined
    })
  }

  #observed(event: ObservedEtcdEvent & { readonly revision: number }): void {
    this.#history.emitAt(event.revision, { type: "observed", event }, this.#emit)
  }

  #list(revision: number): void {
    this.#listedRevision = revision
    request(this.#grpc, { type: "range", key: prefix, prefix: true, serializable: true }, (response) => {
      if (response.type !== "range") return void (this.#listedRevision = undefined)
      const keys = response.kvs.map(({ key, modRevision, value }) => ({
        key,
        modRevision,
        data: JSON.stringify((value as { readonly data?: object }).data ?? null)
      }))
      this.#observed({ type: "member.listed", revision: response.revision, keys })
    })
  }

  /** A watch that ends is opened again at the next poll. */
  #observe(): void {
    this.#isObserving = true
    const end = (): void => {
      observer.close()
      this.#isObserving = false
    }
    const onFrame = (frame: ServerFrame): void => {
      if (frame.type === "watchCanceled") end()
      else if (frame.type === "watchEvents" && this.#isCurrent()) this.#history.add(frame.events, this.#emit)
    }
    const observer = new EtcdClient(this.#grpc, onFrame, end)
    observer.send({ type: "watch", id: 1, prefix, startRevision: this.#history.revision + 1 })
  }

  /** A compaction must not remove a revision that no watch has shown yet. */
  #withinHistory(frame: ClientFrame): ClientFrame {
    if (frame.type !== "request" || frame.request.type !== "compact") return frame
    return {
      ...frame,
      request: { type: "compact", revision: Math.min(frame.request.revision, this.#history.revision) }
    }
  }

  #clientAt(connection: number): EtcdClient {
    const known = this.#clients.get(connection)
    if (known !== undefined) return known
    const client = new EtcdClient(
      this.#grpc,
      (frame) => this.#history.emitAt(revisionOf(frame), { type: "frame", connection, frame }, this.#emit),
      () => this.#history.emitAt(0, { type: "closed", connection }, this.#emit)
    )
    this.#clients.set(connection, client)
    return client
  }
}
