/**
 * Which creations a controller needs although they are refused. Requests with a generated name cannot be distinguished,
 * so they look like repetitions. But a sync sends them in batches of 1, 2, 4, …, and it finishes the batch in which one
 * fails. So each success allows two more. The refusal of a terminating namespace counts as a success.
 * Source: pkg/controller/replicaset/replica_set.go manageReplicas, slowStartBatch; job/job_controller.go manageJob;
 * daemon/daemon_controller.go syncNodes, v1.36.
 */
import type { Line } from "#model/events.ts"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
import { burstReplicas_max } from "#model/limits/controllers/replica-set.ts"
import type { History } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { isNamespaceTerminating } from "#properties/framework/obstacles/creation.ts"

/**
 * A controller awaits the pods that a terminating namespace has refused until its expectations expire. They began
 * before its rate limiter released the first request.
 */
const awaited_ms = expectationsTimeout_ms / 2 // ASSUMED

/** The creations for one subject. An external process names no subject, so all those in a namespace share one. */
interface SlowStart {
  sync: Sync<Request> | undefined
  /** How many subjects may have sent them. No sync creates more pods than that of a ReplicaSet. */
  subjects: number
  /** The further creations that the successes allow. */
  allowed: number
  /** The refusals of a terminating namespace since `refused_ms`. */
  refusals: number
  refused_ms: number
  answered_ms: number
}

/** Undefined for any request but a creation with a generated name. */
const nameOf = ({ actor, event }: Line | Request, sync: Sync<Request> | undefined): string | undefined =>
  event.type === "request.sent" && event.verb === "create" && event.key.endsWith("/")
    ? `${actor} ${event.resource} ${sync?.key ?? event.key}`
    : undefined

export class SlowStarts {
  readonly #history: History
  readonly #keysOf: (request: Request) => ReadonlyArray<string>
  readonly #all = new Map<string, SlowStart>()
  #swept_ms = 0

  constructor(history: History, keysOf: (request: Request) => ReadonlyArray<string>) {
    this.#history = history
    this.#keysOf = keysOf
  }

  /** Call it once for each request. Returns true for a creation that an earlier success allows. */
  take(line: Line, sync: Sync<Request> | undefined): boolean {
    const name = nameOf(line, sync)
    const start = name === undefined ? undefined : this.#all.get(name)
    if (start === undefined || start.sync !== sync || start.allowed === 0) return false
    start.allowed--
    return true
  }

  noteResponse(request: Request, code: number): void {
    const name = nameOf(request, request.sync)
    if (name === undefined) return
    const isTerminating = code === 403 && isNamespaceTerminating(this.#history, request.event.key.slice(0, -1))
    if (code >= 300 && !isTerminating) return
    const { at_ms } = this.#history
    const start = this.#startOf(name, request)
    if (!isTerminating || start.refusals === 0 || at_ms - start.refused_ms >= awaited_ms) {
      start.refusals = 0
      start.refused_ms = at_ms
    }
    const most = burstReplicas_max * start.subjects
    if (isTerminating && 2 * ++start.refusals > most) return
    start.allowed = Math.min(most, start.allowed + 2)
  }

  /** The next process of this actor awaits no pods. */
  forget(actor: string): void {
    for (const name of this.#all.keys()) if (name.startsWith(`${actor} `)) this.#all.delete(name)
  }

  #startOf(name: string, request: Request): SlowStart {
    const { at_ms } = this.#history
    if (at_ms - this.#swept_ms >= expectationsTimeout_ms) {
      for (const [other, { answered_ms }] of this.#all) if (answered_ms < this.#swept_ms) this.#all.delete(other)
      this.#swept_ms = at_ms
    }
    const { sync } = request
    const start = this.#all.get(name) ?? { sync, subjects: 1, allowed: 0, refusals: 0, refused_ms: 0, answered_ms: 0 }
    this.#all.set(name, start)
    if (start.sync !== sync) start.allowed = 0
    if (sync === undefined) start.subjects = Math.max(start.subjects, this.#keysOf(request).length)
    start.sync = sync
    start.answered_ms = at_ms
    return start
  }
}
