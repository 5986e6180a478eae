/**
 * What happens to a control plane of three machines. Each machine cp-N has etcd/N and api-server/N, and the first two
 * have a scheduler and a controller manager.
 *
 * Source: client-go tools/cache/reflector.go and tools/leaderelection/leaderelection.go; k8s.io/apiserver
 * pkg/storage/cacher, v1.36; etcd's documentation, "Failure modes".
 */
import { leaseDuration_ms, renewDeadline_ms } from "#model/limits.ts"
import { livenessFailing_ms } from "#model/limits/api-server.ts"
import type { CaseFault, Situation } from "#properties/cases/case.ts"
import { start_ms, workerNames } from "#properties/cases/setting.ts"

export type Disturbance = Required<Pick<Situation, "faults" | "name">> & Pick<Situation, "cluster">
type Faults = ReadonlyArray<CaseFault>

/** The time from the first step of an activity to its change. By then the leaders are elected and the pods run. */
export const settle_ms = 15_000
/** Times count from the change. */
const boot_ms = -(start_ms + settle_ms)
/** The users' requests have been answered by then, and the components have only begun to react. */
const soon_ms = 300
/** A standby has taken over by then. */
const pastLease_ms = 2 * leaseDuration_ms

const machines = ["cp-0", "cp-1", "cp-2"]
const apiServers = ["api-server/0", "api-server/1", "api-server/2"]
const members = ["etcd/0", "etcd/1", "etcd/2"]
const leaders = ["scheduler/0", "controller-manager/0"]
const standbys = ["scheduler/1", "controller-manager/1"]
const kubelets = workerNames.map((name) => `kubelet/${name}`)

const crash = (process: string, restart_ms: number, at_ms = soon_ms): CaseFault => ({
  type: "process.crash",
  at_ms,
  process,
  restart_ms
})
const restart = (process: string, restart_ms: number, at_ms = soon_ms): CaseFault => ({
  type: "process.restart",
  at_ms,
  process,
  restart_ms
})
const pause = (process: string, duration_ms: number, at_ms = soon_ms): CaseFault => ({
  type: "process.pause",
  at_ms,
  process,
  duration_ms
})
const isolate = (machine: string, others: ReadonlyArray<string>, duration_ms: number, at_ms = soon_ms): CaseFault => ({
  type: "network.partition",
  at_ms,
  from: [machine],
  to: others.filter((other) => other !== machine),
  oneWay: false,
  duration_ms
})
const pin = (backend: string, at_ms: number, until_ms: number): CaseFault => ({
  type: "balancer.pin",
  at_ms,
  backend,
  duration_ms: until_ms - at_ms
})

/** One after the other, so that the member that leads etcd, or the server that a client uses, is among them. */
const inTurn = (
  names: ReadonlyArray<string>,
  gap_ms: number,
  fault: (name: string, at_ms: number) => CaseFault
): Faults => names.map((name, index) => fault(name, soon_ms + index * gap_ms))

/** All clients use the first API server until it stops at `at_ms`, and then the last one. */
const moveToLastServer = (at_ms: number): Faults => [
  pin("api-server/0", boot_ms, at_ms),
  pin("api-server/2", at_ms, at_ms + 20_000),
  crash("api-server/0", 20_000, at_ms)
]
/** The last API server's watch cache misses the change, and what the components do in the next seconds. */
const laggingCache: CaseFault = { type: "watch.hold", at_ms: -1_000, process: "api-server/2", duration_ms: 20_000 }
/** Its member of etcd misses what the components do. */
const laggingMember = isolate("cp-2", machines, 18_000)
const restartedClients = [...leaders, ...kubelets].map((process) => restart(process, 1_000, 5_000))
const compactsOften = { etcdCompaction_ms: 5_000 }

export const ofApiServers: ReadonlyArray<Disturbance> = [
  { name: "All clients move to another API server", faults: moveToLastServer(soon_ms) },
  { name: "All clients move to an API server whose cache lags", faults: [laggingCache, ...moveToLastServer(5_000)] },
  {
    name: "All clients move to an API server that is cut off from etcd's leader",
    faults: [laggingMember, ...moveToLastServer(5_000)]
  },
  {
    name: "The components restart, and list from an API server whose cache lags",
    faults: [laggingCache, ...moveToLastServer(5_000), ...restartedClients]
  },
  {
    name: "The API servers are restarted one after the other",
    faults: inTurn(apiServers, 8_000, (process, at_ms) => restart(process, 3_000, at_ms))
  },
  {
    name: "All API servers are down, and return with empty caches",
    faults: apiServers.map((process) => crash(process, 8_000))
  },
  {
    name: "The API server that all clients use stands still while etcd is compacted",
    cluster: compactsOften,
    faults: [pin("api-server/0", boot_ms, soon_ms), pause("api-server/0", 25_000)]
  },
  {
    name: "The kubelets' connections to the API servers die without notice",
    faults: workerNames.flatMap((from) =>
      machines.map((to) => ({ type: "network.halfOpen", at_ms: soon_ms, from, to }))
    )
  }
]

/** The standbys start late, so the processes on the first machine lead. */
const withFirstLeading = (name: string, faults: Faults): Disturbance => ({
  name,
  faults: [...standbys.map((process) => crash(process, start_ms, boot_ms + 1_000)), ...faults]
})

const failedRenewals = (outcome: "error" | "lost" | "stall", duration_ms: number): Faults =>
  leaders.map((process) => ({
    type: "request.fail",
    at_ms: 0,
    process,
    verb: "update",
    resource: "leases",
    nth: 1,
    outcome,
    duration_ms
  }))

export const ofElections: ReadonlyArray<Disturbance> = [
  withFirstLeading(
    "The leaders crash",
    leaders.map((process) => crash(process, pastLease_ms))
  ),
  withFirstLeading(
    "The leaders restart before their leases expire",
    leaders.map((process) => restart(process, 1_000))
  ),
  withFirstLeading(
    "The leaders stand still for less than their renew deadline",
    leaders.map((process) => pause(process, renewDeadline_ms / 2))
  ),
  withFirstLeading(
    "The leaders stand still until others lead, and then go on",
    leaders.map((process) => pause(process, pastLease_ms))
  ),
  withFirstLeading("The leaders cannot renew their leases", failedRenewals("error", pastLease_ms)),
  withFirstLeading("The responses to the leaders' renewals are lost", failedRenewals("lost", renewDeadline_ms / 2)),
  withFirstLeading("A renewal of each leader is delayed beyond its lease", failedRenewals("stall", pastLease_ms)),
  withFirstLeading("The leaders' machine is cut off", [isolate("cp-0", [...machines, ...workerNames], pastLease_ms)]),
  withFirstLeading("The standbys' wall clock jumps past the end of the leases", [
    { type: "clock.jump", at_ms: soon_ms, machine: "cp-1", by_ms: pastLease_ms },
    { type: "clock.jump", at_ms: 20_000, machine: "cp-1", by_ms: -pastLease_ms }
  ])
]

const snapshotsOften = { ...compactsOften, etcdSnapshotCount: 20, etcdSnapshotCatchUpEntries: 5 }

export const ofEtcd: ReadonlyArray<Disturbance> = [
  {
    name: "The members of etcd crash one after the other",
    faults: inTurn(members, 6_000, (process, at_ms) => crash(process, 2_000, at_ms))
  },
  {
    name: "The members of etcd stand still one after the other",
    faults: inTurn(members, 6_000, (process, at_ms) => pause(process, 4_000, at_ms))
  },
  {
    name: "The machines of the control plane are cut off from each other one after the other",
    faults: inTurn(machines, 8_000, (machine, at_ms) => isolate(machine, machines, 5_000, at_ms))
  },
  { name: "etcd loses its quorum", faults: members.slice(0, 2).map((process) => crash(process, 8_000)) },
  {
    name: "etcd is without a quorum until the API servers fail their liveness probes",
    faults: members.slice(0, 2).map((process) => crash(process, livenessFailing_ms + 20_000))
  },
  {
    name: "A member of etcd returns after the others have compacted their logs",
    cluster: snapshotsOften,
    faults: [crash("etcd/2", 25_000)]
  },
  {
    name: "A member of etcd loses its disk",
    cluster: snapshotsOften,
    faults: [{ type: "disk.lose", at_ms: soon_ms, machine: "cp-2" }]
  },
  {
    name: "All machines of the control plane lose power",
    cluster: snapshotsOften,
    faults: machines.map((machine) => ({ type: "machine.powerLoss", at_ms: soon_ms, machine, duration_ms: 5_000 }))
  }
]
