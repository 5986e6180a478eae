/** One real etcd member in the rig: its process, and the link between that and its relay. */
import type { ClientFrame } from "#impl/ports/etcd.ts"
import type { MemberOutput } from "#harness/generate/member-output.ts"
import type { CommittedHistory } from "#harness/external/real-etcd/history.ts"
import { MemberLink } from "#harness/external/real-etcd/link.ts"
import { type Ensemble, MemberProcess, type MemberSetup } from "#harness/external/real-etcd/member-process.ts"
import type { EtcdRelay } from "#harness/run/etcd-relay.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"

export interface RigSetup extends Pick<MemberSetup, "command" | "delays"> {
  readonly index: number
  readonly relay: EtcdRelay
  readonly history: CommittedHistory
}

export class RealMember {
  readonly process: MemberProcess
  /** The clients' requests so far. */
  requests = 0
  readonly #setup: RigSetup
  readonly #cluster: LiveCluster
  #link: MemberLink | undefined
  #hasServed = false

  constructor(setup: RigSetup, ensemble: Ensemble) {
    const { command, delays, relay } = setup
    const { cluster } = ensemble
    this.#setup = setup
    this.#cluster = cluster
    relay.listener = (connection, frame) => cluster.clock.defer(() => this.#fromClient(connection, frame))
    this.process = new MemberProcess(
      {
        standIn: relay.standIn,
        command,
        delays,
        onStart: () => this.#link?.close(),
        onSync: (file) => {
          if (this.#hasServed) this.#emit({ type: "observed", event: { type: "member.syncing", file } })
        },
        onExit: () => this.#emit({ type: "exited" })
      },
      ensemble
    )
  }

  /** Observes the member. With `probe`, it also tries the write of that name. */
  poll(probe: string | undefined): void {
    const { history, relay } = this.#setup
    if (!this.process.isListening) return
    if (this.#link?.isOpen !== true) {
      const { isCurrent, stream } = this.process.connect()
      this.#link = new MemberLink(stream, history, (output) => this.#emit(output), isCurrent)
    }
    this.#link.poll()
    this.#hasServed ||= this.#link.isServing
    if (probe !== undefined) this.#link.probe(probe, `${relay.standIn.name} at ${this.#cluster.elapsed_ms} ms`)
  }

  #emit(output: MemberOutput): void {
    this.#cluster.addOutput(this.#setup.index, output)
  }

  #fromClient(connection: number, frame: ClientFrame | undefined): void {
    if (frame !== undefined) this.requests++
    if (this.#link?.isServing === true) this.#link.fromClient(connection, frame)
    else if (frame !== undefined) this.#emit({ type: "closed", connection })
  }
}
