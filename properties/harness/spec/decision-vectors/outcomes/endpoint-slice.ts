/** The endpoints that a Service's slices have after a sync. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import {
  isWanted,
  labelsWanted,
  needsSlices,
  portsWanted,
  slicePortsOf
} from "#model/controllers/endpoint-slice/endpoints.ts"
import { endpointOf, isListable, type View } from "#model/controllers/endpoint-slice/view.ts"
import type { Outcome } from "#harness/spec/decision-vectors/outcomes/outcome.ts"

export const endpointSliceOutcome: Outcome<View> = {
  keys: {
    isManaged: "If false, the sync writes nothing, and the other keys are absent.",
    labels: "The labels of each slice that the sync creates.",
    groups: `After the sync, the Service's slices have exactly these endpoints, each once and in a slice with the ports
      of its group. The order, and the division into slices, are free. Without any group, one placeholder remains.`
  },
  of: (view) => {
    const { isBehindOwnWrites, pods, service } = view
    if (!needsSlices(service)) return { isManaged: false }
    const wanted = pods.filter((pod) => isWanted(service, pod))
    // Kubernetes fails the sync of a pod whose Node it lacks.
    const isComplete = wanted.every((pod) => isListable(view, pod) && pod.status.podIPs?.length === 1)
    if (isBehindOwnWrites || hasDeletionTimestamp(service) || !isComplete) return undefined
    const groups = [...Map.groupBy(wanted, (pod) => portsWanted(service, pod)).values()].map((members) => ({
      ports: slicePortsOf(service, members[0]!),
      endpoints: members.map((pod) => endpointOf(view, pod))
    }))
    return { isManaged: true, labels: labelsWanted(service), groups }
  }
}
