/** Why a pod does not run, does not become ready, or does not go away. */
import { type ApiObject, isKind } from "#model/kinds.ts"
import { restarts } from "#model/kubelet/runs.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"
import { environmentReferences, problemWith, referencesOf } from "#model/objects/pod/references.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { claimsOf, outOfService } from "#model/objects/volume-constants.ts"
import { isReady as isNodeReady } from "#model/scheduler/fit.ts"
import {
  diagnoseDeviceClaims,
  diagnoseVolumeMode,
  type UsedClaim,
  usedClaims
} from "#properties/application/diagnosis/claims.ts"
import { diagnosePlacement } from "#properties/application/diagnosis/placement.ts"
import { requestField } from "#properties/application/diagnosis/resources.ts"
import {
  blame,
  containerField,
  type FieldIn,
  patchOf,
  sourceOf,
  volumeField
} from "#properties/application/diagnosis/templates.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import type { Diagnosis, Remedy } from "#properties/framework/diagnosis.ts"
import { refOf } from "#properties/framework/object-ref.ts"

/** Kubernetes' own controllers remove these when the object's dependents or users are gone, or its pod has ended. */
const builtInFinalizers =
  /^(?:foregroundDeletion|orphan|kubernetes\.io\/(?:pvc?|vac)-protection|batch\.kubernetes\.io\/job-tracking)$/

export const diagnoseFinalizers = (object: ApiObject): Diagnosis | undefined => {
  const finalizers = (object.metadata.finalizers ?? []).filter((name) => !builtInFinalizers.test(name))
  if (finalizers.length === 0) return undefined
  return {
    cause: {
      kind: "finalizer",
      says: `It is terminating, and nothing removes its finalizer ${finalizers.join(", ")}.`
    },
    object: refOf(object),
    field: "metadata.finalizers",
    remedy: { says: "Repair the controller of that finalizer, or remove the finalizer." }
  }
}

const ofLostNode = ({ spec: { nodeName = "" } }: Pod, state: ApplicationState): Diagnosis | undefined => {
  const node = state.get("nodes", "", nodeName)
  if (!state.isLost(nodeName) && (node === undefined || isNodeReady(node))) return undefined
  return {
    cause: { kind: "node-lost", says: `Its node ${nodeName} is down or cut off.` },
    object: { kind: "Node", name: nodeName },
    remedy: { says: `Repair the node. If it is shut down for good, give it the taint ${outOfService}.` }
  }
}

const hostPortField: FieldIn = (spec) => {
  const user = containersOf(spec).find(({ ports }) => ports?.some(({ hostPort }) => hostPort !== undefined))
  return user && containerField(user.name, "ports")(spec)
}

const rejectedField = (pod: Pod, reason: string): FieldIn | undefined => {
  if (reason.startsWith("OutOf")) return requestField(pod, reason.slice("OutOf".length))
  if (reason === "NodeAffinity") return (spec) => (spec.nodeSelector === undefined ? "affinity" : "nodeSelector")
  if (reason === "SysctlForbidden") return () => "securityContext.sysctls"
  if (reason === "PodOSNotSupported") return () => "os"
  if (reason === "TaintToleration") return () => "tolerations"
  return reason === "NodePorts" ? hostPortField : undefined
}

const rejectionRemedies: Readonly<Record<string, Remedy>> = {
  SysctlForbidden: {
    says: "Remove the sysctl. If your kubelets allow it, list it under allowedUnsafeSysctls in --cluster."
  },
  PodOSSelectorNodeLabelDoesNotMatch: {
    says: "Remove the pod's label kubernetes.io/os, or select nodes with that label in its nodeSelector."
  }
}

const ofRejection = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const { reason = "" } = pod.status
  const field = rejectedField(pod, reason)
  const says = `The kubelet of ${pod.spec.nodeName} has rejected it with the reason ${reason}.`
  const remedy = rejectionRemedies[reason]
  return (field ?? remedy) && blame(sourceOf(pod, state), { kind: "rejected-by-kubelet", says }, field, remedy)
}

const ofReferences = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const { namespace } = pod.metadata
  for (const reference of referencesOf(pod.spec)) {
    const { name, resource, volume } = reference
    const object = state.get(resource, namespace, name)
    const problem = problemWith(reference, namespace, object)
    if (problem === undefined || (object === undefined && !state.covers(resource, namespace))) continue
    const user = containersOf(pod.spec).find((container) =>
      environmentReferences(container).some((other) => other.resource === resource && other.name === name)
    )
    const field = volume === undefined ? containerField(user!.name) : volumeField(volume)
    const referenced = `${resource === "secrets" ? "Secret" : "ConfigMap"} ${namespace}/${name}`
    const action = object === undefined ? `Create the ${referenced}` : `Add that key to the ${referenced}`
    const cause = { kind: "missing-reference", says: `The kubelet cannot start it: ${problem}.` }
    return blame(sourceOf(pod, state), cause, field, { says: `${action}, or correct the reference.` })
  }
  return undefined
}

/** A claim of the pod that only one node can use, and a running pod that has it on another node. */
export const contestedClaim = (pod: Pod, state: ApplicationState): (UsedClaim & { readonly user: Pod }) | undefined => {
  for (const used of usedClaims(pod, state)) {
    if (used.claim?.spec.accessModes.some((mode) => mode.endsWith("Many")) === true) continue
    const key = `${pod.metadata.namespace}/${used.name}`
    const user = state
      .all("pods")
      .filter((other) => other.status.phase === "Running" && other.spec.nodeName !== pod.spec.nodeName)
      .find((other) => claimsOf(other).includes(key))
    if (user !== undefined) return { ...used, user }
  }
  return undefined
}

const remedyForContest = (source: ApiObject, user: Pod, state: ApplicationState): Remedy => {
  const ofNode = ofLostNode(user, state)?.remedy
  if (ofNode !== undefined) return { says: `The node ${user.spec.nodeName} is lost. ${ofNode.says}` }
  const isRollout = isKind(source, "Deployment") && source.spec.replicas === 1 && sourceOf(user, state) === source
  if (!isRollout || source.spec.strategy.type === "Recreate") {
    return { says: "Give each pod a claim of its own, or use a ReadWriteMany volume." }
  }
  return {
    says: "Set the Deployment's strategy to Recreate, so that the old pod releases the volume first.",
    patch: patchOf(source, { ...source, spec: { ...source.spec, strategy: { type: "Recreate" } } })
  }
}

const ofAttachment = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const contested = contestedClaim(pod, state)
  if (contested?.claim === undefined) return undefined
  const { name, user } = contested
  const source = sourceOf(pod, state)
  const says = `Only one node can use its claim ${name}, and pod ${user.metadata.name} has it on ${user.spec.nodeName}.`
  const remedy = remedyForContest(source, user, state)
  return blame(source, { kind: "volume-attached-elsewhere", says }, (spec) => spec.volumes && "volumes", remedy)
}

const pullFailures: ReadonlySet<string | undefined> = new Set([
  "ErrImagePull",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName"
])

const ofContainer = (status: ContainerStatus, pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const { lastState, name, ready, restartCount } = status
  const { running, terminated, waiting } = status.state
  const container = containersOf(pod.spec).find((other) => other.name === name)
  const found = (kind: string, says: string, field: string, remedy: string): Diagnosis =>
    blame(sourceOf(pod, state), { kind, says: `Container ${name} ${says}.` }, containerField(name, field), {
      says: remedy
    })
  if (terminated?.exitCode === 0 && (ready || !restarts(pod, name, 0))) return undefined
  if (pullFailures.has(waiting?.reason)) {
    const remedy = "Correct the image's name, or give the pod the credentials for its registry."
    return found("image-pull", `cannot get its image ${container?.image}`, "image", remedy)
  }
  const exit = terminated ?? lastState?.terminated
  const isStarting = running !== undefined && restartCount <= 1
  if (exit !== undefined && !isStarting) {
    const probe = state.failedProbe(pod, name, ["startup", "liveness"])
    if (probe !== undefined) {
      const remedy = "Correct the probe, or give the program more time to start with a startupProbe."
      return found(
        "probe-restarts",
        `is restarted, because its ${probe.kind} probe fails`,
        `${probe.kind}Probe`,
        remedy
      )
    }
    if (exit.reason === "OOMKilled") {
      return found("out-of-memory", "is killed for using too much memory", "resources", "Give it more memory.")
    }
    const remedy = "Repair the program or its configuration. kubectl logs --previous has its output."
    return found("container-exits", `exits with ${exit.exitCode}`, "", remedy)
  }
  if (waiting?.message !== undefined) {
    return found("container-refused", `cannot be created (${waiting.reason})`, "", "Correct what the kubelet names.")
  }
  const probe = status.started === false && container?.startupProbe ? "startupProbe" : "readinessProbe"
  if (running === undefined || ready || container?.[probe] === undefined) return undefined
  return found("probe-fails", `has not passed its ${probe}`, probe, "Correct the probe, or repair what it tests.")
}

const ofContainers = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status
  return [...initContainerStatuses, ...containerStatuses]
    .toSorted((a, b) => Number(a.ready) - Number(b.ready) || b.restartCount - a.restartCount)
    .map((status) => ofContainer(status, pod, state))
    .find((diagnosis) => diagnosis !== undefined)
}

const ofReadinessGates = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const isMet = (type: string): boolean =>
    pod.status.conditions?.some((condition) => condition.type === type && condition.status === "True") === true
  const gate = pod.spec.readinessGates?.find(({ conditionType }) => !isMet(conditionType))
  if (gate === undefined || isReady(pod)) return undefined
  const cause = { kind: "readiness-gate", says: `Its readiness gate ${gate.conditionType} is not True.` }
  const remedy = { says: "Repair the controller that sets that condition, or remove the gate." }
  return blame(sourceOf(pod, state), cause, (spec) => spec.readinessGates && "readinessGates", remedy)
}

/** Undefined if the rules show no cause. */
export const diagnosePod = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  if (pod.metadata.deletionTimestamp !== undefined) return diagnoseFinalizers(pod) ?? ofLostNode(pod, state)
  if (isOver(pod)) return ofRejection(pod, state)
  if (!pod.spec.nodeName) return diagnosePlacement(pod, state)
  const lost = ofLostNode(pod, state)
  if (lost !== undefined) return lost
  const unmet = state.needs.unmetText(pod)
  if (unmet !== undefined) return blame(sourceOf(pod, state), { kind: "unmet-need", says: `It ${unmet}.` })
  if (pod.status.phase !== "Pending") return ofContainers(pod, state) ?? ofReadinessGates(pod, state)
  return (
    ofReferences(pod, state) ??
    diagnoseVolumeMode(pod, state) ??
    ofContainers(pod, state) ??
    ofAttachment(pod, state) ??
    diagnoseDeviceClaims(pod, state)
  )
}
