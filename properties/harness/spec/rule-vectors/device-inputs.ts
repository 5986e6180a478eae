/** Inputs for the scheduler's DynamicResources plugin. */
import type { Inventory } from "#model/scheduler/devices/inventory.ts"
import { attribute, gpuDriver as driver, selecting, withClaims } from "#harness/generate/sessions/device-objects.ts"
import type { Cluster } from "#harness/spec/rule-vectors/node-inputs.ts"
import { node, pod } from "#harness/spec/rule-vectors/objects.ts"
import type { Inputs, Random } from "#harness/spec/rule-vectors/rule-file.ts"

export interface DeviceCluster extends Cluster, Inventory {}

const object = <T>(kind: string, metadata: object, spec: object, status?: object): T =>
  ({ apiVersion: "resource.k8s.io/v1", kind, metadata, spec, status }) as T

const slice = (nodeName: string, models: string): Inventory["slices"][number] =>
  object(
    "ResourceSlice",
    { name: nodeName },
    {
      driver,
      nodeName,
      pool: { name: nodeName, generation: 1, resourceSliceCount: 1 },
      devices: models.split("").map((model, i) => ({ name: `gpu-${i}`, attributes: { model: { string: model } } }))
    }
  )

const request = (amount: number | "All", model?: string): object => ({
  deviceClassName: "gpu",
  ...(amount === "All" ? { allocationMode: amount } : { allocationMode: "ExactCount", count: amount }),
  ...(model !== undefined && selecting(`${attribute("model")} == "${model}"`))
})

const claim = (
  name: string,
  requests: ReadonlyArray<object>,
  more: object,
  status = {}
): Inventory["claims"][number] => {
  const devices = { requests: requests.map((exactly, i) => ({ name: `r${i}`, exactly })), ...more }
  return object("ResourceClaim", { name, namespace: "default", uid: name }, { devices }, status)
}

const sameModel = { constraints: [{ matchAttribute: `${driver}/model` }] }
const results = [{ request: "r0", driver, pool: "n1", device: "gpu-0" }]
const holderOfFirst = claim("other", [request(1)], {}, { allocation: { devices: { results } } })

/** Each string is a node, and each of its letters the model of a device. Another claim holds the very first device. */
const cluster = (nodes: ReadonlyArray<string>, requests: ReadonlyArray<object>, more = {}): DeviceCluster => ({
  pod: pod("new", withClaims("own")),
  nodes: nodes.map((_, i) => node(`n${i + 1}`)),
  pods: [],
  claims: [claim("own", requests, more), holderOfFirst],
  classes: [object("DeviceClass", { name: "gpu" }, {})],
  slices: nodes.map((models, i) => slice(`n${i + 1}`, models))
})

const anyCluster = ({ chance, list, pick }: Random): DeviceCluster =>
  cluster(
    list(3, 3, () => list(1, 4, () => pick(["a", "b"])).join("")),
    list(1, 2, () => request(pick([1, 1, 2]), pick(["a", "b", undefined]))),
    chance(0.3) ? sameModel : {}
  )

export const deviceClaims: Inputs<DeviceCluster> = {
  chosen: {
    "one device": cluster(["a", "a", ""], [request(1)]),
    "a selector": cluster(["ab", "a", "b"], [request(1, "b")]),
    "all devices": cluster(["aa", "aa", ""], [request("All")]),
    "two devices of one model": cluster(["aab", "ab", "abb"], [request(2)], sameModel),
    "a first choice that the second request needs": cluster(["ab", "ab", "bb"], [request(1), request(1, "a")])
  },
  generated: [8, anyCluster]
}

/** The last alternative is any device, and every node has a free one. */
const preferring = (nodes: ReadonlyArray<string>, ...first: ReadonlyArray<object>): DeviceCluster => {
  const firstAvailable = [...first, request(1)].map((one, i) => ({ name: `a${i}`, ...one }))
  return cluster(nodes, [], { requests: [{ name: "r0", firstAvailable }] })
}

export const alternativeClaims: Inputs<DeviceCluster> = {
  chosen: {
    "a preferred model": preferring(["aa", "b", "ab"], request(1, "b")),
    "a preferred device that another claim has": preferring(["ba", "b", "a"], request(1, "b")),
    "three alternatives": preferring(["aa", "b", "bb"], request(2), request(1, "b"))
  },
  generated: [
    8,
    ({ list, pick }) =>
      preferring(
        list(3, 3, () => list(2, 4, () => pick(["a", "b"])).join("")),
        ...list(1, 3, () => request(pick([1, 2, 3]), pick(["a", "b"])))
      )
  ]
}
