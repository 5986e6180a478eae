/** The faults of `serve --faults`. Each begins at a write of a client, chosen at random. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Backend } from "#impl/http/backend.ts"
import { Chance } from "#impl/sim/draws.ts"
import type { FaultSettings, ServedFaultType } from "#harness/modes/serve/fault-flags.ts"
import { canConflict, Interceptor, lostAnswer, refusal } from "#harness/external/server/interceptor.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { replaceByNamesake } from "#harness/external/server/namesake.ts"
import type { OwnedController } from "#harness/external/server/owned-controller.ts"

export interface RandomFaultOptions extends FaultSettings {
  readonly cluster: LiveCluster
  readonly seed: number
  readonly controller: OwnedController | undefined
  readonly say: (text: string) => void
  /** Aborted when the session ends. */
  readonly signal: AbortSignal
}

/** ASSUMED: long enough for a controller to act on a stale cache, and short beside the timeouts of tests. */
const lasting_ms = 1_000
const nodeLoss_ms = 60_000
/** How many earlier writes a server may be behind. */
const behind_max = 10

export class RandomFaults {
  readonly backend: Backend
  /** By type. */
  readonly counts: Partial<Record<ServedFaultType, number>> = {}
  /** No fault begins while this is true. */
  isSuspended = false
  readonly #options: RandomFaultOptions
  readonly #interceptor: Interceptor
  readonly #stream: ReturnType<Chance["stream"]>
  readonly #revisions: Array<number> = []
  /** One lasting fault at a time lets a client make progress. */
  #isBusy = false

  constructor(options: RandomFaultOptions) {
    this.#options = options
    this.#stream = new Chance(options.seed).stream("serve", "faults")
    this.backend = this.#interceptor = new Interceptor(options.cluster, { onWrite: async (write, forward, agent) => {
      const result = await this.#onWrite(write, forward, agent)
      options.controller?.onWritten(result)
      if (result.type === "object") this.#revisions.push(Number(result.object.metadata.resourceVersion))
      this.#revisions.splice(0, this.#revisions.length - behind_max)
      return result
    } })
  }

  /** True while a lasting fault is in force. */
  get isBusy(): boolean {
    return this.#isBusy
  }

  #pick<A>(items: ReadonlyArray<A>): A | undefined {
    return items.length === 0 ? undefined : items[this.#stream.below(items.length)]
  }

  /** kubectl, Leases and Events are left alone unless a filter names them. */
  #isSelected(write: Mutation, agent: string): boolean {
    const { filters } = this.#options
    const has = (values: ReadonlyArray<string>, value = "", isUsual = true): boolean =>
      values.length === 0 ? isUsual : values.includes(value) || values.includes(value.split(".")[0]!)
    return has(filters.agent, agent, agent !== "kubectl") && has(filters.verb, write.verb)
      && has(filters.resource, write.resource, !["leases", "events"].includes(write.resource))
      && has(filters.manager, "fieldManager" in write ? write.fieldManager : undefined)
  }

  async #onWrite(write: Mutation, forward: () => Promise<CallResult>, agent: string): Promise<CallResult> {
    const { cluster, controller, rate, say, types } = this.#options
    if (this.isSuspended) return forward()
    if (this.#isBusy || !this.#isSelected(write, agent) || this.#stream.unit() >= rate) return forward()
    const type = this.#pick(types.filter((one) => (one !== "namesake" || write.verb === "delete")
      && (one !== "lose-lease" || controller!.leaseDuration_ms > 0)))
    if (type === undefined) return forward()
    const name = "name" in write ? write.name : "object" in write ? write.object.metadata?.name ?? "" : ""
    const fault =
      `${type} at "${write.verb} ${write.resource} ${[write.namespace, name].filter(Boolean).join("/")}" of ${agent}`
    this.counts[type] = (this.counts[type] ?? 0) + 1
    cluster.note({ type: "operator.faulted", fault })
    say(`Fault: ${fault}`)
    const codes = canConflict(write) ? [409, 429, 500] as const : [429, 500] as const
    if (type === "refuse") return refusal(this.#pick(codes)!)
    if (type === "lose-answer") return forward().then(() => lostAnswer)
    if (type === "namesake") return replaceByNamesake(cluster, write).then(forward)
    const isOfProcess = type === "crash" || type === "downtime" || type === "stale-restart"
    this.#isBusy = true
    const result = isOfProcess ? await forward() : undefined
    // A command that cannot be started again ends like one that exits.
    void this.#lasting(type, write, agent).catch((error: unknown) => say(String(error))).finally(() => this.#isBusy =
      false)
    return result ?? forward()
  }

  async #lasting(type: ServedFaultType, write: Mutation, agent: string): Promise<void> {
    const { cluster, controller, signal } = this.#options
    const wait = (ms: number): Promise<void> => sleep(ms, undefined, { signal }).catch(() => {})
    const watched = this.#pick(this.#interceptor.watches.filter((one) => one.userAgent === agent))?.request.resource
    const node = this.#pick([...cluster.committed("nodes").keys()]) ?? ""
    switch (type) {
      case "restart-api-server": cluster.inject({ type: "process.crash", process: "api-server/0",
        restart_ms: lasting_ms })
        return wait(3 * lasting_ms)
      case "lose-node": return cluster.inject({ type: "machine.powerLoss", machine: node, duration_ms: nodeLoss_ms })
      case "kill-containers": return cluster.inject({ type: "containers.kill", machine: node })
      case "lose-lease": {
        const release = await controller!.depose(signal)
        return wait(controller!.leaseDuration_ms).then(release)
      }
      case "crash": case "downtime": case "stale-restart": {
        await controller!.crash()
        if (type === "downtime") await wait(3 * lasting_ms)
        const revision = type === "stale-restart" ? this.#pick(this.#revisions) : undefined
        const catchUp = revision && watched && this.#interceptor.fallBehind(watched, revision, () => {})
        await controller!.start()
        return catchUp ? wait(3 * lasting_ms).then(catchUp) : undefined
      }
      default: {
        const resource = type === "stale-write" ? write.resource : watched
        const release = this.#interceptor.hold(({ request, userAgent }) =>
          userAgent === agent && (type === "merge-steps" || request.resource === resource))
        await wait(lasting_ms)
        return release(type === "expire-watch" ? "expire" : type === "merge-steps" ? "merge" : "deliver")
      }
    }
  }
}
