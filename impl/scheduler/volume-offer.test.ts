/** A WaitForFirstConsumer claim gets the smallest available volume on the node, or else a newly provisioned one. */
import { expect, it } from "vitest"
import { offerOf } from "#impl/scheduler/volume-offer.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { selectedNode } from "#model/objects/volume-constants.ts"

const claim = (name: string, storage: string, annotations = {}): PersistentVolumeClaim => ({
  metadata: { name, namespace: "default", uid: name, annotations }, status: {},
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } }, storageClassName: "local" }
}) as unknown as PersistentVolumeClaim
const volume = (name: string, storage: string, zone: string, claimRef?: object): PersistentVolume => {
  const terms = [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone] }] }]
  return { metadata: { name }, status: { phase: "Available" }, spec: {
    accessModes: ["ReadWriteOnce"], capacity: { storage }, claimRef, storageClassName: "local",
    nodeAffinity: { required: { nodeSelectorTerms: terms } }
  } } as unknown as PersistentVolume
}
const node = { name: "a", labels: { [zoneLabel]: "a" } }
const volumes = [volume("big", "9Gi", "a"), volume("small", "1Gi", "a"), volume("middle", "5Gi", "a"),
  volume("far", "1Gi", "b")]
const had = (waiting: ReadonlyArray<PersistentVolumeClaim>, canProvision = false, all = volumes) => {
  const offer = offerOf(waiting, all, node, () => canProvision)
  return offer && { claimsToProvision: offer.claimsToProvision.map(({ metadata }) => metadata.name),
    bindings: offer.bindings.map((one) => `${one.claim.metadata.name} ${one.volume.metadata.name}`) }
}

it("the smallest claim is matched first, to the smallest volume that fits", () => {
  expect(had([claim("y", "4Gi"), claim("x", "1Gi")])).toEqual({ bindings: ["x small", "y middle"],
    claimsToProvision: [] })
})
it("a claim without a matching volume is provisioned, if its class has a provisioner", () => {
  expect(had([claim("x", "10Gi")])).toBeUndefined()
  expect(had([claim("x", "10Gi")], true)).toEqual({ bindings: [], claimsToProvision: ["x"] })
})
it("a claim with a selected node is provisioned on that node only", () => {
  expect(had([claim("x", "1Gi", { [selectedNode]: "a" })], true)).toEqual({ bindings: [], claimsToProvision: ["x"] })
  expect(had([claim("x", "1Gi", { [selectedNode]: "b" })], true)).toBeUndefined()
})
it("a pre-bound volume matches only its own claim", () => {
  const kept = volume("kept", "9Gi", "a", { namespace: "default", name: "x" })
  expect(had([claim("x", "1Gi")], false, [...volumes, kept])).toEqual({ bindings: ["x kept"], claimsToProvision: [] })
  expect(had([claim("y", "9Gi")], false, [kept])).toBeUndefined()
})
