/** Properties of generic ephemeral volumes. Those of the garbage collector cover the deletion of the claims. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { templatesOf, wrongField } from "#model/controllers/ephemeral-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import { creationBy, writersAndFaults } from "#properties/controller/decisions.ts"
import { retried_ms } from "#properties/history/bounds.ts"
import { always, type Context, leadsTo, type Property, sometimes } from "#properties/property.ts"

const queue = "ephemeral_volume"

const missingClaim = (pod: Pod, { now }: Context): string | undefined => {
  if (pod.spec.volumes?.some(({ ephemeral }) => ephemeral) !== true) return undefined
  const names = [...templatesOf(pod).keys()]
  return names.find((name) => now.persistentvolumeclaims.named(`${pod.metadata.namespace}/${name}`) === undefined)
}

/** Admission may refuse a claim for ever. */
const mayBeRefused = ({ metadata: { namespace } }: Pod, { now }: Context): boolean => {
  const limits = now.limitranges.by("namespace", namespace).flatMap(({ spec }) => spec.limits ?? [])
  const quotas = now.resourcequotas.by("namespace", namespace).flatMap(({ spec }) => Object.keys(spec.hard ?? {}))
  return (
    now.namespaces.named(namespace)?.status.phase === "Terminating" ||
    limits.some(({ type }) => type === "PersistentVolumeClaim") ||
    quotas.some((name) => /(persistentvolumeclaims|requests\.storage)$/.test(name))
  )
}

export const properties: ReadonlyArray<Property> = [
  always({
    id: "ephemeral-volume.claim-matches-template",
    says: "the claim of an ephemeral volume is named after the pod and the volume, and has its owner and template",
    each: "persistentvolumeclaims.created",
    needs: ["pods", writersAndFaults],
    while: (_, { history, line }) => creationBy("pods", history, line) !== undefined,
    check: (claim, { history, line }) => {
      const pod = creationBy("pods", history, line)!.owner
      const field = wrongField(pod, claim)
      return field === undefined || `was created with a wrong ${field}`
    }
  }),
  leadsTo({
    id: "ephemeral-volume.claim-created",
    says: "each ephemeral volume of a pod that is not terminating eventually has a claim",
    each: "pods",
    needs: ["persistentvolumeclaims"],
    optional: ["limitranges", "resourcequotas", "namespaces"],
    while: (pod, context) => !hasDeletionTimestamp(pod) && missingClaim(pod, context) !== undefined,
    related: { persistentvolumeclaims: ({ metadata }, { now }) => now.pods.by("namespace", metadata.namespace) },
    unless: [{ name: "admission-limits-claims", when: mayBeRefused }],
    by: "controller-manager",
    reads: ["pods", "persistentvolumeclaims"],
    queue,
    within_ms: retried_ms,
    detail: (pod, context) => `the claim ${missingClaim(pod, context)} does not exist`
  }),
  sometimes({
    id: "ephemeral-volume.mounted",
    says: "a pod mounts a generic ephemeral volume",
    each: "volume.mounted",
    while: ({ podUid, volume }, { now }) =>
      now.pods.known(podUid)?.spec.volumes?.some(({ ephemeral, name }) => ephemeral && name === volume) === true
  })
]
