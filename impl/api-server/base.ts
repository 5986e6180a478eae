/** The part of an API server's context that admission plugins and the Service allocators need. */
import type { Cacher } from "#impl/api-server/cacher.ts"
import type { Parts } from "#impl/api-server/parts.ts"
import type { Storage } from "#impl/api-server/storage.ts"
import type { Draws, Process } from "#impl/ports.ts"
import type { Resource } from "#model/kinds.ts"

export type Cachers = { readonly [R in Resource]: Cacher }

/** Adds a warning to the response. */
export type Warn = (text: string) => void

export interface Base {
  readonly process: Process["Service"]
  readonly draws: Draws["Service"]
  readonly parts: Parts
  readonly storage: Storage
  readonly cachers: Cachers
}
