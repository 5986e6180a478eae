/**
 * The admission and conversion webhooks of one write. A call leaves the simulator, and its answer returns as an input.
 *
 * Source: apiserver admission/plugin/webhook/{mutating,validating}/dispatcher.go, v1.36.
 * Deviates: A webhook behind a Service is not called, since its pods are simulated; the response has a warning instead.
 * Validating webhooks are called one after the other. The patch of a Scale, Binding or Eviction is not applied. The
 * built-in plugins do not run again after a mutation.
 */
import { Effect } from "effect"
import type { Incoming, RequestWebhooks, ServerContext } from "#impl/api-server/context.ts"
import { patchObject } from "#impl/api-server/patch.ts"
import { defaulted } from "#impl/api-server/registry.ts"
import { ApiFailed, failure } from "#impl/api-server/status.ts"
import { type Decided, decidedBy } from "#impl/api-server/webhooks/admission-response.ts"
import {
  type Addressed, isSelected, type Operation, type Phase, versionFor, type Webhook, webhooksIn
} from "#impl/api-server/webhooks/matching.ts"
import type { Request } from "#impl/ports/api.ts"
import type { WebhookAnswer, WebhookCall, WebhookPort } from "#impl/ports/webhooks.ts"
import { apiVersionOf, type ApiObject } from "#model/kinds.ts"
import { conversionFailure, conversionReview, conversionWebhookOf, convertedBy }
  from "#model/objects/conversion-review.ts"
import { type Definition, storageVersionOf } from "#model/objects/custom-resource-definition.ts"

type Failing<A> = Effect.Effect<A, ApiFailed>
type Change = Parameters<RequestWebhooks["check"]>[0]

const fail = (message: string): Failing<never> =>
  Effect.fail(new ApiFailed({ status: failure(500, "InternalError", `Internal error occurred: ${message}`) }))
const operationOf = ({ object, old }: Change): Operation =>
  object === undefined ? "DELETE" : old === undefined ? "CREATE" : "UPDATE"

export class Webhooks implements RequestWebhooks {
  readonly #context: ServerContext
  readonly #port: WebhookPort
  readonly #incoming: Incoming
  readonly #definition: Definition | undefined
  readonly #addressed: Addressed

  /** Undefined if no webhook takes part in the request. Its resource must have been opened. */
  static of(context: ServerContext, incoming: Incoming): Webhooks | undefined {
    const { verb } = incoming.request
    if (context.webhookPort === undefined || verb === "get" || verb === "list" || verb === "watch") return undefined
    const hooks = new Webhooks(context, context.webhookPort, incoming)
    const operations: ReadonlyArray<Operation> = verb.startsWith("delete") ? ["DELETE"] : ["CREATE", "UPDATE"]
    const isMatched = [...webhooksIn(context.cachers, "mutating"), ...webhooksIn(context.cachers, "validating")]
      .some((one) => operations.some((operation) => versionFor(one, hooks.#addressed, operation) !== undefined))
    return isMatched || (hooks.#definition && conversionWebhookOf(hooks.#definition)) ? hooks : undefined
  }

  constructor(context: ServerContext, port: WebhookPort, incoming: Incoming) {
    const { apiVersion, namespace = "", resource, subresource = "" } =
      incoming.request as Request & { readonly subresource?: string }
    const { group, namespaced, version } = context.catalogue.of(resource, { apiVersion }).kind
    this.#context = context
    this.#port = port
    this.#incoming = incoming
    this.#definition = context.catalogue.definitionOf(resource)
    const others = this.#definition?.spec.versions.filter(({ served }) => served).map(({ name }) => name) ?? []
    this.#addressed = { group, versions: [version, ...others], plural: resource.split(".")[0]!, subresource,
      namespace: namespaced ? namespace : "" }
  }

  get subresource(): string {
    return this.#addressed.subresource
  }

  inRequestVersion(object: ApiObject): Failing<ApiObject> {
    return this.#convert(object, this.#addressed.versions[0]!)
  }

  inStorageVersion(object: ApiObject): Failing<ApiObject> {
    return this.#definition === undefined ? Effect.succeed(object)
      : this.#convert(object, storageVersionOf(this.#definition).name)
  }

  mutate(given: ApiObject, old: ApiObject | undefined): Failing<ApiObject> {
    return Effect.gen({ self: this }, function*() {
      let object = given
      /** The object as each webhook left it. */
      const left = new Map<Webhook, ApiObject>()
      const all = webhooksIn(this.#context.cachers, "mutating")
      for (const webhook of [...all, ...all.filter(({ reinvocationPolicy }) => reinvocationPolicy === "IfNeeded")]) {
        if (left.get(webhook) === object) continue
        const { patch, seen } = yield* this.#admit(webhook, { object, old })
        if (patch.length > 0) object = yield* this.#patched(webhook, seen!, patch)
        left.set(webhook, object)
      }
      return object
    })
  }

  check(change: Change, phases: ReadonlyArray<Phase> = ["mutating", "validating"]): Failing<void> {
    return Effect.forEach(phases.flatMap((phase) => webhooksIn(this.#context.cachers, phase)),
      (webhook) => this.#admit(webhook, change), { discard: true })
  }

  #patched({ name }: Webhook, object: ApiObject, patch: ReadonlyArray<object>): Failing<ApiObject> {
    const served = this.#context.catalogue.of(this.#incoming.request.resource, object)
    const made = patchObject(served.kind, object, patch, "json", "Ignore")
    return made.type === "refused" ? fail(`the patch of webhook "${name}" cannot be applied: ${made.status.message}`)
      : this.inRequestVersion(defaulted(served, made.object))
  }

  /** `seen` is the object in the version in which the webhook got it. */
  #admit(webhook: Webhook, change: Change): Failing<{ patch: ReadonlyArray<object>; seen?: ApiObject | undefined }> {
    return Effect.gen({ self: this }, function*() {
      const version = versionFor(webhook, this.#addressed, operationOf(change))
      const objects = [change.object, change.old].filter((one) => one !== undefined)
      if (version === undefined || !isSelected(this.#context.cachers, webhook, this.#addressed, objects)) {
        return { patch: [] }
      }
      const [object, old] = yield* Effect.forEach([change.object, change.old], (one) =>
        one === undefined ? Effect.undefined : this.#convert(one, version))
      const decided = yield* this.#review(webhook, version, { object, old })
      if (decided.type === "denied") return yield* new ApiFailed({ status: decided.status })
      if (decided.type === "failed") {
        return webhook.failurePolicy === "Ignore" ? { patch: [] }
          : yield* fail(`failed calling webhook "${webhook.name}": ${decided.reason}`)
      }
      for (const text of decided.warnings) this.#context.warn?.(text)
      return { patch: decided.patch, seen: object }
    })
  }

  #review(webhook: Webhook, version: string, change: Change): Effect.Effect<Decided> {
    const { admissionReviewVersions, clientConfig: { caBundle, url }, name, timeoutSeconds = 10 } = webhook
    if (url === undefined) {
      return Effect.succeed({ type: "allowed", patch: [],
        warnings: [`Plimsoll did not call the webhook "${name}", because it is behind a Service`] })
    }
    const uid = this.#context.draws.uuid("api-server/webhook", name)
    const review = { kind: "AdmissionReview", request: { uid, ...this.#requestOf(version, change) },
      apiVersion: `admission.k8s.io/${admissionReviewVersions.find((one) => /^v1(beta1)?$/.test(one)) ?? "v1"}` }
    return Effect.map(this.#call({ url, caBundle, review, timeout_ms: timeoutSeconds * 1_000 }),
      (answer) => decidedBy(answer, name, uid))
  }

  #requestOf(version: string, change: Change): object {
    const { agent, request } = this.#incoming
    const { group, namespace, plural: resource, subresource, versions: [requested] } = this.#addressed
    const { apiVersion, kind: name, metadata } = (change.object ?? change.old)!
    const [kindVersion, kindGroup = ""] = apiVersion.split("/").reverse()
    const kind = { group: kindGroup, version: kindVersion, kind: name }
    const operation = operationOf(change)
    const dryRun = "dryRun" in request && request.dryRun === true
    return {
      kind, resource: { group, version, resource }, requestResource: { group, version: requested, resource },
      requestKind: kindGroup === group ? { ...kind, version: requested } : kind,
      ...subresource === "" ? {} : { subResource: subresource, requestSubResource: subresource },
      name: metadata?.name, namespace: group === "" && resource === "namespaces" ? metadata.name : namespace, operation,
      userInfo: request.user === undefined ? { username: `system:serviceaccount:kube-system:${agent}` }
        : { username: request.user.name, groups: request.user.groups },
      object: change.object ?? null, oldObject: change.old ?? null, dryRun,
      options: { apiVersion: "meta.k8s.io/v1", kind: `${operation[0]}${operation.slice(1).toLowerCase()}Options`,
        ...dryRun ? { dryRun: ["All"] } : {} }
    }
  }

  /** Objects of a built-in kind, and a Scale, have one version. */
  #convert(object: ApiObject, version: string): Failing<ApiObject> {
    const definition = this.#definition
    const apiVersion = apiVersionOf({ group: this.#addressed.group, version })
    if (definition?.spec.names.kind !== object.kind || object.apiVersion === apiVersion) return Effect.succeed(object)
    const webhook = conversionWebhookOf(definition)
    if (webhook === undefined) return Effect.succeed({ ...object, apiVersion } as ApiObject)
    const uid = this.#context.draws.uuid("api-server/webhook", definition.metadata.name)
    const review = conversionReview(definition, uid, [object], apiVersion)
    return Effect.flatMap(this.#call({ ...webhook, review }), (answer) => {
      const converted = "error" in answer ? answer.error : convertedBy(answer.body, uid, [object], apiVersion)
      if (typeof converted === "string") return fail(conversionFailure(object, converted))
      const { decode } = this.#context.catalogue.of(this.#incoming.request.resource, { apiVersion }).kind
      const { object: pruned, wrong } = decode!(converted[0])
      return wrong === undefined ? Effect.succeed(pruned as ApiObject) : fail(conversionFailure(object, wrong))
    })
  }

  #call(call: WebhookCall): Effect.Effect<WebhookAnswer> {
    return Effect.suspend(() => {
      const { process } = this.#context
      const cell = process.cell<WebhookAnswer>()
      // The rest of the request needs time too.
      const left_ms = Math.max(1, this.#incoming.deadline_ms - process.monotonic_ms() - 1_000)
      this.#port(process.name, { ...call, timeout_ms: Math.min(call.timeout_ms, left_ms) },
        (answer) => void process.after(0, () => cell.succeed(answer)))
      return cell.await
    })
  }
}
