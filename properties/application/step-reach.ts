/** Decides whether a step has anything to act on. One that has not shows nothing about the application. */
import type { Step } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import type { ApplicationState } from "#properties/application/state.ts"

/** `state` is that in which the step begins. */
export const reachesApplication = (step: Step, state: ApplicationState): boolean => {
  const pods = state.all("pods").filter(isActive)
  switch (step.type) {
    case "advance":
    case "avoid":
    case "expect":
    case "heal":
    case "settle":
    case "uncordon":
    case "wait":
      return false
    case "killContainers":
    case "loseNode":
    case "partition":
      return pods.some(({ spec }) => spec.nodeName === step.node)
    case "loseZone":
      return pods.some(({ spec }) => state.zoneOf(spec.nodeName) === step.zone)
    case "drain":
      return pods.some((pod) => pod.spec.nodeName === step.node && state.rootOf(pod).kind !== "DaemonSet")
    case "upgrade":
      return pods.some(({ spec }) => step.nodes.includes(spec.nodeName ?? ""))
    default:
      return true
  }
}
