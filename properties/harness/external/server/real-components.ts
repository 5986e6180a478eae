/** The processes that take the places of components in one run. Each follows the state of its relay. */
import { Effect, type Scope } from "effect"
import type { Line } from "#model/events.ts"
import { electionOf, isNodeAgent, type NodeAgent } from "#model/events/replaceable.ts"
import { relaysOf, replacedIn, type Topology } from "#harness/generate/run-input.ts"
import {
  type ControlPlane,
  type ControlPlaneCommands,
  startControlPlane
} from "#harness/external/on-kubernetes/control-plane.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { type AgentOptions, AgentProcesses } from "#harness/external/server/agent-processes.ts"
import { ComponentProcess, RelayState } from "#harness/external/server/component-process.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { PodConnections } from "#harness/external/server/pod-connections.ts"
import type { Endpoint } from "#harness/external/server/private-server.ts"

export interface Commands {
  /** One for each replaced component, in their order. */
  readonly commands: ReadonlyArray<ReadonlyArray<string>>
  /** Present if etcd and the API servers are real too. */
  readonly controlPlane?: ControlPlaneCommands | undefined
  /** A second process of the controller manager, with the controllers that the first one leaves out. */
  readonly moreControllers?: ReadonlyArray<string> | undefined
}

export interface StartOptions extends Commands {
  readonly cluster: LiveCluster
  /** One for each command. */
  readonly endpoints: ReadonlyArray<Endpoint>
  /** True if another process is under test, so that its timers, ports and coverage are not mixed with theirs. */
  readonly arePeers?: boolean
  /** Receives each line that a process writes. `process` is the index of its command, or -1 for the control plane. */
  readonly onOutput?: ((process: number, at_ms: number, text: string) => void) | undefined
  readonly onFailure: (error: unknown) => void
}

const peersOf: Readonly<Record<NodeAgent, AgentOptions["peers"]>> = {
  kubelet: (toRelay) => new PodConnections(toRelay),
  "kube-proxy": undefined
}

export class RealComponents {
  /** In the order of the commands. */
  readonly processes: Array<ComponentProcess | AgentProcesses> = []
  readonly #topology: Topology
  readonly #relays: ReadonlyArray<RelayState>
  #controlPlane: ControlPlane | undefined

  constructor(topology: Topology) {
    this.#topology = topology
    this.#relays = relaysOf(topology).map((relay) => new RelayState(relay))
  }

  /** Must receive each event of the run, from the first. */
  onEvent(line: Line): void {
    for (const relay of this.#relays) relay.onEvent(line)
  }

  /** True if `follow` has something to do. The clients start once a real API server is ready. */
  get isBehind(): boolean {
    return this.#controlPlane?.hasServed !== false && this.processes.some(({ isBehind }) => isBehind)
  }

  /** Each process takes one step. Throws BadInput if a command does not reach the cluster. */
  async follow(): Promise<void> {
    if (this.isBehind) for (const each of this.processes) await each.follow()
  }

  /** Closing the scope kills the processes. */
  open(options: StartOptions): Effect.Effect<void, BadInput, Scope.Scope> {
    return Effect.gen({ self: this }, function* () {
      const {
        arePeers: isPeer,
        cluster,
        commands,
        controlPlane,
        endpoints,
        moreControllers,
        onFailure,
        onOutput
      } = options
      const scope = yield* Effect.scope
      const outputOf = (index: number): AgentOptions["onOutput"] =>
        onOutput && ((text) => onOutput(index, cluster.elapsed_ms, text))
      const addProcess = (index: number, command: ReadonlyArray<string>): void => {
        const { kubeconfig, network, server } = endpoints[index]!
        const state = this.#relays[index]!
        // A commit names only its user agent, by which the properties must tell the processes apart.
        const userAgent = this.#relays.length === 1 ? undefined : electionOf(state.relay)
        const own = { scope, cluster, command, kubeconfig, network, userAgent, isPeer, onOutput: outputOf(index) }
        const process = new ComponentProcess(state, own)
        server?.serve(process.backend)
        this.processes.push(process)
      }
      for (const [index, agent] of replacedIn(this.#topology).entries()) {
        const command = commands[index]!
        if (!isNodeAgent(agent)) {
          addProcess(index, command)
          continue
        }
        const own = { agent, command, kubeconfig: endpoints[index]!.kubeconfig, onOutput: outputOf(index) }
        const directory = yield* temporaryDirectory(agent)
        this.processes.push(new AgentProcesses({ ...own, scope, cluster, directory, peers: peersOf[agent] }))
      }
      if (moreControllers !== undefined)
        addProcess(replacedIn(this.#topology).indexOf("controller-manager"), moreControllers)
      if (controlPlane === undefined) return
      this.#controlPlane = yield* startControlPlane(controlPlane, this.#topology, {
        cluster,
        onFailure,
        onOutput: outputOf(-1)
      })
    })
  }
}
