/** A kubelet finds a mirror pod by name, so an outdated one gets the status of its static pod's successor. */
import type { Pod } from "#model/objects/pod.ts"
import { mirrorKey } from "#model/objects/pod/static.ts"
import type { History } from "#properties/framework/history.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"

/** True if the pod is a mirror pod whose manifest has been replaced or removed, even if it has returned since. */
export const hasBeenOutdated = (history: History, { metadata }: Pod): boolean => {
  const uid = metadata.annotations?.[mirrorKey]
  if (uid === undefined || history.part(Manifests).get(uid) === undefined) return false
  const manifest = history.part(Manifests).current.get(metadata.name)
  return manifest?.pod.metadata.uid !== uid || manifest.since.at_ms > history.now.pods.first(metadata.uid)!.at_ms
}
