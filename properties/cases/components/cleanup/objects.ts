/** The objects that the cases of the garbage collector and of the namespace controller share. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  create,
  createPod,
  type Fields,
  kept,
  labelled,
  named,
  ownerReference,
  podSpecWith,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import { counted, elsewhere, inNamespace, later, manual, own } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const maps = "configmaps"
export const owner = (name = "owner", metadata: Fields = {}): SessionStep =>
  kept(name, create(maps, named(name, {}, metadata)))
export const ownedBy = (...names: ReadonlyArray<string>): Fields => ({
  ownerReferences: names.map((name) => ownerReference(name, { blockOwnerDeletion: true }))
})
export const family = [owner(), owner("child", ownedBy("owner")), createPod("grandchild", manual(), ownedBy("child"))]
export const deleteOwner = (propagationPolicy: string): SessionStep => remove(maps, "owner", { propagationPolicy })
export const pods = (count: number): Counts => counted("pods", count)
export const goneOwner = {
  ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "00000000-0000-0000-0000-000000000000" }]
}

export const present = (name: string, count = 1, metadata: Fields = {}): Counts =>
  counted(maps, count, { metadata: { name, ...metadata } })
export const allGone = [...present("owner", 0), ...present("child", 0), ...pods(0)]
export const loosely = { ownerReferences: [ownerReference("owner")] }
export const role = (metadata: Fields = {}): SessionStep => create("clusterroles", named(own("role"), {}, metadata))

export const filled = (...content: Steps): Steps => [
  create("namespaces", named(elsewhere)),
  ...later(
    2_000,
    content.map((step) => inNamespace(elsewhere, step))
  )
]
export const deleteNamespace = remove("namespaces", elsewhere)
export const isGone = [...counted("namespaces", 1), ...allGone]

/** A deletion without a propagationPolicy orphans the dependents of a ReplicationController. */
export const idleController = (name: string, metadata: Fields = {}): SessionStep => {
  const template = { metadata: { labels: labelled(name) }, spec: podSpecWith() }
  return kept(name, create("replicationcontrollers", named(name, { spec: { replicas: 0, template } }, metadata)))
}
