/** What a kubelet on a healthy node eventually does. */
import { gracePeriod_s } from "#model/kubelet/stops/grace-period.ts"
import { attachWait_ms } from "#model/limits/storage.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { isActive } from "#model/pod/phase.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { isEphemeral, isRunning, machineOf, stops_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { withoutKubelet } from "#properties/framework/obstacles/pods.ts"
import { about, eventually, leadsTo, needing, type Property, sometimes } from "#properties/framework/property.ts"
import { guaranteeAfterFaults, unlessAny } from "#properties/framework/specification/guarantee.ts"
import { Waits, whileBlocked } from "#properties/kubernetes/kubelet/waits.ts"

const nodeIsGone = unlessAny(withoutKubelet)

const terminatingPodIsRemoved = guaranteeAfterFaults({
  id: "kubelet.terminating-pod-removed", needs: ["nodes"],
  says: "a terminating pod without finalizers on a live node is eventually removed",
  while: ({ metadata, spec }) => metadata.deletionTimestamp !== undefined && spec.nodeName !== undefined,
  restarts: ({ metadata }, previous) =>
    metadata.deletionGracePeriodSeconds !== previous.metadata.deletionGracePeriodSeconds,
  step: "removal",
  uses: [Waits],
  unless: [whileBlocked],
  by: ({ spec }) => `kubelet/${spec.nodeName}`,
  within: `The pod's grace period on a slow clock and ${stops_ms} ms, from the end of the faults`,
  within_ms: (pod) => slow(gracePeriod_s(pod) * 1000) + stops_ms,
  detail: ({ spec, status }) => `it is still ${status.phase} on ${spec.nodeName}; expected it to be removed`
})

/** The deadline is noticed between syncs, and a sync may wait for a volume. */
const deadlineIsEnforced = leadsTo({
  id: "kubelet.active-deadline-enforced", uses: [CloudMachines, Waits], needs: ["nodes"], isOurs: true,
  says: "a pod with activeDeadlineSeconds eventually ends once that time has passed",
  each: "pods",
  while: (pod) => pod.spec.activeDeadlineSeconds !== undefined && Boolean(pod.status.startTime) && isActive(pod),
  unless: [...nodeIsGone, clockSkew, whileBlocked],
  by: ({ spec }) => `kubelet/${spec.nodeName}`,
  within: `activeDeadlineSeconds, the grace period and ${attachWait_ms + stops_ms} ms, from the end of the faults`,
  within_ms: (pod) => (pod.spec.activeDeadlineSeconds! + gracePeriod_s(pod)) * 1000 + attachWait_ms + stops_ms,
  detail: ({ spec, status }) =>
    `it is ${status.phase} since ${status.startTime}; expected Failed after ${spec.activeDeadlineSeconds} s`
})

const nothingElseRuns = needing(["pods", "runtimes", "kubelets"], eventually("kubelet.no-orphaned-containers",
  "at quiescence every running container belongs to a static pod or to a pod that is bound to its node", [38, 40],
  (history) => {
    const kubelets = history.part(Kubelets)
    return { holds: () => {
      const running = history.containers.all().filter(({ uid }) => !kubelets.isStatic(uid))
      for (const { node, pod, uid } of running) {
        const bound = history.now.pods.get(uid)?.spec.nodeName
        if (bound === node) continue
        return about([history.now.pods.known(uid)],
          `pod ${pod} (${uid}) runs on ${node} but ${bound ? `is bound to ${bound}` : "does not exist in the API"}`)
      }
      return running.length
    } }
  }, [], {
    trust: { taken: "that a pod is static: only a manifest on the machine's disk may be started as a static pod; at "
      + "quiescence none runs without a manifest" }
  }))

/** Counts the workers of the current kubelet process, including those for rejected and finished pods. */
const knowsItsPods = needing(["pods", ...Kubelets.needs], eventually("kubelet.pod-workers-converge",
  "at quiescence a kubelet has pod workers for exactly the pods that are bound to its node", [109], (history) => {
    const kubelets = history.part(Kubelets)
    return { holds: () => {
      const running = kubelets.names.filter((kubelet) => isRunning(history, kubelet))
      for (const kubelet of running) {
        const uids = kubelets.workers(kubelet).flatMap(({ state, uid }) => state === "none" ? [] : uid)
        const bound = history.now.pods.by("node", machineOf(kubelet)).flatMap((pod) =>
          isMirror(pod) ? [] : pod.metadata.uid)
        const unknown = bound.find((uid) => !uids.includes(uid))
        if (unknown !== undefined) return about([history.now.pods.known(unknown)],
          `${kubelet} has no worker for pod ${unknown}, which is bound to its node`)
        const unbound = uids.find((uid) => !bound.includes(uid) && !kubelets.isStatic(uid))
        if (unbound !== undefined) return about([history.now.pods.known(unbound)],
          `${kubelet} has a worker for ${unbound}, which is not bound to its node`)
      }
      return running.length
    } }
  }, [], {
    trust: { taken: "that it works on a pod: at quiescence the API must have every container's state; that a pod is "
      + "static: only a manifest on the machine's disk may be started as a static pod" }
  }))

export const liveness: ReadonlyArray<Property> = [
  terminatingPodIsRemoved, deadlineIsEnforced, nothingElseRuns, knowsItsPods,
  sometimes({ id: "kubelet.killed-after-grace-period", each: "container.killed",
    says: "a container runtime sends SIGKILL to a container" }),
  sometimes({ id: "kubelet.long-crash-loop-backoff", says: "a restart waits for a crash loop backoff of at least 40 s",
    each: "containerStatus.backedOff", while: ({ delay_ms }) => delay_ms >= 40_000 }),
  sometimes({ id: "kubelet.restarted-with-running-containers",
    says: "a kubelet restarts and finds its containers still running",
    each: "containerStatus.found", while: ({ running }) => running }),
  sometimes({ id: "kubelet.ephemeral-container-ran", says: "an ephemeral container runs",
    each: "container.started", while: ({ name, podUid }, { now }) => isEphemeral(now.pods.known(podUid), name) }),
  sometimes({ id: "kubelet.image-pull-failed", says: "an image pull fails", each: "containerStatus.pullFailed" }),
  sometimes({ id: "kubelet.orphaned-pod-stopped", says: "a kubelet stops an orphaned pod that only the runtime knows",
    each: "podWorker.terminating", while: ({ reason }) => reason === "orphan" }),
  sometimes({ id: "kubelet.grace-period-shortened", says: "a grace period is shortened while the pod terminates",
    each: "podWorker.terminating", uses: [Kubelets],
    while: (_, { actor, entity, history }) => history.part(Kubelets).worker(actor, entity)!.terminations.length > 1 }),
  sometimes({ id: "kubelet.sandbox-recreated-after-reboot", says: "a pod gets a sandbox with an attempt number above 0",
    each: "sandbox.created", while: ({ attempt }) => attempt > 0 }),
  sometimes({ id: "kubelet.pod-succeeded", says: "a kubelet reports that a pod succeeded",
    each: "podStatus.posted", while: ({ phase }) => phase === "Succeeded" }),
  sometimes({ id: "kubelet.node-not-ready", says: "a node reports that it is not ready",
    each: "nodeStatus.posted", while: ({ ready }) => !ready })
]
