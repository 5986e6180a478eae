/**
 * NodeVolumeLimits: rejects nodes on which the pod's volumes would exceed the CSI driver's attach limit.
 * Source: plugins/nodevolumelimits/csi.go, v1.36.
 * Deviates: Volume limits do not count attachments whose pods are gone. (row attachments-not-counted)
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const limitExceeded = rejection("node(s) exceed max volume count", false)

export const nodeVolumeLimits: Plugin = {
  name: "NodeVolumeLimits",
  filter: ({ pod }, { volumes }) => {
    const podClaims = claimsOf(pod)
    if (podClaims.length === 0 || volumes === undefined) return undefined
    const drivers = [...new Set(podClaims.flatMap((key) => volumes.driverOf(key) ?? []))]
    return ({ name, pods }) => {
      const isExceeded = (driver: string): boolean => {
        const limit = volumes.limitOf(name, driver)
        if (limit === undefined) return false
        const isOfDriver = (key: string): boolean => volumes.driverOf(key) === driver
        const onNode = new Set([...pods.values()].flatMap((other) => claimsOf(other.pod).filter(isOfDriver)))
        const added = new Set(podClaims.filter((key) => isOfDriver(key) && !onNode.has(key)))
        return added.size > 0 && onNode.size + added.size > limit
      }
      return drivers.some(isExceeded) ? limitExceeded : undefined
    }
  },
  queueingHint: (event, { pod }) => event.kind === "nodeAdded"
    || (event.kind === "claimChanged" && claimsOf(pod).includes(event.claim))
    || (event.kind === "assignedPodDeleted" && claimsOf(event.pod.pod).length > 0 && claimsOf(pod).length > 0)
}
