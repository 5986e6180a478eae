/** What is not right in an application at one instant. A problem that outlasts every deadline is a violation. */
import type { ApiObject, Objects } from "#model/kinds.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/objects/pod/phase.ts"
import { isMissing } from "#model/objects/programs.ts"
import { reasonOf } from "#properties/application/pod-reasons.ts"
import type { ApplicationState, Workload } from "#properties/application/state.ts"
import { stable_ms } from "#properties/application/timing.ts"
import { nameOf } from "#properties/property/declaration.ts"

export interface Problem {
  /** The object of a manifest that it concerns: "Deployment shop/web". */
  readonly subject: string
  readonly message: string
  /** The path of the field in that object that it concerns, if one is evident. */
  readonly field?: string | undefined
}
export interface Now {
  readonly state: ApplicationState
  readonly at_ms: number
  readonly uncheckedServices: ReadonlyArray<string>
}
/** One entry for each object that was examined: its problem, or undefined. */
type Findings = ReadonlyArray<Problem | undefined>

const podSpecPath = ({ kind }: ApiObject): string =>
  kind === "Pod" ? "spec" : kind === "CronJob" ? "spec.jobTemplate.spec.template.spec" : "spec.template.spec"

export const podProblem = (pod: Pod, state: ApplicationState, lead = ""): Problem => {
  const root = state.rootOf(pod)
  const { field, text } = reasonOf(pod, state)
  return { subject: nameOf(root), message: `${lead}pod ${pod.metadata.name} ${text}`,
    field: field && `${podSpecPath(root)}.${field}` }
}

/** A rollout to an image that a step set and that cannot be pulled need not finish. */
const hasBadImage = (object: ApiObject, { newImages }: ApplicationState): boolean => {
  const { containers = [], initContainers = [] } = object.kind === "Pod" ? object.spec
    : (object as Partial<Workload>).spec?.template?.spec ?? {}
  return [...containers, ...initContainers].some(({ image = "" }) => isMissing(image) && newImages.has(image))
}

/** False for a pod that waits for another scheduler, or for a controller that would remove its gates. */
const isScheduledHere = ({ schedulerName, schedulingGates = [] }: Partial<GivenPodSpec>): boolean =>
  schedulerName === "default-scheduler" && schedulingGates.length === 0

/** Pods that must keep running. A pod of a Job, or one that is not to restart, must only be scheduled. */
const checkedPods = ({ state }: Now): ReadonlyArray<Pod> => state.all("pods").filter((pod) => isActive(pod)
  && !state.isLost(pod.spec.nodeName) && !hasBadImage(state.rootOf(pod), state)
  && isScheduledHere(pod.spec)
  && pod.metadata.ownerReferences?.some(({ uid }) => state.lateJobs.has(uid)) !== true)

export const unscheduledPods = (now: Now): Findings =>
  checkedPods(now).map((pod) => pod.spec.nodeName === undefined ? podProblem(pod, now.state) : undefined)

export const unreadyPods = (now: Now): Findings => checkedPods(now)
  .filter(({ metadata, spec, status }) => spec.nodeName !== undefined && (spec.restartPolicy === "Always"
    || (status.phase === "Pending" && metadata.ownerReferences === undefined)))
  .map((pod) => now.at_ms - (now.state.readySince_ms(pod) ?? Infinity) >= stable_ms(pod, now.state.programs)
    ? undefined : podProblem(pod, now.state))

/** What `kubectl rollout status` waits for. */
const outdatedCount = (workload: Workload): number => {
  switch (workload.kind) {
    case "Deployment": return workload.spec.paused === true ? 0
      : (workload.status.replicas ?? 0) - (workload.status.updatedReplicas ?? 0)
    case "StatefulSet": return workload.spec.updateStrategy.type === "OnDelete" ? 0 : workload.spec.replicas
      - (workload.spec.updateStrategy.rollingUpdate?.partition ?? 0) - (workload.status.updatedReplicas ?? 0)
    case "DaemonSet": return workload.spec.updateStrategy.type === "OnDelete" ? 0
      : (workload.status.desiredNumberScheduled ?? 0) - (workload.status.updatedNumberScheduled ?? 0)
    default: return 0
  }
}

/** Why the controller cannot create pods, as its ReplicaSet or its own status says. */
const creationFailure = (workload: ApiObject, state: ApplicationState): string | undefined =>
  [workload, ...state.dependentsOf(workload)].flatMap((one) =>
    one.kind !== "ReplicaSet" && one.kind !== "ReplicationController" ? []
    : one.status.conditions?.find(({ type }) => type === "ReplicaFailure")?.message ?? [])[0]
  ?? state.creationFailure(workload)

/** Explains why the workload lacks ready or updated pods. */
export const shortfall = (workload: Workload, state: ApplicationState, lead: string): Problem => {
  const pods = state.podsOf(workload).filter((pod) => !isOver(pod))
  const blocking = pods.find((pod) => isActive(pod) && !isReady(pod) && !state.isLost(pod.spec.nodeName))
  const failure = creationFailure(workload, state)
  const pod = blocking ?? (failure === undefined ? pods.find((one) => !isActive(one) || !isReady(one)) : undefined)
  if (pod !== undefined) return podProblem(pod, state, `${lead}; `)
  const field = /PriorityClass/.test(failure ?? "") ? "priorityClassName"
    : /service ?account/i.test(failure ?? "") ? "serviceAccountName" : undefined
  return { subject: nameOf(workload), field: field && `spec.template.spec.${field}`,
    message: failure === undefined ? lead : `${lead}; ${failure}` }
}

const checkedWorkloads = (state: ApplicationState): ReadonlyArray<Workload> => state.workloads.filter((one) =>
  !hasBadImage(one, state) && isScheduledHere(one.spec.template.spec!))

export const unfinishedRollouts = ({ state }: Now): Findings => checkedWorkloads(state).map((workload) => {
  const { metadata, status } = workload
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) {
    return shortfall(workload, state, `its controller has not observed generation ${metadata.generation}`)
  }
  const count = outdatedCount(workload)
  const isUpdate = workload.kind === "Deployment" || (metadata.generation ?? 0) > 1
  return count <= 0 || !isUpdate ? undefined
    : shortfall(workload, state, `the rollout is stuck with ${count} old ${count === 1 ? "replica" : "replicas"}`)
})

export const missingReplicas = ({ state }: Now): Findings => checkedWorkloads(state).map((workload) => {
  const [ready, desired] = [state.readyCount(workload), state.desiredCount(workload)]
  return ready >= desired ? undefined : shortfall(workload, state, `${ready} of ${desired} replicas are ready`)
})

export const unfinishedDrains = ({ state }: Now): Findings => [...state.steps.values()]
  .filter(({ step }) => step.type === "drain" || step.type === "upgrade").map(({ blocked, step }) => {
    for (const [key, { message, node }] of blocked) {
      const pod = state.get("pods", ...key.split("/") as [string, string])
      if (pod === undefined || !isActive(pod) || pod.spec.nodeName !== node) continue
      if (hasBadImage(state.rootOf(pod), state)) return undefined
      const budget = state.all("poddisruptionbudgets").find(({ metadata, spec: { selector } }) =>
        metadata.namespace === pod.metadata.namespace && selector && selects(selector, pod.metadata.labels ?? {}))
      return { subject: nameOf(budget ?? state.rootOf(pod)),
        field: budget && (budget.spec.minAvailable === undefined ? "spec.maxUnavailable" : "spec.minAvailable"),
        message: `the drain of ${node} cannot evict pod ${pod.metadata.name}: ${message}` }
    }
    return { subject: "the cluster", message: `the ${step.type} has not finished` }
  })

const isFinished = ({ status }: Objects["jobs"]): boolean =>
  hasCondition(status, "Complete") || hasCondition(status, "Failed")

export const unfinishedJobs = ({ state }: Now): Findings => state.all("jobs")
  .filter(({ metadata, spec }) => spec.suspend !== true && !state.lateJobs.has(metadata.uid)
    && isScheduledHere(spec.template.spec)).map((job) => {
    if (isFinished(job)) return undefined
    const lead = `Job ${job.metadata.name} has not ended`
    const pod = state.podsOf(job).find((one) => !isOver(one))
    if (pod !== undefined && !isReady(pod)) return podProblem(pod, state, `${lead}; `)
    const cause = pod === undefined ? creationFailure(job, state) : `pod ${pod.metadata.name} is still running`
    return { subject: nameOf(state.rootOf(job)), message: cause === undefined ? lead : `${lead}; ${cause}` }
  })

const identityLabels = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"]

/** The workloads and pods that should be behind the Service. Undefined if none is expected. */
export const backendsOf = ({ metadata, spec }: Objects["services"], { state, uncheckedServices }: Now
): ReadonlyArray<ApiObject> | undefined => {
  const { selector = {} } = spec
  if (Object.keys(selector).length === 0 || spec.type === "ExternalName") return undefined
  if (uncheckedServices.includes(`${metadata.namespace}/${metadata.name}`)) return undefined
  const isSelected = (object: ApiObject, labels: Readonly<Record<string, string>> = {}): boolean =>
    object.metadata.namespace === metadata.namespace && selects({ matchLabels: selector }, labels)
  // A Service for one pod of a StatefulSet also selects labels that the template lacks.
  const identity = Object.fromEntries(Object.entries(selector).filter(([key]) => identityLabels.includes(key)))
  const workloads = state.workloads.filter((one) =>
    isSelected(one, { ...one.spec.template.metadata.labels, ...one.kind === "StatefulSet" && identity }))
  const pods = state.all("pods").filter((pod) => isSelected(pod, pod.metadata.labels))
  const batch = [...state.all("jobs").filter((one) => isSelected(one, one.spec.template.metadata?.labels)),
    ...state.all("cronjobs").filter((one) => isSelected(one, one.spec.jobTemplate.spec?.template.metadata?.labels))]
  const checked = checkedWorkloads(state)
  const lasting = [...workloads.filter((one) => checked.includes(one) && state.desiredCount(one) > 0),
    ...workloads.length > 0 ? [] : pods.filter((pod) => pod.spec.restartPolicy === "Always")]
  return lasting.length === 0 && workloads.length + pods.length + batch.length > 0 ? undefined : lasting
}

export const slicesOf = ({ metadata }: Objects["services"], state: ApplicationState
): ReadonlyArray<Objects["endpointslices"]> => state.all("endpointslices").filter((slice) =>
  slice.metadata.namespace === metadata.namespace
  && slice.metadata.labels?.["kubernetes.io/service-name"] === metadata.name)

export const emptyServices = (now: Now): Findings => now.state.all("services").flatMap((service) => {
  const backends = backendsOf(service, now)
  if (backends === undefined) return []
  const subject = nameOf(service)
  if (backends.length === 0) return { subject, field: "spec.selector", message: "its selector matches no pod" }
  const slices = slicesOf(service, now.state)
    .filter(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready === true))
  if (slices.length === 0) return { subject, message: "it has no ready endpoint" }
  const ports = service.spec.ports ?? []
  const index = ports.findIndex(({ name = "" }) =>
    !slices.some((slice) => slice.ports?.some((port) => (port.name ?? "") === name)))
  return index < 0 ? [undefined] : { subject, field: `spec.ports[${index}].targetPort`,
    message: `port ${ports[index]!.port} has no endpoint: no pod has a port named ${ports[index]!.targetPort}` }
})

/** An autoscaler may wait for its stabilization window before it changes anything. */
const quiet_ms = (state: ApplicationState): number => Math.max(10_000, ...state.all("horizontalpodautoscalers")
  .map(({ spec: { behavior } }) => 60_000 + 1000 * Math.max(behavior?.scaleDown?.stabilizationWindowSeconds ?? 300,
    behavior?.scaleUp?.stabilizationWindowSeconds ?? 0)))

export const recentChanges = ({ at_ms, state }: Now): Findings => {
  const last = state.lastChange
  if (last === undefined) return []
  if (at_ms - last.at_ms >= quiet_ms(state) || hasBadImage(last.root, state)) return [undefined]
  return [{ subject: nameOf(last.root), message: `its pods keep changing: pod ${last.pod.metadata.name} was `
    + `${last.what} ${Math.round((at_ms - last.at_ms) / 1000)} s before the end` }]
}
