/**
 * A kubelet patches only the status fields that it owns, on the pod with the right uid, and on top of
 * its previous write. It preserves what other components wrote.
 * Source: mergePodStatus and syncPod in pkg/kubelet/status/status_manager.go, types/pod_status.go, v1.36.
 */
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { afterFault } from "#properties/exemptions.ts"
import { ofPostedPods } from "#properties/kubelet/facts.ts"
import {
  always, type Context, type LineOf, type Property, satisfied, simulatorOnly, withTraits
} from "#properties/property.ts"

const ownTypes = ["PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready"]
const disruption = "DisruptionTarget"
/** Other components also set DisruptionTarget. */
const isOwn = ({ reason, type }: PodCondition): boolean => ownTypes.includes(type)
  || (type === disruption && reason === "TerminationByKubelet")

const none: ReadonlyArray<PodCondition> = []
const othersOf = ({ status: { conditions = none } }: Pod): ReadonlyArray<PodCondition> =>
  conditions.filter((one) => !isOwn(one))
/** The kubelet's part of the status, without lastTransitionTime, which changes only with other fields. */
const ownStatusOf = ({ status: { conditions = none, ...status } }: Pod): object =>
  ({ ...status, conditions: conditions.filter(isOwn).map(({ lastTransitionTime: _at, ...one }) => one) })

const versionBefore = ({ metadata: { resourceVersion, uid } }: Pod, { now }: Context): Pod | undefined =>
  now.pods.versions(uid).findLast(({ revision }) => revision < Number(resourceVersion))?.object

const leavesOthers = withTraits(ofPostedPods({
  id: "kubelet.other-status-fields-preserved",
  says: "a kubelet's status patch preserves the conditions that other components own",
  // A no-op patch is not written, and its response is the last write of another component.
  while: (pod, context) => !equal(ownStatusOf(versionBefore(pod, context) ?? pod), ownStatusOf(pod)),
  check: (pod, context) => {
    const isOverridden = pod.status.conditions?.some((one) => one.type === disruption && isOwn(one)) === true
    const expected = othersOf(versionBefore(pod, context)!).filter(({ type }) => !isOverridden || type !== disruption)
    return equal(expected, othersOf(pod))
      || `with other components' conditions ${JSON.stringify(othersOf(pod))}; expected ${JSON.stringify(expected)}`
  }
}), { trust: { taken: "that it posted a status: it must report every successful write" } })

const isByKubelet = (verb: string) => (event: LineOf<"write.requested">["event"]): boolean =>
  event.agent === "kubelet" && event.resource === "pods" && event.verb === verb

/** A kubelet only completes deletions that another client began, and deletes the mirror pods that it created. */
const deletesOnlyTerminating = always({
  id: "kubelet.deletes-only-terminating-pods", isOurs: true,
  says: "a kubelet deletes only terminating pods and its own mirror pods",
  each: "write.requested", while: isByKubelet("delete"),
  check: ({ key, uid }, { now }) => {
    const pod = now.pods.known(uid)
    return pod === undefined || isMirror(pod) || pod.metadata.deletionTimestamp !== undefined
      || `received a kubelet's deletion of ${key}, which had no deletionTimestamp`
  }
})

/** Compares uids: a static pod's uid differs from that of its mirror pod. */
const patchesKnownPods = always({
  id: "kubelet.status-only-for-own-pods", needs: ["pods"],
  says: "a kubelet posts status only for pods that exist or existed in the API",
  each: "write.requested", while: (event) => isByKubelet("patch")(event) && event.uid !== "",
  check: ({ key, uid }, { now }) => now.pods.known(uid) !== undefined
    || `received a kubelet's patch of ${key} with UID ${uid}, which never existed in the API`
})

/** After a fault, responses can be late or lost. */
const buildsOnOwnWrite = simulatorOnly(always("kubelet.status-patch-targets-same-pod",
  "a kubelet's status patch carries the pod's UID and builds on the kubelet's previous write", [], ({ faultFree }) => {
    const posted = new Map<string, number>()
    return ({ entity, event }) => {
      if (event.type === "podStatus.posted") return void posted.set(event.mirror ?? entity, event.revision)
      if (event.type !== "write.requested" || !isByKubelet("patch")(event)) return undefined
      const { expected, key, uid } = event
      if (uid === "") return `a kubelet patched ${key} without a UID`
      const least = posted.get(uid) ?? 1
      return expected >= least ? satisfied : !faultFree.isSinceStart ? afterFault
        : `a kubelet patched ${key} on top of revision ${expected}; expected revision ${least} or later`
    }
  }, ["podStatus.posted", "write.requested"], {
    trust: { taken: "that it posted a status: it must report every successful write" }
  }))

export const patches: ReadonlyArray<Property> =
  [deletesOnlyTerminating, leavesOthers, patchesKnownPods, buildsOnOwnWrite]
