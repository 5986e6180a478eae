/** The order of a kubelet's events relative to its informer, the committed pods and its runtime. */
import type { Line } from "#model/events.ts"
import { slowSync_us_max, sync_us_max } from "#model/limits/hardware.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { staticPod } from "#model/objects/pod/static.ts"
import { isTerminal } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { outside_ms } from "#properties/framework/history/periods.ts"
import { lateRuntimeCall } from "#properties/kubernetes/kubelet/exemptions.ts"
import { podUidOf, using } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs, type Sandbox } from "#properties/kubernetes/kubelet/runs.ts"
import { after, keyed } from "#properties/framework/order.ts"
import { anywhere, boundAsCommitted, nodeOf, onOwnNode } from "#properties/framework/order/keys.ts"
import { always, type Property } from "#properties/framework/property.ts"

const statusesAgree = always({
  id: "kubelet.posted-status-committed", needs: ["pods"],
  says: "a pod status that a kubelet reports as posted is committed at the reported revision",
  trust: "stated",
  each: "podStatus.posted",
  // If an update removes the pod, the real API server returns its content with the revision of the pod's last version.
  // That status was never stored, so there is nothing to compare.
  while: ({ mirror, revision }, { entity, now }) => {
    const written = now.pods.written(mirror ?? entity, revision)?.object
    if (written?.metadata.deletionGracePeriodSeconds !== 0) return true
    const next = now.pods.versions(mirror ?? entity).find((version) => version.revision > revision)
    return next === undefined || next.object !== undefined
  },
  check: ({ mirror, phase, ready, revision, shown }, { entity, now }) => {
    const written = now.pods.written(mirror ?? entity, revision)
    if (written === undefined) return `posted a status for pod ${entity}, but revision ${revision} is no write to it`
    // An update removes a pod that nothing blocks any more (ShouldDeleteDuringUpdate in registry/generic/registry).
    if (written.object === undefined) return true
    // Otherwise a kubelet could attribute any phase to another writer.
    if (shown !== undefined && !now.pods.versions(mirror ?? entity).some((version) =>
      version.revision < revision && isTerminal(shown) && version.object?.status.phase === shown)) {
      return `reported that pod ${entity} was ${shown} before revision ${revision}, but no earlier version was`
    }
    const { status } = written.object
    return (status.phase === phase && hasCondition(status, "Ready") === ready)
      || `posted ${phase}, ready ${ready}, for pod ${entity}; revision ${revision} has ${status.phase}, ` +
        `ready ${hasCondition(status, "Ready")}`
  }
})

/** True if the runtime may not list the sandbox yet, because its record is not on the disk. */
const isBeingCreated = (history: History, { created: { actor, at_ms, event }, id, machine }: Sandbox): boolean => {
  const isSlow = history.part(NodeFaults).disk(machine).some(({ from_ms, state, to_ms }) =>
    state === "slow" && from_ms <= at_ms && at_ms <= to_ms)
  return history.part(Runs).ofPod(event.podUid).every(({ created }) => created.event.sandbox !== id)
    && outside_ms(history.processes.periods(actor, "paused"), at_ms, history.at_ms)
      <= (isSlow ? slowSync_us_max : sync_us_max) / 1000
}

/** A paused or slow runtime may create a sandbox for an earlier request. The kubelet stops it once it is listed. */
const terminatedIsDown = always({
  id: "kubelet.terminated-pod-has-no-sandbox", ...using(Kubelets, Runs, NodeFaults),
  says: "a kubelet reports a pod as terminated only when none of its sandboxes is ready",
  trust: { taken: "that it was terminating the pod when a sandbox was created: no container starts then, and "
    + "without failures nothing is left at quiescence" },
  each: "podWorker.terminated",
  check: (_, { actor, entity, history }) => {
    const since = history.part(Kubelets).terminations(actor, entity)[0]?.seq ?? Infinity
    const ready = history.part(Runs).sandboxes(entity).filter((one) => one.isReady)
    const leftover = ready.find((one) => one.created.seq < since && !isBeingCreated(history, one))
    return leftover === undefined ? ready.length === 0 || lateRuntimeCall
      : `reported pod ${entity} as terminated while sandbox ${leftover.id} is ready`
  }
})

/** A kubelet has synced once its informer has listed pods. Static pods do not wait for that. */
const listsFirst = always({
  id: "kubelet.no-work-before-pod-list", uses: [Kubelets], needs: ["informers", "processes"],
  says: "a kubelet starts no worker for an API pod before it has listed the pods of its node",
  trust: { taken: "that it has its pod list: its informer must have listed them, and it must have reported that by "
    + "quiescence; that a pod is static: only a manifest on the machine's disk may be started as a static pod" },
  each: ["kubelet.synced", "podWorker.started", "podWorker.rejected", "podWorker.terminating", "containerStatus.found"],
  while: (_, { entity, history }) => !history.part(Kubelets).isStatic(podUidOf(entity)),
  check: ({ type }, { actor, entity, history }) => type === "kubelet.synced"
    ? history.informers.last(actor, "pods") !== undefined || "reported that it had synced before it listed its pods"
    : history.part(Kubelets).get(actor).synced !== undefined
      || `started work on pod ${podUidOf(entity)} before it had synced the pods of its node`
})

/** A static pod is bound by its manifest. */
const boundByDisk = keyed("operation.invoked", ({ operation }) => operation.type !== "manifest.write" ? undefined
  : `static ${staticPod(operation, operation.node).metadata.uid} on ${operation.node}`)
const asBound = (event: { readonly isStatic?: true }, line: Line): string =>
  `${event.isStatic === true ? "static " : ""}${onOwnNode(event, line)}`

export const order: ReadonlyArray<Property> = [
  listsFirst,
  after({ id: "kubelet.works-only-on-bound-pods",
    says: "a kubelet admits, rejects or preempts for a pod only if the pod is bound to its node", home: anywhere,
    renewals: "none",
    trust: "stated",
    stays: true,
    first: { ...boundAsCommitted, ...boundByDisk },
    second: { ...keyed("podWorker.started", asBound), ...keyed("podWorker.rejected", asBound),
      ...keyed("podWorker.preempted", asBound) } }),
  statusesAgree, terminatedIsDown,
  after({ id: "kubelet.container-start-reported-once",
    says: "a kubelet reports each container start once, with the runtime's attempt number", home: nodeOf,
    trust: "stated",
    spends: true, stays: true,
    first: keyed("container.started", ({ attempt, name, podUid }, { entity }) =>
      `${podUid}/${name} ${entity} ${attempt}`),
    second: keyed("containerStatus.started", ({ id, restartCount }, { entity }) =>
      `${entity} ${id} ${restartCount}`) }),
  after({ id: "kubelet.container-exit-reported-once",
    says: "a kubelet reports each container exit once, as the runtime recorded it",
    trust: "stated",
    home: nodeOf, spends: true, stays: true,
    first: keyed("container.exited", ({ exitCode, finished_ms }, { entity }) => `${entity} ${exitCode} ${finished_ms}`),
    second: keyed("containerStatus.exited", ({ exitCode, finished_ms, id }) => `${id} ${exitCode} ${finished_ms}`) })
]
