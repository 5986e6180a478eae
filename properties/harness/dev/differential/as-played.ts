/** Turns what happened in a run on Kubernetes into inputs for the simulator. */
import { Struct } from "effect"
import { Chance } from "#impl/sim/draws.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { transient } from "#harness/run/users.ts"

interface Performed {
  readonly operation: Operation
  readonly invoked_ms: number
  completed_ms?: number
  /** False if it never completed, or with an error that leaves its effect open. */
  isCertain: boolean
}

/** ASSUMED: a real kubelet needs up to a second to start a pod or to notice an exit, and a simulated one no time. */
const runtimeLatency_ms_max = 500
/** ASSUMED: a simulated user sends its request at most this much earlier than it failed on Kubernetes. */
const requestLead_ms = 100

const performedIn = (lines: ReadonlyArray<Line>): ReadonlyArray<Performed> => {
  const performed = new Map<number, Performed>()
  for (const { at_ms, event } of lines) {
    if (event.type === "operation.invoked") {
      performed.set(event.operation.id, { operation: event.operation, invoked_ms: at_ms, isCertain: false })
    } else if (event.type === "operation.completed") {
      const isCertain = !transient.has(event.outcome)
      Object.assign(performed.get(event.operation.id)!, { completed_ms: at_ms, isCertain })
    }
  }
  return [...performed.values()]
}

const injectedIn = (faults: ReadonlyArray<Fault>, lines: ReadonlyArray<Line>): ReadonlyArray<Fault> => {
  const ids = new Set(faults.map(({ id }) => id))
  return lines.flatMap(({ event }) =>
    event.type === "fault.injected" && ids.has(event.fault.id) ? [Struct.omit(event.fault, ["upon"]) as Fault] : []
  )
}

/** A fault for each request of a user that reached no API server. */
const refusalsIn = (lines: ReadonlyArray<Line>): ReadonlyArray<Fault> =>
  lines
    .filter(({ actor, event }) => event.type === "request.unreached" && actor.startsWith("user/"))
    .map(({ actor, at_ms, seq }) => ({
      type: "request.fail",
      id: seq,
      at_ms: at_ms - requestLead_ms,
      duration_ms: requestLead_ms,
      process: actor,
      nth: 1,
      outcome: "refused"
    }))

const slowRuntimes = ({ safety_ms, topology }: RunInput, latency_ms: number): ReadonlyArray<Fault> =>
  topology.workers.map(({ name }, id) => ({
    type: "runtime.slow",
    id,
    at_ms: 0,
    duration_ms: safety_ms,
    machine: name,
    latency_ms
  }))

/**
 * The input with the faults and operations that the run had, at their times. Real components take other times than
 * simulated ones, so the seed varies what depends on that: it moves each operation by up to `shift_ms` in the order of
 * their starts or ends, may slow the container runtimes, and decides about the operations whose requests have failed.
 */
export const asPlayed = (input: RunInput, lines: ReadonlyArray<Line>, seed: number, shift_ms: number): RunInput => {
  const draws = new Chance(seed).stream("differential", "steps")
  const repeatsRefusals = shift_ms <= requestLead_ms && draws.unit() < 0.5
  const keptShare = repeatsRefusals ? 1 : draws.between(0, 2) / 2
  // A request that a fault has held up takes effect at its end.
  const isAtEnd = draws.unit() < 0.25
  const timeOf = ({ completed_ms, invoked_ms, operation }: Performed): number =>
    isAtEnd && operation.type !== "api.session" ? (completed_ms ?? invoked_ms) : invoked_ms
  let last_ms = 0
  const operations = performedIn(lines)
    .filter(({ isCertain }) => isCertain || draws.unit() < keptShare)
    .toSorted((a, b) => timeOf(a) - timeOf(b))
    .map((performed) => {
      last_ms = Math.max(last_ms + 1, timeOf(performed) + draws.between(-shift_ms, shift_ms))
      return { ...Struct.omit(performed.operation, ["upon"]), at_ms: last_ms } as Operation
    })
  const faults = [
    ...injectedIn(input.faults, lines),
    ...(repeatsRefusals ? refusalsIn(lines) : []),
    ...(draws.unit() < 0.5 ? slowRuntimes(input, draws.between(1, runtimeLatency_ms_max)) : [])
  ]
  const persistentUsers = !repeatsRefusals || input.persistentUsers === true
  const coreFaults = (input.coreFaults ?? []).filter((fault) => injectedIn([fault], lines).length > 0)
  const safety_ms = Math.max(input.safety_ms, last_ms + 1)
  return { ...input, seed, operations, faults, coreFaults, persistentUsers, safety_ms }
}
