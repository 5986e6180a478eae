/**
 * NodeVolumeLimits: rejects nodes on which the pod's volumes would exceed the CSI driver's attach limit.
 * Source: plugins/nodevolumelimits/csi.go, v1.36.
 * Deviates: Volume limits do not count attachments whose pods are gone. There is one CSI driver, with a fixed limit.
 */
import { type Plugin, refusal } from "#impl/scheduler/framework.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const full = refusal("node(s) exceed max volume count", false)

export const nodeVolumeLimits: Plugin = {
  name: "NodeVolumeLimits",
  filter: ({ pod }, { volumes }) => {
    const wanted = claimsOf(pod)
    if (wanted.length === 0 || volumes === undefined) return undefined
    return ({ name, pods }) => {
      const limit = volumes.limitOf(name)
      if (limit === undefined) return undefined
      const there = new Set<string>()
      for (const other of pods.values()) for (const key of claimsOf(other.pod)) there.add(key)
      const added = wanted.filter((key) => !there.has(key)).length
      return added > 0 && there.size + added > limit ? full : undefined
    }
  },
  helps: (event, { pod }) => event.kind === "nodeAdded"
    || (event.kind === "assignedPodDeleted" && claimsOf(event.pod.pod).length > 0 && claimsOf(pod).length > 0)
}
