/** What the EndpointSlice controller and the node controller guarantee. */
import type { Observed } from "#model/composition/mover.ts"
import type { StateProperty } from "#model/composition/scope.ts"
import { invariant, isHealthy, isLive, isTrue } from "#model/composition/guard-scopes/guarantees/terms.ts"
import type { WriteGuarantee } from "#model/composition/guard-scopes/widening.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"

const endpointProblem = ({ conditions, targetRef }: Endpoint, { pods }: Observed): string | undefined => {
  const pod = pods.all().find(({ metadata }) => metadata.name === targetRef?.name)
  if (pod === undefined) return `the endpoint of ${targetRef?.name} has no pod`
  const expected = { ready: isHealthy(pod), serving: isTrue(pod.status.conditions, "Ready"), terminating: !isLive(pod) }
  const wrong = (["ready", "serving", "terminating"] as const).find((name) => conditions[name] !== expected[name])
  return wrong && `the endpoint of ${pod.metadata.name} has ${wrong}: ${conditions[wrong]}, expected ${expected[wrong]}`
}

export const marksTerminatingEndpoints: WriteGuarantee = {
  id: "endpoint-slice.marks-terminating-pods",
  says: "a written endpoint is serving if its pod is ready, and is ready only if that pod is not terminating",
  kind: "decision",
  covers: ({ target }) => target.kind === "EndpointSlice",
  problemOf: (request, objects) => {
    const slice = (request.verb === "update" ? request.object : request.target) as EndpointSlice
    return slice.endpoints?.map((endpoint) => endpointProblem(endpoint, objects)).find(Boolean)
  }
}

export const keepsEndpoints: WriteGuarantee = {
  id: "endpoint-slice.keeps-terminating-pods",
  says: "a running pod keeps its endpoint until the pod is gone, also while it terminates",
  kind: "decision",
  covers: ({ target, verb }) => verb === "update" && target.kind === "EndpointSlice",
  problemOf: (request, { pods }) => {
    if (request.verb !== "update") return undefined
    const [before, after] = [request.target, request.object].map(
      (slice) => new Set((slice as EndpointSlice).endpoints?.map(({ targetRef }) => targetRef?.name))
    )
    const running = pods.all().filter(({ status }) => status.phase === "Running")
    const dropped = running.find(({ metadata }) => before!.has(metadata.name) && !after!.has(metadata.name))
    return dropped && `${dropped.metadata.name} loses its endpoint`
  }
}

/** It holds only while no lost machine returns. */
export const sparesHealthyNodes: StateProperty = invariant(
  "node-lifecycle.spares-healthy-nodes",
  "a Node whose machine runs stays Ready, and gets no taint from Kubernetes",
  ({ machines, nodes }) => {
    for (const { metadata, spec, status } of nodes.all()) {
      if (machines.named(metadata.name) !== undefined) continue
      if (!isTrue(status.conditions, "Ready")) return `${metadata.name} is not Ready`
      const taint = spec.taints?.find(({ key }) => key.startsWith("node.kubernetes.io/"))
      if (taint !== undefined) return `${metadata.name} has the taint ${taint.key}`
    }
    return undefined
  }
)

export const keepsNodeSettings = (taintKey: string): StateProperty =>
  invariant("node-lifecycle.keeps-settings", "every Node keeps its user's taint and its capacity", ({ nodes }) => {
    for (const { metadata, spec, status } of nodes.all()) {
      if (!spec.taints?.some(({ key }) => key === taintKey)) return `${metadata.name} has lost the taint ${taintKey}`
      if (status.allocatable?.["pods"] === undefined) return `${metadata.name} has lost status.allocatable`
    }
    return undefined
  })
