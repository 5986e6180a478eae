/**
 * The faults that begin an incident. Each lasts until the step `heal`, and has a victim: a node, a zone, a component,
 * or the link between two machines. The tables call the victim's node "node-a1".
 */
import type { Disturbance } from "#model/events/assumptions.ts"
import type { Steps } from "#harness/search/recipes/actions.ts"
import { kubelet, manager, scheduler, watchersOf, type Request } from "#harness/search/recipes/conditions.ts"
import type { Fields } from "#harness/search/recipes/feature.ts"

/** When a response begins. */
export interface Moment {
  readonly name: string
  /** The last of them returns at the moment. */
  readonly steps: Steps
  /** How much less promising it is than the best moment of its fault. */
  readonly handicap: number
}

export interface LastingFault {
  /** As reports name it. Faults that differ only in a resource have the same name. */
  readonly name: string
  readonly does: Disturbance
  readonly step: Fields
  /** True if the responses act on its node, and on the pods there. */
  readonly isOfNode: boolean
  /** For a fault of a component's watches or writes: their resource. */
  readonly resource?: string
  /** The states at which the first response may begin. */
  readonly moments: ReadonlyArray<Moment>
  /** Further states, at which a timer runs. Only a response that can reset a timer begins at them. */
  readonly timedMoments?: ReadonlyArray<Moment>
  /** How much less promising it is than the most usual faults. */
  readonly handicap: number
}

export const after = (wait_s: number, name = `${wait_s} s later`): Moment => ({
  name,
  steps: [{ advance: `${wait_s}s` }],
  handicap: 0
})

export const unnoticed = after(2, "at once")

const nodeHas = (type: string, status: string, advance = "8s"): Moment => ({
  name: `when the Node is ${type}=${status}`,
  steps: [{ wait: { target: "node/node-a1", for: `condition=${type}=${status}`, timeout: "2m" } }, { advance }],
  handicap: 0
})

const evicted: Moment = {
  name: "when a pod is evicted",
  steps: [
    {
      wait: {
        select: { kind: "Pod" },
        until: "objects.exists(pod, has(pod.metadata.deletionTimestamp))",
        timeout: "7m"
      }
    },
    { advance: "5s" }
  ],
  handicap: 1.5
}

const early = { ...unnoticed, handicap: 1.2 }
const ofSilentNode = [nodeHas("Ready", "Unknown"), early, evicted]

const halfTolerated: Moment = { ...nodeHas("Ready", "Unknown", "160s"), name: "when the toleration is half over" }

const inject = (type: string, fields: Fields): Fields => ({ inject: { type, ...fields } })
const ofNode = (
  name: string,
  does: Disturbance,
  step: Fields,
  handicap: number,
  moments = ofSilentNode
): LastingFault => ({
  name,
  does,
  step,
  moments,
  timedMoments: moments.includes(evicted) ? [halfTolerated] : [],
  handicap,
  isOfNode: true
})
const ofComponent = (name: string, does: Disturbance, step: Fields, handicap: number): LastingFault => ({
  name,
  does,
  step,
  handicap,
  moments: [unnoticed],
  isOfNode: false
})

const machine = "node-a1"
/** `heal` restarts the process sooner. */
const down = (process: string): Fields => inject("process.crash", { process, restart_ms: 3_600_000 })
const shortOf = (resource: string, condition: string): LastingFault =>
  ofNode(`${resource} pressure`, "pressure", inject("machine.pressure", { machine, resource }), 1.5, [
    nodeHas(condition, "True")
  ])

export const lastingFaults: ReadonlyArray<LastingFault> = [
  ofNode("node lost", "lose-node", { loseNode: { node: machine } }, 0),
  ofNode("node cut off", "partition", { partition: { node: machine } }, 0),
  ofNode("kubelet down", "crash", down(kubelet), 0.8),
  ofNode("node shut down", "shutdown", inject("machine.switchOff", { machine, heeds: true }), 1, [
    nodeHas("Ready", "False", "2s"),
    ...ofSilentNode
  ]),
  ofNode(
    "link to the control plane cut",
    "partition",
    inject("network.partition", { from: [machine], to: ["cp-0"], oneWay: false }),
    1.2
  ),
  ofNode("zone lost", "lose-zone", { loseZone: { zone: "zone-a" } }, 0.8),
  shortOf("memory", "MemoryPressure"),
  shortOf("disk", "DiskPressure"),
  { ...ofComponent("kubelet stale", "stale-cache", inject("watch.hold", { process: kubelet }), 1), isOfNode: true },
  ofComponent("controller manager down", "crash", down(manager), -0.4),
  ofComponent("controller manager stale", "stale-cache", inject("watch.hold", { process: manager }), 0.8),
  ofComponent("scheduler down", "crash", down(scheduler), 1),
  ofComponent("scheduler stale", "stale-cache", inject("watch.hold", { process: scheduler }), 0.8),
  ofComponent("registry down", "registry", { loseRegistry: {} }, 1.2),
  // A user's request waits for the control plane, so these faults must end by themselves.
  ofComponent("control plane cut off", "control-plane", { loseControlPlane: { for: "7m" } }, 1),
  ofComponent("API server down", "crash", inject("process.crash", { process: "api-server/0", restart_ms: 420_000 }), 1)
]

const componentOf = (process: string): string => process.split("/")[0]!.replace("-", " ")

const staleFaults = (resource: string): ReadonlyArray<LastingFault> =>
  watchersOf(resource).map((process) => {
    const step = inject("watch.hold", { process, resource })
    return { ...ofComponent(`${componentOf(process)} stale for one kind`, "stale-cache", step, 0.6), resource }
  })

const writeFaults = ({ process, resource, verb }: Request): ReadonlyArray<LastingFault> =>
  [
    { outcome: "error", text: "fail" },
    { outcome: "timeout", text: "time out" }
  ].map(({ outcome, text }) => {
    const step = inject("request.fail", { process, verb, resource, outcome, nth: 1 })
    // A repeated write mostly changes nothing, unless it creates an object.
    const handicap = outcome === "timeout" && verb !== "create" ? 1.6 : 0.6
    const fault = ofComponent(`${componentOf(process)}'s writes ${text}`, "failed-request", step, handicap)
    return { ...fault, resource: resource.split("/")[0]! }
  })

/** The faults that act on these writes: they fail or time out, or a component does not see them. */
export const faultsOn = (requests: ReadonlyArray<Request>): ReadonlyArray<LastingFault> => {
  const resources = new Set(requests.map(({ resource }) => resource.split("/")[0]!))
  const ofComponents = requests.filter(({ process }) => /^(controller-manager|scheduler|kubelet)\//.test(process))
  return [...[...resources].flatMap(staleFaults), ...ofComponents.flatMap(writeFaults)]
}
