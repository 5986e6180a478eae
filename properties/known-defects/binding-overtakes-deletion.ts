/**
 * The API server reads a pod that it is asked to delete, and sets the grace period to 0 if the pod has no node. It
 * keeps that value when its write meets a newer version. So a pod that is bound in between is removed at once, although
 * the kubelet may be starting it.
 */
import { committed, type History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ line }: Finding, { now, views }: History): boolean => {
  if (line === undefined || committed(line, "pods")?.type !== "object.deleted") return false
  const versions = now.pods.versions(line.entity)
  const binding = versions.find(({ object }) => object?.spec.nodeName !== undefined)
  const marked = versions.find(({ object }) => object?.metadata.deletionTimestamp !== undefined)?.object
  if (binding === undefined || binding === versions[0] || marked?.metadata.deletionGracePeriodSeconds !== 0)
    return false
  const { requests = [] } = views.commitAt("pods", Number(marked.metadata.resourceVersion)) ?? {}
  return requests.some(({ event, seq }) => event.verb.startsWith("delete") && seq < binding.seq)
}

export const bindingOvertakesDeletion: KnownDefect = {
  name: "binding-overtakes-deletion",
  says: "a pod that is bound while its deletion is under way is removed without its grace period",
  requires: "The pod got a grace period of 0 from a deletion that was sent before the binding was committed",
  source: "pkg/registry/core/pod/strategy.go CheckGracefulDelete",
  scenario: "examples/known-defects/binding-overtakes-deletion.input.json",
  isSimulated: false,
  components: ["api-server"],
  breaks: ["pod.immediate-removal-justified", "kubelet.removal-after-terminal-status"],
  cause
}
