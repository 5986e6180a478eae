/** Waits for an API server that is starting. Until it has loaded its roles, it answers every request with 403. */
import type { Cluster } from "#harness/modes/judge/record/cluster.ts"
import { withTimeout } from "#harness/modes/judge/record/transport.ts"

const poll_ms = 500
const polls_max = 60 // ASSUMED: an API server starts within 30 s.
const request_max_ms = 5_000

export interface Waiting {
  /** Resolves after `ms`, or when the signal aborts. */
  readonly wait: (ms: number, signal: AbortSignal) => Promise<void>
  /** Called once, when a snapshot first waits for the server to become ready. */
  readonly waitsForServer?: (server: string) => void
}

/** A server that does not offer /readyz, or that refuses the credentials, will not answer otherwise later. */
const isStarting = async (cluster: Cluster, signal: AbortSignal): Promise<boolean> => {
  try {
    const { body, code } = await cluster.get("/readyz", withTimeout(signal, request_max_ms))
    body.resume()
    return code === 403 || code === 429 || code >= 500
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    return code === "ECONNREFUSED" || code === "ECONNRESET"
  }
}

/** Returns a function that resolves when the server is ready, or when the time for all waits together is used up. */
export const readinessOf = (
  cluster: Cluster,
  signal: AbortSignal,
  { wait, waitsForServer }: Waiting
): (() => Promise<void>) => {
  let polls = 0
  let waiting: Promise<void> | undefined
  const poll = async (): Promise<void> => {
    while (polls < polls_max && !signal.aborted && (await isStarting(cluster, signal))) {
      if (polls++ === 0) waitsForServer?.(cluster.server)
      await wait(poll_ms, signal)
    }
  }
  return () => (waiting ??= poll().finally(() => (waiting = undefined)))
}
