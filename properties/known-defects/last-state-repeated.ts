/**
 * While a container waits for its restart, `lastState` describes its latest instance. With the feature gate
 * RestartAllContainersOnContainerExits the kubelet carries that over when `state` describes the same instance again.
 */
import { allStatusesIn } from "#model/kubelet/status/containers.ts"
import { committed } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding): boolean => {
  const change = line && committed(line, "pods")
  if (change?.type !== "object.updated") return false
  return allStatusesIn(change.object.status).some(({ containerID, lastState, state }) => {
    const isRepeated = containerID !== undefined && lastState.terminated?.containerID === containerID
    return isRepeated && state.terminated?.containerID === containerID
  })
}

export const lastStateRepeated: KnownDefect = {
  name: "last-state-repeated",
  says: "a container that has waited for its restart has one exit as both `state` and `lastState`",
  requires: "Both name the status's own containerID",
  source: "pkg/kubelet convertToAPIContainerStatuses",
  scenario: "examples/known-defects/last-state-repeated.scenario.yaml",
  isSimulated: false,
  components: ["kubelet"],
  breaks: ["kubelet.pod-status-follows-containers"],
  cause
}
