/** Recognises an operation that would leave its target as it is, so that a run spends its operations on changes. */
import { type ApiObject, isKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Taint } from "#model/objects/node.ts"
import type { PodTemplate } from "#model/objects/pod.ts"
import type { OperationBody } from "#harness/generate/operations/operation-kind.ts"
import { diskLabel } from "#harness/generate/pod-spec.ts"

interface Spec {
  readonly [field: string]: unknown
  readonly template?: PodTemplate
  readonly taints?: ReadonlyArray<Taint>
}

const isFinished = (job: ApiObject): boolean =>
  isKind(job, "Job") && job.status.conditions?.some(({ type }) => type === "Complete" || type === "Failed") === true

export const hasNoEffect = (operation: OperationBody, target: ApiObject): boolean => {
  const { spec = {} } = target as { readonly spec?: Spec }
  switch (operation.type) {
    case "replicaSet.scale":
    case "deployment.scale":
    case "statefulSet.scale":
      return spec["replicas"] === operation.replicas
    case "job.scale":
      return isFinished(target) || spec["parallelism"] === operation.parallelism
    case "job.suspend":
      return isFinished(target) || spec["suspend"] === operation.suspend
    case "cronJob.suspend":
      return spec["suspend"] === operation.suspend
    case "deployment.pause":
      return (spec["paused"] ?? false) === operation.paused
    case "statefulSet.update":
    case "daemonSet.update":
      return spec.template?.spec.containers[0]?.image === operation.image
    case "statefulSet.change":
    case "daemonSet.change":
      return Object.entries(operation.spec).every(([field, value]) => equal(spec[field], value))
    case "pod.ungate":
      return spec["schedulingGates"] === undefined
    case "pod.vouch":
      return spec["readinessGates"] === undefined
    case "node.cordon":
      return spec["unschedulable"] === true
    case "node.uncordon":
      return spec["unschedulable"] !== true
    case "node.label":
      return (target.metadata.labels?.[diskLabel.key] !== undefined) === operation.present
    case "node.taint": {
      const { taints = [] } = spec
      return taints.some(({ effect, key }) => key === operation.key && effect === "NoExecute") === operation.present
    }
    default:
      return false
  }
}
