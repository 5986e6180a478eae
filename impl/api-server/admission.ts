/**
 * Admission: the plugins that mutate or reject an object between decoding and storage. Spec: model/api-server.ts.
 *
 * model/default-components.ts lists the plugins. Webhooks and policies are in webhooks.ts.
 * Deviates: Pods get the token volume, but no token in it. No property sees this, because no simulated program reads
 * the token.
 * Source: kubernetes pkg/kubeapiserver/options/plugins.go for their order, v1.36.
 */
import { Effect } from "effect"
import { cachedList, cachedNamed } from "#impl/api-server/admission/cached.ts"
import { checkNodeOfResize } from "#impl/api-server/admission/pod-resize.ts"
import { checkPodSecurity } from "#impl/api-server/admission/pod-security.ts"
import { withRuntimeClass } from "#impl/api-server/admission/runtime-class.ts"
import { NamespaceLifecycle } from "#impl/api-server/admission/namespace-lifecycle.ts"
import { checkClaimLimits, checkLimits, rangesOf, withDefaultLimits } from "#impl/api-server/admission/limit-ranger.ts"
import {
  keepPriority, checkSingleDefault, withDefaultTolerations, withPriority
} from "#impl/api-server/admission/pods.ts"
import { type Entry, Quotas } from "#impl/api-server/admission/resource-quota.ts"
import { checkResize, withDefaultClass, withProtection } from "#impl/api-server/admission/storage.ts"
import { withServiceAccount } from "#impl/api-server/admission/service-account.ts"
import type { Base, Cachers, Warn } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import { ApiFailed, forbiddenTo, invalid } from "#impl/api-server/status.ts"
import { type ApiObject, type Resource, isKind } from "#model/kinds.ts"
import { isAtLeast } from "#model/kinds/releases.ts"
import type { ResourceClaim, ResourceClaimTemplate } from "#model/objects/devices.ts"
import { adminAccessCauses, adminAccessLabel } from "#model/objects/devices/claims.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Binding, Pod } from "#model/objects/pod.ts"
import type { Status } from "#model/objects/status.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import { systemPriorities } from "#model/objects/priority-class.ts"

export type Plugin = "NamespaceLifecycle" | "ServiceAccount" | "TaintNodesByCondition"
  | "PodTopologyLabels" | "Priority" | "DefaultTolerationSeconds" | "LimitRanger" | "ResourceQuota"
  | "DefaultStorageClass" | "StorageObjectInUseProtection" | "PodSecurity" | "RuntimeClass" | "DefaultIngressClass"
  | "PersistentVolumeClaimResize" | "PodResizeValidator"

export type Admitted = Effect.Effect<ApiObject, ApiFailed>

const notReady: Taint = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" }
/**
 * Taints a new Node as not ready, so that no pod is scheduled there before the node lifecycle controller has synced it.
 */
const withNotReadyTaint = (node: Node): Node => {
  const { taints = [] } = node.spec
  return taints.some(({ effect, key }) => key === notReady.key && effect === notReady.effect) ? node
    : { ...node, spec: { ...node.spec, taints: [...taints, notReady] } }
}

/**
 * Restricts administrative access to devices to the namespaces that have its label.
 * Source: AuthorizedForAdmin in pkg/registry/resource/utils.go, v1.36.
 * Deviates: The API server takes the label for adminAccess from its cache of Namespaces, and not from etcd.
 * (row admission-caches)
 */
const checkAdminAccess = (
  cachers: Cachers,
  resource: Resource,
  object: ResourceClaim | ResourceClaimTemplate
): Status | undefined => {
  const { name, namespace } = object.metadata
  const labels = cachedNamed<ApiObject>(cachers, "namespaces", namespace)?.metadata.labels
  const causes = labels?.[adminAccessLabel] === "true" ? [] : adminAccessCauses(object)
  return causes.length === 0 ? undefined : invalid(resource, name, causes)
}

/**
 * The DefaultIngressClass plugin: gives a new Ingress without a class the newest default class.
 * Source: kubernetes plugin/pkg/admission/network/defaultingressclass/admission.go, v1.36.
 */
const withDefaultIngressClass = (ingress: ApiObject, cachers: Cachers): ApiObject => {
  const { metadata: given, spec } = ingress as Schemas["io.k8s.api.networking.v1.Ingress"]
  if ((spec?.ingressClassName ?? given?.annotations?.["kubernetes.io/ingress.class"]) !== undefined) return ingress
  const [newest] = cachedList<ApiObject>(cachers, "ingressclasses")
    .filter(({ metadata }) => metadata.annotations?.["ingressclass.kubernetes.io/is-default-class"] === "true")
    .toSorted((a, b) => createdAt_ms(b.metadata) - createdAt_ms(a.metadata))
  if (newest === undefined) return ingress
  return { ...ingress, spec: { ...spec, ingressClassName: newest.metadata.name } } as unknown as ApiObject
}

const topologyKeys = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"]

/**
 * The PodTopologyLabels plugin: copies a node's zone and region labels to a pod that is bound to it. A node that is not
 * in the cache has no effect. Spec: model/pod.ts.
 * Source: kubernetes plugin/pkg/admission/podtopologylabels/admission.go, v1.36.
 */
const topologyLabelsOf = ({ cachers }: Base, node: string): Readonly<Record<string, string>> | undefined => {
  const { labels = {} } = cachers.nodes.cache.get(keyFor("nodes", "", node))?.metadata ?? {}
  const found = topologyKeys.filter((key) => labels[key] !== undefined).map((key) => [key, labels[key]!] as const)
  return found.length === 0 ? undefined : Object.fromEntries(found)
}

export class Admission {
  readonly #base: Base
  readonly #lifecycle: NamespaceLifecycle
  readonly #quotas: Quotas
  readonly #disabled: ReadonlySet<string>

  constructor(base: Base, disabled: ReadonlyArray<string>) {
    this.#base = base
    this.#lifecycle = new NamespaceLifecycle(base)
    this.#quotas = new Quotas(base)
    this.#disabled = new Set(disabled)
  }

  #has(plugin: Plugin): boolean {
    return !this.#disabled.has(plugin)
  }

  /** Mutating admission for a new object, which is already defaulted and has its namespace. */
  create(resource: Resource, object: ApiObject, deadline_ms: number): Admitted {
    const { namespace } = object.metadata
    const checksNamespace = namespace !== undefined && this.#has("NamespaceLifecycle")
      ? this.#lifecycle.create(resource, object, deadline_ms) : Effect.void
    if (isKind(object, "Node")) {
      return Effect.as(checksNamespace, this.#has("TaintNodesByCondition") ? withNotReadyTaint(object) : object)
    }
    if (resource as string === "ingresses" && this.#has("DefaultIngressClass")) {
      return Effect.as(checksNamespace, withDefaultIngressClass(object, this.#base.cachers))
    }
    return !isKind(object, "Pod") ? Effect.as(checksNamespace, this.#admitStorage(object))
      : Effect.flatMap(checksNamespace, () => this.#createPod(object, deadline_ms))
  }

  /** The plugins for claims and volumes. Other objects are returned unchanged. */
  #admitStorage(object: ApiObject): ApiObject {
    const classed = !isKind(object, "PersistentVolumeClaim") || !this.#has("DefaultStorageClass") ? object
      : withDefaultClass(object, this.#base.cachers)
    return this.#has("StorageObjectInUseProtection") ? withProtection(classed) : classed
  }

  #createPod(given: Pod, deadline_ms: number): Admitted {
    const pod = this.#has("LimitRanger")
      ? withDefaultLimits(given, rangesOf(this.#base.cachers, given.metadata.namespace)) : given
    const accounted = this.#has("ServiceAccount") ? withServiceAccount(this.#base, pod, deadline_ms)
      : Effect.succeed(pod)
    const admitted = accounted.pipe(
      Effect.flatMap((one) => this.#has("Priority") || one.spec.priorityClassName !== undefined
        ? withPriority(one, this.#base.cachers) : Effect.succeed(one)),
      Effect.map((one) => this.#has("DefaultTolerationSeconds") ? withDefaultTolerations(one) : one),
      Effect.map((one) => this.#withTopologyLabels(one, one.spec.nodeName ?? "")))
    if ((pod.spec.runtimeClassName ?? pod.spec.overhead) === undefined || !this.#has("RuntimeClass")) return admitted
    return Effect.flatMap(admitted, (mutated) => withRuntimeClass(this.#base, mutated, deadline_ms))
  }

  /** Copies the node's topology labels to the pod or Binding. */
  #withTopologyLabels<O extends Pod | Binding>(object: O, node: string): O {
    const labels = node === "" || !this.#has("PodTopologyLabels") ? undefined : topologyLabelsOf(this.#base, node)
    return labels === undefined ? object
      : { ...object, metadata: { ...object.metadata, labels: { ...object.metadata?.labels, ...labels } } }
  }

  bind(binding: Binding): Binding {
    // A target without a kind is valid, but the plugin skips it.
    return binding.target.kind === "Node" ? this.#withTopologyLabels(binding, binding.target.name ?? "") : binding
  }

  /** Mutating admission for an update. It is synchronous, because it runs inside a storage attempt. */
  update(object: ApiObject, existing: ApiObject): ApiObject {
    if (!isKind(object, "Pod") || object.spec === (existing as Pod).spec) return object
    const prioritised = this.#has("Priority") ? keepPriority(object, existing as Pod) : object
    return this.#has("DefaultTolerationSeconds") ? withDefaultTolerations(prioritised) : prioritised
  }

  /** The validating plugins before policies and webhooks. Returns undefined if they admit the object. */
  validate(resource: Resource, object: ApiObject, existing: ApiObject | undefined, warn?: Warn): Status | undefined {
    const { cachers } = this.#base
    if (isKind(object, "PriorityClass") && this.#has("Priority")) {
      return checkSingleDefault(object, existing === undefined, cachers)
    }
    if (existing === undefined && (isKind(object, "ResourceClaim") || isKind(object, "ResourceClaimTemplate"))) {
      return checkAdminAccess(cachers, resource, object)
    }
    const reason = this.#checkLimits(object, existing) ?? this.#checkResize(object, existing)
    if (reason !== undefined) return forbiddenTo(resource, object.metadata.name, reason)
    return this.#has("PodSecurity") ? checkPodSecurity(cachers, resource, object, existing, warn) : undefined
  }

  /** The same for a write to a pod's subresource resize. */
  validateResize(pod: Pod, existing: Pod, release: string | undefined): Status | undefined {
    const { cachers } = this.#base
    const { deletionTimestamp, generation, name, namespace } = existing.metadata
    const checksLimits = this.#has("LimitRanger") && deletionTimestamp === undefined
    const checksNode =
      this.#has("PodResizeValidator") && isAtLeast(release, "1.36") && pod.metadata.generation !== generation
    const reason = (checksLimits ? checkLimits(pod, rangesOf(cachers, namespace)) : undefined)
      ?? (checksNode ? checkNodeOfResize(pod, cachers) : undefined)
    return reason === undefined ? undefined : forbiddenTo("pods", name, reason)
  }

  #checkLimits(object: ApiObject, existing: ApiObject | undefined): string | undefined {
    if (!this.#has("LimitRanger") || existing?.metadata.deletionTimestamp !== undefined) return undefined
    const { cachers } = this.#base
    const { namespace = "" } = object.metadata
    if (isKind(object, "PersistentVolumeClaim")) return checkClaimLimits(object, rangesOf(cachers, namespace))
    if (isKind(object, "Pod") && existing === undefined) return checkLimits(object, rangesOf(cachers, namespace))
    return undefined
  }

  #checkResize(object: ApiObject, existing: ApiObject | undefined): string | undefined {
    if (!isKind(existing, "PersistentVolumeClaim") || !this.#has("PersistentVolumeClaimResize")) return undefined
    return checkResize(object as typeof existing, existing, this.#base.cachers)
  }

  /** Whether the namespace has a ResourceQuota that admission must charge. */
  hasQuota(namespace: string): boolean {
    return this.#has("ResourceQuota") && this.#quotas.of(namespace).length > 0
  }

  needsCharge(entry: Entry): boolean {
    return this.#has("ResourceQuota") && this.#quotas.isAffectedBy(entry)
  }

  /** The last step of admission: charges the quotas. Returns undefined if there is nothing to wait for. */
  charge(entry: Entry): Effect.Effect<void, ApiFailed> | undefined {
    return this.#has("ResourceQuota") ? this.#quotas.admit(entry) : undefined
  }

  /** Admission for a deletion. */
  remove(resource: Resource, name: string): Effect.Effect<void, ApiFailed> {
    if (resource === "priorityclasses" && Object.hasOwn(systemPriorities, name)) {
      const status = forbiddenTo(resource, name, "this is a system priority class and cannot be deleted")
      return Effect.fail(new ApiFailed({ status }))
    }
    return resource === "namespaces" && this.#has("NamespaceLifecycle") ? this.#lifecycle.remove(name) : Effect.void
  }
}
