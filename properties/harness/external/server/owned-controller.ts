/** A controller's processes and their Leases: starts them, kills them, and takes the leadership away. */
import type { CallResult } from "#impl/client/transport.ts"
import type { Backend } from "#impl/http/backend.ts"
import type { Request } from "#impl/ports/api.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { type Invocation, Supervisor, type SupervisorOptions } from "#harness/external/server/supervisor.ts"

export interface OwnedOptions extends Omit<SupervisorOptions, "backend" | "invocation" | "onExit"> {
  readonly invocationFor?: (replica: number) => Invocation
  /** On virtual time, each replica has its own. */
  readonly backendFor?: (replica: number) => Backend
  readonly onExit: (how: string, replica: number) => void
}

export const leaderAnnotation = "control-plane.alpha.kubernetes.io/leader"
const rivalRenewal_ms = 500
const user = { name: "plimsoll", groups: ["system:masters"] }

/** Sends a request of Plimsoll's own. */
export const sendOwn = (cluster: LiveCluster, request: object): Promise<CallResult> =>
  cluster.send("plimsoll", { ...request, user } as unknown as Request).result

export class OwnedController {
  /** The replica that last wrote a Lease. Only virtual time has a second one. */
  leader = 0
  readonly #options: OwnedOptions
  readonly #leases = new Map<string, Lease>()
  /** Older versions of client-go keep the holder in a ConfigMap too. */
  readonly #locks = new Map<string, ApiObject>()
  readonly replicas: ReadonlyArray<Supervisor>
  #renewed_ms = 0

  constructor(options: OwnedOptions) {
    this.#options = options
    this.replicas = [0, 1].map((replica) => new Supervisor({ ...options,
      invocation: options.invocationFor?.bind(undefined, replica),
      backend: options.backendFor?.(replica) ?? options.cluster, onExit: (how) => options.onExit(how, replica) }))
  }

  get #supervisor(): Supervisor {
    return this.replicas[this.leader]!
  }

  get #now_ms(): number {
    return this.#options.cluster.clock.now_ms()
  }

  /** The name under which it holds its first Lease. */
  get identity(): string | undefined {
    return this.#leases.values().next().value?.spec.holderIdentity
  }

  get isRunning(): boolean {
    return this.#supervisor.isRunning
  }

  get lastLines(): ReadonlyArray<string> {
    return this.#supervisor.lastLines
  }

  /** The longest duration of its Leases; 0 if it holds none. */
  get leaseDuration_ms(): number {
    return 1_000 * Math.max(0, ...[...this.#leases.values()].map(({ spec }) => spec.leaseDurationSeconds ?? 0))
  }

  /** True if it holds a Lease whose renewal is overdue, as on an overloaded host. A leader must then exit. */
  get isRenewalLate(): boolean {
    return this.#leases.size > 0 && this.#now_ms - this.#renewed_ms > this.leaseDuration_ms / 2
  }

  /** True if an earlier process held a Lease, and this one has not acquired it yet. */
  get isStandby(): boolean {
    return this.#leases.size > 0 && this.#renewed_ms === Infinity
  }

  /** Receives the answer to each of the controller's writes. */
  onWritten(result: CallResult, replica = 0): void {
    const lease = result.type === "object" && result.object.kind === "Lease" ? result.object : undefined
    if (result.type === "object" && result.object.kind === "ConfigMap"
      && result.object.metadata.annotations?.[leaderAnnotation] !== undefined) {
      this.#locks.set(keyOf(result.object), result.object)
    }
    if (!lease?.spec.holderIdentity || !this.replicas[replica]!.isRunning) return
    this.#leases.set(keyOf(lease), lease)
    this.#renewed_ms = this.#now_ms
    this.leader = replica
  }

  /** Throws BadInput. */
  async start(): Promise<void> {
    if (this.isRunning) return
    this.#renewed_ms = Infinity
    await this.#supervisor.start()
  }

  /** Kills the leader, and leaves its Leases to expire. */
  async killLeader(): Promise<void> {
    this.#renewed_ms = Infinity
    await this.#supervisor.kill()
  }

  /** Kills the process if it still runs, and frees its Leases, so that its successor need not wait for their expiry. */
  async crash(): Promise<void> {
    await this.#supervisor.kill()
    await this.#handLeasesTo("")
  }

  /** Pauses the process until its Leases have expired, and lets a rival hold them. Resolves to the rival's release. */
  async depose(signal: AbortSignal): Promise<() => Promise<void>> {
    const { clock } = this.#options.cluster
    this.#supervisor.setPaused(true)
    await clock.until(() => signal.aborted, this.leaseDuration_ms)
    await this.#handLeasesTo("plimsoll-rival")
    let isReleased = false
    const renew = async (): Promise<void> => {
      while (!await clock.until(() => isReleased || signal.aborted, rivalRenewal_ms) && !signal.aborted) {
        await this.#handLeasesTo("plimsoll-rival")
      }
    }
    const renewing = renew()
    this.#supervisor.setPaused(false)
    return async () => {
      isReleased = true
      await renewing
      return this.#handLeasesTo("")
    }
  }

  async #handLeasesTo(holderIdentity: string): Promise<void> {
    const renewTime = new Date(this.#options.cluster.clock.unix_ms()).toISOString().replace("Z", "000Z")
    const metadata = { annotations: { [leaderAnnotation]: JSON.stringify(
      { holderIdentity, renewTime, leaseDurationSeconds: this.leaseDuration_ms / 1_000 }) } }
    await Promise.all([...this.#locks.values()].map(({ metadata: { name, namespace } }) =>
      sendOwn(this.#options.cluster, { verb: "patch", resource: "configmaps", namespace, name, patch: { metadata } })))
    await Promise.all([...this.#leases.values()].map(({ metadata: { name, namespace } }) =>
      sendOwn(this.#options.cluster,
        { verb: "patch", resource: "leases", namespace, name, patch: { spec: { holderIdentity, renewTime } } })))
  }
}
