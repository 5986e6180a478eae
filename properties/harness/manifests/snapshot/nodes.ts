/** The Nodes of --cluster, for a snapshot that lacks them. */
import type { ApiObject } from "#model/kinds.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { readDocuments } from "#harness/files/decode.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { clusterFor, readClusterDescription } from "#harness/manifests/cluster-description.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { objectsIn } from "#harness/manifests/render/manifest.ts"
import type { Found } from "#harness/manifests/snapshot/read.ts"

/** A path, or a description itself. */
export type Nodes = string | ClusterDescription | undefined

const nodesOf = (description: ClusterDescription): ReadonlyArray<object> =>
  clusterFor([], description).topology.workers.map(({ capacity, labels, name, taints, zone }) => ({
    metadata: {
      name,
      labels: { "kubernetes.io/os": "linux", "kubernetes.io/hostname": name, [zoneLabel]: zone, ...labels }
    },
    spec: { taints },
    status: { allocatable: { pods: "110", ...capacity } }
  }))

const nodesAt = (path: string): ReadonlyArray<object> => {
  const description = readClusterDescription(path)
  const documents = readDocuments(path)
  if (fieldOf(documents[0]?.value, "kind") === undefined) return nodesOf(description)
  return documents.flatMap(objectsIn).map(({ object }) => object)
}

/** Throws BadInput. */
export const describedNodes = (given: Nodes): ReadonlyArray<Found> => {
  if (given === undefined) return []
  const nodes = typeof given === "string" ? nodesAt(given) : nodesOf(given)
  return nodes.map((object) => ({ resource: "nodes", object: object as ApiObject }))
}
