/**
 * ephemeral-volume: creates the claim of each generic ephemeral volume. The pod owns the claim, so the garbage
 * collector deletes it. Spec: model/controllers/ephemeral-volume.ts.
 *
 * Source: pkg/controller/volume/ephemeral/controller.go, v1.36.
 * Deviates: If the claim of a pod's volume belongs to another owner, the ephemeral volume controller waits for its
 * deletion. Kubernetes also retries the pod with a backoff. No property sees this, because such a retry makes no
 * request but for an Event, and Events are a best effort.
 */
import { controller as make, ownerReference, type Plan, type Seen, type Write } from "#impl/controller.ts"
import { keyOf } from "#model/kinds.ts"
import { workers } from "#model/limits/controllers/ephemeral-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimNameOf, claimsOf } from "#model/objects/volume-constants.ts"

const needsClaims = ({ metadata, spec }: Pod): boolean =>
  metadata.deletionTimestamp === undefined && spec.volumes?.some(({ ephemeral }) => ephemeral !== undefined) === true

const plan = ({ object: pod, view }: Seen<"pods", never, {}>): Plan<"pods"> => {
  const { namespace } = pod.metadata
  const writes: Array<Write> = []
  for (const volume of pod.spec.volumes ?? []) {
    const template = volume.ephemeral?.volumeClaimTemplate
    if (template === undefined) continue
    const name = claimNameOf(pod, volume)!
    if (view.of("persistentvolumeclaims").get(`${namespace}/${name}`) !== undefined) continue
    const metadata = { ...template.metadata, name, namespace, ownerReferences: [ownerReference("pods", pod)] }
    const object = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: template.spec } as const
    writes.push({ verb: "create", resource: "persistentvolumeclaims", object })
  }
  return { writes }
}

export const controller = make<"pods">("ephemeral-volume-controller", {
  queue: "ephemeral_volume",
  of: "pods",
  workers,
  parts: {},
  wakes: (pod, isNew) => isNew && needsClaims(pod),
  isOver: (pod) => !needsClaims(pod),
  also: {
    persistentvolumeclaims: (claim, view, change) =>
      change === "deleted" ? view.of("pods").index("claim", claimsOf)(keyOf(claim)).filter(needsClaims).map(keyOf) : []
  },
  plan
})
