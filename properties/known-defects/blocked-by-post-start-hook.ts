/**
 * The kubelet runs a postStart hook inside the sync of its pod, and handles no other container of the pod until the
 * hook returns (startContainer in kuberuntime_container.go).
 */
import type { Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { mayNeverAnswerHook } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { respondersOf } from "#properties/kubernetes/kubelet/waits/hooks.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** True if a container has started, its hook may never get a response, and the kubelet has not reported it. */
const isBlockedByHook = (history: History, pod: Pod): boolean =>
  containersOf(pod.spec).some((container) => {
    const hook = container.lifecycle?.postStart
    const run = history.part(Runs).started(pod.metadata.uid, container.name).at(-1)
    if (hook === undefined || run === undefined) return false
    if (statusesOf(pod).some(({ containerID }) => containerID === run.id)) return false
    return respondersOf(history, run, hook)
      .filter((responder) => responder === run || responder.exits.length === 0)
      .some(({ program }) => mayNeverAnswerHook(program, container))
  })

const cause = (finding: Finding, history: History): boolean => {
  if (finding.id === "kubelet.running-status-converges" && finding.field !== "status.phase") return false
  const pod = objectOf(finding, history, "pods")
  return pod !== undefined && isBlockedByHook(history, pod)
}

export const blockedByHook: KnownDefect = {
  name: "blocked-by-post-start-hook",
  says: "a postStart hook that never returns blocks its pod's status, probes and activeDeadlineSeconds",
  requires: "A container has started, is not yet reported, and the program that its hook calls may never answer",
  source: "kubernetes/kubernetes#113606",
  scenario: "examples/known-defects/blocked-by-post-start-hook.scenario.yaml",
  isSimulated: true,
  breaks: [
    "scheduler.scheduled-pod-runs",
    "storage.pod-with-claims-runs",
    "cluster.workloads-converge",
    "kubelet.terminating-pod-removed",
    "kubelet.no-orphaned-containers",
    "kubelet.pod-workers-converge",
    "kubelet.active-deadline-enforced",
    "kubelet.container-statuses-converge",
    "kubelet.status-reported-promptly",
    "kubelet.running-status-converges",
    "kubelet.readiness-follows-probe",
    "kubelet.liveness-failure-kills"
  ],
  uses: [Runs],
  cause
}
