/** Finds the steps of a run that did not happen: a fault that never fired or hit nothing, and an order not taken. */
import type { Line } from "#model/events.ts"
import type { Fault, FaultOf } from "#model/events/faults.ts"
import { machineOfNode } from "#model/events/snapshot.ts"
import type { Step } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { isChange } from "#properties/framework/history.ts"

export interface MissedStep {
  /** The number of the step, in which the deployment is 0. */
  readonly number: number
  readonly type: "fault" | "order"
  readonly message: string
}

/** The step `loseRegistry` gives only the type of its fault. */
type WrittenFault = Fault | Pick<FaultOf<"registry.fail">, "type">

interface Injection {
  readonly number: number
  readonly fault: WrittenFault
  /** The id that the run has given to the fault. Undefined until it fires. */
  id?: number
  isInForce: boolean
  hasHit: boolean
}

/** The event of a request's fault names the verb and the resource of the request, also if the step leaves them open. */
const isFiringOf = (written: WrittenFault, fired: Fault): boolean =>
  Object.entries(written).every(
    ([field, value]) =>
      field === "id" || field === "at_ms" || JSON.stringify(value) === JSON.stringify(Reflect.get(fired, field))
  )

/** An API server watches every resource in etcd. */
const isApiServer = (process: string): boolean => process.startsWith("api-server/")

/** A container that is created from an image on its node counts too, because it shows that the pod needs no pull. */
const needsImage = ({ type }: Line["event"]): boolean =>
  type === "container.created" || type === "image.pullBegan" || type === "image.pullFailed"

const requestText = ({ namespace, nth, process, resource, verb }: FaultOf<"request.fail">): string => {
  const request = [verb, "request", resource && `for ${resource}`, namespace && `in the namespace ${namespace}`]
  const text = request.filter(Boolean).join(" ")
  return nth > 1 ? `${process} did not send ${text} number ${nth}` : `${process} sent no such ${text}`
}

const whyMissed = ({ fault, id }: Injection): string => {
  if (id === undefined) return fault.type === "request.fail" ? `never fired: ${requestText(fault)}` : "never fired"
  if (fault.type === "containers.kill") return `hit nothing: no pod was on ${fault.machine}`
  if (fault.type === "registry.fail") return "hit nothing: while it lasted, no container needed an image"
  const { process, resource = "any resource" } = fault as FaultOf<"watch.hold">
  return `hit nothing: while it lasted, no watch of ${process} had an event of ${resource}`
}

export class MissedSteps {
  readonly #state: ApplicationState
  readonly #injections: Array<Injection> = []
  readonly #orders: Array<MissedStep> = []
  readonly #steps = new Map<number, Step>()
  /** By process and resource: true while that informer waits for its list. */
  readonly #informers = new Map<string, Map<string, boolean>>()

  constructor(state: ApplicationState) {
    this.#state = state
  }

  get all(): ReadonlyArray<MissedStep> {
    const faults = this.#injections
      .filter(({ hasHit }) => !hasHit)
      .map((injection): MissedStep => {
        const { fault, number } = injection
        return { number, type: "fault", message: `the fault ${fault.type} ${whyMissed(injection)}` }
      })
    return [...faults, ...this.#orders]
  }

  onEvent({ actor, entity, event }: Line): void {
    if (event.type === "step.began") this.#onStep(Number(entity), event.step)
    else if (event.type === "step.ended") {
      const number = Number(entity)
      if (this.#steps.get(number)?.type !== "steer" || event.unexercised === undefined) return
      this.#orders.push({ number, type: "order", message: event.unexercised })
    } else if (event.type === "reflector.listStarted") this.#onList(actor, event.resource, true)
    else if (event.type === "reflector.listed") this.#onList(actor, event.resource, false)
    else if (event.type === "fault.injected") this.#onFired(event.fault)
    else if (event.type === "fault.ended") {
      const ended = this.#injections.find(({ id }) => id === event.fault.id)
      if (ended !== undefined) ended.isInForce = false
    } else if (needsImage(event)) this.#onImageNeeded()
    else if (isChange(event)) this.#onCommit(event.resource)
  }

  #onStep(number: number, step: Step): void {
    this.#steps.set(number, step)
    const waiting = { number, isInForce: false, hasHit: false }
    if (step.type === "inject") this.#injections.push({ ...waiting, fault: step.fault })
    if (step.type === "loseRegistry") this.#injections.push({ ...waiting, fault: { type: "registry.fail" } })
  }

  #onFired(fired: Fault): void {
    const injection = this.#injections.find(({ fault, id }) => id === undefined && isFiringOf(fault, fired))
    if (injection === undefined) return
    injection.id = fired.id
    injection.isInForce = true
    if (fired.type === "containers.kill") injection.hasHit = this.#hasPodOn(fired.machine)
    else if (fired.type === "watch.hold") injection.hasHit = this.#hitsAtOnce(fired)
    else injection.hasHit = fired.type !== "registry.fail"
  }

  #onImageNeeded(): void {
    for (const injection of this.#injections) {
      injection.hasHit ||= injection.isInForce && injection.fault.type === "registry.fail"
    }
  }

  #hasPodOn(machine: string): boolean {
    const nodes = this.#state.all("pods").flatMap((pod) => (isActive(pod) ? (pod.spec.nodeName ?? []) : []))
    return nodes.map(machineOfNode).includes(machine)
  }

  #holdsOf(resource: string): ReadonlyArray<Injection & { readonly fault: FaultOf<"watch.hold"> }> {
    return this.#injections.filter(
      (injection): injection is Injection & { readonly fault: FaultOf<"watch.hold"> } =>
        injection.isInForce &&
        injection.fault.type === "watch.hold" &&
        (injection.fault.resource ?? resource) === resource
    )
  }

  /** An informer receives its first list through its watch, so a hold also delays the list. */
  #onList(process: string, resource: string, isListing: boolean): void {
    const informers = this.#informers.get(process) ?? new Map<string, boolean>()
    this.#informers.set(process, informers.set(resource, isListing))
    for (const hold of this.#holdsOf(resource)) hold.hasHit ||= isListing && hold.fault.process === process
  }

  /** A real component records no informers, so the run cannot tell what its hold delays, and does not blame it. */
  #hitsAtOnce({ process, resource }: FaultOf<"watch.hold">): boolean {
    const informers = this.#informers.get(process)
    if (informers === undefined) return !isApiServer(process)
    return [...informers].some(([listed, isListing]) => isListing && (resource ?? listed) === listed)
  }

  /** Deviates: A commit counts as held even if the selector of the watch excludes its object. */
  #onCommit(resource: string): void {
    if (this.#injections.length === 0) return
    for (const hold of this.#holdsOf(resource)) {
      const { process } = hold.fault
      hold.hasHit ||= isApiServer(process) || this.#informers.get(process)?.has(resource) === true
    }
  }
}
