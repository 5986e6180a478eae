/** Decides the properties of a controller that need no second run, while a test suite drives it. */
import { actionOf } from "#impl/api-server/authorization.ts"
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import { authorize, type Policy, type ResourceAction } from "#model/objects/rbac.ts"
import { actionText } from "#harness/modes/controller/trials/checks/requests.ts"
import { ControllerLog } from "#harness/modes/controller/trials/log.ts"
import { isHeartbeatRequest, type Observer } from "#harness/modes/controller/trials/observer.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { Contacts } from "#harness/modes/controller/trials/world/contacts.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import type { Warning } from "#harness/report/report.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import type { Property } from "#properties/framework/property.ts"
import { operatorProperties } from "#properties/operator.ts"

const ids = ["operator.no-panic", "operator.no-hot-loop"]
export const conductProperties: ReadonlyArray<Property> = operatorProperties.filter(({ id }) => ids.includes(id))

/** ASSUMED: the stack of a panic has been read by then. */
const panicStack_ms = 100
/** The observer keeps the writes of a step, and a suite may run for hours. */
const writesPerStep = 1_000
const warnings_max = 20

export class Conduct {
  readonly log: ControllerLog
  /** Without those of Leases and Events. */
  writes = 0
  requests = 0
  /** How the process has ended by itself, each time. */
  readonly exits: Array<string> = []
  readonly #warnings = new Map<string, Warning>()
  readonly #cluster: LiveCluster
  readonly #observer: Observer
  readonly #contacts: Contacts

  constructor(cluster: LiveCluster, observer: Observer, contacts: Contacts) {
    this.#cluster = cluster
    this.#observer = observer
    this.#contacts = contacts
    this.log = new ControllerLog(cluster.clock)
    observer.beginStep()
  }

  get warnings(): ReadonlyArray<Warning> {
    return [...this.#warnings.values()]
  }

  get cases(): CaseCounts {
    const counted = (premises: number) => ({ premises, exempted: {}, whyUnexercised: "the controller did nothing" })
    return { "operator.no-panic": counted(this.requests), "operator.no-hot-loop": counted(this.writes) }
  }

  warn(id: string, message: string): void {
    const isFirstOfId = !this.warnings.some((warning) => warning.id === id)
    if (isFirstOfId || this.#warnings.size < warnings_max) this.#warnings.set(message, { id, message })
  }

  onLine(text: string): void {
    if (!this.log.add(text)) return
    const followsGuess = this.#contacts.hasJustGuessed
    this.#cluster.clock.after(panicStack_ms, () => this.#reportPanic("recovered from a panic", followsGuess))
  }

  /** A test may take away what the controller needs, such as its roles, so only a panic is a violation. */
  onExit(how: string): void {
    this.exits.push(how)
    if (this.#reportPanic(`exited ${how} after a panic`, this.#contacts.hasJustGuessed)) return
    this.warn("operator.keeps-running", `the controller exited ${how}, and was started again`)
  }

  /** `isUnderFault` is true while a fault may make the controller repeat itself. */
  onWrite(write: Mutation, isUnderFault: boolean): void {
    if (isHeartbeatRequest(write)) return
    if (++this.writes % writesPerStep === 0) this.#observer.beginStep()
    const { request } = this.#observer.onWrite(write)
    const violation = isUnderFault ? undefined : this.#observer.hotLoopOf(request)
    if (violation !== undefined) this.#violated(violation)
  }

  onResult(request: Request, result: CallResult): void {
    this.requests++
    if (result.type !== "status" || result.status.code !== 403 || request.user === undefined) return
    const policy: Policy = {
      all: (resource) => this.#cluster.committed(resource).values(),
      get: (resource, key) => this.#cluster.committed(resource).get(key)
    }
    const action = (request.user as { requested?: ResourceAction }).requested ?? actionOf(request)
    if (authorize(policy, request.user, action).allowed) return
    this.warn("operator.nothing-denied", `the controller's roles do not allow "${actionText(action)}"`)
  }

  /** Returns false if the log has no new panic. */
  #reportPanic(outcome: string, followsGuess: boolean): boolean {
    const panic = this.log.takePanic()
    if (panic === undefined) return false
    const occasion = followsGuess ? ", after an answer that Plimsoll made up" : ""
    const message = `the controller ${outcome}${occasion}: ${panic.message}`
    if (followsGuess) this.warn("operator.no-panic", message)
    else this.#violated({ ...panic, id: "operator.no-panic", message })
    return true
  }

  /** A replay compares bytes, and decodes the keys in the order of their schema. */
  #violated({ field, id, message, objects }: Violation): void {
    this.#cluster.note({ type: "operator.violated", id, message, ...(objects && { objects }), ...(field && { field }) })
  }
}
