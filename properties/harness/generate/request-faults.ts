/**
 * Adds faults on single requests to a run. Each is armed when one of the run's operations begins, and waits for a
 * request that such an operation causes, so that it usually hits. Lists and watches are armed at the start of the run
 * or at a fault after which processes start again.
 */
import * as fc from "fast-check"
import { Chance } from "#impl/sim/draws.ts"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { defined, id, logUniform } from "#harness/generate/numbers.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

type RequestFault = FaultOf<"request.fail">
export type Aim = Pick<RequestFault, "process" | "resource" | "verb">

/** Parses "VERB RESOURCE, …" by component; "*" stands for any. */
const aims = (byComponent: Readonly<Record<string, string>>): ReadonlyArray<Aim> =>
  Object.entries(byComponent).flatMap(([process, text]) => text.split(", ").map((request): Aim => {
    const [verb, resource] = request.split(" ").map((word) => word === "*" ? undefined : word)
    return defined({ process, verb, resource })
  }))
const manager = (text: string): ReadonlyArray<Aim> => aims({ "controller-manager": text })

const podStarts = aims({
  scheduler: "create pods/binding, * *", kubelet: "patch pods/status, * *",
  "api-server": "create pods, update pods"
})
const podStops = aims({ kubelet: "patch pods/status, delete pods", "api-server": "delete pods, update pods" })
const ownerOf = (resource: string): ReadonlyArray<Aim> =>
  [...manager(`create pods, create pods, * ${resource}/status, * ${resource}/status, * *`), ...podStarts]

/** The requests that operations cause, by the operation's type. All rows that match apply. */
const caused: ReadonlyArray<readonly [RegExp, ReadonlyArray<Aim>]> = [
  [/./, aims({ user: "* *", "api-server": "* *" })],
  [/^(pod\.(create|recreate|ungate)|writer\.(create|move)|reader\.create|namespace\.fill|quota\.crowd)$/, podStarts],
  [/^(pod\.(delete|recreate|evict)|(writer|reader)\.(delete|move)|node\.drain)$/, podStops],
  [/^replicaSet\.(create|scale|replace)$/, ownerOf("replicasets")],
  [/^job\.(create|scale|suspend|replace)$/, [...ownerOf("jobs"), ...manager("patch pods, patch pods")]],
  [/^statefulSet\.(?!delete)/, [...ownerOf("statefulsets"), ...manager("create controllerrevisions")]],
  [/^daemonSet\.(?!delete)/, [...ownerOf("daemonsets"), ...manager("create controllerrevisions")]],
  [/^deployment\.(?!delete)/, [...ownerOf("deployments"), ...manager("create replicasets, update replicasets")]],
  [/^(replicaSet|deployment|job|statefulSet|daemonSet)\.(scale|update|delete|replace)$/,
    [...manager("delete pods, delete *, * *"), ...podStops]],
  [/^((replicaSet|deployment|job|statefulSet|daemonSet|cronJob)\.(delete|replace)|dependent\.|any\.delete)/,
    manager("get *, delete *, patch *")],
  [/^cronJob\.create/, manager("create jobs, * cronjobs/status")],
  [/^autoscaler\.create/, manager("get *, * horizontalpodautoscalers/status")],
  [/^(service\.(create|change|replace)|slice\.)/, manager("create endpointslices, * endpointslices")],
  [/^service\.(create|replace)/, aims({ "api-server": "create services, * ipaddresses" })],
  [/^service\./, aims({ "cloud-controller-manager": "patch *, * *" })],
  [/^budget\.create/, manager("* poddisruptionbudgets/status, * poddisruptionbudgets/status")],
  [/^(pod\.evict|node\.drain)/, aims({ user: "create pods/eviction" })],
  [/^quota\.(?!delete)/, aims({ "controller-manager": "* resourcequotas/status", "api-server": "* resourcequotas" })],
  [/^namespace\.fill/, aims({ "controller-manager": "create serviceaccounts", "api-server": "get *" })],
  [/^account\./, manager("create serviceaccounts")],
  [/^namespace\.delete/, manager("deletecollection *, list *, * namespaces/status, update namespaces/finalize")],
  [/^(claim|writer)\.(create|move)/, aims({ "csi-driver": "* *", kubelet: "get *",
    "controller-manager": "* persistentvolumes, * persistentvolumeclaims, * volumeattachments, patch nodes/status" })],
  [/^device\./, aims({
    scheduler: "update resourceclaims, * resourceclaims/status, create pods/binding",
    "controller-manager": "* resourceclaims, * resourceclaims/status, patch pods/status, get pods",
    kubelet: "get resourceclaims, * resourceslices"
  })],
  [/^manifest\./, aims({ kubelet: "create pods, * pods, patch pods/status" })],
  [/^node\.(delete|recreate)/, aims({ kubelet: "* nodes, * leases", "controller-manager": "* nodes, * *" })],
  [/^node\.(taint|cordon)/, manager("* *, patch nodes")]
]
/** The requests of every cluster, whatever its users do. */
const periodic = aims({
  kubelet: "update leases, * nodes/status", scheduler: "* leases", "controller-manager": "* leases",
  "api-server": "* leases"
})
/** The requests of a process that starts. */
const atStart = aims(Object.fromEntries(["kubelet", "scheduler", "controller-manager", "api-server"]
  .map((component) => [component, "list *, watch *, list pods, watch pods, list nodes, * *"])))
const restarts = /^(process\.(crash|restart)|machine\.(reboot|powerLoss|kernelPanic))$/

export const outcomesOf = ({ process, verb }: Aim): ReadonlyArray<RequestFault["outcome"]> => {
  if (process === "api-server") return verb === "watch" ? ["error"] : ["error", "timeout", "timeout", "lost", "stall"]
  const ofAny = ["error", "error", "refused", "throttled", "timeout", "stall"] as const
  if (verb === "get" || verb === "list" || verb === "watch") return [...ofAny, "lost"]
  const isConditional = verb === "update" || (verb === undefined && process.endsWith("controller-manager"))
  return [...ofAny, "timeout", "lost", ...isConditional ? ["conflict" as const] : []]
}

/** A client retries a 429 ten times by itself, a second apart, so only a longer fault reaches its caller. */
const durationOf = (outcome: RequestFault["outcome"]): fc.Arbitrary<number> =>
  outcome === "stall" ? logUniform(50, 1.5 * requestTimeout_ms)
  : outcome === "throttled" ? fc.oneof(fc.constant(0), logUniform(11_000, 40_000))
  : fc.oneof({ weight: 2, arbitrary: fc.constant(0) }, { weight: 1, arbitrary: logUniform(20, 40_000) })

/** A fault on one of the first requests of this kind from `at_ms` on. */
export const requestFault = (aim: Aim, at_ms: number, outcomes = outcomesOf(aim)): fc.Arbitrary<Fault> =>
  fc.constantFrom(...outcomes).chain((outcome) => fc.record({
    id, duration_ms: durationOf(outcome),
    nth: logUniform(1, aim.process === "user" ? 2 : aim.verb === undefined && aim.resource === undefined ? 8 : 3)
  }).map((drawn): Fault => ({ type: "request.fail", at_ms, ...aim, outcome, ...drawn })))

/** A fault on a request that the run is likely to make. */
export const requestFaultOf = ({ faults, operations, safety_ms, topology }: RunInput): fc.Arbitrary<Fault> => {
  const exists = ({ process, resource }: Aim): boolean => process === "csi-driver" ? topology.hasStorage === true
    : resource === "leases" && topology.leaderElect === false ? process === "kubelet" || process === "api-server"
    : process !== "cloud-controller-manager" || topology.cloud !== undefined
  const oneOf = (all: ReadonlyArray<Aim>, at_ms: number): fc.Arbitrary<Fault> =>
    fc.constantFrom(...all.filter(exists)).chain((aim) => requestFault(aim, at_ms))
  const causes = operations.map((one) => {
    // A session creates the objects of its topic.
    const type = one.type === "api.session" ? one.topic.replace(/\..*/, ".create") : one.type
    return { at_ms: one.at_ms, all: caused.flatMap(([pattern, all]) => pattern.test(type) ? all : []) }
  })
  const starts = [0, ...faults.filter(({ type }) => restarts.test(type)).map(({ at_ms }) => at_ms)]
  return fc.oneof(
    // An operation that causes more kinds of requests is picked more often.
    ...causes.map(({ all, at_ms }) => ({ weight: 8 * all.length, arbitrary: oneOf(all, at_ms) })),
    { weight: 1 + causes.reduce((sum, { all }) => sum + all.length, 0), arbitrary: fc.oneof(
      { weight: 2, arbitrary: fc.constantFrom(...starts).chain((at_ms) => oneOf(atStart, at_ms)) },
      { weight: 1, arbitrary: fc.nat(Math.floor(safety_ms / 2)).chain((at_ms) => oneOf(periodic, at_ms)) }) })
}

/** The label of a run with such faults among its swarm options. */
export const requestOption = "fault:request.fail"
const share = 0.5 // ASSUMED
const faults_max = 6 // ASSUMED

/** The input with faults on single requests. They depend on its seed alone, so they shift no other random choice. */
export const withRequestFaults = (input: RunInput): RunInput => {
  const seed = new Chance(input.seed).stream("generators/request-faults", "faults").next() | 0
  const some = fc.array(requestFaultOf(input), { minLength: 1, maxLength: faults_max, size: "max" })
  const added = drawValues(fc.noBias(some), { seed, numRuns: 1 })[0]!
  return { ...input, swarm: [...input.swarm, requestOption],
    faults: validFaults([...input.faults, ...added], input.topology) }
}

/** Gives a share of the runs with faults also faults on single requests. */
export const sometimesWithRequestFaults = (input: RunInput): RunInput =>
  input.swarm.includes("run:faults") && new Chance(input.seed).stream("generators/request-faults", "on").unit() < share
    ? withRequestFaults(input) : input
