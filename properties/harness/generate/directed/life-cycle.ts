/** Generates a life-cycle run: the smallest cluster that a profile needs, and its director. All numbers are ASSUMED. */
import type { Rig } from "#model/events/run.ts"
import { rigTopology, unavailableIn } from "#harness/generate/directed/rigs.ts"
import type { Operation } from "#model/events/operations.ts"
import { phasesOf, topology as generatedTopology } from "#harness/generate.ts"
import type { DirectedRun } from "#harness/generate/directed/director.ts"
import { LifeCycleDirector, paces } from "#harness/generate/directed/life-cycle-director.ts"
import { faultPatterns } from "#harness/generate/directed/next-fault.ts"
import { enabledTypes } from "#harness/generate/directed/next-operation.ts"
import type { FaultPattern, Profile } from "#harness/generate/directed/profiles.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import { about, type FocusArea, isFeatureOf } from "#harness/generate/focus-areas.ts"
import { sequencesOfFocusArea } from "#harness/generate/operation-sequences.ts"
import { operationKinds } from "#harness/generate/operations/table.ts"
import type { RunInput, Swarm, Topology } from "#harness/generate/run-input.ts"
import { sessionsIn } from "#harness/generate/sessions.ts"
import { sizeIn, small } from "#harness/generate/sizes.ts"
import { features } from "#harness/generate/swarm.ts"
import { idleComponents } from "#harness/generate/trimmed.ts"
import * as fc from "fast-check"

const likelihoodOf = (profile: Profile, area: FocusArea | undefined, option: string): number => {
  const [group, name] = option.split(":") as [string, string]
  if (area !== undefined && isFeatureOf(area, option)) return 0.95
  switch (group) {
    case "operation":
      if (profile.own.test(name)) return 0.9
      if (name === "api.session") return 0.3
      return profile.around.test(name) || name === "any.delete" || name === "any.patch" ? 0.6 : 0
    case "spec":
      return profile.specs?.test(name) === true ? 0.5 : 0.05
    case "program":
      return profile.component === "kubelet" ? 0.5 : 0.15
    default:
      if (name === "openKinds") return profile.own.test("open.") || profile.around.test("open.") ? 0.25 : 0
      return name === "answers" || name === "compactions" ? 0.2 : 0
  }
}

const swarmOf = (random: Random, profile: Profile, tried: Tried, rig?: Rig): Swarm => {
  const area: FocusArea | undefined = profile.areas.length === 0 ? undefined : tried.pick(random, "area", profile.areas)
  const on = new Set([
    small,
    ...(area === undefined ? [] : [about(area)]),
    ...(profile.options ?? []),
    ...profile.first.map((type) => `operation:${type}`),
    ...(profile.faults ?? []).map((type) => `fault:${type}`),
    ...[...features.keys()].filter((option) =>
      tried.chance(random, `${area} ${option}`, likelihoodOf(profile, area, option))
    )
  ])
  if (!on.has("program:job") || random.chance(0.5)) on.add("program:server")
  return new Set([...on].filter((option) => rig === undefined || !unavailableIn[rig].test(option)))
}

/** Objects that select the pods of a run's first workload, so that the same changes also test their controllers. */
const bystandersOf = (random: Random, { first, patterns }: Profile, tried: Tried): ReadonlyArray<Operation["type"]> => {
  if (patterns !== undefined || !/^(replicaSet|deployment|statefulSet|daemonSet)\.create$/.test(first[0]!)) return []
  const types = ["service.create", "budget.create"] as const
  return types.filter((type) => !first.includes(type) && tried.chance(random, type, 0.2))
}

const topologyOf = (random: Random, profile: Profile, on: Swarm, patterns: ReadonlyArray<FaultPattern>): Topology => {
  const leaderElect = profile.component === "leader-election" || random.chance(0.05)
  const hasServers =
    patterns.includes("staleServer") || random.chance(profile.processes.includes("api-server") ? 0.7 : 0.05)
  const size = {
    ...sizeIn(on),
    etcds: fc.constant(1),
    apiServers: fc.constant(hasServers ? 2 : 1),
    instances: fc.constant(leaderElect ? 2 : 1),
    workers: profile.hasNodes === true ? fc.constantFrom(2, 2, 2, 3) : fc.constantFrom(1, 1, 1, 2)
  }
  // Heartbeats matter only if nodes are lost.
  const heartbeats = patterns.includes("lostNode") || random.chance(0.2) ? {} : { nodeHeartbeat_s: 60 }
  return { ...random.sample(generatedTopology(on, size)), ...heartbeats, store: "abstract", leaderElect }
}

/** The cluster has started by then. */
const from_ms = 3_000
/** The director usually ends the safety phase long before. */
const safety_max_ms = 1_200_000

/** With two API servers, the components connect to the first, and a user connects to each. */
const connections = ({ apiServers }: Topology): Pick<RunInput, "faults" | "operations"> => {
  if (apiServers === 1) return { faults: [], operations: [] }
  return {
    faults: [
      { type: "balancer.pin", id: 0, at_ms: 0, duration_ms: from_ms - 300, backend: "api-server/0" },
      { type: "balancer.pin", id: 1, at_ms: from_ms - 250, duration_ms: 200, backend: "api-server/1" }
    ],
    operations: [0, 1].map((user) => ({
      type: "pods.list",
      id: user,
      at_ms: from_ms - 400 + 200 * user,
      consistent: false
    }))
  }
}

/** Gives a node the label that pods select. */
const labelling: Operation = { type: "node.label", id: 2, at_ms: from_ms, node: "worker-1", present: true }

export const lifeCycleRun = (random: Random, profile: Profile, ofCampaign: Tried, rig?: Rig): DirectedRun => {
  const tried = ofCampaign.within(`${profile.component} ${profile.areas} ${profile.first}`)
  const bystanders = rig === undefined ? bystandersOf(random, profile, tried) : []
  const needed = bystanders.flatMap((type) => operationKinds[type].needs ?? [])
  const on = new Set([...swarmOf(random, profile, tried, rig), ...needed])
  // A rig has no controller that reacts to a lost node.
  const patterns = faultPatterns(random, profile, tried).filter(
    (pattern) => rig === undefined || pattern !== "lostNode"
  )
  const isSlow = tried.chance(random, "slow", profile.hasLongTimers === true ? 0.5 : 0.1)
  const pace = paces[tried.pick(random, "pace", ["calm", "busy"])]
  const episodes = random.pick(pace.episodes)
  const gap_ms = isSlow ? random.logUniform(7_000, 18_000) : random.logUniform(1_000, 2_500)
  const until_ms = 10_000 + episodes * gap_ms
  const cluster = topologyOf(random, profile, on, patterns)
  const whole = { on, topology: rig === undefined ? cluster : rigTopology(rig, cluster) }
  const sequences = tried.chance(random, "sequences", 0.35) ? random.sample(sequencesOfFocusArea(whole, until_ms)) : []
  const topics = on.has("operation:api.session") ? sessionsIn(whole).map(([topic]) => topic) : []
  const disabled = idleComponents(
    [...enabledTypes(whole), ...bystanders, ...sequences.map(({ type }) => type), ...topics],
    whole.topology
  )
  const topology = { ...whole.topology, disabled }
  const director = new LifeCycleDirector(
    random,
    {
      pace,
      profile,
      scene: { on, topology },
      patterns,
      from_ms,
      until_ms,
      episodes,
      gap_ms,
      further: [...profile.first.slice(1), ...bystanders]
    },
    tried
  )
  const first = { ...director.operations.ofType(profile.first[0]!), id: random.id(), at_ms: from_ms } as Operation
  const { faults, operations } = connections(topology)
  return {
    input: {
      seed: random.id(),
      topology,
      swarm: [...on],
      operations: [...operations, ...(on.has("spec:selectors") ? [labelling] : []), first, ...sequences],
      faults,
      choices: [],
      safety_ms: safety_max_ms,
      ...phasesOf(topology),
      endsEarly: true
    },
    director
  }
}
