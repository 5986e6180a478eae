/**
 * The admission webhooks, admission policies and conversion webhooks of one write. A call leaves the simulator, and its
 * answer returns as an input.
 *
 * Source: apiserver admission/plugin/webhook/{mutating,validating}/dispatcher.go, v1.36.
 * Deviates: A served cluster calls a webhook behind a Service only if a real controller stands in for its pods.
 * Otherwise the response has a warning.
 * Validating webhooks are called one after the other. The patch of a Scale, Binding or Eviction is not applied. The
 * built-in plugins run again after the last mutation, not before the second round. (row webhook-calls)
 */
import { Effect } from "effect"
import type { Incoming, RequestWebhooks, ServerContext } from "#impl/api-server/context.ts"
import { Expressions } from "#impl/api-server/cel/admission.ts"
import { Policies } from "#impl/api-server/policies.ts"
import { type Bound, boundPolicies } from "#impl/api-server/policies/bindings.ts"
import { admissionRequestOf, type Change, operationOf } from "#impl/api-server/webhooks/admission-request.ts"
import { patchObject } from "#impl/api-server/patch.ts"
import { checkNamespace, defaulted } from "#impl/api-server/registry.ts"
import { ApiFailed, failure, forbiddenTo } from "#impl/api-server/status.ts"
import { type Decided, decidedBy } from "#impl/api-server/webhooks/admission-response.ts"
import {
  type Addressed, isSelected, type Matcher, type Operation, type Phase, versionFor, type Webhook, webhooksIn
} from "#impl/api-server/webhooks/matching.ts"
import { whyUnanswered } from "#impl/api-server/webhooks/service-backend.ts"
import type { Request } from "#impl/ports/api.ts"
import type { WebhookAnswer, WebhookCall } from "#impl/ports/webhooks.ts"
import { apiVersionOf, type ApiObject } from "#model/kinds.ts"
import { conversionFailure, conversionReview, conversionWebhookOf, convertedBy }
  from "#model/objects/conversion-review.ts"
import { type Definition, storageVersionOf } from "#model/objects/custom-resource-definition.ts"
import { equal } from "#model/objects/equality.ts"
import { webhookUrl } from "#model/objects/webhook-url.ts"

type Failing<A> = Effect.Effect<A, ApiFailed>

const fail = (message: string): Failing<never> =>
  Effect.fail(new ApiFailed({ status: failure(500, "InternalError", `Internal error occurred: ${message}`) }))
const phases = ["mutating", "validating"] as const
const operationsOf = ({ verb }: Request): ReadonlyArray<Operation> =>
  verb.startsWith("delete") ? ["DELETE"] : ["CREATE", "UPDATE"]
const callable = ({ cachers, serviceWebhooks, webhookPort }: ServerContext, phase: Phase): ReadonlyArray<Webhook> => {
  if (webhookPort !== undefined) return webhooksIn(cachers, phase)
  return serviceWebhooks ? webhooksIn(cachers, phase).filter(({ clientConfig }) => clientConfig.service) : []
}
const matchersOf = (context: ServerContext, phase: Phase): ReadonlyArray<Matcher> => [
  ...callable(context, phase),
  ...boundPolicies(context.cachers, phase)
    .map(({ policy }) => ({ rules: policy.spec.matchConstraints?.resourceRules ?? [] }))
]
const servesPolicies = ({ cachers }: ServerContext): boolean =>
  "validatingadmissionpolicies" in cachers || "mutatingadmissionpolicies" in cachers
const isReinvoked = (mutator: Bound | Webhook): boolean =>
  ("policy" in mutator ? mutator.policy.spec : mutator).reinvocationPolicy === "IfNeeded"

export class Webhooks implements RequestWebhooks {
  readonly #context: ServerContext
  readonly #policies: Policies
  readonly #incoming: Incoming
  readonly #definition: Definition | undefined
  readonly #addressed: Addressed

  /** Undefined if no webhook or policy takes part in the write. Its resource must have been opened. */
  static of(context: ServerContext, incoming: Incoming): Webhooks | undefined {
    const mayCall = context.webhookPort !== undefined || phases.some((phase) => callable(context, phase).length > 0)
    if (!mayCall && !servesPolicies(context)) return undefined
    const hooks = new Webhooks(context, incoming)
    const isMatched = phases.flatMap((phase) => matchersOf(context, phase)).some((matcher) =>
      operationsOf(incoming.request).some((operation) => versionFor(matcher, hooks.#addressed, operation)))
    return isMatched || hooks.#conversionWebhook !== undefined ? hooks : undefined
  }

  constructor(context: ServerContext, incoming: Incoming) {
    const { apiVersion, namespace = "", resource, subresource = "" } =
      incoming.request as Request & { readonly subresource?: string }
    const body = "object" in incoming.request ? incoming.request.object : {}
    const { group, namespaced, version } = context.catalogue.of(resource, apiVersion ? { apiVersion } : body).kind
    this.#context = context
    this.#incoming = incoming
    this.#definition = context.catalogue.definitionOf(resource)
    const others = this.#definition?.spec.versions.filter(({ served }) => served).map(({ name }) => name) ?? []
    this.#addressed = { group, versions: [version, ...others], plural: resource.split(".")[0]!, subresource,
      namespace: namespaced ? namespace : "" }
    this.#policies = new Policies(context, incoming, this.#addressed, (change, to) => this.#inVersion(change, to))
  }

  get #conversionWebhook(): ReturnType<typeof conversionWebhookOf> {
    const { webhookHosts, webhookPort } = this.#context
    return webhookPort && this.#definition && conversionWebhookOf(this.#definition, webhookHosts)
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
      const { namespace } = this.#addressed
      let object = namespace === "" || given.metadata.namespace ? given
        : { ...given, metadata: { ...given.metadata, namespace } } as ApiObject
      /** The object as each policy and webhook left it. */
      const left = new Map<Bound | Webhook, ApiObject>()
      const all = [...boundPolicies(this.#context.cachers, "mutating"), ...callable(this.#context, "mutating")]
      for (const mutator of [...all, ...all.filter(isReinvoked)]) {
        if (equal(left.get(mutator), object)) continue
        object = yield* this.#mutateBy(mutator, { object, old })
        left.set(mutator, object)
      }
      const status = checkNamespace(this.#context.catalogue.of(this.#incoming.request.resource), namespace, object)
      return status === undefined ? object : yield* new ApiFailed({ status })
    })
  }

  check(change: Change, checked: ReadonlyArray<Phase> = phases): Failing<void> {
    return Effect.gen({ self: this }, function*() {
      for (const phase of checked) {
        const policies = phase === "validating" ? boundPolicies(this.#context.cachers, phase) : []
        for (const bound of policies) yield* this.#policies.validate(bound, change)
        for (const webhook of callable(this.#context, phase)) yield* this.#admit(webhook, phase, change)
      }
    })
  }

  #mutateBy(mutator: Bound | Webhook, change: Change): Failing<ApiObject> {
    if ("policy" in mutator) {
      return Effect.flatMap(this.#policies.mutate(mutator, change), (object) => this.inRequestVersion(object))
    }
    return Effect.flatMap(this.#admit(mutator, "mutating", change), ({ patch, seen }) =>
      patch.length === 0 ? Effect.succeed(change.object!) : this.#patched(mutator, seen!, patch))
  }

  #patched({ name }: Webhook, object: ApiObject, patch: ReadonlyArray<object>): Failing<ApiObject> {
    const served = this.#context.catalogue.of(this.#incoming.request.resource, object)
    const made = patchObject(served.kind, object, patch, "json", "Ignore")
    return made.type === "refused" ? fail(`the patch of webhook "${name}" cannot be applied: ${made.status.message}`)
      : this.inRequestVersion(defaulted(served, made.object))
  }

  /** `seen` is the object in the version in which the webhook got it. */
  #admit(
    webhook: Webhook, phase: Phase, change: Change
  ): Failing<{ patch: ReadonlyArray<object>; seen?: ApiObject | undefined }> {
    return Effect.gen({ self: this }, function*() {
      const version = versionFor(webhook, this.#addressed, operationOf(change))
      const objects = [change.object, change.old].filter((one) => one !== undefined)
      if (version === undefined || !isSelected(this.#context.cachers, webhook, this.#addressed, objects)) {
        return { patch: [] }
      }
      const seen = yield* this.#inVersion(change, version)
      const matches = webhook.matchConditions === undefined
        || Expressions.of(webhook).matches(this.#policies.inputs(version, seen))
      if (matches instanceof Error && webhook.failurePolicy !== "Ignore") {
        const status = forbiddenTo(this.#incoming.request.resource, objects[0]!.metadata?.name ?? "", matches.message)
        return yield* new ApiFailed({ status })
      }
      if (matches !== true) return { patch: [] }
      const decided = yield* this.#review(webhook, phase, version, seen)
      if (decided.type === "failed") {
        return webhook.failurePolicy === "Ignore" ? { patch: [] }
          : yield* fail(`failed calling webhook "${webhook.name}": ${decided.reason}`)
      }
      for (const text of decided.warnings) this.#context.warn?.(text)
      if (decided.type === "denied") return yield* new ApiFailed({ status: decided.status })
      return { patch: decided.patch, seen: seen.object }
    })
  }

  #review(webhook: Webhook, phase: Phase, version: string, change: Change): Effect.Effect<Decided> {
    const { admissionReviewVersions, clientConfig: { caBundle, service }, name, timeoutSeconds = 10 } = webhook
    const { cachers, serviceWebhooks, webhookHosts } = this.#context
    const url = webhookUrl(webhook.clientConfig, webhookHosts)
    if (service !== undefined && serviceWebhooks !== undefined) {
      const isAssumed = serviceWebhooks.assumed.includes(`${service.namespace}/${service.name}`)
      const reason = isAssumed ? undefined : whyUnanswered(cachers, service, serviceWebhooks.ignoresEndpoints)
      return Effect.succeed(reason ? { type: "failed", reason } : { type: "allowed", patch: [], warnings: [] })
    }
    if (url === undefined) {
      return Effect.succeed({ type: "allowed", patch: [],
        warnings: [`Plimsoll did not call the webhook "${name}", because it is behind a Service`] })
    }
    const uid = this.#context.draws.uuid("api-server/webhook", name)
    const apiVersion = `admission.k8s.io/${admissionReviewVersions.find((text) => /^v1(beta1)?$/.test(text)) ?? "v1"}`
    const request = { uid, ...admissionRequestOf(this.#incoming, this.#addressed, version, change),
      object: change.object ?? null, oldObject: change.old ?? null }
    const review = { kind: "AdmissionReview", apiVersion, request }
    return Effect.map(this.#call({ url, caBundle, review, timeout_ms: timeoutSeconds * 1_000 }),
      (answer) => decidedBy(answer, { name, phase, apiVersion, uid }))
  }

  #inVersion({ object, old }: Change, version: string): Failing<Change> {
    const converted = (given: ApiObject | undefined): Failing<ApiObject | undefined> =>
      given === undefined ? Effect.undefined : this.#convert(given, version)
    return Effect.all({ object: converted(object), old: converted(old) })
  }

  /** Objects of a built-in kind, and a Scale, have one version. */
  #convert(object: ApiObject, version: string): Failing<ApiObject> {
    const definition = this.#definition
    const apiVersion = apiVersionOf({ group: this.#addressed.group, version })
    if (definition?.spec.names.kind !== object.kind || object.apiVersion === apiVersion) return Effect.succeed(object)
    const webhook = this.#conversionWebhook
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
      this.#context.webhookPort!(process.name, { ...call, timeout_ms: Math.min(call.timeout_ms, left_ms) },
        (answer) => void process.after(0, () => cell.succeed(answer)))
      return cell.await
    })
  }
}
