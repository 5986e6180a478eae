/**
 * A condition is a fault that lasts for the whole run, so that it needs no right moment. A component gets the events of
 * one watch only at the end of each period, or its writes of one kind fail. A scenario has it as ordinary faults.
 */
import type { Disturbance } from "#model/events/assumptions.ts"
import { duration_ms } from "#model/events/expectation.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Steps } from "#harness/search/recipes/actions.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"

/** A kind of write of one process. `resource` may be as "pods/status". */
export interface Request {
  readonly process: string
  readonly verb: string
  readonly resource: string
}

export interface Condition {
  /** The body of an `inject` step, without its duration. */
  readonly fault: Fields
  /** For a late watch: the time until its first delivery, and that between two deliveries. */
  readonly first_s?: number
  readonly period_s?: number
  /** True if it begins before the objects are created, and not once they run. */
  readonly isEarly: boolean
}

export const manager = "controller-manager/0"
export const scheduler = "scheduler/0"
export const kubelet = "kubelet/node-a1"

/** The longer one outlasts the five minutes for which a controller waits for its own writes. */
const periods_s = [40, 40, 400]
const earlyShare = 0.25 // ASSUMED
const schedulersWatches = new Set(["pods", "nodes", "persistentvolumeclaims", "persistentvolumes"])

/** The components that decide by the objects of the resource. The controller manager watches every resource. */
export const watchersOf = (resource: string): ReadonlyArray<string> => [
  manager,
  ...(schedulersWatches.has(resource) ? [scheduler] : [])
]

const requestsOf = (process: string, ...requests: ReadonlyArray<string>): ReadonlyArray<Request> =>
  requests.map((request) => {
    const [verb = "", resource = ""] = request.split(" ")
    return { process, verb, resource }
  })

const ofOwned = (resource: string): ReadonlyArray<Request> =>
  requestsOf(manager, `create ${resource}`, `update ${resource}`, `delete ${resource}`)

/** By resource: the writes of the components, beside that of a status by the controller manager. */
const writes: Readonly<Record<string, ReadonlyArray<Request>>> = {
  pods: [
    ...requestsOf(manager, "create pods", "delete pods", "patch pods"),
    ...requestsOf(scheduler, "create pods/binding", "delete pods"),
    ...requestsOf(kubelet, "patch pods/status", "delete pods")
  ],
  nodes: [...requestsOf(manager, "patch nodes"), ...requestsOf(kubelet, "patch nodes/status")],
  jobs: ofOwned("jobs"),
  replicasets: ofOwned("replicasets"),
  controllerrevisions: ofOwned("controllerrevisions"),
  endpointslices: ofOwned("endpointslices"),
  endpoints: ofOwned("endpoints"),
  persistentvolumeclaims: ofOwned("persistentvolumeclaims"),
  persistentvolumes: requestsOf(manager, "update persistentvolumes"),
  resourceclaims: ofOwned("resourceclaims"),
  volumeattachments: requestsOf(manager, "create volumeattachments", "delete volumeattachments")
}
const withoutStatus = new Set(["controllerrevisions", "endpoints", "endpointslices", "pods"])

export const writesOf = (resource: string): ReadonlyArray<Request> => [
  ...(writes[resource] ?? []),
  ...(withoutStatus.has(resource) ? [] : requestsOf(manager, `update ${resource}/status`))
]

const lateWatch = (process: string, resource: string, random: Random): Omit<Condition, "isEarly"> => {
  const period_s = random.pick(periods_s)
  const first_s = random.chance(0.5) ? period_s : 1 + random.below(period_s)
  return { fault: { type: "watch.hold", process, resource }, first_s, period_s }
}

const failingWrite = (request: Request, outcome: string): Omit<Condition, "isEarly"> => ({
  fault: { type: "request.fail", ...request, outcome, nth: 1 }
})

/** The conditions on one resource, or none if the assumptions exclude them. */
export const conditionsOn = (
  resource: string,
  allows: (name: Disturbance) => boolean,
  random: Random
): ReadonlyArray<Condition> => {
  const write = random.pick(writesOf(resource))
  const watcher = random.pick([...watchersOf(resource), ...(resource === "pods" ? [manager, kubelet] : [])])
  const watchesOwnWrite = write.process !== kubelet || resource === "pods"
  const choices = [
    [3, ["stale-cache"], () => [lateWatch(watcher, resource, random)]],
    [2, ["failed-request"], () => [failingWrite(write, random.pick(["error", "error", "timeout"]))]],
    // The writer neither learns that its write took effect, nor sees the result.
    [
      Number(watchesOwnWrite),
      ["stale-cache", "failed-request"],
      () => [failingWrite(write, "timeout"), lateWatch(write.process, resource, random)]
    ]
  ] as const
  const allowed = choices.filter(([, does]) => does.every(allows))
  const isEarly = random.chance(earlyShare)
  const chosen = allowed.length === 0 ? [] : random.weighted(allowed, ([weight]) => weight)[2]()
  return chosen.map((condition) => ({ ...condition, isEarly }))
}

/**
 * The steps, during all of which the condition is in force. A late watch is held again after each delivery. The last
 * fault has no duration, because the end of the scenario heals it.
 */
export const underCondition = (given: Steps, { fault, first_s = Infinity, period_s = Infinity }: Condition): Steps => {
  const heldFor = (duration_s: number): Fields => ({ inject: { ...fault, for: `${duration_s}s` } })
  const steps = [heldFor(first_s)]
  let lastFault = 0
  let left_s = first_s
  for (const step of given) {
    if (typeof step["advance"] !== "string") {
      steps.push(step)
      continue
    }
    let wait_s = Math.ceil(duration_ms(step["advance"]) / 1_000)
    for (; wait_s >= left_s; left_s = period_s) {
      lastFault = steps.push({ advance: `${left_s}s` }, heldFor(period_s)) - 1
      wait_s -= left_s
    }
    left_s -= wait_s
    if (wait_s > 0) steps.push({ advance: `${wait_s}s` })
  }
  return steps.with(lastFault, { inject: fault })
}

/** The time after the last step in which the conditions show their effects. */
export const effectOf_s = (conditions: ReadonlyArray<Condition>): number =>
  Math.max(...conditions.map(({ period_s = 0 }) => period_s + 30), 70)
