/**
 * A kubelet computes a pod's first status before it has created the pod's probe workers, and a running container
 * without a startup worker counts as started. So a restart of the kubelet passes every startup probe for a while.
 * A container that is replaced between two statuses likewise inherits `started` from its previous instance.
 */
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** True if the first status with this instance has `started`, as the one before it had for another instance. */
const hasInherited = ({ now }: History, uid: string, name: string, containerID: string): boolean => {
  const statuses = now.pods.versions(uid).map(({ object }) => statusesOf(object).find((one) => one.name === name))
  const first = statuses.findIndex((one) => one?.containerID === containerID)
  return statuses[first]?.started === true && statuses[first - 1]?.started === true
}

const cause = (finding: Finding, history: History): boolean => {
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const restarted = history.processes.get(`kubelet/${pod.spec.nodeName}`)?.started ?? 0
  const probed = containersOf(pod.spec).filter(({ startupProbe }) => startupProbe !== undefined)
  return statusesOf(pod).some(({ containerID = "", name, ready, started }) => {
    const run = history.part(Runs).executed(containerID)
    if (run === undefined || !probed.some((one) => one.name === name)) return false
    const isInherited = hasInherited(history, pod.metadata.uid, name, containerID)
    if (finding.id === "kubelet.readiness-loss-justified") return isInherited && !ready && started !== true
    if (run.started.seq > restarted && !isInherited) return false
    if (finding.id === "kubelet.liveness-failure-kills") return started === true
    // The probe's first result takes `started` back, but not `ready`.
    return ready && (finding.id === "kubelet.ready-needs-probe-success" || started !== true)
  })
}

export const startupProbeSkipped: KnownDefect = {
  name: "startup-probe-skipped",
  says: "after its own or the kubelet's restart, a container is started and ready before its startup probe passes",
  requires: "The container has a startup probe, and was running when the kubelet started or inherited `started`",
  source: "pkg/kubelet/prober isContainerStarted",
  upstream: "kubernetes/kubernetes#142305; kubernetes/kubernetes#141155, fixed by kubernetes/kubernetes#141342",
  scenario: "examples/known-defects/startup-probe-skipped.scenario.yaml",
  isSimulated: false,
  components: ["kubelet"],
  breaks: [
    "kubelet.liveness-failure-kills",
    "kubelet.ready-needs-probe-success",
    "kubelet.pod-status-follows-containers",
    "kubelet.readiness-loss-justified"
  ],
  uses: [Runs],
  cause
}
