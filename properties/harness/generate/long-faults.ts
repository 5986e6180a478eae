/**
 * Makes a fault of a run outlast one of the long timers in `limits`, such as the longest back-off or kube-proxy's
 * hourly sync. Such a run is expensive, so only a few runs on the cheapest cluster have one. The choices depend only on
 * the run's seed.
 */
import * as fc from "fast-check"
import { Chance } from "#impl/sim/draws.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import * as shared from "#model/limits.ts"
import * as apiServer from "#model/limits/api-server.ts"
import * as client from "#model/limits/client.ts"
import * as controller from "#model/limits/controller.ts"
import * as attachDetach from "#model/limits/controllers/attach-detach.ts"
import * as daemonSet from "#model/limits/controllers/daemon-set.ts"
import * as kubeProxy from "#model/limits/kube-proxy.ts"
import * as kubelet from "#model/limits/kubelet.ts"
import * as scheduler from "#model/limits/scheduler.ts"
import { lasting } from "#properties/framework/faults.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { faultKinds, single } from "#harness/generate/faults.ts"
import { targetsOf } from "#harness/generate/faults/kind.ts"
import { id, logUniform } from "#harness/generate/numbers.ts"
import { requestFaultOf } from "#harness/generate/request-faults.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { small } from "#harness/generate/sizes.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const longTimer_min_ms = 300_000 // ASSUMED: ordinary faults outlast the shorter timers.
/** The distinct lengths of the long timers in these modules of limits, shortest first. */
export const longTimersIn = (modules: ReadonlyArray<object>): ReadonlyArray<number> => [...new Set(
  modules.flatMap((limits) => Object.entries(limits)).flatMap(([name, value]: [string, unknown]) =>
    typeof value !== "number" || name === "epoch_ms" || name.endsWith("_per_s") ? []
      : name.endsWith("_ms") ? [value] : name.endsWith("_s") ? [1000 * value] : [])
)].filter((timer_ms) => timer_ms >= longTimer_min_ms).sort((a, b) => a - b)

export const longTimers_ms =
  longTimersIn([shared, apiServer, client, controller, attachDetach, daemonSet, kubeProxy, kubelet, scheduler])

/** A longer timer is picked less often, and still gets more of the time. */
const timer = fc.oneof(...longTimers_ms.map((timer_ms) =>
  ({ weight: Math.round(100 * Math.sqrt(longTimer_min_ms / timer_ms)), arbitrary: fc.constant(timer_ms) })))
/** A timer may start only once a failure has been detected. */
const beyond_ms = fc.integer({ min: 10_000, max: 2 * shared.nodeMonitorGracePeriod_ms })

const isRestart = ({ type }: Fault): boolean => type === "process.crash" || type === "process.restart"
/** The length of a reclamation is its notice, and a request is held for a minute at most. */
const canLast = (fault: Fault): boolean => isRestart(fault) || (lasting.has(fault.type) && fault.type !== "vm.reclaim"
  && (fault.type !== "request.fail" || fault.outcome !== "stall"))

const everyFault = new Set(Object.keys(faultKinds).map((kind) => `fault:${kind}`))
/** One of the run's own faults, or a new one of any kind that begins around an operation. */
const candidate = (input: RunInput): fc.Arbitrary<Fault> => {
  const { faults, operations, swarm, topology } = input
  const own = faults.filter((fault) => canLast(fault) && fault.upon === undefined)
  const fresh = fc.record({
    body: single(targetsOf(topology, new Set(swarm)), everyFault)!, id, by_ms: logUniform(1, 10_000),
    at_ms: fc.constantFrom(input.safety_ms, ...operations.map(({ at_ms }) => at_ms))
  }).map(({ at_ms, body, by_ms, id }) => {
    const { after_ms: _, ...fields } = body[0]!
    return { ...fields, id, at_ms: at_ms + by_ms } as Fault
  })
  return fc.oneof({ weight: 2, arbitrary: fresh }, requestFaultOf(input),
    ...own.length === 0 ? [] : [fc.constantFrom(...own)]).filter(canLast)
}

const around_ms = 15_000 // ASSUMED: the time for an operation to take effect.
const repeated_max = 3 // ASSUMED
/** The label of a run with such a fault among its swarm options. */
export const longFaultOption = "run:longFault"

/** Some operations are repeated around the end of the fault, so that they meet the state that the timer has left. */
export const withLongFault = (input: RunInput): RunInput => {
  const timed = input.operations.filter(({ upon }) => upon === undefined)
  const repeated = timed.length === 0 ? fc.constant([]) : fc.array(
    fc.tuple(fc.constantFrom(...timed), id, fc.integer({ min: -around_ms, max: around_ms })),
    { maxLength: repeated_max, size: "max" })
  const seed = new Chance(input.seed).stream("generators/long-faults", "fault").next() | 0
  const [fault, timer_ms, more_ms, again] =
    drawValues(fc.noBias(fc.tuple(candidate(input), timer, beyond_ms, repeated)), { seed, numRuns: 1 })[0]!
  const lasts_ms = timer_ms + more_ms
  const end_ms = fault.at_ms + lasts_ms
  const long = { ...fault, ...isRestart(fault) ? { restart_ms: lasts_ms } : { duration_ms: lasts_ms } } as Fault
  const added = again.map(([operation, own, by_ms]): Operation => ({ ...operation, id: own, at_ms: end_ms + by_ms }))
  return {
    ...input, swarm: [...input.swarm, longFaultOption], safety_ms: Math.max(input.safety_ms, end_ms + around_ms),
    faults: validFaults([...input.faults.filter((other) => other !== fault), long], input.topology),
    operations: [...input.operations, ...added].sort((a, b) => a.at_ms - b.at_ms)
  }
}

/** A cluster whose idle time costs little: it has no raft, no replicas, no elections and at most two workers. */
const isCheap = ({ swarm, topology }: RunInput): boolean => {
  const { apiServers, controllerManagers, etcds, leaderElect, schedulers, store, workers } = topology
  return swarm.includes(small) && store === "abstract" && leaderElect === false && workers.length <= 2
    && Math.max(apiServers, controllerManagers, etcds, schedulers) === 1
}
const share = 0.2 // ASSUMED: of the runs with faults on such a cluster.

export const sometimesWithLongFault = (input: RunInput): RunInput =>
  input.swarm.includes("run:faults") && isCheap(input)
    && new Chance(input.seed).stream("generators/long-faults", "on").unit() < share ? withLongFault(input) : input
