/** Removes the finalizers that wait for a server which the controller cannot use, as an administrator would. */
import type { State } from "#properties/harness/operator/state.ts"
import type { LiveCluster } from "#properties/harness/serve/live-cluster.ts"
import { sendOwn } from "#properties/harness/serve/owned-controller.ts"

export const removeFinalizers = async (cluster: LiveCluster, blocked: State): Promise<void> => {
  for (const { blockedBy, resource, uid } of blocked) {
    const object = [...cluster.committed(resource).values()].find(({ metadata }) => metadata.uid === uid)
    if (object === undefined) continue
    const { finalizers = [], name, namespace = "" } = object.metadata
    const patch = { metadata: { finalizers: finalizers.filter((finalizer) => !blockedBy.includes(finalizer)) } }
    let isDone = false
    void sendOwn(cluster, { verb: "patch", resource, namespace, name, patch }).then(() => (isDone = true))
    await cluster.clock.until(() => isDone)
  }
}
