/** Generates pod affinity, anti-affinity, topology spread constraints and host ports. */
import * as fc from "fast-check"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { Swarm } from "#harness/generate/run-input.ts"
import { replicaSetNames } from "#harness/generate/operations/operation-kind.ts"

type Constraints = Pick<GivenPodSpec, "affinity" | "topologySpreadConstraints">

const topologyKey = fc.constantFrom("kubernetes.io/hostname", zoneLabel)
/** Selects the pods of one ReplicaSet, of all, or of some. */
const labelSelector = fc.oneof(
  { weight: 1, arbitrary: fc.constantFrom(...replicaSetNames).map((app) => ({ matchLabels: { app } })) },
  { weight: 2, arbitrary: fc.constant({ matchExpressions: [{ key: "app", operator: "Exists" as const }] }) },
  { weight: 1, arbitrary: fc.constantFrom("In" as const, "In" as const, "NotIn" as const)
    .map((operator) => ({ matchExpressions: [{ key: "app", operator, values: replicaSetNames.slice(0, 2) }] })) })

const term = fc.record({ topologyKey, labelSelector })
const weighted = fc.record({ podAffinityTerm: term, weight: fc.constantFrom(1, 50, 100) })
/** Favours anti-affinity, which is more common. Required affinity is hard to satisfy. */
const affinity: fc.Arbitrary<Constraints> = fc.oneof(
  { weight: 3, arbitrary: term.map((one) =>
    ({ affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } } })) },
  { weight: 1, arbitrary: term.map((one) =>
    ({ affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [one] } } })) },
  { weight: 1, arbitrary: fc.tuple(weighted, weighted).map(([near, away]) => ({ affinity: {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [near] },
    podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [away] } } })) })

const spread: fc.Arbitrary<Constraints> = fc.record({
  maxSkew: fc.constantFrom(1, 1, 2), topologyKey, labelSelector,
  whenUnsatisfiable: fc.constantFrom("DoNotSchedule" as const, "DoNotSchedule" as const, "ScheduleAnyway" as const)
}).map((one) => ({ topologySpreadConstraints: [one] }))

const none = fc.constant<Constraints>({})
const sometimes = (one: fc.Arbitrary<Constraints>): fc.Arbitrary<Constraints> =>
  fc.oneof({ weight: 1, arbitrary: none }, { weight: 1, arbitrary: one })

export const interPodConstraints = (on: Swarm): fc.Arbitrary<Constraints> => fc.tuple(
  on.has("spec:affinities") ? sometimes(affinity) : none, on.has("spec:spreads") ? sometimes(spread) : none
).map(([near, even]) => ({ ...near, ...even }))

/** The servers' port, for Services with a named targetPort. */
export const webPort = { name: "web", containerPort: 8080 }
const named = fc.constantFrom([webPort], [webPort], undefined)
/** Few values, so that pods conflict. */
const hostPorts = fc.constantFrom(undefined, 8080, 8080, 8081).map((hostPort) =>
  hostPort === undefined ? undefined : [{ containerPort: 80, hostPort, protocol: "TCP" as const }])
/** The container's `ports`. */
export const declaredPorts = (on: Swarm) =>
  on.has("spec:hostPorts") ? hostPorts : on.has("run:services") ? named : fc.constant(undefined)
