/**
 * A mirror pod matches its static pod's manifest and is owned by the Node.
 * Source: pkg/kubelet/pod/mirror_client.go CreateMirrorPod, config/common.go applyDefaults, v1.36.
 */
import { statusFullSync_ms } from "#model/limits/kubelet.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isMirror, mirrorKey, staticNamespace } from "#model/objects/pod/static.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { awaitsResync } from "#properties/framework/specification/waits.ts"
import { syncInProgress } from "#properties/kubernetes/kubelet/exemptions.ts"
import { nextSync_ms, podKey, using, wasInformed } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"
import {
  about, always, type Exemption, type MonitorResult, type Property, satisfied, sometimes
} from "#properties/framework/property.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { isMirrorRefused, mirrorRefused } from "#properties/kubernetes/kubelet/refused-mirrors.ts"

/** The API server stores no empty list (omitempty). */
const withoutEmptyLists = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => !Array.isArray(value) || value.length > 0))

/** Omits volumeMounts, because the API server adds one for the service account token. */
const plain = ({ containers, restartPolicy, terminationGracePeriodSeconds }: Pod["spec"]): object =>
  ({ containers: containers.map(({ volumeMounts: _added, ...one }) => withoutEmptyLists(one)), restartPolicy,
    terminationGracePeriodSeconds })

const matchesManifest = always({
  id: "kubelet.mirror-pod-matches-manifest", ...using(Manifests),
  says: "a mirror pod matches its static pod's manifest and is owned by its Node",
  each: "pods.created", while: isMirror,
  check: ({ metadata: { annotations = {}, name, namespace, ownerReferences = [] }, spec }, { history, now }) => {
    const pod = history.part(Manifests).get(annotations[mirrorKey] ?? "")
    if (pod === undefined) return "mirrors a static pod for which no manifest was written"
    const [owner] = ownerReferences
    const isOwned = ownerReferences.length === 1 && owner?.kind === "Node" && owner.apiVersion === "v1"
      && owner.controller === true && owner.name === spec.nodeName
      && now.nodes.known(owner.uid)?.metadata.name === spec.nodeName
    if (!isOwned) return `has the owners ${JSON.stringify(ownerReferences)}; expected its Node ${spec.nodeName}`
    return (name === pod.metadata.name && namespace === staticNamespace && spec.nodeName === pod.spec.nodeName
      && equal(plain(spec), plain(pod.spec))
      && Object.entries(pod.metadata.annotations ?? {}).every(([key, value]) => annotations[key] === value))
      || `is ${JSON.stringify({ annotations, spec })}; expected it to match ${JSON.stringify(pod)}`
  }
})

/**
 * Builds a property: while no fault is active, no static pod stays in a state that `wrong` describes for longer than
 * `within_ms`. It is checked for the admitted static pods, each with the mirror pod of its name, if any. An exemption
 * from `wrong` starts the deadline again.
 */
const mirroredWithin = (
  id: string, says: string, within_ms: number,
  wrong: (history: History, pod: Pod, mirror: Pod | undefined) => string | Exemption | undefined
): Property => always(id, says, [], (history, _, exempted) => {
  const [kubelets, manifests] = [history.part(Kubelets), history.part(Manifests)]
  const waits = history.part(Waits)
  /** By uid: the last time at which the kubelet had nothing to do, or could not do it. */
  const idle_ms = new Map<string, number>()
  const counted = new Set<string>()
  const countOnce = (uid: string, exemption: Exemption): void => {
    if (!counted.has(`${uid} ${exemption.name}`)) exempted?.(exemption)
    counted.add(`${uid} ${exemption.name}`)
  }
  const firstOverdue = (): MonitorResult => {
    const { at_ms } = history
    for (const [uid, since_ms] of idle_ms) {
      const pod = manifests.get(uid)
      if (pod === undefined || kubelets.worker(pod.spec.nodeName!, uid)?.state !== "syncing") idle_ms.delete(uid)
      else {
        const mirror = history.now.pods.named(podKey(staticNamespace, pod.metadata.name))
        const found = wrong(history, pod, mirror?.metadata.annotations?.[mirrorKey] === uid ? mirror : undefined)
        // The mirror pod follows the manifest, even while the worker of a replaced pod is still in its sync.
        const isOwed = found !== undefined && manifests.unchanged(uid) !== undefined && wasInformed(history, since_ms)
        if (isOwed && typeof found === "object") countOnce(uid, found)
        if (!isOwed || typeof found === "object") idle_ms.set(uid, at_ms)
        else if (at_ms - Math.max(since_ms, waits.unblocked_ms(pod)) > within_ms) return about([mirror ?? pod],
          `static pod ${pod.metadata.name} ${found} since ${since_ms} ms`)
        else if (at_ms - since_ms > within_ms) countOnce(uid, syncInProgress)
      }
    }
    return undefined
  }
  return ({ at_ms, entity, event }) => {
    const late = history.justBefore(firstOverdue)
    if (event.type !== "podWorker.started" || event.isStatic !== true) return late
    idle_ms.set(entity, at_ms)
    return late ?? satisfied
  }
}, ["podWorker.started", "container.started", "pods.", "nodes.", "leases."], {
  renewals: "ticks",
  trust: { taken: "that it started a static pod and is not terminating it: it must start every manifest, and its "
    + "reason for terminating one must be true" }
})

/**
 * A kubelet creates the mirror pods at once only for the first Node that it sees. If the Node is deleted and
 * created again, each waits for its pod's next sync (tryReconcileMirrorPods in kubelet.go, v1.36).
 */
const awaitsNextSync = (history: History, { metadata: { name, uid } }: Node): boolean => {
  const { nodes } = history.now
  const isSuccessor = [...nodes.history(name)].some(({ object }) => object && object.metadata.uid !== uid)
  return isSuccessor && history.at_ms <= nodes.first(uid)!.at_ms + nextSync_ms()
}

/**
 * The mirror pod is created as soon as a Node exists to own it (fastStaticPodsRegistration). Until then the scheduler
 * counts the static pod's resources as free.
 */
const isCreatedPromptly = mirroredWithin("kubelet.mirror-pod-created-promptly",
  "while no fault is active, an admitted static pod whose Node exists has a mirror pod within 10 s", sync_ms,
  (history, pod, mirror) => {
    const { nodeName = "" } = pod.spec
    const node = history.now.nodes.named(nodeName)
    if (mirror !== undefined || node === undefined || node.metadata.deletionTimestamp !== undefined) return undefined
    if (awaitsNextSync(history, node)) return awaitsResync
    if (isMirrorRefused(history, pod)) return mirrorRefused
    return `has run on ${nodeName} without a mirror pod`
  })

const isRunningPromptly = mirroredWithin("kubelet.mirror-pod-running-promptly",
  "while no fault is active, the mirror pod of a running static pod soon has phase Running",
  2 * statusFullSync_ms + sync_ms, ({ containers }, { metadata: { uid }, spec }, mirror) => {
    if (mirror === undefined || mirror.status.phase === "Running" || mirror.metadata.deletionTimestamp) return undefined
    const doesRun = spec.containers.every(({ name }) => containers.ofUid(uid).some((one) => one.name === name))
    return doesRun ? `runs, but its mirror pod has been ${mirror.status.phase} instead of Running` : undefined
  })

const nameTaken: Exemption = {
  name: "name-taken",
  reason: "A terminating mirror pod may be blocked from removal, and its successor has the same name."
}

/** The kubelet knows the existing mirror pods, and creates one at a time. */
const isCreatedOnce = always("kubelet.no-duplicate-mirror-pod",
  "before any fault, a kubelet does not create a mirror pod that already exists", [], ({ faultFree, now }) => {
    /** By request: the mirror's key. */
    const creations = new ByActor<string>()
    return ({ actor, entity, event }) => {
      if (!actor.startsWith("kubelet/") || !faultFree.isSinceStart) return undefined
      if (event.type === "request.sent" && event.verb === "create" && event.resource === "pods") {
        creations.set(actor, entity, event.key)
      }
      const key = event.type === "request.answered" ? creations.take(actor, entity) : undefined
      if (event.type !== "request.answered" || key === undefined) return undefined
      if (event.reason !== "AlreadyExists") return satisfied
      return now.pods.named(key)?.metadata.deletionTimestamp !== undefined ? nameTaken
        : `${actor} tried to create mirror pod ${key}, which already exists`
    }
  }, ["request.sent", "request.answered"])

export const mirrors: ReadonlyArray<Property> = [
  matchesManifest, isCreatedPromptly, isRunningPromptly, isCreatedOnce,
  sometimes({
    id: "kubelet.mirror-pod-deleted", says: "a mirror pod is deleted and its static pod keeps running",
    each: "pods.deleted",
    while: (pod, { history }) =>
      isMirror(pod) && history.containers.ofPod(podKey(pod.metadata.namespace, pod.metadata.name)).length > 0
  })
]
