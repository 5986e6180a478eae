/**
 * The process of one real API server on its machine, over all its starts. As kubeadm's probes do, /readyz decides
 * whether the load balancer sends it new clients, and a server that is not ready for too long is restarted.
 */
import { basename } from "node:path"
import type { ClientFrame } from "#impl/ports/api.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { livenessFailing_ms, livenessPeriod_ms, readinessFailures_max } from "#model/limits/api-server.ts"
import type { ServerOutput } from "#harness/generate/server-output.ts"
import type { Commits } from "#harness/external/on-kubernetes/commits.ts"
import { revisionIn } from "#harness/external/on-kubernetes/http-response.ts"
import { type LinkOptions, ServerLink } from "#harness/external/on-kubernetes/server-link.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Ensemble } from "#harness/external/real-etcd/member-process.ts"
import { LogExcerpt } from "#harness/external/server/log-excerpt.ts"
import type { Exited, MachineProcess } from "#harness/external/virtual-time/machines/machine-process.ts"

export const securePort = 6443
/**
 * The watch cache of each resource has timers of its own.
 * Deviates: The timers of a real API server fire up to 100 ms late.
 */
const timerSlack_ms = 100
/**
 * The simulated users do not wait for a definition to be established.
 * Deviates: A request for a custom resource waits until its definition is two seconds old.
 */
const establishing_ms = 2_000

export interface ServerSetup extends Pick<LinkOptions, "hasRbac" | "token"> {
  readonly index: number
  readonly command: ReadonlyArray<string>
  readonly commits: Commits
}

interface Health {
  isReady: boolean
  isProbing: boolean
  failures: number
  /** When the process started, or a probe last succeeded. */
  healthy_ms: number
}

export class RealApiServer {
  /** True once a start has become ready. */
  hasServed = false
  readonly #setup: ServerSetup
  readonly #ensemble: Ensemble
  readonly #placed: MachineProcess
  readonly #excerpt = new LogExcerpt()
  /** These wait for the commit of a revision that they show, and keep their order. */
  #held: Array<ServerOutput> = []
  #link: ServerLink | undefined
  #health: Health | undefined

  constructor(setup: ServerSetup, ensemble: Ensemble) {
    const { cluster, machines, onLine } = ensemble
    const relay = cluster.apiRelays[setup.index]!
    this.#setup = setup
    this.#ensemble = ensemble
    setup.commits.listeners.push(() => this.#release())
    relay.listener = (connection, frame) => cluster.clock.defer(() => this.#forward(connection, frame))
    this.#placed = machines.place({
      standIn: relay.standIn,
      command: setup.command,
      timerSlack_ms,
      onStart: () => this.#onStart(),
      onLine: (text) => {
        this.#excerpt.add(text)
        onLine(relay.standIn.name, text)
      },
      onExit: (exited) => this.#onExit(relay.standIn.name, exited)
    })
  }

  /** Call this once in each `readinessPeriod_ms`. */
  poll(): void {
    const running = this.#placed.current
    const health = this.#health
    if (running === undefined || running.isPaused || health === undefined || health.isProbing) return
    if (!running.sockets.ports.has(securePort)) return
    if (health.isReady && this.#now_ms() < health.healthy_ms + livenessPeriod_ms) return
    const { cluster } = this.#ensemble
    const isCurrent = (): boolean => this.#placed.current === running
    this.#link ??= new ServerLink(running.sockets.connect(securePort), {
      ...this.#setup,
      resources: () => cluster.resources(),
      onFrame: (connection, frame) => isCurrent() && this.#emit({ type: "frame", connection, frame }),
      onClose: () => isCurrent() && this.#onDisconnected(health)
    })
    health.isProbing = true
    this.#link.probe("/readyz", (isOk) => isCurrent() && this.#onProbed(health, isOk))
  }

  #forward(connection: number, frame: ClientFrame | undefined): void {
    const { cluster } = this.#ensemble
    const link = this.#link
    const definition =
      frame?.type === "request" ? cluster.committed(definitions).get(frame.request.resource) : undefined
    const age_ms = definition && cluster.now_ms() - Date.parse(definition.metadata.creationTimestamp)
    const send = (): void => link?.fromClient(connection, frame)
    if (age_ms === undefined || age_ms >= establishing_ms) send()
    else cluster.stage.simulation.after(Math.min(establishing_ms, establishing_ms - age_ms), send)
  }

  #now_ms(): number {
    return this.#ensemble.cluster.clock.now_ms()
  }

  #onStart(): void {
    this.#link?.close()
    this.#link = undefined
    this.#held = []
    this.#health = { isReady: false, isProbing: false, failures: 0, healthy_ms: this.#now_ms() }
    this.#excerpt.processStarts()
  }

  #onDisconnected(health: Health): void {
    this.#link = undefined
    health.isReady = health.isProbing = false
    this.#emit({ type: "disconnected" })
  }

  #onProbed(health: Health, isOk: boolean): void {
    health.isProbing = false
    health.failures = isOk ? 0 : health.failures + 1
    if (isOk) health.healthy_ms = this.#now_ms()
    this.hasServed ||= isOk
    const isReady = isOk || (health.isReady && health.failures < readinessFailures_max)
    if (isReady !== health.isReady) this.#emit({ type: isReady ? "ready" : "unready" })
    health.isReady = isReady
    if (this.#now_ms() - health.healthy_ms > livenessPeriod_ms + livenessFailing_ms) this.#end()
  }

  #emit(output: ServerOutput): void {
    this.#held.push(output)
    this.#release()
  }

  #release(): void {
    const { commits, index } = this.#setup
    while (this.#held.length > 0 && this.#placed.current !== undefined) {
      const output = this.#held[0]!
      if (output.type === "frame" && revisionIn(output.frame) > commits.revision) return
      this.#ensemble.cluster.addServerOutput(index, this.#held.shift()!)
    }
  }

  #end(): void {
    this.#ensemble.cluster.addServerOutput(this.#setup.index, { type: "exited" })
  }

  /** An API server exits by design if it cannot reach etcd at its start. */
  #onExit(name: string, { how }: Exited): void {
    const { cluster, onFailure } = this.#ensemble
    const { hasPanic, lines } = this.#excerpt
    if (this.#setup.commits.revision === 1 && cluster.stage.world.faultsInForce.length === 0) {
      const log = lines.map((line) => `\n  ${line.slice(0, 300)}`).join("")
      const message = `${basename(this.#setup.command[0]!)} exited ${how} at its start\nIts last output:${log}`
      return onFailure(new BadInput({ message }))
    }
    if (hasPanic) {
      cluster.note({
        type: "operator.violated",
        id: "operator.keeps-running",
        message: `${name} exited ${how}: ${lines[0]}`
      })
    }
    this.#end()
  }
}
