/** A request that the HTTP server answers itself, without a write to the cluster, and its reply. */
import type { Duplex } from "node:stream"
import type { Backend } from "#impl/http/backend.ts"
import type { User } from "#impl/ports/api.ts"

export interface Call {
  readonly backend: Backend
  readonly user: User
  /** The first word of the user agent. */
  readonly client: string
  readonly method: string
  readonly path: string
  readonly query: URLSearchParams
  /** Reads and decodes the body. Throws Refusal. */
  readonly body: () => Promise<object>
  /** Aborted when the client goes away. */
  readonly signal: AbortSignal
}

/**
 * An object in the negotiated media type; text, by default plain, that is sent as it is produced; or another protocol
 * that takes over the connection.
 */
export type Reply =
  | { readonly code: number; readonly object: object }
  | { readonly text: AsyncIterable<string> | Iterable<string>; readonly mediaType?: string }
  | { readonly upgrade: (socket: Duplex) => void }
