/**
 * A kubelet computes a pod's first status before it has created the pod's probe workers, and a running container
 * without a readiness worker counts as ready. setReadyStateOnKubeletRestart corrects that only for a container that
 * started more than 10 s before the kubelet.
 */
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const gracePeriod_ms = 10_000

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  const kubelet = history.processes.get(`kubelet/${pod?.spec.nodeName}`)
  if (pod === undefined || kubelet === undefined) return false
  const sinceRestart = history.now.pods.versions(pod.metadata.uid).filter(({ seq }) => seq > kubelet.started)
  const probed = containersOf(pod.spec).filter(({ readinessProbe }) => readinessProbe !== undefined)
  return statusesOf(pod).some(({ containerID = "", name, ready }) => {
    const run = history.part(Runs).executed(containerID)
    if (!ready || run === undefined || run.started.seq > kubelet.started) return false
    if (run.started.at_ms < kubelet.started_ms - gracePeriod_ms) return false
    const wasReady = sinceRestart
      .slice(0, -1)
      .some(({ object }) => statusesOf(object).some((one) => one.containerID === containerID && one.ready))
    return !wasReady && probed.some((one) => one.name === name)
  })
}

export const readinessProbeSkipped: KnownDefect = {
  name: "readiness-probe-skipped",
  says: "after the kubelet's restart, a young container is ready for a moment before its readiness probe has run",
  requires: "The container started within 10 s before the kubelet, and is ready for the first time since then",
  source: "pkg/kubelet/prober UpdatePodStatus",
  upstream: "kubernetes/kubernetes#135795",
  scenario: "examples/known-defects/readiness-probe-skipped.scenario.yaml",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.ready-needs-probe-success"],
  uses: [Runs],
  cause
}
