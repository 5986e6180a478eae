/** A pod that uses a zonal volume is placed in that zone, whether the volume has zone labels or node affinity. */
import { describe, expect, it } from "vitest"
import { snapshotOf } from "#impl/scheduler/framework.ts"
import { podInfo } from "#impl/scheduler/node-info.ts"
import { volumeBinding } from "#impl/scheduler/plugins/volume-binding.ts"
import { volumeZone } from "#impl/scheduler/plugins/volume-zone.ts"
import type { Volumes } from "#impl/scheduler/volumes.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { bindCompleted } from "#model/objects/volume-constants.ts"

const node = (name: string, labels: object): Node =>
  ({ metadata: { name, labels }, spec: {}, status: { allocatable: {} } }) as unknown as Node
const nodes = [node("a", { [zoneLabel]: "zone-a" }), node("b", { [zoneLabel]: "zone-b" }), node("bare", {})]
const pod = podInfo({
  metadata: { name: "writer", namespace: "default", uid: "1" }, status: {},
  spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
} as unknown as Pod)
const claim = { metadata: { annotations: { [bindCompleted]: "yes" } }, spec: { volumeName: "v" }, status: {} }

const rejectedBy = (
  plugin: typeof volumeZone, volume: object | undefined, podClaim: object = claim
): ReadonlyArray<string> => {
  const volumes = { claim: () => podClaim, volumeOf: () => volume, waitsForConsumer: () => true,
    hasCapacityFor: () => true,
    offers: () => () => ({ bindings: [], claimsToProvision: [] })
  } as unknown as Volumes
  const snapshot = { ...snapshotOf(nodes, []), volumes }
  if (plugin.preFilter!(pod, snapshot) !== undefined) return ["all"]
  const filter = plugin.filter!(pod, snapshot)
  return snapshot.nodes.filter((one) => filter?.(one) !== undefined).map(({ name }) => name)
}

describe("a volume in one zone", () => {
  it("restricts nodes by its zone label, and a node without that label matches (VolumeZone)", () => {
    expect(rejectedBy(volumeZone, { metadata: { labels: { [zoneLabel]: "zone-a" } }, spec: {} })).toEqual(["b"])
    expect(rejectedBy(volumeZone, { metadata: { labels: { [zoneLabel]: "zone-a__zone-b" } }, spec: {} })).toEqual([])
    expect(rejectedBy(volumeZone, { metadata: {}, spec: {} })).toEqual([])
    expect(rejectedBy(volumeZone, undefined)).toEqual(["all"])
  })
  it("restricts nodes by its node affinity (VolumeBinding)", () => {
    const terms = [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: ["zone-b"] }] }]
    const spec = { nodeAffinity: { required: { nodeSelectorTerms: terms } } }
    expect(rejectedBy(volumeBinding, { metadata: {}, spec })).toEqual(["a", "bare"])
    expect(rejectedBy(volumeBinding, { metadata: {}, spec: {} })).toEqual([])
  })
})

it("a pod whose claim names a volume waits until it is bound, regardless of the binding mode", () => {
  const waiting = (spec: object): object => ({ metadata: {}, spec, status: {} })
  expect(rejectedBy(volumeBinding, undefined, waiting({ volumeName: "v" }))).toEqual(["all"])
  expect(rejectedBy(volumeBinding, undefined, waiting({}))).toEqual([])
})

it("a claim with the bind-completed annotation but no volumeName is not bound", () => {
  expect(rejectedBy(volumeBinding, undefined, { ...claim, spec: {} })).toEqual([])
})
