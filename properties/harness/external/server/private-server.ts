/** A server and a temporary kubeconfig for it, for a command that Plimsoll starts itself. */
import { Effect, type Scope } from "effect"
import { listen, type Listening, type ListenOptions } from "#impl/http/server.ts"
import { temporaryFile } from "#harness/processes/temporary-directory.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type PrivateNetwork, privateNetwork } from "#harness/external/private-network.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import { openSimulation, type Simulation, type SimulationOptions } from "#harness/external/virtual-time/simulation.ts"

export interface PrivateServer {
  readonly server: Listening
  /** The path of the file. */
  readonly kubeconfig: string
}

export const privateServer = (options: ListenOptions = {}): Effect.Effect<PrivateServer, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const server = yield* Effect.acquireRelease(
      Effect.promise(() => listen(0, options)),
      (listening) => Effect.sync(() => listening.close())
    )
    return { server, kubeconfig: yield* temporaryFile("kubeconfig", kubeconfigOf(server)) }
  })

/** It has `server` in real time, and `simulation` on virtual time. */
export interface Endpoint extends Partial<PrivateServer> {
  readonly simulation?: Simulation
  /** Present in real time if the program must not have the host's network. */
  readonly network?: PrivateNetwork
  readonly kubeconfig: string
  readonly certificate: string
  readonly api: Pick<Listening, "certificate" | "token" | "tokenFor" | "url">
}

/** Only the programs in the private network can reach this server, and they can reach nothing else. */
const confinedServer = (
  rbac: boolean
): Effect.Effect<PrivateServer & Pick<Endpoint, "network">, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const opened = yield* Effect.promise(privateNetwork)
    if ("whyNot" in opened) return yield* new BadInput({ message: `no network namespace: ${opened.whyNot}` })
    const { network } = opened
    const listener = yield* Effect.promise(() => network.listen())
    return { ...(yield* privateServer({ rbac, listener })), network }
  })

/** The server listens on a loopback port: of the private network if `isConfined`, and otherwise of the host. */
export const realTimeEndpoint = (rbac: boolean, isConfined: boolean): Effect.Effect<Endpoint, BadInput, Scope.Scope> =>
  Effect.map(isConfined ? confinedServer(rbac) : privateServer({ rbac }), (opened) => ({
    ...opened,
    certificate: opened.server.certificate,
    api: opened.server
  }))

export const virtualEndpoint = (options: SimulationOptions): Effect.Effect<Endpoint, BadInput, Scope.Scope> =>
  Effect.map(openSimulation(options), (opened) => ({
    ...opened,
    certificate: opened.simulation.server.certificate,
    api: opened.simulation.server
  }))
