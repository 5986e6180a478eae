/**
 * The RuntimeClass plugin: gives a new pod the overhead, node selector and tolerations of its class.
 *
 * Source: kubernetes plugin/pkg/admission/runtimeclass/admission.go, v1.36.
 * Deviates: Of a RuntimeClass's tolerations only exact duplicates are dropped; Kubernetes also drops implied ones.
 * (row implied-tolerations)
 */
import { Effect } from "effect"
import { cachedNamed } from "#impl/api-server/admission/cached.ts"
import type { Base } from "#impl/api-server/base.ts"
import { ApiFailed, forbiddenTo } from "#impl/api-server/status.ts"
import type { Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Quantities, Schemas } from "#model/objects/metadata.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isSame } from "#model/objects/resource-quota/usage.ts"

type RuntimeClass = Partial<Schemas["io.k8s.api.node.v1.RuntimeClass"]>
type Admitted = Effect.Effect<Pod, ApiFailed>

const reject = (pod: Pod, reason: string): Admitted =>
  Effect.fail(new ApiFailed({ status: forbiddenTo("pods", pod.metadata.name, reason) }))

const withClass = (pod: Pod, runtimeClass: RuntimeClass): Admitted => {
  const { spec } = pod
  const overhead = runtimeClass.overhead?.podFixed as Quantities | undefined
  if (spec.overhead !== undefined && !isSame(spec.overhead, overhead ?? {})) {
    return reject(
      pod,
      overhead === undefined
        ? "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead"
        : "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead"
    )
  }
  const { nodeSelector, tolerations = [] } = runtimeClass.scheduling ?? {}
  for (const [key, value] of Object.entries(nodeSelector ?? {})) {
    const own = ownValue(spec.nodeSelector, key) ?? value
    if (own === value) continue
    const field = `nodeSelector[${key}]`
    return reject(pod, `conflict: runtimeClass.scheduling.${field} = ${value}; pod.spec.${field} = ${own}`)
  }
  const added = tolerations.filter((toleration) => !spec.tolerations?.some((own) => equal(own, toleration)))
  const fields = {
    ...(overhead && { overhead }),
    ...(nodeSelector && { nodeSelector: { ...spec.nodeSelector, ...nodeSelector } }),
    ...(added.length > 0 && { tolerations: [...(spec.tolerations ?? []), ...added] })
  }
  return Effect.succeed({ ...pod, spec: { ...spec, ...fields } })
}

export const withRuntimeClass = ({ cachers, storage }: Base, pod: Pod, deadline_ms: number): Admitted => {
  const name = pod.spec.runtimeClassName
  const cached = name === undefined ? {} : cachedNamed<RuntimeClass>(cachers, "runtimeclasses", name)
  if (cached !== undefined) return withClass(pod, cached)
  return Effect.flatMap(storage.find("runtimeclasses" as Resource, "", name!, deadline_ms), (found) =>
    found === undefined ? reject(pod, `pod rejected: RuntimeClass "${name}" not found`) : withClass(pod, found)
  )
}
