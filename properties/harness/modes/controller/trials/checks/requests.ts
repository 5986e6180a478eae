/** Follows the API server's responses to the controller, and finds the requests that stay forbidden or invalid. */
import { actionOf } from "#impl/api-server/authorization.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import { authorize, type Policy, type ResourceAction } from "#model/objects/rbac.ts"
import type { Status } from "#model/objects/status.ts"
import { type Intent, leavesOf, objectsOf } from "#harness/modes/controller/trials/intent.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import type { StateTracker } from "#harness/modes/controller/trials/state.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import { isInCopiedPart } from "#harness/modes/controller/trials/checks/copied-parts.ts"
import { refusalText } from "#harness/modes/controller/trials/checks/refusal-text.ts"
import { type Sought, soughtBy } from "#harness/modes/controller/trials/sought.ts"

interface Failure {
  readonly request: Request
  readonly action: ResourceAction
  /** "default/db". */
  readonly path: string
  readonly status: Status
  /** The status in a few words. */
  readonly reason: string
  /** True if the ServiceAccount's roles do not allow the request. */
  readonly isDenied: boolean
  readonly times: number
  readonly at_ms: number
}

export interface RequestContext {
  readonly intent: Intent
  /** The subjects that the last step touched. */
  readonly touched: ReadonlyArray<string>
  /** When the state last changed. */
  readonly changed_ms: number
  /** True if the controller says in the status of those objects that it has a problem, and if the step created them. */
  readonly isReported: boolean
  readonly isCreation: boolean
}

/** ASSUMED: a controller that sends a request this often has no other way. */
const repeated_min = 3
/** ASSUMED: a controller writes its status within this time after a failure. */
const status_ms = 1_000
/** Kubernetes limits names and labels to 63 characters, and controllers add their own. */
const longText_min = 40

const sought_max = 100

const isRead = ({ verb }: Request): boolean => verb === "get" || verb === "list" || verb === "watch"

export const actionText = ({ group, resource, subresource, verb }: ResourceAction): string =>
  `${verb} ${resource}${subresource && `/${subresource}`}${group && `.${group}`}`

/** True if the server's complaint is about a value of the user's own spec. Kubernetes gives it only in its text. */
const blamesSpec = ({ details }: Status, request: Request, intent: Intent): boolean => {
  const given = objectsOf(intent).flatMap((object) => leavesOf(object).map(({ value }) => String(value)))
  return (details?.causes ?? []).some(({ field = "", message = "", reason }) => {
    const isAboutCombination = reason === "FieldValueRequired" || reason === "FieldValueForbidden"
    if (isAboutCombination && "object" in request && isInCopiedPart(request.object, field, intent)) return true
    if (reason === "FieldValueRequired") return given.includes("")
    if (reason === "FieldValueTooLong") return given.some((text) => text.length >= longText_min)
    // The key of a duplicate may have several parts, such as a port and its protocol.
    const parts = reason === "FieldValueDuplicate" ? (message.match(/[\w./-]+/g) ?? []) : []
    if (parts.some((part) => part !== "0" && given.filter((text) => text === part).length > 1)) return true
    const shown = /^[A-Z][a-z ]+: (?:"((?:[^"\\]|\\.)*)"|(-?\d+))/.exec(message)
    if (shown === null || /immutable|may not change|not be changed/.test(message)) return false
    const value = shown[1] ?? shown[2]!
    return given.some((text) => text === value || (text.length >= 8 && value.includes(text)))
  })
}

export class Requests {
  /** Counts the changes of what fails. */
  version = 0
  total = 0
  /** Each kind of action that the controller has asked for, by its text, namespace and name. */
  readonly used = new Map<string, ResourceAction>()
  /** The objects that a read did not find, and the selectors for which a list or a watch asked. */
  readonly sought = new Map<string, Sought>()
  /** True once the API server has refused an id that Plimsoll made up, such as for a pattern in a schema. */
  hasRefusedMadeUpId = false
  readonly #failures = new Map<string, Failure>()
  /** The actions that were denied while the process started, before it could have seen an object of the user. */
  readonly #deniedAtStart = new Set<string>()
  readonly #cluster: LiveCluster
  readonly #tracker: StateTracker
  readonly #policy: Policy
  readonly #hasMadeUpIdIn: (text: string) => boolean

  constructor(cluster: LiveCluster, tracker: StateTracker, hasMadeUpIdIn: (text: string) => boolean) {
    this.#hasMadeUpIdIn = hasMadeUpIdIn
    this.#cluster = cluster
    this.#tracker = tracker
    this.#policy = {
      all: (resource) => cluster.committed(resource).values(),
      get: (resource, key) => cluster.committed(resource).get(key)
    }
  }

  beginStep(): void {
    this.#failures.clear()
    this.version++
  }

  /** Each process may make the requests of its start once, so their denials do not add up to a repetition. */
  processStarts(): void {
    for (const [key, failure] of this.#failures) {
      if (failure.isDenied && this.#deniedAtStart.has(actionText(failure.action))) this.#failures.delete(key)
    }
  }

  /** Receives the real responses, not those that a fault makes up. */
  onResult(request: Request, result: CallResult, isStarting = false): void {
    const action = (request.user as { requested?: ResourceAction } | undefined)?.requested ?? actionOf(request)
    const named = "object" in request ? (request.object.metadata as { name?: string; generateName?: string }) : {}
    const name = action.name || named?.name || `${named?.generateName ?? ""}*`
    const path = this.#tracker.pathFor(request.namespace, name)
    this.total++
    const sought = soughtBy(request, result)
    if (sought !== undefined && this.sought.size < sought_max) this.sought.set(JSON.stringify(sought), sought)
    // The controller has looked for an object of its own, such as its lock.
    if (result.type === "object" && result.code === 201) {
      this.sought.delete(JSON.stringify({ resource: request.resource, namespace: request.namespace ?? "", name }))
    }
    this.used.set(`${actionText(action)} ${action.namespace}/${action.name}`, action)
    if (result.type === "status" && result.status.status === "Failure") {
      if (isStarting && result.status.code === 403) this.#deniedAtStart.add(actionText(action))
      return this.#onFailure({ request, action, path, status: result.status })
    }
    // A controller may find another way, such as to delete an object that it cannot update.
    for (const [key, failure] of this.#failures) {
      const isSameAction = actionText(failure.action) === actionText(action)
      const isSameObject = failure.request.resource === request.resource && failure.path === path
      const isOther = isSameObject && !isRead(request) && failure.action.subresource === action.subresource
      const isOver = failure.isDenied ? isSameAction && failure.action.namespace === action.namespace : isOther
      if (isOver && this.#failures.delete(key)) this.version++
    }
  }

  isFailingSince(since_ms: number): boolean {
    return [...this.#failures.values()].some(({ action, at_ms }) => at_ms >= since_ms && action.resource !== "events")
  }

  violations(context: RequestContext): ReadonlyArray<Violation> {
    return [...this.#failures.values()].flatMap((failure) => {
      const id = failure.isDenied ? this.#idOfDenial(failure, context) : this.#idOfRejection(failure, context)
      if (id === undefined) return []
      const { action, path, request, status, times } = failure
      const object = this.#tracker.refFor(request.resource, action.resource === "events" ? "*" : path)
      const message = `"${actionText(action)}" failed ${times === 1 ? "once" : `${times} times`}: ${failure.reason}`
      const field = failure.isDenied ? actionText(action) : (status.details?.causes?.[0]?.field ?? actionText(action))
      return [{ id, objects: [object, ...context.touched.map(refOfText)], field, message }]
    })
  }

  #onFailure(failure: Pick<Failure, "action" | "path" | "request" | "status">): void {
    const { action, path, request, status } = failure
    const stored = this.#cluster
      .committed(request.resource)
      .get([action.namespace, action.name].filter(Boolean).join("/"))
    const lacksSubresource = status.code === 404 && action.subresource === "status" && stored !== undefined
    if (![400, 403, 413, 422].includes(status.code) && !lacksSubresource) return
    if (status.details?.causes?.some(({ reason }) => reason === "NamespaceTerminating") === true) return
    if (status.code === 422 && this.#hasMadeUpIdIn(status.message ?? "")) {
      this.hasRefusedMadeUpId = true
      return
    }
    const isDenied = status.code === 403 && !this.#allows(request, action)
    if (!isDenied && isRead(request)) return
    const key = `${actionText(action)} ${isDenied ? action.namespace : path}`
    const times = (this.#failures.get(key)?.times ?? 0) + 1
    this.#failures.set(key, {
      ...failure,
      reason: refusalText(status, request, stored),
      isDenied,
      times,
      at_ms: this.#cluster.clock.now_ms()
    })
    this.version++
  }

  #allows({ user }: Request, action: ResourceAction): boolean {
    return user === undefined || authorize(this.#policy, user, action).allowed
  }

  /**
   * A controller may probe what it can read, and may be installed for some namespaces only. It may also offer a write
   * at its start, such as a PriorityClass, and go on without it.
   */
  #idOfDenial({ action, request, times }: Failure, { intent }: RequestContext): Violation["id"] {
    const namespaces = objectsOf(intent).flatMap(({ metadata }) => metadata.namespace ?? [])
    const isScoped =
      action.namespace !== "" && namespaces.some((namespace) => this.#allows(request, { ...action, namespace }))
    const isProbe = (isRead(request) || this.#deniedAtStart.has(actionText(action))) && times < repeated_min
    return isScoped || isProbe ? "operator.nothing-denied" : "operator.requests-allowed"
  }

  #idOfRejection({ at_ms, request, status, times }: Failure, context: RequestContext): Violation["id"] | undefined {
    if (times < repeated_min || at_ms < context.changed_ms - status_ms) return undefined
    // An update that fails for a spec with which the creation succeeds is the controller's fault, reported or not.
    const isBadSpec = context.isReported && (context.isCreation || request.verb === "create")
    return isBadSpec || blamesSpec(status, request, context.intent)
      ? "operator.validates-spec"
      : "operator.requests-valid"
  }
}
