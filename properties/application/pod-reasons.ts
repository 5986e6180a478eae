/** Says why a pod does not work, in the words of the scheduler and the kubelet. */
import { claimNameFor, isReservedFor } from "#model/objects/devices.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { problemWith, volumeReferences } from "#model/objects/pod/references.ts"
import { type ApplicationState, restartsOf } from "#properties/application/state.ts"
import { claimNameOf } from "#model/objects/volume-constants.ts"
import { isRejectionReason } from "#model/kubelet/admission/reasons.ts"

/** `field` is the part of the pod spec that the reason concerns, if one is evident. */
export interface Reason {
  readonly text: string
  readonly field?: string | undefined
}

const fieldsOfMessages: ReadonlyArray<readonly [RegExp, ...fields: Array<string>]> = [
  [/topology spread/, "topologySpreadConstraints"], [/anti-affinity/, "affinity.podAntiAffinity"],
  [/pod affinity/, "affinity.podAffinity"], [/Insufficient|enough resource/, "containers[0].resources"],
  [/allocate all claims|device class|resourceclaim|CEL/, "resourceClaims"],
  [/free ports/, "containers[0].ports"], [/[vV]olume/, "volumes"], [/affinity\/selector/, "nodeSelector"]
]

const fieldFor = (message: string, spec: Pod["spec"]): string | undefined => {
  const field = fieldsOfMessages.find(([pattern]) => pattern.test(message))?.[1]
  if (field === "nodeSelector" && spec.nodeSelector === undefined) return "affinity"
  return field === "containers[0].resources" && spec.resources?.requests !== undefined ? "resources" : field
}

const unscheduled = ({ spec, status }: Pod): Reason => {
  const { message } = status.conditions?.find(({ type }) => type === "PodScheduled") ?? {}
  if (message === undefined) return { text: "is not scheduled" }
  return { text: `is not scheduled: ${message}`, field: fieldFor(message, spec) }
}

/** The pod's status does not show that it waits for a ResourceClaim, so this looks at the objects themselves. */
const withoutDevices = (pod: Pod, state: ApplicationState): Reason | undefined => {
  const { namespace } = pod.metadata
  for (const [index, entry] of (pod.spec.resourceClaims ?? []).entries()) {
    const { resourceClaimName: name, resourceClaimTemplateName: template } = entry
    const field = `resourceClaims[${index}]`
    const claim = state.get("resourceclaims", namespace, claimNameFor(pod, entry) ?? "")
    if (claim !== undefined) {
      if (pod.spec.nodeName === undefined || isReservedFor(claim, pod)) continue
      return { field, text: `cannot start: the ResourceClaim ${claim.metadata.name} is not reserved for it` }
    }
    if (template === undefined) return { field, text: `waits for the ResourceClaim ${name}, which does not exist` }
    return state.get("resourceclaimtemplates", namespace, template) === undefined
      ? { field, text: `waits for the ResourceClaimTemplate ${template}, which does not exist` }
      : { field, text: `has no ResourceClaim of the template ${template}; a quota or a policy may refuse it` }
  }
  return undefined
}

const claimsOf = (pod: Pod): ReadonlyArray<string> =>
  (pod.spec.volumes ?? []).flatMap((volume) => claimNameOf(pod, volume) ?? [])

/** The kubelet reports a volume that it cannot mount only in an Event, so this looks at the objects themselves. */
const unmounted = (pod: Pod, state: ApplicationState): Reason | undefined => {
  const { namespace } = pod.metadata
  for (const reference of volumeReferences(pod.spec)) {
    const problem = problemWith(reference, namespace, state.get(reference.resource, namespace, reference.name))
    const index = pod.spec.volumes!.findIndex(({ name }) => name === reference.volume)
    if (problem !== undefined) return { text: `cannot start: ${problem}`, field: `volumes[${index}]` }
  }
  for (const name of claimsOf(pod)) {
    const modes = state.get("persistentvolumeclaims", namespace, name)?.spec.accessModes ?? []
    const other = state.all("pods").find((one) => one.metadata.namespace === namespace && claimsOf(one).includes(name)
      && one.status.phase === "Running" && one.spec.nodeName !== pod.spec.nodeName)
    if (other === undefined || modes.some((mode) => mode.endsWith("Many"))) continue
    return { field: "volumes", text: `cannot attach the ${modes.join(", ")} claim ${name} on ${pod.spec.nodeName}: `
      + `pod ${other.metadata.name} uses it on ${other.spec.nodeName} (Multi-Attach error)` }
  }
  return undefined
}

const restarting = (pod: Pod, { lastState, name, restartCount }: ContainerStatus, state: ApplicationState): Reason => {
  const index = pod.spec.containers.findIndex((one) => one.name === name)
  const { exitCode, reason } = lastState.terminated ?? {}
  const probe = state.failedProbe(pod, name, ["startup", "liveness"])
  const cause = probe !== undefined ? `its ${probe.kind} probe failed (${probe.why})`
    : exitCode === undefined ? "it fails" : `it exited with ${exitCode} (${reason})`
  return { text: `keeps restarting: container ${name} has restarted ${restartCount} times, because ${cause}`,
    field: index < 0 ? "initContainers" : `containers[${index}]${probe === undefined ? "" : `.${probe.kind}Probe`}` }
}

export const reasonOf = (pod: Pod, state: ApplicationState): Reason => {
  const { metadata, spec, status } = pod
  if (spec.nodeName === undefined) return withoutDevices(pod, state) ?? unscheduled(pod)
  if (isRejectionReason(status.reason ?? "") && status.containerStatuses === undefined) {
    const text = `was rejected by the kubelet of ${spec.nodeName}: ${status.reason}: ${status.message}`
    return { text, field: fieldFor(status.message ?? "", spec) }
  }
  if (state.isLost(spec.nodeName)) {
    const terminating = metadata.deletionTimestamp === undefined ? "" : "terminating "
    return { text: `is ${terminating}on the lost node ${spec.nodeName}` }
  }
  if (metadata.deletionTimestamp !== undefined) return { text: "is still terminating" }
  const unmet = state.needs.unmetText(pod)
  if (unmet !== undefined) return { text: unmet }
  const containers = [...status.initContainerStatuses ?? [], ...status.containerStatuses ?? []]
  if (restartsOf(pod) > 1) {
    return restarting(pod, containers.reduce((a, b) => b.restartCount > a.restartCount ? b : a), state)
  }
  const waiting = containers.find(({ state: { waiting } }) => waiting?.message !== undefined)
  if (waiting !== undefined) {
    const index = spec.containers.findIndex(({ name }) => name === waiting.name)
    const { message, reason } = waiting.state.waiting!
    return { text: `cannot start container ${waiting.name}: ${reason}: ${message}`,
      field: index < 0 ? "initContainers" : `containers[${index}]` }
  }
  if (status.phase === "Pending") {
    return unmounted(pod, state) ?? withoutDevices(pod, state) ?? { text: `is Pending on ${spec.nodeName}` }
  }
  if (isReady(pod)) return { text: "has only just become ready" }
  const { message = status.message ?? status.phase } = status.conditions?.find(({ type }) => type === "Ready") ?? {}
  const index = spec.containers.findIndex(({ name }) => containers.some((one) => one.name === name && !one.ready))
  const probe = state.failedProbe(pod, spec.containers[index]?.name ?? "", ["startup", "readiness"])
  const cause = probe === undefined ? "" : `; its ${probe.kind} probe fails (${probe.why})`
  return { text: `is not ready: ${message}${cause}`,
    field: index < 0 ? "readinessGates" : `containers[${index}].readinessProbe` }
}
