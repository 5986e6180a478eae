/** What pods are drawn to wish of each other: to be near or apart, to be spread, to have a port of the node alone. */
import * as fc from "fast-check"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { Swarm } from "#properties/harness/generators/run-input.ts"
import { replicaSetNames } from "#properties/harness/generators/operations/operation-kind.ts"

type Company = Pick<GivenPodSpec, "affinity" | "topologySpreadConstraints">

const topologyKey = fc.constantFrom("kubernetes.io/hostname", zoneLabel)
/** The pods of one set, or of all. */
const labelSelector = fc.oneof(
  fc.constantFrom(...replicaSetNames).map((app) => ({ matchLabels: { app } })),
  fc.constant({ matchExpressions: [{ key: "app", operator: "Exists" as const }] }))

const term = fc.record({ topologyKey, labelSelector })
const weighted = fc.record({ podAffinityTerm: term, weight: fc.constantFrom(1, 50, 100) })
/** Apart is what most want; near is hard to come by. */
const affinity: fc.Arbitrary<Company> = fc.oneof(
  { weight: 3, arbitrary: term.map((one) =>
    ({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } } })) },
  { weight: 1, arbitrary: term.map((one) =>
    ({ affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } } })) },
  { weight: 1, arbitrary: fc.tuple(weighted, weighted).map(([near, away]) => ({ affinity: {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [near] },
    podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [away] } } })) })

const spread: fc.Arbitrary<Company> = fc.record({
  maxSkew: fc.constantFrom(1, 1, 2), topologyKey, labelSelector,
  whenUnsatisfiable: fc.constantFrom("DoNotSchedule" as const, "DoNotSchedule" as const, "ScheduleAnyway" as const)
}).map((one) => ({ topologySpreadConstraints: [one] }))

const none = fc.constant<Company>({})
const sometimes = (one: fc.Arbitrary<Company>): fc.Arbitrary<Company> =>
  fc.oneof({ weight: 1, arbitrary: none }, { weight: 1, arbitrary: one })

export const company = (on: Swarm): fc.Arbitrary<Company> => fc.tuple(
  on.has("spec:affinities") ? sometimes(affinity) : none, on.has("spec:spreads") ? sometimes(spread) : none
).map(([near, even]) => ({ ...near, ...even }))

/** Where servers listen, for Services that ask by name. */
export const webPort = { name: "web", containerPort: 8080 }
const named = fc.constantFrom([webPort], [webPort], undefined)
/** Few, so that pods want the same. */
const hostPorts = fc.constantFrom(undefined, 8080, 8080, 8081).map((hostPort) =>
  hostPort === undefined ? undefined : [{ containerPort: 80, hostPort, protocol: "TCP" as const }])
/** What a pod says of its ports. */
export const portsSaid = (on: Swarm) =>
  on.has("spec:hostPorts") ? hostPorts : on.has("run:services") ? named : fc.constant(undefined)
