/** Why the API server may refuse every pod that a workload's template gives. Invariant 79 exempts these cases. */
import { type Condition, isTrue } from "#model/api-server/status-laws.ts"
import { defaultAccount } from "#model/limits/controllers/service-account.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import type { History } from "#properties/framework/history.ts"
import { namespaceMayBeTerminating } from "#properties/framework/history/deadlines.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { createsInvalidPods } from "#properties/framework/obstacles/invalid-pods.ts"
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

/** The pod's requests are not examined, so any quota on a pod's resources is assumed to be able to reject it. */
const mayReject = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(hard).some(([name, bound]) => {
    if (name === "pods" || name === "count/pods") return quantity(used[name] ?? bound) >= quantity(bound)
    return !name.startsWith("count/") && !name.startsWith("services")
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

const admission: Obstacle<Workload> = {
  // A recording shows neither the admission plugins nor their refusals, except in a ReplicaSet's condition.
  name: "admission",
  mayInvalidate: true,
  reason: "A webhook, an admission policy or Pod Security may refuse the write.",
  reads: { namespaces: "namespace", ...Object.fromEntries(admissionKinds.map((kind) => [kind, "cluster"])) },
  applies: ({ metadata, status }, { history, now }) => {
    if (history.end_ms !== undefined && isTrue(status?.conditions, "ReplicaFailure")) return true
    const level = now.namespaces.named(metadata.namespace)?.metadata.labels?.["pod-security.kubernetes.io/enforce"]
    if (level !== undefined && level !== "privileged") return true
    return admissionKinds.some((kind) => history.changes.includes(kind) && now[kind].all().length > 0)
  }
}

const anyOf = (name: string, resource: "limitranges" | "resourcequotas"): Obstacle<Workload> => ({
  name,
  reads: { [resource]: "namespace" },
  applies: ({ metadata }, { now }) => now[resource].by("namespace", metadata.namespace ?? "").length > 0
})

/** What may explain a refusal of any other object in the subject's namespace. */
export const toWrite: ReadonlyArray<Obstacle<Workload>> = [
  namespaceTerminating,
  anyOf("resource-quota", "resourcequotas"),
  anyOf("limit-range", "limitranges"),
  admission
]

export const toCreation: ReadonlyArray<Obstacle<Workload>> = [
  namespaceTerminating,
  {
    name: "resource-quota",
    reason: "A ResourceQuota of the namespace may refuse the pod.",
    reads: { resourcequotas: "namespace" },
    applies: ({ metadata }, { now }) => now.resourcequotas.by("namespace", metadata.namespace).some(mayReject)
  },
  {
    name: "limit-range",
    mayInvalidate: true,
    reason: "A LimitRange of the namespace may forbid the pod's resources.",
    reads: { limitranges: "namespace" },
    applies: ({ metadata }, { now }) => now.limitranges.by("namespace", metadata.namespace).some(mayForbid)
  },
  {
    name: "missing-service-account",
    reason: "Admission refuses a pod whose ServiceAccount does not exist.",
    reads: { serviceaccounts: "namespace" },
    applies: ({ metadata, spec }, { history, now }) => {
      const name = spec?.template?.spec?.serviceAccountName || defaultAccount
      return history.changes.includes("serviceaccounts") && !now.serviceaccounts.named(`${metadata.namespace}/${name}`)
    }
  },
  {
    // Source: plugin/pkg/admission/priority, v1.36. A recording may lack the classes.
    name: "missing-priority-class",
    reason: "Admission refuses a pod whose PriorityClass does not exist.",
    reads: { priorityclasses: "cluster" },
    applies: ({ spec }, { history, now }) => {
      const name = spec?.template?.spec?.priorityClassName ?? ""
      if (name === "" || name.startsWith("system-") || !history.requests.hasFaults) return false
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
  admission
]
