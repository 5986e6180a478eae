/** Planted bugs of the StatefulSet and DaemonSet controllers. */
import { type Census, manage } from "#impl/controllers/daemon-set/changes.ts"
import { newPod, startOf, staysCurrent } from "#impl/controllers/stateful-set/identity.ts"
import type { Bug } from "#harness/bugs/bug.ts"

/** The census of each DaemonSet's previous sync, by its template. */
const previous = new WeakMap<object, Census>()

export const bugs: ReadonlyArray<Bug> = [{
  id: "CTL-09",
  source: "kubernetes/kubernetes#70442",
  mechanism: "a pod deleted before a rolling update reaches it returns with the old template and counts as updated",
  violates: ["L-ESR"],
  names: ["stateful-set.pod-matches-revision"],
  about: "statefulsets",
  parts: { statefulSet: { podFor: (set, ordinal, current, update) => newPod(set, ordinal,
    staysCurrent(set, ordinal) ? current
      : ordinal < startOf(set) + (set.status.currentReplicas ?? 0) ? { ...update, template: current.template } : update)
  } }
}, {
  id: "CTL-11",
  source: "kubernetes/kubernetes#95432",
  mechanism: "a DaemonSet expects the deletion of a pod that a taint has already removed, and creates none meanwhile",
  simplified: "the race lasts from one sync to the next",
  violates: ["L-ESR"],
  names: ["daemon-set.expectations-lowered-correctly"],
  about: "daemonsets",
  parts: { daemonSet: {
    // Code takes no time in the simulator, so the race is re-created with the pod list of the previous sync.
    manage: (census, mayDeleteFailed) => {
      const changes = manage(census, mayDeleteFailed)
      const { template } = census.set.spec
      const removed = (previous.get(template)?.slots ?? []).flatMap(({ node, pods }) => census.slots.some((slot) =>
        slot.node === node && slot.eligibility === "none" && slot.pods.length === 0) ? pods : [])
      previous.set(template, census)
      return { ...changes, delete: [...changes.delete, ...removed] }
    },
    lowersExpectations: (error) => error._tag !== "NotFound"
  } }
}, {
  id: "CTL-13",
  source: "kubernetes/kubernetes#36482, pull 40330",
  mechanism: "a DaemonSet counts a failed pod as its node's pod, and never replaces it",
  violates: ["L-ESR"],
  names: ["daemon-set.failed-pod-deleted"],
  about: "daemonsets",
  parts: { daemonSet: { manage: (census) => manage(census, () => false) } }
}]
