/**
 * Finds the objects whose components were overruled by the admission that a user has configured: a policy, a webhook,
 * Pod Security or a RuntimeClass. A component cannot keep its guarantees for such an object.
 *
 * Deviates: A mutating policy or webhook releases the owners of all new objects of the resources that its rules name,
 * whether or not it changed them.
 */
import { controllerOf } from "#model/controller.ts"
import type { EventOf, Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { addressOf } from "#properties/framework/event-objects.ts"
import { type ObjectRef, refOfKey } from "#properties/framework/object-ref.ts"

type Rules = ReadonlyArray<{ readonly resources?: ReadonlyArray<string> }>
interface Configuration {
  readonly metadata: ApiObject["metadata"]
  readonly webhooks?: ReadonlyArray<{ readonly rules?: Rules; readonly clientConfig: { readonly url?: string } }>
  readonly spec?: {
    readonly matchConstraints?: { readonly resourceRules?: Rules }
    readonly template?: { readonly spec?: { readonly runtimeClassName?: string } }
  }
}

const none: ReadonlyArray<ObjectRef> = []
const mutators: ReadonlySet<string> = new Set(["mutatingadmissionpolicies", "mutatingwebhookconfigurations"])
const validators: ReadonlySet<string> = new Set(["validatingadmissionpolicies", "validatingwebhookconfigurations"])
/** The failures that occur without admission. */
const ordinary: ReadonlySet<string | undefined> = new Set([
  "AlreadyExists",
  "Conflict",
  "NamespaceTerminating",
  "NotFound",
  "TooManyRequests",
  "unknown",
  "unreachable"
])

/** A webhook behind a Service changes no object, but it may fail. */
const resourcesOf = ({ spec, webhooks = [] }: Configuration, withServices: boolean): ReadonlyArray<string> => {
  const called = webhooks.filter(({ clientConfig }) => withServices || clientConfig.url !== undefined)
  const rules = spec?.matchConstraints?.resourceRules ?? called.flatMap((webhook) => webhook.rules ?? [])
  return rules.flatMap(({ resources = [] }) => resources.map((name) => name.split("/")[0]!))
}
const includes = (resources: ReadonlySet<string>, resource: string): boolean =>
  resources.has(resource) || resources.has("*")

const refsAt = ({ key, resource }: { readonly key: string; readonly resource: string }): ReadonlyArray<ObjectRef> => {
  const kind = builtInKind(resource)?.kind
  return kind === undefined ? none : [refOfKey(kind, key)]
}

export class CustomAdmission {
  static readonly hears = [
    "object.created",
    "object.updated",
    "object.deleted",
    "sync.failed",
    "request.sent",
    "request.answered"
  ] as const
  /** The resources that a policy or a webhook has named, and those that a mutating one has. */
  readonly #guarded = new Set<string>()
  readonly #mutated = new Set<string>()
  /** The namespaces in which Pod Security or a RuntimeClass may forbid pods. */
  readonly #restricted = new Set<string | undefined>()
  /** The targets of the open writes to guarded resources, by actor and request. */
  readonly #targets = new Map<string, ReadonlyArray<ObjectRef>>()

  /** Returns the objects that the event releases. */
  onEvent(line: Line): ReadonlyArray<ObjectRef> {
    const { actor, entity, event } = line
    if ("writer" in event) {
      const object = event.object as ApiObject
      this.#note(event.resource, object as Configuration)
      const isNew = event.type === "object.created" && !event.writer.startsWith(externalWriter)
      const owner = isNew && includes(this.#mutated, event.resource) ? controllerOf(object) : undefined
      return owner === undefined
        ? none
        : [refOfKey(owner.kind, keyOf({ metadata: { ...object.metadata, name: owner.name } }))]
    }
    if (event.type === "sync.failed") return this.#failed(line, event)
    if (this.#guarded.size === 0) return none
    const request = `${actor} ${entity}`
    if (
      event.type === "request.sent" &&
      (event.verb !== "create" || event.subresource) &&
      includes(this.#guarded, event.resource)
    )
      this.#targets.set(request, refsAt(event))
    if (event.type !== "request.answered") return none
    const targets = this.#targets.get(request) ?? none
    this.#targets.delete(request)
    return event.code >= 400 && !ordinary.has(event.reason) ? targets : none
  }

  #note(resource: string, object: Configuration): void {
    const { labels, name, namespace } = object.metadata
    const level = resource === "namespaces" ? labels?.["pod-security.kubernetes.io/enforce"] : undefined
    if (level !== undefined && level !== "privileged") this.#restricted.add(name)
    if (object.spec?.template?.spec?.runtimeClassName !== undefined) this.#restricted.add(namespace)
    if (!mutators.has(resource) && !validators.has(resource)) return
    for (const named of resourcesOf(object, true)) this.#guarded.add(named)
    if (mutators.has(resource)) for (const named of resourcesOf(object, false)) this.#mutated.add(named)
  }

  #failed(
    line: Line,
    { reason, resource }: Extract<EventOf<"sync">, { readonly type: "sync.failed" }>
  ): ReadonlyArray<ObjectRef> {
    if (ordinary.has(reason)) return none
    const address = addressOf(line)
    const synced = "uid" in address ? none : refsAt(address)
    if (includes(this.#guarded, resource)) return synced
    return resource === "pods" && reason === "Forbidden"
      ? synced.filter(({ namespace }) => this.#restricted.has(namespace))
      : none
  }
}
