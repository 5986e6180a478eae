/**
 * The faults that are aimed at a real controller, as a scenario lists them. See docs/controllers.md.
 */
import { Schema } from "effect"

const optional = Schema.optionalKey
const Positive = Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))
/** Steps count from 1, which is the creation of the manifests. */
const step = { step: Positive }
/**
 * The nth such request of the step, as "create secrets default/db". A generated name ends with "*", and one whose
 * suffix the controller chooses at random with a "?" for each character.
 */
const request = { ...step, request: Schema.String, nth: optional(Positive) }
const Moment = Schema.Literals(["start", "end"])
  .annotate({ description: "The moment of the step `behind` that the API server shows (default: start)" })
const resource = { resource: Schema.String }
const fault = <const Type extends string, Fields extends Schema.Struct.Fields>(
  type: Type, description: string, fields: Fields
) => Schema.Struct({ type: Schema.Literal(type), ...fields }).annotate({ description })

export const ControllerFault = Schema.Union([
  fault("crash", "The process is killed after a write is committed, and started again", request),
  fault("refuse", "A write or read is refused with this code", { ...request, code: Schema.Literals([409, 429, 500]) }),
  fault("lose-answer", "A write is committed, and gets the response 504", request),
  fault("stale-write", "The watch of the written resource is delayed, so the controller does not see its own write",
    request),
  fault("namesake", "Just before the controller's deletion arrives, the object is replaced by one with a new uid",
    request),
  fault("hold-watch", "The watch events of a resource are delayed", { ...step, ...resource }),
  fault("expire-watch", "The watch events of a resource are lost, and the watch ends with 410",
    { ...step, ...resource }),
  fault("merge-steps", "All watch events are lost until the next step, so the controller sees two changes as one",
    step),
  fault("downtime", "The process is down while a step is made", step),
  fault("stale-restart", "The process restarts, and the API server lists a resource as at an earlier step",
    { ...step, ...resource, behind: Positive, at: optional(Moment) }),
  fault("lose-lease", "The process is paused until another candidate holds its Lease", step),
  fault("restart-api-server", "The API server restarts as a step begins", step),
  fault("lose-node", "The node loses power as a step begins", { ...step, node: Schema.String }),
  fault("kill-containers", "The node's containers are killed as a step begins", { ...step, node: Schema.String }),
  fault("recreate", "The custom objects are deleted and created again under their names", step),
  fault("failover", "The leader is killed, and a second replica must win the election", step),
  fault("takeover", "The leader is killed just after it creates an object, and a running standby replica takes over",
    request),
  fault("pause", "The process is paused until a second replica has taken its Lease", request),
  fault("clock-skew", "The controller's wall clock is ahead or behind. The generated faults move it by a minute",
    { ...step, seconds: Schema.Int.check(Schema.isBetween({ minimum: -86_400, maximum: 86_400 })) }),
  fault("call-error", "A call to another server gets 503, or its connection is closed", request),
  fault("call-lose-answer", "A call to another server takes effect, and its connection closes without a response",
    request),
  fault("call-silence", "A call to another server never gets a response", request),
  fault("overlap", "The next step begins without waiting for this one", step),
  fault("upgrade", "The current controller replaces that of --from", step)
])
export type ControllerFault = typeof ControllerFault.Type
export type FaultType = ControllerFault["type"]
export type RequestFault = Extract<ControllerFault, { readonly request: string }>

/** True of what people do to a healthy cluster. Generated sequences have it, and it needs no reference trial. */
export const isOrdinary = (type: FaultType): boolean => type === "overlap" || type === "upgrade"


/** These are aimed at a request to another server than the API server, as "POST api.example.com:443 /users". */
export const callFaultTypes = ["call-error", "call-lose-answer", "call-silence"] as const
export type CallFault = Extract<ControllerFault, { readonly type: typeof callFaultTypes[number] }>

export const needsVirtualTime = (type: FaultType): boolean =>
  ["failover", "takeover", "pause", "clock-skew", ...callFaultTypes].includes(type)

/** Why the fault does not fit a scenario with this many steps. The process starts only after the first. */
export const stepProblemOf = (one: ControllerFault, steps: number): string | undefined => {
  const isAtRequest = "request" in one && one.type !== "takeover"
  const fitsFirstStep = isAtRequest || one.type === "recreate" || one.type === "clock-skew" || isOrdinary(one.type)
  const first = "behind" in one ? one.behind + 1 : fitsFirstStep ? 1 : 2
  const last = one.type === "recreate" ? 1 : ["merge-steps", "overlap"].includes(one.type) ? steps - 1 : steps
  return one.step >= first && one.step <= last ? undefined
    : `${one.type} needs a step from ${first} to ${last}; step 1 is the creation of the manifests`
}

const whatHappens = (one: ControllerFault): string => {
  const aimed = "request" in one ? `"${one.request}"${(one.nth ?? 1) === 1 ? "" : ` number ${one.nth}`}` : ""
  switch (one.type) {
    case "crash": return `the process is killed after ${aimed} is committed, and started again`
    case "refuse": return `${aimed} is refused with ${one.code}`
    case "lose-answer": return `${aimed} is committed, and its answer is lost`
    case "stale-write": return `the controller's watch is held, so that it does not see its own ${aimed}`
    case "namesake": return `the object is deleted and created again just before ${aimed} arrives`
    case "hold-watch": return `the watch of ${one.resource} is held`
    case "expire-watch": return `the watch of ${one.resource} loses its events and ends with 410`
    case "merge-steps": return "all watches lose their events until the next step, so two changes are seen as one"
    case "downtime": return "the process is down while the step is made"
    case "stale-restart":
      return `afterwards the process restarts against an API server that has ${one.resource} `
        + `as at the ${one.at ?? "start"} of step ${one.behind}`
    case "lose-lease": return "the process is paused until a rival holds its Lease"
    case "restart-api-server": return "the API server crashes and restarts"
    case "lose-node": return `the node ${one.node} loses power for a minute`
    case "kill-containers": return `the containers on ${one.node} are killed`
    case "recreate": return "afterwards the custom objects are deleted and created again under their names"
    case "failover": return "the leader is killed, and a second replica must win the election"
    case "takeover": return `the leader is killed after ${aimed} is committed, and a waiting replica takes over`
    case "pause": return `the process is paused after ${aimed} is committed, while a second replica takes any Lease`
    case "call-error": return `${aimed} fails, and has no effect`
    case "call-lose-answer": return `${aimed} takes effect, and its connection closes without an answer`
    case "call-silence": return `${aimed} gets no answer, and its connection stays open`
    case "overlap": return "the next step follows a second later, while this one is still rolled out"
    case "upgrade": return "the older version runs until this step has settled, and is then replaced"
    case "clock-skew":
      return `the controller's clock is set ${Math.abs(one.seconds)} s ${one.seconds < 0 ? "back" : "ahead"}`
  }
}

/** "crash in step 1: the process is killed after …". */
export const faultText = (one: ControllerFault): string => `${one.type} in step ${one.step}: ${whatHappens(one)}`
