/** Tells steps in the user's terms: as kubectl commands and as faults. */
import type { Step, Target } from "#model/events/steps.ts"
import { selectionText } from "#properties/expectations/selection.ts"
import { claimText } from "#properties/expectations/step-conditions.ts"

/** "5 s", "1 min 30 s". */
export const timeText = (ms: number): string => {
  if (ms < 1_000) return `${Math.round(ms)} ms`
  const total_s = Math.round(ms / 1000)
  return total_s < 60 ? `${total_s} s`
    : `${Math.floor(total_s / 60)} min${total_s % 60 === 0 ? "" : ` ${total_s % 60} s`}`
}

const inNamespace = ({ namespace }: Target): string =>
  namespace === "" || namespace === "default" ? "" : ` -n ${namespace}`
const named = (target: Target): string => `${target.kind.toLowerCase()}/${target.name}${inNamespace(target)}`
const lasting = ({ for_ms }: { readonly for_ms?: number }, what = "for"): string =>
  for_ms === undefined ? "" : `${what === "for" ? "" : ","} ${what} ${timeText(for_ms)}`

/** `files` are the arguments of `kubectl apply`. */
export const stepText = (step: Step, files: string): string => {
  switch (step.type) {
    case "apply": return `kubectl apply ${step.objects?.map(({ kind, metadata }) =>
      `${kind.toLowerCase()}/${metadata.name}`).join(" ") ?? files}`
    case "patch": return `kubectl patch ${named(step.target)}${step.patchType ? ` --type ${step.patchType}` : ""}`
      + ` -p '${JSON.stringify(step.patch)}'`
    case "delete": return `kubectl delete ${named(step.target)}${step.force === true ? " --force" : ""}`
      + (step.cascade === undefined ? "" : ` --cascade=${step.cascade.toLowerCase()}`)
    case "deletePod": return `kubectl delete pod, for one pod of ${named(step.target)}`
    case "restart": return `kubectl rollout restart ${named(step.target)}`
    case "setImage": return `kubectl set image ${named(step.target)} ${step.container}=${step.image}`
      + lasting(step, "rolled back after")
    case "scale": return `kubectl scale ${named(step.target)} --replicas ${step.replicas}`
      + lasting(step, "and back after")
    case "load": return `the load on ${named(step.target)} becomes ${step.cpu_m}m of CPU`
      + (step.memory_mib === undefined ? "" : ` and ${step.memory_mib}Mi of memory`)
    case "trigger": return `kubectl create job --from ${named(step.target)}`
    case "drain": return `kubectl drain ${step.node} --ignore-daemonsets`
      + (step.keepCordoned === true ? "" : ` && kubectl uncordon ${step.node}`)
    case "uncordon": return `kubectl uncordon ${step.node}`
    case "upgrade": return `drain, reboot and uncordon in turn: ${step.nodes.join(", ")}`
    case "loseNode": return `fault: node ${step.node} loses power${lasting(step)}`
    case "loseZone": return `fault: every node of ${step.zone} loses power${lasting(step)}`
    case "partition": return `fault: node ${step.node} is cut off from the network${lasting(step)}`
    case "killContainers": return `fault: all containers on ${step.node} are killed`
    case "loseControlPlane": return `fault: the control plane is unreachable${lasting(step)}`
    case "loseRegistry": return `fault: the image registry is down${lasting(step)}`
    case "inject": {
      const { at_ms: _at, id: _id, type, ...fields } = step.fault
      return `fault: ${type} ${JSON.stringify(fields)}`
    }
    case "heal": return "all faults end"
    case "advance": return `wait ${timeText(step.by_ms)}`
    case "settle": return "wait until the application settles"
    case "wait": return `wait up to ${timeText(step.timeout_ms)} for ${selectionText(step.select)}: ${claimText(step)}`
    case "expect": return `expect of ${selectionText(step.select)}: ${claimText(step)}`
  }
}
