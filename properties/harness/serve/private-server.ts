/** A loopback server and a temporary kubeconfig for it, for a command that Plimsoll starts itself. */
import { Effect, type Scope } from "effect"
import { listen, type Listening, type ListenOptions } from "#impl/http/server.ts"
import { temporaryFile } from "#properties/harness/processes/temporary-directory.ts"
import type { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { kubeconfigOf } from "#properties/harness/serve/kubeconfig.ts"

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
