/**
 * A machine runs the static pods in its manifests, with or without an API server or a network. A control plane that
 * runs as static pods depends on this.
 * Source: pkg/kubelet/pod_workers.go allowStaticPodStart, kubelet.go syncLoop and makePodSourceConfig, v1.36.
 */
import type { Line } from "#model/events.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { manifestsCheck_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isMirror, staticNamespace } from "#model/objects/pod/static.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { rejectedOrPreempted } from "#properties/kubernetes/kubelet/exemptions.ts"
import { isNodeReady, isProbed, machineOf, podKey, using } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import {
  about, always, eventually, type MonitorResult, needing, type Property, satisfied, sometimes
} from "#properties/framework/property.ts"
import type { CountExemption, Exemption, GiveUp } from "#properties/framework/property/kinds.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { isMirrorRefused, mirrorRefused } from "#properties/kubernetes/kubelet/refused-mirrors.ts"
import { waitingStaticPods } from "#properties/kubernetes/kubelet/waiting-static-pods.ts"

/** A static pod of higher priority may preempt another. Source: Preemptable in pkg/kubelet/types, v1.36. */
const wasPreempted = (history: History, node: string, uid: string): boolean =>
  history.part(Kubelets).worker(node, uid)?.evictions.some(({ event }) => event.type === "podWorker.preempted") === true

const oneByName = always({
  id: "kubelet.static-pod-waits-for-predecessor", uses: [Kubelets],
  says: "a static pod starts only after the previous static pod with its name has terminated",
  trust: { taken: "that it is static: any other pod must be bound to its node" },
  each: "container.started",
  while: ({ podUid }, { history }) => history.part(Kubelets).isStatic(podUid),
  check: ({ namespace, pod, podUid }, { actor, history }) => {
    const other = history.containers.ofPod(podKey(namespace, pod))
      .find(({ node, uid }) => uid !== podUid && node === machineOf(actor))
    return other === undefined || `started static pod ${pod} (${podUid}) while its predecessor ${other.uid} was running`
  }
})

/**
 * A node without capacity rejects a static pod, and this property does not require preemption. A restarted kubelet may
 * also reject and terminate a running one, because it uses a Node without labels until it observes its own. A rejection
 * applies to one manifest and one kubelet process.
 */
const runsItsManifests = needing(["pods", "nodes", ...Kubelets.needs, ...Manifests.needs], eventually(
  "kubelet.static-pods-converge",
  "at quiescence a machine runs exactly the static pods in its manifests, and each has a mirror pod", [],
  (history, _, exempted) => {
    const { containers, now } = history
    const [kubelets, manifests] = [history.part(Kubelets), history.part(Manifests)]
    history.part(Waits)
    return { holds: () => {
      let count = 0
      for (const [name, { pod }] of manifests.current) {
        const { metadata: { uid }, spec: { nodeName: node = "" } } = pod
        if (!isNodeReady(history, node)) continue
        const { rejected, terminations = [] } = kubelets.worker(node, uid) ?? {}
        if (rejected !== undefined || terminations.some(({ event }) => event.reason === "finished")) {
          exempted?.(rejectedOrPreempted)
          continue
        }
        if (wasPreempted(history, node, uid)) {
          exempted?.(rejectedOrPreempted)
          continue
        }
        const key = podKey(staticNamespace, name)
        if (containers.ofPod(key).length === 0) return about([refOfKey("Pod", key)],
          `${node} does not run static pod ${name} despite its manifest`)
        const phase = now.pods.named(key)?.status.phase ?? "missing"
        if (phase === "missing" && isMirrorRefused(history, pod)) {
          exempted?.(mirrorRefused)
          continue
        }
        if (phase !== "Running") return about([refOfKey("Pod", key)],
          `pod ${name} runs on ${node} but its mirror pod is ${phase}; expected Running`)
        count++
      }
      const leftover = containers.all().find(({ pod, uid }) =>
        kubelets.isStatic(uid) && !manifests.current.has(pod.slice(pod.indexOf("/") + 1)))
      return leftover === undefined ? count
        : about([refOfKey("Pod", leftover.pod)],
          `pod ${leftover.pod} is static and runs on ${leftover.node} without a manifest`)
    } }
  }, [], {
    trust: { taken: "that this kubelet refused or preempted the pod of this manifest, or that it has finished: "
      + "each must be justified" }
  }))

/** A kubelet connects to the runtime and lists its containers, and tries again if it cannot read the manifests. */
const startDeadline_ms = slow(manifestsCheck_ms) + sync_ms
/** Faults between machines do not affect static pods. */
const networkFault = /^(network|nic|watch|balancer)\./

/** Since when the machine, its kubelet and its runtime have been free of local faults; Infinity if they are not. */
const healthySince_ms = (history: History, machine: string): number => Math.max(
  ...["kubelet", "container-runtime"].map((component) => {
    const process = history.processes.get(`${component}/${machine}`)
    return process?.state === "running" ? process.since_ms : Infinity
  }),
  // Calls already made to a slow runtime still take the added latency.
  ...history.part(NodeFaults).of(machine).map(({ fault, to_ms }) =>
    networkFault.test(fault.type) ? 0 : fault.type === "runtime.slow" ? to_ms + fault.latency_ms : to_ms))

const readsNode: Exemption = {
  name: "node-read-in-progress",
  reason: "A kubelet admits no other pod while it reads its Node again for a pod with a node selector or an affinity."
}

const startsWithoutApi = (history: History, _?: GiveUp, exempted?: CountExemption) => {
  const [kubelets, manifests, waits] = [history.part(Kubelets), history.part(Manifests), history.part(Waits)]
  /** After a fault, the read for a static pod may last until its timeout, and so outlast the pod's manifest. */
  const staticPodsOn = (node: string): ReadonlyArray<Pod> => history.faultFree.isSinceStart
    ? Array.from(manifests.current.values(), ({ pod }) => pod)
    : waitingStaticPods(history, `kubelet/${node}`, history.at_ms - requestTimeout_ms)
  /** A kubelet admits one pod at a time, so all wait while it reads the Node for one of them. */
  const mayReadNode = (node: string): boolean =>
    [...history.now.pods.by("node", node), ...staticPodsOn(node)]
      .some((pod) => pod.spec.nodeName === node && (pod.spec.nodeSelector ?? pod.spec.affinity) !== undefined
        && !isMirror(pod) && kubelets.worker(node, pod.metadata.uid) === undefined)
  /** By uid: the last time at which the kubelet had nothing to do for the pod. */
  const idle_ms = new Map<string, number>()
  const counted = new Set<string>()
  const firstOverdue = (): MonitorResult => {
    const { at_ms } = history
    for (const [name, { pod, since }] of manifests.current) {
      const { metadata: { uid }, spec: { nodeName = "", nodeSelector } } = pod
      const isAdmitted = kubelets.worker(nodeName, uid) !== undefined
      const awaitsRead = !isAdmitted && (nodeSelector !== undefined || mayReadNode(nodeName))
      if (awaitsRead && !counted.has(uid) && at_ms - since.at_ms > startDeadline_ms) {
        counted.add(uid)
        exempted?.(readsNode)
      }
      if (isAdmitted || awaitsRead) idle_ms.set(uid, at_ms)
      else idle_ms.set(uid, Math.max(idle_ms.get(uid) ?? 0, Math.min(at_ms, endOf_ms(waits.ofStaticPod(pod)))))
      const since_ms = Math.max(since.at_ms, idle_ms.get(uid) ?? 0, healthySince_ms(history, nodeName))
      if (at_ms - since_ms > startDeadline_ms) {
        return about([pod],
          `${nodeName} has not started static pod ${name} (${uid}), although it could since ${since_ms} ms`)
      }
    }
    return undefined
  }
  return ({ event }: Line): MonitorResult => history.justBefore(firstOverdue)
    ?? (event.type === "podWorker.started" && event.isStatic === true ? satisfied : undefined)
}

/** This holds regardless of changes to the mirror pod or to other manifests. */
const keepsRunning = always({
  id: "kubelet.static-pod-keeps-running", ...using(Kubelets, Manifests, NodeFaults),
  says: "before any fault, a static pod keeps running while its manifest is unchanged",
  each: "container.stopping",
  while: ({ podUid }, { history }) =>
    history.faultFree.isSinceStart && history.part(Manifests).get(podUid)?.spec.containers
    .every((one) => !isProbed(one) && one.lifecycle === undefined) === true,
  unless: [{ ...rejectedOrPreempted, when: ({ podUid }, { history }) =>
    wasPreempted(history, history.part(Manifests).get(podUid)?.spec.nodeName ?? "", podUid) }],
  trust: { taken: "that this kubelet preempted the pod, which must be justified" },
  // The kubelet may still act on a removal that preceded the manifest's return.
  check: ({ pod, podUid }, { at_ms, history }) =>
    at_ms - (history.part(Manifests).unchanged(podUid)?.since.at_ms ?? at_ms) <= startDeadline_ms
    || `stopped static pod ${pod} although its manifest is unchanged`
})

export const staticPods: ReadonlyArray<Property> = [
  oneByName, runsItsManifests, keepsRunning,
  always("kubelet.static-pods-start-without-api",
    "a healthy kubelet soon admits or rejects its static pods, whether or not the control plane is available", [],
    startsWithoutApi,
    ["operation.completed", "process.", "fault.", "podWorker.", "leases.", "sandbox."], {
      renewals: "ticks",
      trust: { taken: "that it started or rejected it, or waits for other pods to stop: a rejection must be true, "
        + "and at quiescence the pod must run" }
    }),
  sometimes({
    id: "kubelet.static-pod-replaced", says: "a static pod replaces another with the same name",
    each: "container.started", uses: [Manifests, Runs],
    while: ({ pod, podUid }, { history }) =>
      history.part(Manifests).versions(pod).some((uid) => uid !== podUid && history.part(Runs).started(uid).length > 0)
  })
]
