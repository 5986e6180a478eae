/** The fault "namesake": an object is replaced by a copy with a new uid. */
import type { Mutation } from "#impl/client/recorder.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { sendOwn } from "#harness/external/server/owned-controller.ts"

/** Deletes the target of a deletion whatever its finalizers, and creates the copy. */
export const replaceByNamesake = async (cluster: LiveCluster, write: Mutation): Promise<void> => {
  if (write.verb !== "delete") return
  const { name, namespace, resource } = write
  const found = cluster.committed(resource).get(namespace === "" ? name : `${namespace}/${name}`)
  if (found === undefined || found.metadata.deletionTimestamp !== undefined) return
  const { resourceVersion: _version, uid: _uid, ...metadata } = found.metadata
  const target = { resource, namespace, name }
  await sendOwn(cluster, { verb: "delete", ...target, gracePeriodSeconds: 0, propagationPolicy: "Background" })
  await sendOwn(cluster, { verb: "patch", ...target, patch: { metadata: { finalizers: null } } })
  await sendOwn(cluster, { verb: "create", resource, namespace, object: { ...found, metadata } })
}
