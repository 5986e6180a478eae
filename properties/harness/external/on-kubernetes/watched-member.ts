/**
 * A real etcd member below real API servers. Plimsoll watches its commits, and passes on an administrator's requests.
 */
import { compactionKey } from "#impl/api-server/codec.ts"
import type { ClientFrame, Operation, Request } from "#impl/ports/etcd.ts"
import type { MemberOutput } from "#harness/generate/member-output.ts"
import type { Commits } from "#harness/external/on-kubernetes/commits.ts"
import { request } from "#harness/external/real-etcd/client.ts"
import { GrpcClient } from "#harness/external/real-etcd/grpc.ts"
import { type Ensemble, MemberProcess } from "#harness/external/real-etcd/member-process.ts"

/** Kubernetes stores the revision of a compaction as a bare number. */
const asStored = (operation: Operation): Operation => {
  if (operation.type !== "put" || operation.key !== compactionKey) return operation
  return { ...operation, value: Object((operation.value as { readonly revision: number }).revision) as object }
}

const forKubernetes = (given: Request): Request =>
  given.type === "txn" ? { ...given, success: given.success.map(asStored) } : given

export class WatchedMember {
  readonly #process: MemberProcess
  readonly #commits: Commits
  readonly #emit: (output: MemberOutput) => void
  #grpc: GrpcClient | undefined

  constructor(index: number, command: ReadonlyArray<string>, commits: Commits, ensemble: Ensemble) {
    const { cluster } = ensemble
    const relay = cluster.etcdRelays[index]!
    const onExit = (): void => this.#emit({ type: "exited" })
    this.#commits = commits
    this.#emit = (output) => cluster.addOutput(index, output)
    relay.listener = (connection, frame) => cluster.clock.defer(() => this.#fromClient(connection, frame))
    this.#process = new MemberProcess(
      {
        standIn: relay.standIn,
        command,
        delays: undefined,
        onStart: () => this.#disconnect(),
        onSync: () => {},
        onExit
      },
      ensemble
    )
  }

  /** Opens the watch of the commits, if the member listens and has none. */
  poll(): void {
    if (this.#grpc !== undefined || !this.#process.isListening) return
    const { isCurrent, stream } = this.#process.connect()
    const onEnd = (): void => this.#disconnect()
    this.#grpc = new GrpcClient(stream, onEnd)
    this.#commits.watch(this.#grpc, { isCurrent, emit: this.#emit, onEnd })
  }

  #fromClient(connection: number, frame: ClientFrame | undefined): void {
    if (frame === undefined) return
    if (frame.type !== "request" || this.#grpc === undefined) return this.#emit({ type: "closed", connection })
    request(this.#grpc, forKubernetes(frame.request), (response) =>
      this.#emit({ type: "frame", connection, frame: { type: "response", id: frame.id, response } })
    )
  }

  #disconnect(): void {
    this.#grpc?.close()
    this.#grpc = undefined
  }
}
