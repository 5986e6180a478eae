/**
 * How long a client may need to recover from an interruption. It follows from what the fault did: a crash costs the
 * Lease, failed requests allow a back-off that grows with the time for which they failed, and only a connection that
 * went silent must first time out.
 */
import type { Fault } from "#model/events/faults.ts"
import { http2PingTimeout_ms } from "#model/limits.ts"
import { reflectorBackoffReset_ms } from "#model/limits/client.ts"
import {
  caughtUp_ms,
  elected_ms,
  expiredRelist_ms,
  relist_ms,
  request_ms,
  retried_ms,
  slow,
  sync_ms,
  unable_max_ms
} from "#properties/framework/history/bounds.ts"
import { type Interruption, isServer } from "#properties/framework/history/interruptions.ts"
import { kindOfProcess } from "#properties/framework/history/clients.ts"

/** A process that has started connects, lists, and is ready to serve or to work. */
export const startUp_ms = sync_ms

/**
 * An exponential back-off is at most as long as the failures before it, and its jitter can double it.
 * Source: client-go tools/cache/reflector.go, v0.37.
 */
export const backoffAfter_ms = (failing_ms: number): number => Math.min(relist_ms, request_ms + 2 * failing_ms)

/** What a fault does to the requests of the clients that it reaches. */
type Effect =
  /** They only wait for as long as it lasts. Or it ends a process, whose downtime is an interruption of its own. */
  | "none"
  /** One write of an external process fails, and the process gets the response. */
  | "failedWrite"
  /** A sync's request fails or has no response, and the informers go on. */
  | "failedSync"
  /** They fail, and their clients back off. */
  | "failures"
  /** A connection may be dead without either end knowing it, or a request may have lost its response. */
  | "silence"

/** True if the fault only answers one write with an error. The checks see that response, and allow its back-off. */
export const failsOneWrite = (fault: Fault): boolean => {
  if (fault.type !== "request.fail" || fault.duration_ms !== 0 || fault.resource === "leases") return false
  const isWrite = ["create", "update", "patch", "delete"].includes(fault.verb ?? "")
  return isWrite && ["error", "conflict", "timeout"].includes(fault.outcome)
}

const effectOf = (fault: Fault, lasted_ms: number): Effect => {
  const survives = lasted_ms < http2PingTimeout_ms
  switch (fault.type) {
    case "watch.hold":
      return fault.expires === true ? "failures" : "none"
    case "process.crash":
    case "process.restart":
    case "bmc.fail":
    case "device.fail":
      return "none"
    case "process.pause":
      if (!survives) return "silence"
      // A server's pause also causes elections and failed health checks.
      return isServer(fault.process) ? "failures" : "none"
    case "request.fail":
      if (failsOneWrite(fault) && kindOfProcess(fault.process) === "external") return "failedWrite"
      if (![undefined, "list", "watch"].includes(fault.verb) && !isServer(fault.process)) return "failedSync"
      return fault.outcome === "lost" ? "silence" : "failures"
    case "network.partition":
    case "nic.fail":
      return survives ? "failures" : "silence"
    case "network.reset":
    case "balancer.pin":
    case "registry.fail":
    case "containers.kill":
    case "cloud.trouble":
    case "machine.pressure":
      return "failures"
    case "clock.jump":
    case "clock.rate":
    case "cooling.fail":
    case "disk.fail":
    case "disk.lose":
    case "host.fail":
    case "kernel.hang":
    case "machine.kernelPanic":
    case "machine.lose":
    case "machine.powerLoss":
    case "machine.reboot":
    case "machine.switchOff":
    case "memory.fail":
    case "network.halfOpen":
    case "network.loss":
    case "network.slow":
    case "nic.flap":
    case "runtime.slow":
    case "supply.fail":
    case "vm.migrate":
    case "vm.reclaim":
      return "silence"
  }
}

/** A back-off goes on growing if requests fail again before it is reset. */
const earlierFailures_ms = (interruption: Interruption, all: ReadonlyArray<Interruption>, now_ms: number): number => {
  const since_ms = interruption.from_ms - reflectorBackoffReset_ms
  let failing_ms = 0
  for (const other of all) {
    if (other === interruption || other.fails === undefined || other.to_ms < since_ms) continue
    const sharesClients = other.client === undefined || other.client === interruption.client
    if (sharesClients) failing_ms += Math.min(other.to_ms, now_ms) - other.from_ms
  }
  return failing_ms
}

/** For how long after the end of its cause the interruption's clients may still be behind. */
export const recovery_ms = (
  interruption: Interruption,
  lasted_ms: number,
  all: ReadonlyArray<Interruption>
): number => {
  const { fault, from_ms, onlyStops } = interruption
  // A client's next process lists before it writes.
  if (onlyStops === true) return startUp_ms
  const effect = fault === undefined ? "failures" : effectOf(fault, lasted_ms)
  if (effect === "none") return 0
  if (effect === "failedWrite") return request_ms
  if (effect === "failedSync") return retried_ms
  if (effect === "silence") return caughtUp_ms
  const failing_ms = earlierFailures_ms(interruption, all, from_ms + lasted_ms) + lasted_ms + startUp_ms
  // A watch that resumes too late fails once more, and its informer then lists.
  return Math.min(caughtUp_ms, startUp_ms + backoffAfter_ms(failing_ms) + sync_ms)
}

/**
 * The latest time at which the interruption can still keep a component from working, if the facts show that it does.
 * A watch may turn out to have expired, which costs a further back-off, and a leader may have lost its Lease.
 */
export const unableUntil_ms = ({ ended, from_ms, onlyStops, to_ms }: Interruption): number => {
  if (ended === undefined) return to_ms
  const relisted_ms = onlyStops === true ? 0 : slow(Math.min(expiredRelist_ms, 2 * backoffAfter_ms(to_ms - from_ms)))
  return Math.min(to_ms + relisted_ms + elected_ms, ended.at_ms + unable_max_ms)
}
