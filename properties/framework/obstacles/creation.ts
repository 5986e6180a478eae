/** Why the API server may refuse every pod that a workload's template gives. Invariant 79 exempts these cases. */
import { type Condition, isTrue } from "#model/api-server/status-laws.ts"
import type { ApiObject } from "#model/kinds.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import type { History } from "#properties/framework/history.ts"
import { namespaceMayBeTerminating } from "#properties/framework/history/deadlines.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { firstUncovered } from "#properties/framework/obstacles/coverage.ts"
import type { Obstacle } from "#properties/framework/obstacles/obstacle.ts"

export interface Workload {
  readonly kind?: string
  readonly metadata: { readonly namespace: string }
  readonly spec?: { readonly template?: Partial<Pick<Pod, "metadata" | "spec">> }
  readonly status?: { readonly conditions?: ReadonlyArray<Condition> }
}

/** True if the namespace is terminating or gone. A write that a paused etcd member commits late may outlive it. */
export const isNamespaceTerminating = (history: History, namespace = "", now: Stored = history.now): boolean => {
  const [last] = now.namespaces.history(namespace)
  if (last === undefined) return namespaceMayBeTerminating(history, namespace)
  return last.object === undefined || last.object.metadata.deletionTimestamp !== undefined
}

/** These quotas count other objects. Source: legacyObjectCountAliases in pkg/quota/v1/evaluator/core, v1.36. */
const objectCounts: ReadonlySet<string> = new Set(["configmaps", "replicationcontrollers", "resourcequotas", "secrets"])

/** The pod's requests are not examined, so any quota on a pod's resources is assumed to be able to reject it. */
const mayReject = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(hard).some(([name, bound]) => {
    if (name === "pods" || name === "count/pods") return quantity(used[name] ?? bound) >= quantity(bound)
    return !name.startsWith("count/") && !name.startsWith("services") && !objectCounts.has(name)
  })

/** Defaults cannot make a valid pod invalid, except for a default limit below the pod's request. */
const mayForbid = ({ spec: { limits } }: LimitRange): boolean =>
  limits.some((item) => (["max", "min", "default", "maxLimitRequestRatio"] as const).some((bound) => bound in item))

const admissionKinds = [
  "validatingwebhookconfigurations",
  "mutatingwebhookconfigurations",
  "validatingadmissionpolicybindings"
] as const

/** The API server refuses every creation in a namespace that is terminating. */
export const namespaceTerminating: Obstacle<Workload> = {
  name: "namespace-terminating",
  reads: { namespaces: "namespace" },
  applies: ({ metadata }, { history, now }) => isNamespaceTerminating(history, metadata.namespace, now)
}

/**
 * Whether the workload's controller has reported a refused creation. Undefined if the input cannot show that. A
 * ReplicaSet and a ReplicationController get a condition, and the other workloads only an Event.
 * Source: pkg/controller/controller_utils.go createPods; pkg/controller/statefulset recordPodEvent, v1.36.
 */
const reportsRefusal = (workload: Workload, history: History): boolean | undefined => {
  const { kind, metadata, status } = workload
  if (kind === "ReplicaSet" || kind === "ReplicationController") return isTrue(status?.conditions, "ReplicaFailure")
  const events = history.reportedEvents.about(workload as ApiObject)
  const last = events.find(({ reason }) => reason === "FailedCreate" || reason === "SuccessfulCreate")
  if (last?.reason === "FailedCreate") return true
  return history.covers("events", metadata.namespace) ? false : undefined
}

/** Objects of these resources can have caused a refusal, unless the input shows that there was none. */
const refusesBy =
  (...resources: ReadonlyArray<string>): NonNullable<Obstacle<Workload>["undecidedBy"]> =>
  (workload, state) =>
    reportsRefusal(workload, state.history) === false
      ? undefined
      : firstUncovered(state, resources, workload.metadata.namespace)

interface WebhookRule {
  readonly apiGroups?: ReadonlyArray<string>
  readonly resources?: ReadonlyArray<string>
}

/** A configuration of webhooks, or the binding of an admission policy. */
interface AdmissionRules {
  readonly kind?: string
  readonly webhooks?: ReadonlyArray<{ readonly rules?: ReadonlyArray<WebhookRule> }>
}

/** By group: the resources of the workloads, and of all that their controllers write. */
const workloadResources: Readonly<Record<string, ReadonlyArray<string>>> = {
  "": ["pods", "persistentvolumeclaims", "replicationcontrollers"],
  apps: ["controllerrevisions", "daemonsets", "deployments", "replicasets", "statefulsets"],
  batch: ["cronjobs", "jobs"]
}

/** A rule for any subresource counts as one for its resource. */
const matchesWorkloads = ({ apiGroups = [], resources = [] }: WebhookRule): boolean => {
  const named = resources.map((resource) => resource.split("/")[0]!)
  return Object.entries(workloadResources)
    .filter(([group]) => apiGroups.includes(group) || apiGroups.includes("*"))
    .some(([, written]) => named.some((resource) => resource === "*" || written.includes(resource)))
}

/** A webhook gets only the requests that its rules match. Source: apiserver admission/plugin/webhook, v1.36. */
const concernsWorkloads = ({ kind, webhooks = [] }: AdmissionRules): boolean =>
  kind === "ValidatingAdmissionPolicyBinding" || webhooks.some(({ rules = [] }) => rules.some(matchesWorkloads))

const admissionBy = (mayRefuse: (rules: AdmissionRules) => boolean): Obstacle<Workload> => ({
  // A recording does not show the admission plugins, but only their refusals.
  name: "admission",
  mayInvalidate: true,
  reason: "A webhook, an admission policy or Pod Security may refuse the write.",
  reads: { namespaces: "namespace", ...Object.fromEntries(admissionKinds.map((kind) => [kind, "cluster"])) },
  applies: (workload, { history, now }) => {
    const { metadata } = workload
    if (history.end_ms !== undefined && reportsRefusal(workload, history) === true) return true
    const level = now.namespaces.named(metadata.namespace)?.metadata.labels?.["pod-security.kubernetes.io/enforce"]
    if (level !== undefined && level !== "privileged") return true
    return admissionKinds.some((kind) => history.covers(kind) && now[kind].all().some(mayRefuse))
  }
})

/** The controllers of these kinds create no object, and neither a quota nor a LimitRange refuses their updates. */
const createNothing: ReadonlySet<string> = new Set(["HorizontalPodAutoscaler", "PodDisruptionBudget", "ResourceQuota"])

const anyOf = (name: string, resource: "limitranges" | "resourcequotas"): Obstacle<Workload> => ({
  name,
  reads: { [resource]: "namespace" },
  applies: ({ kind = "", metadata }, { now }) =>
    !createNothing.has(kind) && now[resource].by("namespace", metadata.namespace ?? "").length > 0
})

/** What may explain a refusal of any other object in the subject's namespace. */
export const toWrite: ReadonlyArray<Obstacle<Workload>> = [
  namespaceTerminating,
  anyOf("resource-quota", "resourcequotas"),
  anyOf("limit-range", "limitranges"),
  admissionBy(() => true)
]

interface Owner {
  readonly spec?: { readonly template?: Partial<Pick<Pod, "metadata" | "spec">> }
}

/**
 * A template can be valid although its pods are not. The API server adds each of a new pod's `matchLabelKeys` to the
 * selector beside it, and then refuses a selector that has the key twice.
 * Source: pkg/registry/core/pod/strategy.go mutatePodAffinity and mutateTopologySpreadConstraints;
 * pkg/apis/core/validation ValidateMatchLabelKeysAndMismatchLabelKeys, v1.36.
 */
const createsInvalidPods = (owner: object): boolean => {
  const { metadata, spec } = (owner as Owner).spec?.template ?? {}
  const affinityTerms = [spec?.affinity?.podAffinity, spec?.affinity?.podAntiAffinity].flatMap((affinity) => [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution?.flatMap((term) => term.podAffinityTerm ?? []) ?? [])
  ])
  return [...affinityTerms, ...(spec?.topologySpreadConstraints ?? [])].some(
    ({ labelSelector, matchLabelKeys = [] }) => {
      const { matchExpressions = [], matchLabels = {} } = labelSelector ?? {}
      const selected = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)]
      return matchLabelKeys.some((key) => selected.includes(key) && Object.hasOwn(metadata?.labels ?? {}, key))
    }
  )
}

export const toCreation: ReadonlyArray<Obstacle<Workload>> = [
  namespaceTerminating,
  {
    name: "resource-quota",
    reason: "A ResourceQuota of the namespace may refuse the pod.",
    reads: { resourcequotas: "namespace" },
    undecidedBy: refusesBy("resourcequotas"),
    applies: ({ metadata }, { now }) => now.resourcequotas.by("namespace", metadata.namespace).some(mayReject)
  },
  {
    name: "limit-range",
    mayInvalidate: true,
    reason: "A LimitRange of the namespace may forbid the pod's resources.",
    reads: { limitranges: "namespace" },
    undecidedBy: refusesBy("limitranges"),
    applies: ({ metadata }, { now }) => now.limitranges.by("namespace", metadata.namespace).some(mayForbid)
  },
  {
    name: "missing-service-account",
    reason: "Admission refuses a pod whose ServiceAccount does not exist.",
    reads: { serviceaccounts: "namespace" },
    undecidedBy: refusesBy("serviceaccounts"),
    applies: ({ metadata, spec }, { history, now }) => {
      const name = spec?.template?.spec?.serviceAccountName || defaultAccount
      // A cluster without any ServiceAccount does not run the admission plugin.
      const isKnown =
        history.changes.includes("serviceaccounts") && history.covers("serviceaccounts", metadata.namespace)
      return isKnown && !now.serviceaccounts.named(`${metadata.namespace}/${name}`)
    }
  },
  {
    // Source: plugin/pkg/admission/priority, v1.36.
    name: "missing-priority-class",
    reason: "Admission refuses a pod whose PriorityClass does not exist.",
    reads: { priorityclasses: "cluster" },
    undecidedBy: (workload, state) =>
      workload.spec?.template?.spec?.priorityClassName ? refusesBy("priorityclasses")(workload, state) : undefined,
    applies: ({ spec }, { history, now }) => {
      const name = spec?.template?.spec?.priorityClassName ?? ""
      if (name === "" || name.startsWith("system-") || !history.covers("priorityclasses")) return false
      return now.priorityclasses.named(name) === undefined
    }
  },
  {
    // Kubernetes' controller sends no pod without labels. Source: pkg/controller/controller_utils.go createPods, v1.36.
    name: "invalid-template",
    mayInvalidate: true,
    reason: "The workload's template gives a pod that is not valid.",
    applies: (workload, { history }) => {
      const hasLabels = Object.keys(workload.spec?.template?.metadata?.labels ?? {}).length > 0
      const isUnsent = workload.kind === "ReplicaSet" && !hasLabels && history.views.isExternal("replicaset-controller")
      return isUnsent || createsInvalidPods(workload)
    }
  },
  {
    ...admissionBy(concernsWorkloads),
    undecidedBy: (workload, state) =>
      reportsRefusal(workload, state.history) === true
        ? undefined
        : refusesBy("namespaces", ...admissionKinds)(workload, state)
  }
]
