/** What a real API server does, as far as the simulator learns of it. A trace keeps these as inputs of its run. */
import type { ServerFrame } from "#impl/ports/api.ts"

/** `connection` counts the clients' connections to the server. */
export type ServerOutput =
  | { readonly type: "frame"; readonly connection: number; readonly frame: ServerFrame }
  /** The result of its readiness probe has changed. */
  | { readonly type: "ready" | "unready" }
  /** It has closed its connections. */
  | { readonly type: "disconnected" }
  | { readonly type: "exited" }
