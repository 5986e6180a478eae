/** The keys and values that the clients of the etcd rig write. They are ConfigMaps, so commits are ordinary events. */

export const prefix = "/registry/configmaps/default/"

/** `id` names the write. Without `uid`, the object has the same one whenever it exists. */
export const configMap = (key: string, id: string, uid?: string): object => {
  const name = key.slice(prefix.length)
  const metadata = { name, namespace: "default", uid: uid ?? name, creationTimestamp: "2026-01-01T00:00:00Z" }
  return { apiVersion: "v1", kind: "ConfigMap", metadata, data: { id } }
}
