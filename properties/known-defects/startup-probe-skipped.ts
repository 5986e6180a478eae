/**
 * A kubelet computes a pod's first status before it has created the pod's probe workers, and a running container
 * without a startup worker counts as started. So a restart of the kubelet passes every startup probe for a while.
 */
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/history.ts"
import { statusesOf } from "#properties/kubelet/facts.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const restarted = history.processes.get(`kubelet/${pod.spec.nodeName}`)?.started ?? 0
  const probed = containersOf(pod.spec).filter(({ startupProbe }) => startupProbe !== undefined)
  return statusesOf(pod).some(({ containerID = "", name, ready, started }) => {
    const run = history.part(Runs).executed(containerID)
    if (run === undefined || run.started.seq > restarted || !probed.some((one) => one.name === name)) return false
    // The probe's first result takes `started` back, but not `ready`.
    return ready && (finding.id === "kubelet.ready-needs-probe-success" || started !== true)
  })
}

export const startupProbeSkipped: KnownDefect = {
  name: "startup-probe-skipped",
  says: "a restarted kubelet reports a container as started and ready although its startup probe has never passed",
  requires: "The container has a startup probe, and was running when the kubelet started",
  source: "pkg/kubelet/prober isContainerStarted",
  scenario: "examples/known-defects/startup-probe-skipped.scenario.yaml",
  isSimulated: false,
  breaks: ["kubelet.ready-needs-probe-success", "kubelet.pod-status-follows-containers"],
  uses: [Runs],
  cause
}
