/** Planted bugs of the controller manager's leader election. */
import { requestTimeout_ms } from "#model/limits.ts"
import type { Bug } from "#harness/bugs/bug.ts"

/** The invariant that one instance acts as leader at a time. */
const fenced = 105

export const bugs: ReadonlyArray<Bug> = [{
  id: "LED-01",
  source: "kubernetes/kubernetes#23731",
  mechanism: "a leader that finds its Lease held by another instance is not told to stop, and keeps working",
  violates: ["S-FENCE"],
  names: [fenced],
  parts: { controllerManager: { election: { stopsLeading: (isHeldByAnother) => !isHeldByAnother } } }
}, {
  id: "LED-02",
  source: "kubernetes/kubernetes#67651",
  mechanism: "a renewal waits for a slow API server beyond the renew deadline, so the term overlaps with the next",
  violates: ["S-FENCE"],
  names: [fenced],
  parts: { controllerManager: { election: { cutsOffAttempt: false, requestTimeout_ms } } }
}, {
  id: "LED-04",
  source: "openshift/origin#7845",
  mechanism: "a standby starved of CPU judges the Lease by its old observation, and takes it from a live leader",
  violates: ["S-FENCE", "L-LEAD"],
  names: [fenced, "leader-election.takeover-needs-expiry"],
  parts: { controllerManager: { election: { observesBeforeCheck: false } } }
}]
