/**
 * Allocates node ports in a single RangeAllocation object, with conditional writes. Spec: model/api-server.ts, chart
 * api-server.object.
 *
 * Deviates: The RangeAllocation for node ports stores a list instead of a bitmap, has ordinary metadata, and is created
 * on the first allocation. No property sees this, because the API does not serve that object.
 * Source: kubernetes registry/core/service/allocator/storage/storage.go, portallocator/allocator.go, v1.36.
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import { ApiFailed, internalError, invalid, modified } from "#impl/api-server/status.ts"
import type { Decision } from "#impl/api-server/storage.ts"
import type { ApiObject } from "#model/kinds.ts"
import { nodePort_max, nodePort_min } from "#model/limits/node-network.ts"
import { invalidValue } from "#model/objects/causes.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"
import { timeOf } from "#model/objects/time.ts"

/**
 * The size of the lower band, which is preferably left for requested ports. Source: calculateRangeOffset: 2,768 / 32.
 */
const staticBand = 86

export interface RangeAllocation {
  readonly apiVersion: "v1"
  readonly kind: "RangeAllocation"
  readonly metadata: ObjectMeta
  readonly range: string
  /** In ascending order. */
  readonly data: ReadonlyArray<number>
}

const name = "servicenodeports"
const range = `${nodePort_min}-${nodePort_max}`
interface Request {
  readonly deadline_ms: number
  readonly dryRun?: boolean
  readonly expected?: number
}
type Change = (taken: ReadonlySet<number>) => ReadonlySet<number> | ApiFailed

export class NodePorts {
  readonly #context: Base
  /** The ports as this server last wrote or read them. */
  #remembered: ReadonlyArray<number> = []
  #hasRead = false
  #hasWritten = false
  #mayHaveAllocations = true

  constructor(context: Base) {
    this.#context = context
  }

  /**
   * False if the allocation did not exist at this server's last read, and the server has never tried to write it. An
   * empty allocation is not enough: etcd may still commit a write that timed out.
   */
  get mayHaveAllocations(): boolean {
    return this.#mayHaveAllocations
  }

  /** Reads the allocation from etcd; undefined if it was never created. */
  read(deadline_ms: number): Effect.Effect<RangeAllocation | undefined, ApiFailed> {
    return Effect.map(this.#context.storage.find("ranges", "", name, deadline_ms), (found) => {
      const stored = found as unknown as RangeAllocation | undefined
      if (!this.#hasRead) this.#remembered = stored?.data ?? []
      this.#hasRead = true
      this.#mayHaveAllocations = stored !== undefined || this.#hasWritten
      return stored
    })
  }

  /** `expected`: the revision that the allocation must still have. */
  change(change: Change, { deadline_ms, dryRun = false, expected }: Request): Effect.Effect<void, ApiFailed> {
    const { draws, parts, process, storage } = this.#context
    const decide = (existing: ApiObject | undefined): Decision => {
      const stored = existing as unknown as RangeAllocation | undefined
      if (expected !== undefined && Number(stored?.metadata.resourceVersion ?? 0) !== expected) {
        return { type: "refuse", status: modified("ranges", name) }
      }
      const taken = parts.portsInUse(this.#remembered, stored?.data ?? [])
      const next = change(new Set(taken))
      if (next instanceof ApiFailed) return { type: "refuse", status: next.status }
      const data = [...next].toSorted((a, b) => a - b)
      if (!dryRun) {
        this.#remembered = data
        this.#mayHaveAllocations = this.#hasWritten = true
      }
      const metadata = stored?.metadata ?? {
        name, uid: draws.uuid("api-server/uid", name), creationTimestamp: timeOf(process.wall_ms()), resourceVersion: ""
      }
      return { type: "write", object: { apiVersion: "v1", kind: "RangeAllocation", metadata, range, data } as never }
    }
    return storage.change("ranges", "", name, undefined, decide, deadline_ms, dryRun).pipe(Effect.asVoid)
  }

  /** Allocates the port that a client requested in `field`. */
  take(service: string, field: string, port: number, request: Request): Effect.Effect<void, ApiFailed> {
    const invalidPort = (reason: string): ApiFailed =>
      new ApiFailed({ status: invalid("services", service, [invalidValue(field, port, reason)]) })
    if (port < nodePort_min || port > nodePort_max) {
      return Effect.fail(invalidPort("provided port is not in the valid range. The range of valid ports is " + range))
    }
    return this.change((taken) => taken.has(port) ? invalidPort("provided port is already allocated")
      : new Set([...taken, port]), request)
  }

  /** Allocates any free port. `identity` keys the random choice. */
  takeAny(identity: string, request: Request): Effect.Effect<number, ApiFailed> {
    return Effect.suspend(() => {
      const { draws } = this.#context
      const size = nodePort_max + 1 - nodePort_min - staticBand
      const start = draws.below("api-server/nodePort", identity, size)
      let found = 0
      return this.change((taken) => {
        const upper = Array.from({ length: size }, (_, i) => nodePort_min + staticBand + (start + i) % size)
        const lower = Array.from({ length: staticBand }, (_, i) => nodePort_min + i)
        found = [...upper, ...lower].find((port) => !taken.has(port)) ?? 0
        return found > 0 ? new Set([...taken, found])
          : new ApiFailed({ status: internalError("failed to allocate a nodePort: range is full") })
      }, request).pipe(Effect.map(() => found))
    })
  }

  /** Releases ports. A failure is left to the repair loop. */
  free(ports: ReadonlyArray<number>, deadline_ms: number): Effect.Effect<void> {
    return ports.length === 0 ? Effect.void
      : this.change((taken) => new Set([...taken].filter((port) => !ports.includes(port))), { deadline_ms })
        .pipe(Effect.ignore)
  }
}
