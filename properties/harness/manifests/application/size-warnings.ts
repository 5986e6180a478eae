/** Warns where the cluster grew for a workload, because a real one may be too small for it. */
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import { canonical, quantity } from "#model/objects/quantity.ts"
import { templateOf, valuesAt } from "#harness/manifests/application/objects.ts"
import type { Exclusive } from "#harness/manifests/cluster-description/node-count.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

/** ASSUMED: a larger request of one pod or container is more often a wrong unit than meant. */
const usual_max = { cpu: "32", memory: "100Gi", "ephemeral-storage": "500Gi" }

/** A resource whose size the description states does not grow, and gets no warning. */
export const requestWarnings = (object: ScriptObject, { nodes }: ClusterDescription): ReadonlyArray<Warning> => {
  const path = templateOf(object)?.path
  if (path === undefined) return []
  const containers = ["initContainers", "containers"].flatMap((list) => valuesAt(object, `${path}.spec.${list}`))
  const holders = [...valuesAt(object, `${path}.spec`), ...containers]
  return Object.entries(usual_max).flatMap(([name, maximum]) => {
    if (typeof nodes === "object" && nodes.every((group) => name in group || name in (group.resources ?? {}))) return []
    return holders.flatMap(({ field, value }, index) => {
      const [request] = ["requests", "limits"].flatMap((part) => valuesAt(value, `resources.${part}.${name}`, field))
      const text = String(request?.value)
      if (request === undefined || canonical(text) === undefined || quantity(text) <= quantity(maximum)) return []
      const size = name === "cpu" ? `${text} CPUs` : `${text} of ${name}`
      const holder = index === 0 ? "a pod" : "a container"
      const message = `${holder} requests ${size}, and the nodes were grown to fit; check the unit, or give --cluster`
      return { id: "manifest.node-size", subject: subjectOf(object), field: request.field, message }
    })
  })
}

export const nodeCountWarning = ({ demand, pods }: Exclusive, nodes: number): Warning => ({
  id: "manifest.node-count",
  subject: subjectOf(demand.object),
  field: "spec.replicas",
  message: `${pods} pods need a node each, so the cluster was grown to ${nodes} nodes; --cluster describes yours`
})
