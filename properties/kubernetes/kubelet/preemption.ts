/**
 * A kubelet makes capacity for a critical pod by preempting other pods: none that is equally
 * critical, and no more than necessary. static-pods.ts checks that a static pod then starts.
 * Source: pkg/kubelet/preemption/preemption.go getPodsToPreempt, types/pod_update.go Preemptable, v1.36.
 */
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Amounts, amountsOf, requestsOf } from "#model/objects/requests.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { recentChange } from "#properties/kubernetes/kubelet/exemptions.ts"
import { machineOf, using } from "#properties/kubernetes/kubelet/facts.ts"
import { isHeld, Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { waitingStaticPods } from "#properties/kubernetes/kubelet/waiting-static-pods.ts"
import { always, type EventContext, type Property, sometimes } from "#properties/framework/property.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"

/** SystemCriticalPriority; pkg/apis/scheduling/types.go, v1.36. */
const criticalPriority = 2_000_000_000

/** A static pod is critical whatever its priority, and may have none. */
const isCritical = (history: History, uid: string): boolean =>
  history.part(Kubelets).isStatic(uid) || (history.now.pods.known(uid)?.spec.priority ?? 0) >= criticalPriority

const mayPreempt = (history: History, preemptor: string, victim: string): boolean => {
  const priorityOf = (uid: string): number | undefined => podOrStatic(history, uid)?.spec.priority
  return !isCritical(history, victim) || (priorityOf(preemptor) ?? -Infinity) > (priorityOf(victim) ?? Infinity)
}

const onlyForCriticalPod = always({
  id: "kubelet.preempts-only-for-critical-pod", ...using(Kubelets, Manifests),
  says: "a kubelet preempts only for a critical pod, and only lower-priority pods that request resources",
  trust: { taken: "that a pod is static: only a manifest on the machine's disk may be started as a static pod" },
  each: "podWorker.preempted",
  check: ({ pod, victims }, { entity, history, now }) => {
    if (!isCritical(history, entity)) return `preempted pods for ${pod}, which is not critical`
    const peer = victims.find((uid) => !mayPreempt(history, entity, uid))
    if (peer !== undefined) return `preempted critical pod ${peer} for ${pod}, whose priority is no higher`
    const useless = victims.flatMap((uid) => now.pods.known(uid) ?? [])
      .find(({ spec }) => Object.values(requestsOf(spec)).every((requested) => requested === 0))
    return useless === undefined || `preempted pod ${useless.metadata.name} for ${pod}, which frees no resources`
  }
})

const requestOf = ({ spec }: Pod, resource: string): number => requestsOf(spec)[resource] ?? 0
const shortfallAfter = (needs: Amounts, victims: ReadonlyArray<Pod>): Amounts =>
  Object.fromEntries(Object.entries(needs)
  .map(([resource, need]) => [resource, victims.reduce((rest, pod) => rest - requestOf(pod, resource), need)] as const)
  .filter(([, need]) => need > 0))
const isMet = (needs: Amounts): boolean => Object.keys(needs).length === 0

/** Repeatedly picks the pod that brings the shortfall closest to zero; ties go to the smaller request. */
const nearest = (pods: ReadonlyArray<Pod>, needs: Amounts): ReadonlyArray<Pod> => {
  const chosen: Array<Pod> = []
  for (let rest = needs; !isMet(rest) && chosen.length < pods.length; rest = shortfallAfter(needs, chosen)) {
    const distance = (pod: Pod): number => Object.entries(rest)
      .reduce((sum, [resource, need]) => sum + (Math.max(0, need - requestOf(pod, resource)) / need) ** 2, 0)
    const rank = (pod: Pod): ReadonlyArray<number> => [distance(pod), requestOf(pod, "memory"), requestOf(pod, "cpu")]
    const [best] = pods.filter((pod) => !chosen.includes(pod)).toReversed().toSorted((a, b) =>
      rank(a).map((value, i) => value - rank(b)[i]!).find((difference) => difference !== 0) ?? 0)
    chosen.push(best!)
  }
  return chosen
}
const choose = (pods: ReadonlyArray<Pod>, needs: Amounts): ReadonlyArray<string> => {
  const [bestEffort, burstable, guaranteed] = ["BestEffort", "Burstable", "Guaranteed"]
    .map((qosClass) => pods.filter(({ status }) => status.qosClass === qosClass)) as [Pod[], Pod[], Pod[]]
  const last = nearest(guaranteed, shortfallAfter(needs, [...bestEffort, ...burstable]))
  const then = nearest(burstable, shortfallAfter(needs, [...bestEffort, ...last]))
  return [...nearest(bestEffort, shortfallAfter(needs, [...then, ...last])), ...then, ...last].map(({ metadata }) =>
    metadata.uid)
}

/** The pods that counted against the node's capacity just before this preemption and were not already leaving. */
const stayingBefore = ({ actor, history, line }: EventContext<"podWorker.preempted">): ReadonlyArray<string> =>
  history.part(Kubelets).workers(actor).flatMap((worker) => isHeld(worker) && worker.evictions
    .every(({ event, seq }) => seq === line.seq || "volume" in event) ? worker.uid : [])

/** By the event of a preemption: the victims that are still to come. */
const remaining = new WeakMap<Line, ReadonlyArray<Pod>>()

/**
 * Kubernetes' kubelet chooses all victims at once, takes any of several that are alike, and announces each when the one
 * before has stopped.
 */
const isNextVictim = (context: EventContext<"podWorker.preempted">, uid: string, chosen: ReadonlyArray<string>) => {
  const { history, last, line } = context
  const previous = last("podWorker.preempted") ?? line
  // A static pod can return with its uid, and is then admitted again.
  const wasAdmitted = (last("podWorker.started")?.seq ?? 0) > previous.seq
  const earlier = wasAdmitted ? [] : remaining.get(previous) ?? []
  const expected = earlier.length > 0 ? earlier : chosen.flatMap((one) => podOrStatic(history, one) ?? [])
  const victim = podOrStatic(history, uid)
  const index = expected.findIndex(({ spec, status }) =>
    status.qosClass === victim?.status.qosClass && equal(requestsOf(spec), requestsOf(victim!.spec)))
  remaining.set(line, expected.filter((_, other) => other !== index))
  return index >= 0
}

/** The admitted pods come from the kubelet's own events, which other properties check. */
const choosesClosestVictims = always({
  id: "kubelet.preemption-victims-minimal", ...using(Kubelets, Manifests, NodeFaults, Runs),
  says: "before any fault, a kubelet preempts the pods closest to the shortfall, lowest QoS class first",
  trust: { taken: "which pods it works on: no other pod gets a sandbox, and its reason for terminating one must be "
    + "true; that a pod has stopped: none of its sandboxes may be running then; which pods are evicted for "
    + "pressure: the pressure must be real" },
  each: "podWorker.preempted", recalls: ["podWorker.preempted", "podWorker.started"],
  while: (_, { actor, history, now }) =>
    history.faultFree.isSinceStart && now.nodes.named(machineOf(actor))?.status.allocatable !== undefined,
  // A pod that is removed counts until the kubelet observes that.
  unless: [{ ...recentChange, when: (_, context) => stayingBefore(context).some((uid) => {
    const { actor, at_ms, history, now } = context
    const manifests = history.part(Manifests)
    const last = now.pods.versions(uid).at(-1)
    // The view lacks a pod that was created after the informer's last report.
    const isJustDeleted = last !== undefined && last.object === undefined && at_ms - last.at_ms < request_ms
    return manifests.isChanging(manifests.get(uid)?.metadata.name ?? "") || isJustDeleted
      || (now.pods.get(uid) === undefined && history.view(actor, "pods").get(uid) !== undefined)
  }) || waitingStaticPods(context.history, context.actor).some(({ metadata }) => metadata.uid !== context.entity) }],
  check: ({ pod: name, victims }, context) => {
    const { actor, entity, history, now } = context
    const { spec } = podOrStatic(history, entity)!
    const staying = stayingBefore(context).flatMap((uid) =>
      now.pods.get(uid) ?? history.part(Manifests).unchanged(uid)?.pod ?? [])
    const allocatable = amountsOf(now.nodes.named(machineOf(actor))!.status.allocatable!)
    const missing = Object.fromEntries(Object.entries(requestsOf(spec)).flatMap(([resource, requested]) => {
      const lacking =
        staying.reduce((sum, pod) => sum + requestOf(pod, resource), requested) - (allocatable[resource] ?? 0)
      return requested > 0 && lacking > 0 ? [[resource, lacking]] : []
    }))
    const expected = choose(staying.filter(({ metadata }) => mayPreempt(history, entity, metadata.uid)), missing)
    // An event may also name all victims, as in the traces of earlier releases.
    const isExpected = victims.length === 1 ? isNextVictim(context, victims[0]!, expected)
      : expected.toSorted().join() === victims.toSorted().join()
    return isExpected || `preempted [${victims.join(", ")}] for ${name}; expected [${expected.join(", ")}]`
  }
})

export const preemption: ReadonlyArray<Property> = [
  onlyForCriticalPod, choosesClosestVictims,
  sometimes({ id: "kubelet.preempted-for-critical-pod", says: "a kubelet preempts pods to admit a critical pod",
    each: "podWorker.preempted" })
]
