/**
 * VolumeZone: accepts only nodes that match the zone and region labels of the pod's volumes.
 * Source: plugins/volumezone/volume_zone.go, v1.36.
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"
import type { Labels } from "#impl/scheduler/node-info.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const zoneConflict = rejection("node(s) had no available volume zone", true)
const betaPrefix = "failure-domain.beta.kubernetes.io/"
const currentPrefix = "topology.kubernetes.io/"
const keys = [betaPrefix, currentPrefix].flatMap((prefix) => [`${prefix}zone`, `${prefix}region`])

/** A volume may be in several zones: "zone-a__zone-b". A list with an empty item is ignored. */
const matchesLabel = (volume: Labels, node: Labels, key: string): boolean => {
  const zones = (volume[key] ?? "").split("__")
  return zones.includes("") || zones.includes(node[key] ?? node[key.replace(betaPrefix, currentPrefix)] ?? "")
}

/** A node with none of the labels matches every volume. */
const matchesZone = (volume: Labels, node: Labels): boolean => keys.every((key) => node[key] === undefined)
  || keys.every((key) => matchesLabel(volume, node, key))

export const volumeZone: Plugin = {
  name: "VolumeZone",
  /** Checks only claims that have a volume. VolumeBinding rejects the others, or binds them on the chosen node. */
  preFilter: ({ pod }, { volumes }) => {
    const missing = volumes === undefined ? [] : claimsOf(pod).flatMap((key) => {
      const { volumeName = "" } = volumes.claim(key)!.spec
      return volumeName === "" || volumes.volumeOf(key) !== undefined ? [] : [volumeName]
    })
    return missing.length === 0 ? undefined : rejection(`persistentvolume "${missing[0]}" not found`, true)
  },
  filter: ({ pod }, { volumes }) => {
    const labels = volumes === undefined ? []
      : claimsOf(pod).map((key): Labels => volumes.volumeOf(key)?.metadata.labels ?? {})
    return labels.length === 0 ? undefined
      : (node) => labels.every((one) => matchesZone(one, node.labels)) ? undefined : zoneConflict
  },
  queueingHint: (event, { pod }) => event.kind === "nodeAdded"
    || (event.kind === "nodeUpdated"
      && keys.some((key) => event.node.labels[key] !== event.before.metadata.labels?.[key]))
    || (event.kind === "claimChanged" && claimsOf(pod).includes(event.claim))
}
