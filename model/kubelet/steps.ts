/**
 * The kubelets in the exhaustive search. No other component sees a container start, so a pod's starts and the report
 * of them are one step. So are its stops and its removal.
 * Deviates: A kubelet admits every pod. Every container starts and passes its probes, unless its image is under
 * missing/, and every readiness gate opens. Only the containers of a pod that is not to restart ever exit, with 0. No
 * verdict rests on this, because the exhaustive search names its scope, and the simulator confirms its counterexamples.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isServed, type Mover, moverOf, NoCandidate, type Observed } from "#model/composition/mover.ts"
import { time } from "#model/composition/requests.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Run } from "#model/kubelet/runs.ts"
import { specification as starts } from "#model/kubelet/starts/decision.ts"
import { specification } from "#model/kubelet/status/decision.ts"
import type { View, Write } from "#model/kubelet/status/view.ts"
import * as stops from "#model/kubelet/stops/decision.ts"
import type { Node } from "#model/objects/node.ts"
import type { Container, ContainerStatus, Pod, PodCondition } from "#model/objects/pod.ts"
import { initsOf, isSidecar } from "#model/objects/pod/roles.ts"
import { isMissing } from "#model/objects/programs.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { unmetBy } from "#model/specification.ts"

const name = "the kubelet"
const sandbox = "sandbox"
const exit = { exitCode: 0, reason: "Completed", finishedAt: time } as const

const containersOf = ({ spec }: Pod): ReadonlyArray<Container> => [...initsOf(spec), ...spec.containers]
const isPlainInit = ({ spec }: Pod, container: Container): boolean =>
  initsOf(spec).includes(container) && !isSidecar(container)

/** A kubelet that has started again reports its Node before its pods. */
const isAtWork = (objects: Observed, pod: Pod): boolean => {
  const node = objects.nodes.named(pod.spec.nodeName ?? "")
  return node !== undefined && readyOf(node) === "True" && isServed(objects, pod)
}

const runOf = (container: Container, isRunning: boolean): Run => ({
  id: container.name,
  name: container.name,
  attempt: 0,
  sandbox,
  startedAt: time,
  isRunning,
  exits: isRunning ? [] : [exit],
  isRemoved: false
})

/** Starts each container that is due, in an order that the rules allow. */
const runsOf = (pod: Pod, sandboxes: View["sandboxes"], hasFinished: boolean): ReadonlyArray<Run> => {
  const runs: Array<Run> = []
  const view = {
    node: pod.spec.nodeName!,
    pod,
    isTerminating: false,
    runs,
    sandboxes,
    isWaiting: false,
    killedForProbe: []
  }
  const mayStart = (container: Container): boolean => {
    const start = { type: "container.started", name: container.name, sandbox }
    return !runs.some((run) => run.name === container.name) && unmetBy(starts.chart, view, start).length === 0
  }
  while ([...starts.due(view)].some((work) => work.name === "start")) {
    const container = containersOf(pod).find(mayStart)
    if (container === undefined) throw new NoCandidate(`${name} owes a start, but its rules allow none`)
    runs.push(runOf(container, !hasFinished && !isPlainInit(pod, container)))
  }
  return runs
}

/** Pods without names of their own must stay alike, so they share one address. */
const addressOf = ({ metadata }: Pod): string => (metadata.generateName ? "10.0.0.1" : `address-of-${metadata.name}`)

const viewOf = (objects: Observed, pod: Pod): View | undefined => {
  if (!isActive(pod) || containersOf(pod).some(({ image }) => isMissing(image)) || !isAtWork(objects, pod)) {
    return undefined
  }
  const hasFinished = pod.spec.restartPolicy !== "Always" && isReady(pod)
  const sandboxes = [{ id: sandbox, ip: addressOf(pod), isReady: !hasFinished }]
  const { readinessGates = [] } = pod.spec
  const gates = readinessGates.map(({ conditionType }) => ({ type: conditionType, status: "True" }))
  const others = (pod.status.conditions ?? []).filter(({ type }) => !gates.some((gate) => gate.type === type))
  const conditions = [...others, ...gates]
  return {
    pod: { ...pod, status: { ...pod.status, conditions } },
    observedConditions: conditions,
    images: Object.fromEntries(containersOf(pod).map((container) => [container.name, [container.image]])),
    runs: runsOf(pod, sandboxes, hasFinished),
    sandboxes,
    isUndisturbed: true,
    areTimesKnown: true,
    isWaiting: false,
    isStopping: false
  }
}

const containerStatusOf = ({ pod, runs }: View, container: Container): ContainerStatus => {
  const { id, isRunning } = runs.find((run) => run.name === container.name)!
  return {
    name: container.name,
    image: container.image,
    imageID: "",
    containerID: id,
    restartCount: 0,
    ready: isRunning || isPlainInit(pod, container),
    started: isRunning,
    state: isRunning ? { running: { startedAt: time } } : { terminated: { ...exit, containerID: id, startedAt: time } },
    lastState: {}
  }
}

const statusOf = (view: View): Pod["status"] => {
  const { pod, runs, sandboxes } = view
  const isRunning = runs.some((run) => run.isRunning)
  const completed = isRunning ? {} : { reason: "PodCompleted" }
  const readiness = { status: isRunning ? "True" : "False", ...completed, lastTransitionTime: time }
  const own: ReadonlyArray<PodCondition> = [
    { type: "PodReadyToStartContainers", status: readiness.status },
    { type: "Initialized", status: "True", ...completed },
    { type: "ContainersReady", ...readiness },
    { type: "Ready", ...readiness }
  ]
  const others = view.observedConditions.filter(({ type }) => !own.some((condition) => condition.type === type))
  const inits = initsOf(pod.spec).map((container) => containerStatusOf(view, container))
  const { ip } = sandboxes[0]!
  return {
    phase: isRunning ? "Running" : "Succeeded",
    qosClass: pod.status.qosClass,
    podIP: ip,
    podIPs: [{ ip }],
    startTime: time,
    conditions: [...own, ...others],
    containerStatuses: pod.spec.containers.map((container) => containerStatusOf(view, container)),
    ...(inits.length > 0 && { initContainerStatuses: inits })
  }
}

const reporting = moverOf<View, Write>({
  name,
  of: "pods",
  specification,
  view: viewOf,
  candidates: (view) => [{ type: "status.written", status: statusOf(view) }],
  requests: ({ pod }, { status }) => [{ verb: "patch", target: pod, parts: { status } }]
})

const isTerminating = (objects: Observed, pod: Pod): boolean => hasDeletionTimestamp(pod) && isAtWork(objects, pod)

/** The view of a terminating pod once its containers have exited. */
const stoppedViewOf = (objects: Observed, pod: Pod): stops.View | undefined => {
  if (!isTerminating(objects, pod)) return undefined
  const runs = pod.spec.containers.map((container) => runOf(container, false))
  return {
    pod,
    runs,
    isOrphan: false,
    isEvicted: false,
    termination: { elapsed_ms: 0 },
    stopping: [],
    isWaiting: false
  }
}

const removing = moverOf<stops.View, stops.Write>({
  name,
  of: "pods",
  specification: stops.specification,
  view: stoppedViewOf,
  candidates: () => [{ type: "pod.deleted" }],
  requests: ({ pod }) => [{ verb: "delete", target: pod, isForced: true }]
})

/** The owner of a finalizer waits for the pod's last phase. */
const awaitsLastPhase = (objects: Observed, pod: Pod): boolean =>
  (pod.metadata.finalizers ?? []).length > 0 && !isOver(pod) && isTerminating(objects, pod)

/**
 * The pod garbage collector fails the pods of a deleted Node, and leaves their conditions. If the machine still runs,
 * its kubelet then reports them as not ready.
 * Source: pkg/kubelet/kubelet_pods.go generateAPIPodStatus; status/generate.go GenerateContainersReadyCondition, v1.36.
 */
const isFailedByOther = (objects: Observed, pod: Pod): boolean =>
  pod.status.phase === "Failed" && isReady(pod) && isServed(objects, pod)

const ending: Mover = {
  name,
  of: "pods",
  syncs: (objects, pod: Pod) => {
    if (!awaitsLastPhase(objects, pod) && !isFailedByOther(objects, pod)) return []
    const status = { phase: "Failed", conditions: [{ type: "Ready", status: "False" }] }
    return [{ requests: [{ verb: "patch", target: pod, parts: { status } }] }]
  }
}

export const kubeletMovers: ReadonlyArray<Mover> = [reporting, ending, removing]

/** The conditions that a healthy kubelet reports for its Node. */
export const nodeConditions: NonNullable<Node["status"]["conditions"]> = [
  ...["MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({ type, status: "False" })),
  { type: "Ready", status: "True" }
]

/** A kubelet whose machine has started again reports that its Node is Ready. */
export const nodeStatusMover: Mover = {
  name,
  of: "nodes",
  syncs: (objects, node: Node) => {
    if (readyOf(node) === "True" || objects.machines.named(node.metadata.name) !== undefined) return []
    return [{ requests: [{ verb: "patch", target: node, parts: { status: { conditions: nodeConditions } } }] }]
  }
}
