/** The differences of the kubelet and of the container runtime. */
import { onChange, onEvent } from "#model/differences/controllers/detectors.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { containerNamed, isSidecar } from "#model/objects/pod/roles.ts"
import { millisOf } from "#model/objects/time.ts"

const ofContainers = ["containers", "pods status.containerStatuses", "pods status.initContainerStatuses"]
const ofPodStatus = [...ofContainers, "pods status.phase", "pods status.conditions"]

const onFault = (test: (fault: Fault) => boolean): (() => Detector) =>
  onEvent(({ event }) => event.type === "fault.injected" && test(event.fault))

const hitsProcess = (fault: Fault, component: string): boolean =>
  "process" in fault && fault.type.startsWith("process.") && fault.process.startsWith(component)

const isEndedByKubelet = ({ status }: Pod): boolean =>
  status.conditions?.some(({ reason }) => reason === "TerminationByKubelet") === true

/** Kubernetes removes an exited container of an evicted pod with its next list of the containers. */
const removal_ms = 2_000

const hasEarlyExit = ({ spec, status: { containerStatuses = [], initContainerStatuses = [] } }: Pod): boolean => {
  const sidecars = initContainerStatuses.filter(({ name }) => isSidecar(containerNamed(spec, name)!))
  const exits_ms = [...containerStatuses, ...sidecars].flatMap(({ state }) =>
    state.terminated?.finishedAt ? millisOf(state.terminated.finishedAt) : []
  )
  return Math.max(...exits_ms) - Math.min(...exits_ms) > removal_ms
}

const exitsDuringHook = (): Detector => {
  const stopped = new Set<string>()
  return onEvent(
    ({ entity, event }, stored) => {
      if (event.type === "container.stopping") stopped.add(entity)
      if (event.type !== "container.exited" || stopped.delete(entity)) return false
      const { containers = [] } = stored.get("pods", `${event.namespace}/${event.pod}`)?.spec ?? {}
      const hooks = containers.flatMap(({ lifecycle }) => [lifecycle?.postStart, lifecycle?.preStop])
      return hooks.some((hook) => hook?.exec?.command?.join(" ").includes("sleep"))
    },
    ["pods"]
  )()
}

const restartsBeforeSidecar = onEvent(
  ({ event }, stored) => {
    if (event.type !== "container.started" || event.attempt === 0) return false
    const { spec, status } = stored.get("pods", `${event.namespace}/${event.pod}`) ?? {}
    const last = spec?.initContainers?.at(-1)
    if (last === undefined || !isSidecar(last) || !spec!.containers.some(({ name }) => name === event.name))
      return false
    return status!.initContainerStatuses?.at(-1)?.started !== true
  },
  ["pods"]
)

export const kubeletDifferences: ReadonlyArray<Difference> = [
  {
    name: "runtime-failures",
    says:
      "When a call to the container runtime fails, Kubernetes reports the error as the container's waiting reason, " +
      "and containerd undoes or completes the call in other ways than the simulated runtime.",
    fields: ofContainers,
    effect: "lacks",
    when: "the container runtime or its disk fails during a call",
    needs: ["crash", "pause", "other"],
    detector: onFault((fault) => hitsProcess(fault, "container-runtime") || /^(disk|runtime)\./.test(fault.type))
  },
  {
    name: "pod-addresses",
    says: "A simulated pod gets the lowest free address. The usual network plugin reuses an address much later.",
    fields: ["pods status.podIP"],
    effect: "lacks",
    when: "a node has had an earlier pod"
  },
  {
    name: "hook-outlives-container",
    says: "In Kubernetes, the command of a hook ends with its container. The simulated kubelet goes on waiting for it.",
    fields: ofContainers,
    effect: "adds",
    when: "a container exits while a hook may run a command in it",
    detector: exitsDuringHook
  },
  {
    name: "admission-after-restart",
    says:
      "A restarted kubelet of Kubernetes admits its pods by age, with the sizes of its checkpoint, and reports a " +
      "running pod that it rejects as Failed at once. The simulated one admits the running pods first.",
    fields: ["pods status.phase", "pods status.reason"],
    effect: "lacks",
    when: "a kubelet restarts on a node that its pods do not fit",
    needs: ["crash", "reboot", "lose-node", "lose-zone"],
    recording: "rejected-after-restart"
  },
  {
    name: "objects-of-node-without-owner",
    says: "In Kubernetes, a Node owns its CSINode and its ResourceSlices, so they go with it. Simulated ones stay.",
    fields: ["csinodes", "resourceslices"],
    effect: "adds",
    when: "a Node is deleted",
    needs: ["delete-node"],
    detector: onChange("nodes", ({ type }) => type === "object.deleted")
  },
  {
    name: "security-of-nodes-and-images",
    says:
      "Kubernetes rejects a pod whose AppArmor profile the node lacks, and starts no container whose image runs as " +
      "root under runAsNonRoot. Simulated nodes have every profile, and images have another user.",
    fields: ["pods spec.securityContext", "pods spec.containers[].securityContext"],
    effect: "lacks",
    when: "a pod has an AppArmor profile or runAsNonRoot"
  },
  {
    name: "preemption-by-kubelet",
    says:
      "While a kubelet of Kubernetes preempts pods for a critical one, it handles no other update, and it admits " +
      "that pod after a timeout. The simulated one goes on, and waits for the victims.",
    fields: ["pods spec.priorityClassName"],
    effect: "lacks",
    when: "a critical pod does not fit its node"
  },
  {
    name: "deadline-of-rejected-pod",
    says: "Kubernetes gives a rejected pod the reason DeadlineExceeded at its deadline. The simulator does not.",
    fields: ["pods status.reason", "pods status.message"],
    effect: "adds",
    when: "a kubelet rejects a pod with activeDeadlineSeconds",
    detector: onChange(
      "pods",
      ({ object: { spec, status } }) =>
        spec.activeDeadlineSeconds !== undefined && status.phase === "Failed" && status.containerStatuses === undefined
    )
  },
  {
    name: "image-ids",
    says: "In Kubernetes, the ID of an image has its digest. In the simulator, it is the image's name.",
    fields: ["pods status.containerStatuses[].imageID", "pods status.initContainerStatuses[].imageID"],
    effect: "adds",
    when: "a container has been created",
    detector: onEvent(({ event }) => event.type === "container.created")
  },
  {
    name: "device-drivers",
    says: "A driver of Kubernetes can be absent or slow, and is called again within 90 s. A simulated one is neither.",
    fields: ["resourceclaims status.reservedFor", "pods status.resourceClaimStatuses"],
    effect: "lacks",
    when: "a pod has a ResourceClaim"
  },
  {
    name: "requests-of-kubelet",
    says:
      "Kubernetes' kubelet watches ConfigMaps, Secrets and CSIDrivers, and reads a pod before each patch of its " +
      "status. The simulated one gets those objects when it needs them, and patches conditionally.",
    fields: ["requests"],
    effect: "adds",
    when: "a kubelet gets a ConfigMap, a Secret or a CSIDriver",
    detector: onEvent(
      ({ actor, event }) =>
        event.type === "request.sent" &&
        actor.startsWith("kubelet/") &&
        ["configmaps", "secrets", "csidrivers"].includes(event.resource)
    )
  },
  {
    name: "events-of-kubelet",
    says: "Kubernetes' kubelet writes more Events, and repeats BackOff in every sync.",
    fields: ["events"],
    effect: "lacks",
    when: "a pod runs"
  },
  {
    name: "measured-usage",
    says:
      "Kubernetes measures the memory and the disk of a node, of its containers and of their logs. It evicts pods " +
      "and removes images by those amounts, and names them in its messages. The simulator has only injected pressure " +
      "and the usage of programs and volumes.",
    fields: ["pods status.message", "pods status.conditions[].message", "nodes status.images"],
    effect: "lacks",
    when: "a kubelet evicts a pod",
    detector: onChange("pods", ({ object }) => isEndedByKubelet(object))
  },
  {
    name: "status-of-evicted-pod",
    says:
      "Kubernetes removes each container of an evicted pod soon after its exit. If another one is still stopping, " +
      "the pod fails with ContainerStatusUnknown. The simulator reports the true exits.",
    fields: [...ofPodStatus, "pods status.reason", "pods status.message"],
    effect: "adds",
    when: "the containers of an evicted pod exit at different times",
    detector: onChange("pods", ({ object }) => isEndedByKubelet(object) && hasEarlyExit(object))
  },
  {
    name: "containers-of-failed-pod",
    says:
      "When Kubernetes' kubelet fails a pod, a container without its probe counts as ready, and one that waits is " +
      "reported as lost only in a later status. The simulator does neither.",
    fields: ["ready", "started", "state"].map((field) => `pods status.containerStatuses[].${field}`),
    effect: "lacks",
    when: "a pod passes its deadline or is evicted while a container is not ready",
    detector: onChange("pods", ({ object }) => object.status.reason === "DeadlineExceeded" || isEndedByKubelet(object)),
    recording: "deadline-while-unready"
  },
  {
    name: "early-back-off-reason",
    says:
      "Kubernetes reports a back-off with the pod's next sync. The simulator reports CrashLoopBackOff at once, and " +
      "ImagePullBackOff only after its next attempt.",
    fields: ["pods status.containerStatuses[].state", "pods status.containerStatuses[].lastState"],
    effect: "lacks",
    when: "a container waits for its restart or for another pull",
    detector: onChange("pods", ({ object: { status } }) =>
      (status.containerStatuses ?? []).some(({ state }) => /BackOff|ErrImagePull/.test(state.waiting?.reason ?? ""))
    ),
    recording: "restart-controllers-while-backing-off"
  },
  {
    name: "restart-beside-sidecar",
    says:
      "If no regular container of a pod runs, Kubernetes restarts one only after the last sidecar has started again. " +
      "The simulator restarts both at once.",
    fields: ofContainers,
    effect: "adds",
    when: "a container restarts while its pod's sidecar has not started",
    detector: restartsBeforeSidecar
  },
  {
    name: "node-status-retries",
    says:
      "Kubernetes' kubelet repeats a failed write of its Node or its Lease at other times, so a Node can be ready " +
      "half a minute later after a partition. It also repairs more of a Node's labels and resources.",
    fields: ["nodes status", "nodes spec.taints", "nodes metadata.labels", "leases"],
    effect: "lacks",
    when: "a kubelet cannot reach the API server, or its Node is edited",
    needs: ["partition", "control-plane", "failed-request", "edit-node", "other"],
    detector: onFault(({ type }) => type === "network.partition")
  },
  {
    name: "probe-counts",
    says:
      "Kubernetes keeps the count of a probe's failures when its container restarts, and runs a readiness probe " +
      "again in each sync of a pod that is not ready. So a result can change a few periods earlier.",
    fields: ["pods status.containerStatuses[].ready", "pods status.containerStatuses[].restartCount"],
    effect: "lacks",
    when: "a container with a probe restarts or is not ready",
    recording: "kill-containers-while-unready"
  },
  {
    name: "probes-after-restart",
    says:
      "A restarted kubelet of Kubernetes can report a container as started and ready before a probe has passed. The " +
      "simulated one keeps what the status had for that container.",
    fields: ofPodStatus,
    effect: "lacks",
    when: "a kubelet restarts while a container has not passed its probe",
    needs: ["crash"],
    detector: onFault((fault) => hitsProcess(fault, "kubelet")),
    recording: "startup-probe-skipped"
  },
  {
    name: "sidecar-oom-score",
    says: "Kubernetes limits a sidecar's OOM score to that of the regular containers. The simulator does not.",
    fields: ofContainers,
    effect: "adds",
    when: "a node that is out of memory kills a container of a pod with a sidecar",
    detector: onEvent(
      ({ event }, stored) =>
        event.type === "container.exited" &&
        event.byNode === true &&
        stored.get("pods", `${event.namespace}/${event.pod}`)?.spec.initContainers?.some(isSidecar) === true,
      ["pods"]
    )
  },
  {
    name: "kubelet-timing",
    says:
      "Kubernetes' kubelet does some work on timers, such as the removal of a volume from volumesInUse and the sync " +
      "of every pod. The simulated one does it at once, so that is up to 10 s earlier.",
    fields: ["nodes status.volumesInUse", "nodes status.volumesAttached"],
    effect: "lacks",
    when: "a pod starts or stops",
    detector: onChange("nodes", ({ object }) => object.status.volumesInUse !== undefined),
    recording: "volume-stays-in-use"
  },
  {
    name: "late-terminal-phase",
    says:
      "Kubernetes reports a finished pod's phase about 2 s after its readiness. That alone triggers no sync of its " +
      "endpoints, so the pod can stay listed as not ready. The simulator reports both at once.",
    fields: [
      "endpoints subsets",
      "endpointslices endpoints",
      "endpointslices ports",
      "endpointslices metadata.generation"
    ],
    effect: "lacks",
    when: "a pod of a Service finishes",
    detector: onChange("pods", ({ object }) => isTerminal(object.status.phase) && !object.metadata.deletionTimestamp),
    recording: "delete-while-succeeded"
  },
  {
    name: "order-of-conditions",
    says:
      "Within 10 s, Kubernetes' kubelet moves a new condition of another client before its own. The simulated one " +
      "does so with its next change of the status.",
    fields: ["pods status.conditions.order"],
    effect: "lacks",
    when: "a pod gets the condition DisruptionTarget",
    detector: onChange("pods", ({ object }) => object.status.conditions?.at(-1)?.type === "DisruptionTarget"),
    recording: "drain-while-terminating"
  },
  {
    name: "mount-retries",
    says: "Kubernetes retries a failed mount after up to two minutes. The simulator does so every 10 s.",
    fields: ["pods spec.volumes"],
    effect: "lacks",
    when: "the ConfigMap or the Secret of a volume appears after its pod"
  },
  {
    name: "shortened-grace-period",
    says: "In Kubernetes, a stopping container keeps its grace period. In the simulator, a shorter one applies.",
    fields: ["containers"],
    effect: "adds",
    when: "the grace period of a terminating pod is shortened",
    detector: () => {
      const terminating = new Set<string>()
      return ({ entity, event }) => {
        if (event.type !== "podWorker.terminating") return false
        if (terminating.has(entity)) return [entity]
        terminating.add(entity)
        return false
      }
    },
    recording: "grace-period-not-shortened"
  },
  {
    name: "mount-of-terminating-claim",
    says:
      "Kubernetes mounts a terminating claim that still has its finalizer, and rejects a pod above the driver's " +
      "limit of attachments. In the simulator, both pods wait.",
    fields: ofPodStatus,
    effect: "lacks",
    when: "a claim is deleted before its pod has started",
    needs: ["delete-volume", "delete-namespace"],
    recording: "terminating-claim-mounted"
  }
]
