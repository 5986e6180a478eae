/** When the Job controller fails to delete a ready pod, it counts the pod as active, but no longer as ready. */
import { controllerOf } from "#model/controller.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"
import { type FailedWrite, FailedWrites } from "#properties/known-defects/causes/failed-writes.ts"

const cause = (finding: Finding, history: History): boolean => {
  const job = objectOf(finding, history, "jobs")
  if (job === undefined || finding.line === undefined) return false
  const { active = 0, ready = 0 } = job.status
  const isOfReadyPod = ({ key, resource, verb }: FailedWrite): boolean => {
    if (verb !== "delete" || resource !== "pods") return false
    const versions = [...history.now.pods.history(key)].flatMap(({ object }) => object ?? [])
    return versions.some((pod) => isReady(pod) && controllerOf(pod)?.uid === job.metadata.uid)
  }
  const failed = history.part(FailedWrites).since(finding.line.at_ms - viewLag_ms)
  return ready < active && failed.some(isOfReadyPod)
}

export const undeletedPodNotReady: KnownDefect = {
  name: "undeleted-pod-not-ready",
  says: "a Job's status.ready leaves out a ready pod whose deletion has failed",
  requires: "The sync's deletion of a ready pod failed, and status.ready is below status.active",
  source: "pkg/controller/job deleteJobPods",
  scenario: "examples/known-defects/undeleted-pod-not-ready.scenario.yaml",
  isSimulated: false,
  components: ["job-controller"],
  breaks: ["job.status-matches-recent-pods", "job.status-updated-promptly", "job.converges"],
  uses: [FailedWrites],
  cause
}
