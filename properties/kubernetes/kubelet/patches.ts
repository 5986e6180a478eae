/**
 * A kubelet patches the status of the pod with the right uid, and on top of its previous write.
 * Source: mergePodStatus and syncPod in pkg/kubelet/status/status_manager.go, types/pod_status.go, v1.36.
 */
import { isMirror } from "#model/objects/pod/static.ts"
import { afterFault } from "#properties/framework/exemptions.ts"
import { always, type LineOf, type Property, satisfied, simulatorOnly } from "#properties/framework/property.ts"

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
  [deletesOnlyTerminating, patchesKnownPods, buildsOnOwnWrite]
