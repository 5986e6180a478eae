/**
 * The container processes in the machine's memory. They outlive the runtime process (a shim keeps them) and die with
 * the machine. Exits are computed lazily instead of polled, because a simulated program defines when it exits. Its
 * responses to network requests are computed in the same way.
 */
import { exceedsIn_ms, type Shortage, shortageOf } from "#impl/container-runtime/memory.ts"
import type { Listener } from "#impl/ports/node-network.ts"
import type { ContainerState } from "#impl/ports/runtime.ts"
import type { User } from "#impl/ports/storage.ts"
import { serverStop_ms, sigkillExitCode, sigtermExitCode } from "#model/limits/container-runtime.ts"
import { answerOf, memoryOf, type Program } from "#model/objects/programs.ts"

/** How a container exited. */
export interface Exit {
  readonly exitCode: number
  /** On the machine's monotonic clock. */
  readonly finished_ms: number
  readonly reason: "exited" | "killed" | "oomKilled"
  readonly signal?: number
  /** Killed because the machine ran out of memory, not because of its own limit. */
  readonly byNode?: true
}
const bySigkill = (reason: "killed" | "oomKilled", finished_ms: number): Exit =>
  ({ exitCode: sigkillExitCode, finished_ms, reason, signal: 9 })

export interface Running {
  /** The container as it was created. */
  readonly of: ContainerState
  program: Program
  /** In bytes. A resize changes it. */
  memoryLimit: number
  readonly started_ms: number
  /** How long the program waited for what it needs to start; Infinity while it still does. */
  waited_ms: number
  lacksNeed: boolean
  sigterm_ms: number | undefined
  exit: Exit | undefined
  /** The exit is in the journal, possibly from an earlier runtime incarnation whose record on disk was lost. */
  isJournalled: boolean
}

/** True if the path or command fails, because the program lacks something that it needs. */
export const failsForNeed = ({ lacksNeed, program }: Running, check: string): boolean =>
  lacksNeed && check !== "" && program.liveChecks?.includes(check) !== true

/** Whether the path or the command fails because of the pod's spec or a setting. */
export const failsCheck = ({ program, sigterm_ms }: Running, check: string): boolean =>
  program.failingChecks?.includes(check) === true
  || (sigterm_ms !== undefined && program.failingChecksOnShutdown?.includes(check) === true)

const ownExitOf = (container: Running): Exit | undefined => {
  const { program, started_ms, waited_ms } = container
  const sigterm_ms = program.ignoresSigterm ? undefined : container.sigterm_ms
  const { exitCode = 0, kind, run_ms = 0, stop_ms = serverStop_ms } = program
  if (kind === "job" || kind === "crasher") {
    if (waited_ms === Infinity && sigterm_ms === undefined) return undefined
    return sigterm_ms === undefined
      ? { exitCode: kind === "crasher" ? 1 : exitCode, finished_ms: started_ms + waited_ms + run_ms, reason: "exited" }
      : { exitCode: sigtermExitCode, finished_ms: sigterm_ms, reason: "exited", signal: 15 }
  }
  return kind === "stubborn" || sigterm_ms === undefined ? undefined
    : { exitCode, finished_ms: sigterm_ms + stop_ms, reason: "exited" }
}

/** The container's exit: the recorded one, or else its own or an OOM kill at its limit. Undefined if it never exits. */
export const exitOf = (container: Running): Exit | undefined => {
  if (container.exit !== undefined) return container.exit
  const { memoryLimit, program, started_ms } = container
  const end = ownExitOf(container)
  const finished_ms = started_ms + exceedsIn_ms((age_ms) => memoryOf(program, age_ms), memoryLimit)
  return finished_ms < (end?.finished_ms ?? Infinity) ? bySigkill("oomKilled", finished_ms) : end
}

export class Containers {
  readonly byId = new Map<string, Running>()
  /** The containers whose start has begun since boot. The start is recorded on disk before it happens. */
  readonly begun = new Set<string>()
  readonly #capacity_bytes: number
  readonly #now: () => number
  /** The running containers that use memory, and the time up to which the machine is known to have had enough. */
  readonly #memoryUsers = new Set<Running>()
  #enoughUntil_ms = 0
  #victims: Array<Running> = []

  constructor(now: () => number, capacity_bytes = Infinity) {
    this.#now = now
    this.#capacity_bytes = capacity_bytes
  }

  /** Drops a removed container, so that a long-running machine does not accumulate them. */
  forget(id: string): void {
    this.byId.delete(id)
    this.begun.delete(id)
  }

  prepare(of: ContainerState): Running {
    return {
      of, program: of.program, started_ms: this.#now(), sigterm_ms: undefined, exit: undefined, isJournalled: false,
      waited_ms: of.program.needs === undefined ? 0 : Infinity, lacksNeed: false,
      memoryLimit: of.memoryLimit ?? Infinity
    }
  }
  begin(container: Running): void {
    this.#applyOomKills()
    this.byId.set(container.of.id, container)
    if (container.program.memory_mib !== undefined) this.#memoryUsers.add(container)
  }

  /** The program's network listener. After SIGTERM, a server accepts no new connections but serves existing ones. */
  listenerOf(container: Running): Listener {
    const { of: { id }, started_ms } = container
    const runs = (): boolean => this.settle(container) === undefined
    return {
      container: id,
      runs,
      accepts: () => {
        const { program: { drain_ms = 0, kind, start_ms = 0 }, sigterm_ms } = container
        return this.#now() - started_ms >= container.waited_ms + start_ms
          && (sigterm_ms === undefined || kind === "stubborn" || this.#now() < sigterm_ms + drain_ms) && runs()
      },
      serve: (path) => failsCheck(container, path) || failsForNeed(container, path) ? { code: 503, after_ms: 0 }
        : answerOf(container.program, path, this.#now() - started_ms),
      failsTcpChecks: () => failsCheck(container, "")
    }
  }
  /** Describes how the program uses its mounted volumes. */
  userOf(container: Running): User {
    const { of: { id, mounts = [], pod }, program: { write_ms } } = container
    const runs = (): boolean => this.settle(container) === undefined
    return { container: id, podUid: pod.uid, volumes: mounts, write_ms, runs }
  }

  /** When the machine will next run out of memory if nothing changes, and the victim. Undefined if it never will. */
  nextShortage(): Shortage<Running> | undefined {
    return this.#memoryUsers.size === 0 ? undefined
      : shortageOf(this.#memoryUsers, this.#capacity_bytes, this.#enoughUntil_ms,
        (one) => exitOf(one)?.finished_ms ?? Infinity)
  }
  /** Applies the OOM kills that have become due since the last call. */
  #applyOomKills(): void {
    for (let next = this.nextShortage(); next !== undefined && next.at_ms <= this.#now(); next = this.nextShortage()) {
      next.victim.exit = { ...bySigkill("oomKilled", next.at_ms), byNode: true }
      this.#victims.push(next.victim)
    }
    this.#enoughUntil_ms = this.#now()
  }
  /** Returns and clears the containers that were OOM-killed since the last call. There can be several. */
  takeVictims(): ReadonlyArray<Running> {
    const victims = this.#victims
    this.#victims = []
    return victims
  }
  /** The memory usage of each pod, in bytes. With a name, only the containers of that name count. */
  readonly memoryByPod = (container?: string): ReadonlyMap<string, number> => {
    const bytesByPod = new Map<string, number>()
    for (const one of this.#memoryUsers) {
      const { of: { name, pod: { uid } }, program, started_ms } = one
      if (container !== undefined && name !== container) continue
      const usage_bytes = this.settle(one) === undefined ? memoryOf(program, this.#now() - started_ms) : 0
      bytesByPod.set(uid, (bytesByPod.get(uid) ?? 0) + usage_bytes)
    }
    return bytesByPod
  }

  /** Returns the container's exit, if it has exited by now. */
  settle(container: Running): Exit | undefined {
    this.#applyOomKills()
    const end = exitOf(container)
    if (end === undefined || end.finished_ms > this.#now()) return undefined
    this.#memoryUsers.delete(container)
    return container.exit = end
  }
  /** Sends SIGTERM. An earlier exit is kept, and only the first SIGTERM counts. */
  terminate(container: Running): void {
    this.settle(container)
    container.sigterm_ms ??= this.#now()
  }
  /** SIGKILL. */
  kill(container: Running): void {
    container.exit = this.settle(container) ?? bySigkill("killed", this.#now())
  }
}
