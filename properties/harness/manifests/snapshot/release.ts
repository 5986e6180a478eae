/** Finds the release of the cluster that a snapshot shows. */
import { defaultRelease, releaseOf } from "#model/kinds/releases.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { readClusterDescription } from "#harness/manifests/cluster-description.ts"
import { chooseRelease, type ChosenRelease } from "#harness/manifests/kubernetes-release.ts"
import type { Nodes } from "#harness/manifests/snapshot/nodes.ts"
import type { ClusterState, Found } from "#harness/manifests/snapshot/read.ts"

export interface SnapshotRelease extends ChosenRelease {
  /** The known release that the run follows. */
  readonly followed: string
  readonly isStated: boolean
}

const controlPlaneImage = /\bkube-(?:apiserver|controller-manager)(?:-\w+)?:(v[\d.]+)/

const releaseOfPod = ({ object, resource }: Found): string | undefined => {
  if (resource !== "pods" || object.metadata.namespace !== "kube-system") return undefined
  const [container] = [fieldOf(object, "spec.containers")].flat()
  return releaseOf(controlPlaneImage.exec(String(fieldOf(container, "image")))?.[1])
}

export const releaseOfSnapshot = (
  state: ClusterState,
  found: ReadonlyArray<Found>,
  { cluster, kubernetes }: { readonly cluster?: Nodes; readonly kubernetes?: string | number | undefined }
): SnapshotRelease => {
  const description = typeof cluster === "string" ? readClusterDescription(cluster) : cluster
  const nodes = found.filter(({ resource }) => resource === "nodes")
  const stated = kubernetes ?? description?.kubernetes
  const chosen = chooseRelease({
    stated,
    ofControlPlane: state.release ?? found.map(releaseOfPod).find((release) => release !== undefined),
    ofNodes: nodes.map(({ object }) => releaseOf(fieldOf(object, "status.nodeInfo.kubeletVersion")))
  })
  return { ...chosen, followed: chosen.topology.kubernetes ?? defaultRelease, isStated: stated !== undefined }
}
