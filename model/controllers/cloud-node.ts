/**
 * cloud-node: the Node of a cloud instance registers with the uninitialized taint, which keeps pods off until the
 * controller has added the cloud's metadata.
 *
 * States: those of the shared controller sync (model/controller.ts); a Node's lifecycle is node-ipam.node.
 * Time:   none.
 * Errors: the controller retries if the cloud does not respond or does not know the instance yet.
 * Source: kubernetes.io, "Cloud Controller Manager Administration"; cloud-provider controllers/node/node_controller.go,
 *         v0.36.
 */
import { providerScheme, uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"

/** True if the Node has the uninitialized taint, with any effect. */
export const isUninitialised = ({ spec }: Node): boolean =>
  (spec.taints ?? []).some(({ key }) => key === uninitializedTaint)

/** The cloud's metadata for the instance with the Node's name. */
export interface Known {
  readonly id: string
  readonly zone: string
  readonly type: string
}

/** Each label under its current name and its name before 1.17. */
const labelsOf = ({ type, zone }: Known): Readonly<Record<string, string>> => ({
  "node.kubernetes.io/instance-type": type, "beta.kubernetes.io/instance-type": type,
  "topology.kubernetes.io/zone": zone, "failure-domain.beta.kubernetes.io/zone": zone
})

/** Why the update that removes the taint is invalid. It must add the cloud's metadata and change nothing else. */
export const invalidInitialization = (before: Node, after: Node, known: Known | undefined): string | undefined => {
  if (known === undefined) return "but the cloud has no such instance"
  const { providerID = "", taints = [], ...spec } = after.spec
  const { providerID: given = "", taints: had = [], ...rest } = before.spec
  const expected = given !== "" ? given : `${providerScheme}${known.zone}/${known.id}`
  if (providerID !== expected) return `with providerID "${providerID}", expected "${expected}"`
  const labels = { ...before.metadata.labels, ...labelsOf(known) }
  if (!equal(after.metadata.labels, labels)) {
    return `with labels ${JSON.stringify(after.metadata.labels)}, expected ${JSON.stringify(labels)}`
  }
  const remainingTaints = had.filter(({ key }) => key !== uninitializedTaint)
  return equal({ ...spec, taints }, { ...rest, taints: remainingTaints }) ? undefined
    : `and its spec changed from ${JSON.stringify(before.spec)} to ${JSON.stringify(after.spec)}`
}
/** @deprecated Use `invalidInitialization`. */
export const lawfulStart = invalidInitialization
