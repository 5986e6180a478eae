/** kubeadm has not annotated its Nodes since 1.34. So the Nodes get a mark if other objects show kubeadm. */
import type { ApiObject } from "#model/kinds.ts"
import { kubeadmKey } from "#properties/application/forecast/platforms.ts"
import type { Found } from "#harness/manifests/snapshot/read.ts"

/** Source: kubernetes v1.36, cmd/kubeadm/app/constants/constants.go. */
const showsKubeadm = ({ object: { metadata }, resource }: Found): boolean => {
  if (metadata.namespace !== "kube-system") return false
  if (resource === "configmaps") return metadata.name === "kubeadm-config"
  return (
    resource === "pods" &&
    Object.keys(metadata.annotations ?? {}).some((key) => key.startsWith("kubeadm.kubernetes.io/"))
  )
}

/** The annotation for the Nodes, if the input shows what has installed them. */
export const installerOf = (found: ReadonlyArray<Found>): string | undefined =>
  found.some(showsKubeadm) ? kubeadmKey : undefined

export const withInstaller = (object: ApiObject, key: string | undefined): ApiObject => {
  if (key === undefined || object.kind !== "Node") return object
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [key]: "true" } } }
}
