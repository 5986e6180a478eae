/**
 * The etcd rig: members and their clients, without the rest of the cluster. Faults and bursts of requests follow the
 * members' own events, and aim at the member that recorded the event or at the leader. All numbers are ASSUMED.
 */
import * as fc from "fast-check"
import type { Line } from "#model/events.ts"
import type { Operation } from "#model/events/operations.ts"
import type { DirectedRun, Director, Reaction } from "#harness/generate/directed/director.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { FaultBody } from "#harness/generate/faults/kind.ts"
import { defined } from "#harness/generate/numbers.ts"
import { etcdSession, etcdStep, realEtcdStep } from "#harness/generate/operations/etcd-session.ts"
import { controlPlane, type Topology } from "#harness/generate/run-input.ts"
import type { Fault } from "#model/events/faults.ts"
import type { EtcdStep } from "#model/events/operations/etcd-session.ts"

/** Clients and new faults stop after this time. */
const active_ms = 25_000
const faults_max = 20
const faultKinds = [
  "crash",
  "crash",
  "restart",
  "pause",
  "pause",
  "isolate",
  "isolate",
  "inbound",
  "outbound",
  "link",
  "slowLink",
  "slowLinks",
  "slowLinks",
  "loss",
  "slowDisk",
  "disk",
  "power"
] as const
/** These strike every member at the same moment, so that only the disks can keep what was acknowledged. */
const totalFaultKinds = ["crashAll", "powerAll"] as const
type FaultKind = (typeof faultKinds)[number] | (typeof totalFaultKinds)[number]

/** What differs between simulated and real members. */
interface Members {
  readonly topology: (random: Random) => Pick<Topology, "etcds"> & Partial<Topology>
  readonly faultKinds: ReadonlyArray<FaultKind>
  readonly step: (gap_ms: number) => fc.Arbitrary<EtcdStep>
  /** The steps of all sessions together. */
  readonly lengths: ReadonlyArray<number>
}

const simulatedMembers: Members = {
  topology: (random) =>
    defined({
      etcds: random.pick([1, 3, 3, 3, 3, 3, 3, 5, 5]),
      etcdSnapshotCount: random.pick([undefined, 5, 20]),
      etcdSnapshotCatchUpEntries: 5,
      etcdWatchBatch: random.pick([undefined, 1, 2, 5]),
      etcdAppendBatch: random.pick([undefined, undefined, 1, 2])
    }),
  faultKinds,
  step: etcdStep,
  lengths: [20, 50, 100]
}

/** An idle member costs as much as a busy one, so the clients do more. */
export const realMembers: Members = {
  topology: (random) =>
    defined({
      etcds: random.pick([1, 3, 3, 3, 3, 3, 3, 3]),
      etcdSnapshotCount: random.pick([undefined, 5, 20]),
      etcdSnapshotCatchUpEntries: 5,
      etcdCompactionBatch: random.pick([undefined, 2, 10]),
      goroutineDelays: random.pick([undefined, { odds: 100, longest_ms: 4 }, { odds: 1_000, longest_ms: 64 }])
    }),
  faultKinds: [...faultKinds, ...totalFaultKinds],
  step: realEtcdStep,
  lengths: [50, 150, 300]
}

const isElection = ({ event }: Line): boolean =>
  event.type === "raft.elected" || (event.type === "member.reported" && event.role === "leader")

/** The rarer its kind, the likelier an event gets a fault. The syncs of each kind of file count apart. */
const kindOf = ({ event }: Line): string =>
  event.type === "member.syncing" ? `sync of ${event.file.replace(/^[\da-f-]{16,}|\d+/g, "")}` : event.type

const faultsOf = (
  random: Random,
  topology: Topology,
  kind: FaultKind,
  member: number,
  duration_ms: number
): ReadonlyArray<FaultBody> => {
  const machine = `cp-${member}`
  const process = `etcd/${member}`
  const others = controlPlane(topology).filter((other) => other !== machine)
  const partition = (from: ReadonlyArray<string>, to: ReadonlyArray<string>, oneWay: boolean): FaultBody => ({
    type: "network.partition",
    from,
    to,
    oneWay,
    duration_ms
  })
  const slow = (to: string): FaultBody => ({
    type: "network.slow",
    from: machine,
    to,
    latency_ms: random.logUniform(100, 3_000),
    duration_ms
  })
  switch (kind) {
    case "crash":
    case "restart":
      return [{ type: `process.${kind}`, process, restart_ms: random.pick([10, 300, duration_ms]) }]
    case "pause":
      return [{ type: "process.pause", process, duration_ms }]
    case "isolate":
      return [partition([machine], others, false)]
    case "inbound":
      return [partition(others, [machine], true)]
    case "outbound":
      return [partition([machine], others, true)]
    case "link":
      return [partition([machine], [random.pick(others)], false)]
    case "slowLink":
      return [slow(random.pick(others))]
    case "slowLinks":
      return others.map(slow)
    case "loss":
      return [{ type: "network.loss", from: machine, to: random.pick(others), probability: 0.5, duration_ms }]
    case "slowDisk":
      return [{ type: "disk.fail", machine, state: "slow", duration_ms }]
    case "disk":
      return [{ type: "disk.fail", machine, state: random.pick(["io", "full"]), duration_ms }]
    case "power":
      return [{ type: "machine.powerLoss", machine, duration_ms }]
    case "crashAll":
    case "powerAll":
      return controlPlane(topology).flatMap((_, each) =>
        faultsOf(random, topology, kind === "crashAll" ? "crash" : "power", each, duration_ms)
      )
  }
}

const directorOf = (
  random: Random,
  topology: Topology,
  members: Members,
  hasLastingFault: boolean
): Director["onEvent"] => {
  const possible = topology.etcds > 1 ? members.faultKinds : (["crash", "pause", "slowDisk", "power"] as const)
  const kinds = random.several(possible, 1 + random.below(4))
  const burst = etcdSession["etcd.session"].generate({ on: new Set(), topology })
  const rate = random.pick([0.03, 0.1, 0.2])
  const electionRate = random.pick([0, 0.3, 0.8])
  const gap_ms = random.logUniform(2_000, 15_000)
  const counts = new Map<string, number>()
  let next_ms = random.below(gap_ms)
  let leader = 0
  let faults = 0
  const lastingFault = hasLastingFault ? 1 + random.below(3) : Infinity
  return (line) => {
    const { actor, at_ms } = line
    if (
      !actor.startsWith("etcd/") ||
      faults >= Math.min(faults_max, lastingFault + 1) ||
      at_ms === 0 ||
      at_ms > active_ms
    )
      return undefined
    const member = Number(actor.slice("etcd/".length))
    const formerLeader = leader
    if (isElection(line)) leader = member
    const count = (counts.get(kindOf(line)) ?? 0) + 1
    counts.set(kindOf(line), count)
    // Clients of the old and the new leader act at the moment of the change.
    if (leader !== formerLeader && random.chance(0.4)) {
      return [leader, formerLeader].map((served, index) => ({
        delay_ms: index * random.logUniform(10, 500),
        operation: { ...random.sample(burst), member: served }
      }))
    }
    const isDue = at_ms >= next_ms
    if (!isDue && !random.chance(isElection(line) ? electionRate : rate / (count + 2))) return undefined
    if (isDue) next_ms = at_ms + random.below(gap_ms)
    faults++
    const target = random.pick([leader, member, isDue ? random.below(topology.etcds) : member])
    const delay_ms = random.logUniform(1, 50) - 1
    const duration_ms = faults === lastingFault ? 3 * active_ms : random.logUniform(800, 12_000)
    const reactions: Array<Reaction> = faultsOf(random, topology, random.pick(kinds), target, duration_ms).map(
      (fault) => ({
        delay_ms,
        fault
      })
    )
    for (const served of new Set([target, formerLeader])) {
      if (random.chance(0.4)) reactions.push({ delay_ms: 0, operation: { ...random.sample(burst), member: served } })
    }
    return reactions
  }
}

/** Every link is slow throughout, which lengthens the time in which members disagree. */
const slowNetwork = (random: Random, topology: Topology): ReadonlyArray<Fault> =>
  controlPlane(topology).flatMap((from, index, machines) =>
    machines.slice(index + 1).map((to): Fault => ({
      type: "network.slow",
      id: random.id(),
      at_ms: 0,
      duration_ms: active_ms,
      from,
      to,
      latency_ms: random.logUniform(20, 500)
    }))
  )

export const etcdRigOf = (members: Members, random: Random): DirectedRun => {
  const { etcds, ...settings } = members.topology(random)
  const topology: Topology = {
    etcds,
    apiServers: 0,
    schedulers: 0,
    controllerManagers: 0,
    workers: [],
    ...settings
  }
  const length = Math.ceil(random.pick(members.lengths) / topology.etcds)
  const steps = fc.array(members.step(Math.round((4 * active_ms) / length)), { minLength: length, maxLength: length })
  const operations = controlPlane(topology).map((_, member): Operation => ({
    type: "etcd.session",
    id: random.id(),
    at_ms: 1_500,
    member,
    steps: random.sample(steps)
  }))
  // Some runs show whether the other members settle while one fault stays.
  const hasLastingFault = random.chance(0.25)
  return {
    input: {
      seed: random.id(),
      topology,
      swarm: [],
      operations,
      faults: random.chance(0.25) ? slowNetwork(random, topology) : [],
      choices: [],
      safety_ms: hasLastingFault ? 3 * active_ms : active_ms,
      core_ms: random.chance(0.15) ? 120_000 : 0,
      healed_ms: 400_000,
      endsEarly: true
    },
    director: { onEvent: directorOf(random, topology, members, hasLastingFault) }
  }
}

export const etcdRig = (random: Random): DirectedRun => etcdRigOf(simulatedMembers, random)
