/** The objects that operations create, and the event triggers for the stages of their lives. */
import * as fc from "fast-check"
import type { Moment } from "#model/events/moment.ts"
import type { Operation } from "#model/events/operations.ts"
import { isCustom } from "#model/kinds/catalogue.ts"
import { logUniform } from "#properties/harness/generators/numbers.ts"
import { scopeOf } from "#properties/harness/generators/operations/any-object.ts"
import { openScopeOf } from "#properties/harness/generators/operations/open-kinds.ts"

export interface Subject {
  readonly resource: string
  readonly namespace: string
  readonly name: string
}

export const createdBy: Readonly<Partial<Record<Operation["type"], string>>> = {
  "pod.create": "pods", "writer.create": "pods", "reader.create": "pods", "replicaSet.create": "replicasets",
  "deployment.create": "deployments", "statefulSet.create": "statefulsets", "daemonSet.create": "daemonsets",
  "job.create": "jobs", "cronJob.create": "cronjobs", "autoscaler.create": "horizontalpodautoscalers",
  "service.create": "services", "budget.create": "poddisruptionbudgets", "quota.create": "resourcequotas",
  "range.create": "limitranges", "claim.create": "persistentvolumeclaims", "namespace.fill": "namespaces",
  "settings.write": "configmaps", "dependent.create": "serviceaccounts"
}

/** The object that the operation creates, if it creates one. For a static pod that is its mirror pod. */
export const subjectOf = (operation: Operation): Subject | undefined => {
  const named = (resource: string, name: string): Subject => ({ resource, namespace: scopeOf(resource), name })
  switch (operation.type) {
    case "node.create":
    case "node.recreate": return named("nodes", operation.node)
    case "manifest.write": return named("pods", `${operation.name}-${operation.node}`)
    case "source.create": return named(operation.resource, operation.name)
    case "open.apply": {
      const { name, namespace, resource, subresource } = operation
      return subresource === undefined ? { resource, namespace: openScopeOf(resource, namespace), name } : undefined
    }
    default: {
      const resource = createdBy[operation.type]
      return resource !== undefined && "name" in operation ? named(resource, operation.name!) : undefined
    }
  }
}

/** The stable name that matches every object of this name. */
export const everyIncarnation = ({ name, namespace, resource }: Subject): string =>
  `${resource}/${namespace === "" ? "" : `${namespace}/`}${name}#`

/** By resource: what controllers create for its objects, and create again after a deletion, often under its name. */
const dependents: Readonly<Record<string, ReadonlyArray<string>>> = {
  replicasets: ["pods"], jobs: ["pods"], deployments: ["replicasets", "replicasets", "pods"], cronjobs: ["jobs"],
  statefulsets: ["pods", "pods", "controllerrevisions", "persistentvolumeclaims"],
  daemonsets: ["pods", "pods", "controllerrevisions"], persistentvolumeclaims: ["persistentvolumes"]
}
export const dependentsOf = ({ resource }: Subject): ReadonlyArray<string> => dependents[resource] ?? []

/** The components that act on the subject. */
export const componentsOf = ({ resource }: Subject): ReadonlyArray<string> =>
  resource === "pods" || resource === "nodes" ? ["kubelet", "kubelet", "scheduler", "controller-manager"]
  : resource === "services" ? ["controller-manager", "kube-proxy", "cloud-controller-manager"]
  : resource === "persistentvolumeclaims" ? ["controller-manager", "csi-driver", "scheduler"]
  : isCustom(resource) || resource === "priorityclasses" ? ["controller-manager", "api-server"]
  : resource === "configmaps" || resource === "secrets" ? ["kubelet"] : ["controller-manager"]

type Stage = readonly [actor: string, event: string, lasts_ms: number]
/** The event with which each stage of a pod begins, and about how long the stage lasts. The lengths are ASSUMED. */
export const podStages = {
  "being scheduled": ["scheduler", "schedulingQueue.popped", 5],
  pending: ["scheduler", "scheduling.failed", 5_000],
  preempting: ["scheduler", "preemption.began", 1_000],
  "being bound": ["scheduler", "podBinding.began", 20],
  bound: ["kubelet", "podWorker.started", 500],
  starting: ["container-runtime", "sandbox.created", 1_000],
  "container created": ["container-runtime", "container.created", 100],
  running: ["kubelet", "containerStatus.started", 10_000],
  exited: ["kubelet", "containerStatus.exited", 2_000],
  terminating: ["kubelet", "podWorker.terminating", 2_000],
  finished: ["kubelet", "podWorker.terminated", 1_000]
} as const satisfies Readonly<Record<string, Stage>>

const delayWithin = (lasts_ms: number): fc.Arbitrary<number> => fc.oneof(fc.constant(0), logUniform(1, lasts_ms))

/** A stage of this pod, or else of any pod. */
const podStage = (pod?: Subject): fc.Arbitrary<Moment> =>
  fc.constantFrom<Stage>(...Object.values(podStages)).chain(([actor, event, lasts_ms]) => fc.record({
    nth: pod === undefined ? fc.constantFrom(1, 1, 2, 3) : fc.constant(1), delay_ms: delayWithin(lasts_ms)
  }).map((when) => {
    if (pod === undefined) return { actor, event, ...when }
    const isOfPart = /^(container|sandbox)/.test(event)
    return { actor, event, of: isOfPart ? `pods/${pod.namespace}/${pod.name}/` : everyIncarnation(pod), ...when }
  }))

const committed = (event: string, of: string, nth_max: number): fc.Arbitrary<Moment> =>
  fc.record({ nth: logUniform(1, nth_max), delay_ms: delayWithin(1_000) })
    .map((when) => ({ actor: "etcd", event, of, ...when }))

const updates_max = 8 // ASSUMED: the status updates of a rollout, or of a Job until it has finished.
const volumeStage = fc.oneof(committed("object.created", "persistentvolumes/", 1),
  ...["created", "updated", "deleted"].map((change) => committed(`object.${change}`, "volumeattachments/", 1)))

/**
 * A stage in the life of the subject. Every stage of an object begins with a write to it, or with a stage of its pods
 * or of its volume.
 */
export const stageOf = (subject: Subject, hasVolume: boolean): fc.Arbitrary<Moment> => {
  const { resource } = subject
  const own = everyIncarnation(subject)
  const concernsPods = resource in dependents || /^(nodes|namespaces|services|configmaps|secrets)$/.test(resource)
  return fc.oneof(
    { weight: 1, arbitrary: committed("object.created", own, 1) },
    { weight: resource === "pods" ? 1 : 4, arbitrary: committed("object.updated", own, updates_max) },
    { weight: resource === "pods" ? 8 : concernsPods ? 3 : 0,
      arbitrary: podStage(resource === "pods" ? subject : undefined) },
    { weight: hasVolume ? 6 : 0, arbitrary: volumeStage })
}
