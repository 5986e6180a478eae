/**
 * Admission: the plugins that mutate or reject an object between decoding and storage. Spec: model/api-server.ts.
 *
 * The plugins are NamespaceLifecycle, LimitRanger, ServiceAccount, TaintNodesByCondition, PodTopologyLabels, Priority,
 * DefaultTolerationSeconds, DefaultStorageClass, StorageObjectInUseProtection and ResourceQuota. All are on by default,
 * as in kube-apiserver.
 * Deviates: Only a subset of the admission plugins exists. Webhooks are in webhooks.ts. Pods get the token
 * volume, but no token in it. The two system PriorityClasses are built in rather than stored.
 * Source: kubernetes pkg/kubeapiserver/options/plugins.go for their order, v1.36.
 */
import { Effect } from "effect"
import { NamespaceLifecycle } from "#impl/api-server/admission/namespace-lifecycle.ts"
import { checkLimits, rangesOf, withDefaultLimits } from "#impl/api-server/admission/limit-ranger.ts"
import {
  keepPriority, checkSingleDefault, withDefaultTolerations, withPriority
} from "#impl/api-server/admission/pods.ts"
import { type Entry, Quotas } from "#impl/api-server/admission/resource-quota.ts"
import { topologyLabelsOf } from "#impl/api-server/admission/topology-labels.ts"
import { withDefaultClass, withProtection } from "#impl/api-server/admission/storage.ts"
import { withServiceAccount } from "#impl/api-server/admission/service-account.ts"
import type { Base } from "#impl/api-server/base.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import { type ApiObject, type Resource, isKind } from "#model/kinds.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Binding, Pod } from "#model/objects/pod.ts"
import type { Status } from "#model/objects/status.ts"

export type Plugin = "NamespaceLifecycle" | "ServiceAccount" | "TaintNodesByCondition"
  | "PodTopologyLabels" | "Priority" | "DefaultTolerationSeconds" | "LimitRanger" | "ResourceQuota"
  | "DefaultStorageClass" | "StorageObjectInUseProtection"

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
    return accounted.pipe(
      Effect.flatMap((one) => this.#has("Priority") || one.spec.priorityClassName !== undefined
        ? withPriority(one, this.#base.cachers) : Effect.succeed(one)),
      Effect.map((one) => this.#has("DefaultTolerationSeconds") ? withDefaultTolerations(one) : one),
      Effect.map((one) => this.#withTopologyLabels(one, one.spec.nodeName ?? "")))
  }

  /** Copies the node's topology labels to the pod or Binding. */
  #withTopologyLabels<O extends Pod | Binding>(object: O, node: string): O {
    const labels = node === "" || !this.#has("PodTopologyLabels") ? undefined : topologyLabelsOf(this.#base, node)
    return labels === undefined ? object
      : { ...object, metadata: { ...object.metadata, labels: { ...object.metadata?.labels, ...labels } } }
  }

  bind(binding: Binding): Binding {
    return this.#withTopologyLabels(binding, binding.target.name ?? "")
  }

  /** Mutating admission for an update. It is synchronous, because it runs inside a storage attempt. */
  update(object: ApiObject, existing: ApiObject): ApiObject {
    if (!isKind(object, "Pod") || object.spec === (existing as Pod).spec) return object
    const prioritised = this.#has("Priority") ? keepPriority(object, existing as Pod) : object
    return this.#has("DefaultTolerationSeconds") ? withDefaultTolerations(prioritised) : prioritised
  }

  /** The validating plugins that decide without waiting. Returns undefined if they admit the object. */
  validateSync(object: ApiObject, existing: ApiObject | undefined): Status | undefined {
    return isKind(object, "PriorityClass") && this.#has("Priority")
      ? checkSingleDefault(object, existing === undefined, this.#base.cachers) : undefined
  }

  /** Whether the namespace has a ResourceQuota that admission must charge. */
  hasQuota(namespace: string): boolean {
    return this.#has("ResourceQuota") && this.#quotas.of(namespace).length > 0
  }

  /**
   * Validating admission on the object as it will be stored: checks LimitRanges and charges quotas. Returns undefined
   * if there is nothing to wait for.
   */
  validate(entry: Entry): Effect.Effect<void, ApiFailed> | undefined {
    const { object, resource } = entry
    const status = this.validateSync(object, entry.existing)
    if (status !== undefined) return Effect.fail(new ApiFailed({ status }))
    if (isKind(object, "Pod") && this.#has("LimitRanger")) {
      const reason = checkLimits(object, rangesOf(this.#base.cachers, object.metadata.namespace))
      if (reason !== undefined) {
        return Effect.fail(new ApiFailed({ status: forbiddenTo(resource, object.metadata.name, reason) }))
      }
    }
    return this.#has("ResourceQuota") ? this.#quotas.admit(entry) : undefined
  }

  /** Admission for a deletion. */
  remove(resource: Resource, name: string): Effect.Effect<void, ApiFailed> {
    return resource === "namespaces" && this.#has("NamespaceLifecycle") ? this.#lifecycle.remove(name) : Effect.void
  }
}
