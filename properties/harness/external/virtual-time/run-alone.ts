/** Runs a program on virtual time without a cluster. */
import { Effect } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { type Launch, openSimulation } from "#harness/external/virtual-time/simulation.ts"
import type { Network } from "#harness/external/virtual-time/sockets.ts"

export interface AloneOptions extends Pick<Launch, "command" | "keepsAllOutput" | "variables"> {
  readonly seed: number
  readonly turn_max_ms?: number
  readonly outside?: Network
}

export interface Ended {
  readonly lines: ReadonlyArray<string>
  /** "with code 0", or why the program stalled. Undefined if it still ran after a simulated hour. */
  readonly how: string | undefined
}

const duration_max_ms = 3_600_000

export const runAlone = (options: AloneOptions): Effect.Effect<Ended, BadInput> =>
  Effect.gen(function* () {
    const { command, keepsAllOutput = false, outside, seed, turn_max_ms = 10_000, variables = {} } = options
    const lines: Array<string> = []
    let how: string | undefined
    const onExit = (text: string): void => void (how = text)
    const onFailure = (error: unknown): void => onExit((error as Error).message)
    const onLine = (line: string): void => void lines.push(line)
    const { signal } = new AbortController()
    const { kubeconfig, simulation } = yield* openSimulation({ seed, rbac: false, turn_max_ms, signal, onFailure })
    simulation.outside = outside
    yield* simulation.launch({ command, keepsAllOutput, variables, kubeconfig, backend: {} as Backend, onLine, onExit })
    yield* Effect.promise(() => simulation.clock.until(() => how !== undefined, duration_max_ms))
    return { lines, how }
  }).pipe(Effect.scoped)
