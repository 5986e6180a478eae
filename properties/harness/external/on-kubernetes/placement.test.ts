import { expect, it } from "vitest"
import { aimedAtSamePods } from "#harness/external/on-kubernetes/placement.ts"

const workers = ["a", "b", "c"].map((letter) => ({ name: `node-${letter}`, zone: `zone-${letter}` }))
const apply = { type: "apply", objects: [{ spec: { nodeName: "node-a" } }] }
const steps = [apply, { type: "drain", node: "node-a" }, { type: "loseZone", zone: "zone-a" }]
const input = { topology: { workers }, faults: [{ process: "kubelet/node-a" }], script: { steps } }

const bound = (nodeName: string) => {
  const object = { kind: "Pod", metadata: { name: "db", uid: "1" }, spec: { nodeName }, status: {} }
  return { entity: "1", event: { type: "object.updated", resource: "pods", object } }
}
const drained = { event: { type: "step.began", step: steps[1] } }

it("the disruptions follow the pod that they met in the simulator", () => {
  const { faults, script } = aimedAtSamePods(input, [bound("node-a"), drained, bound("node-b")], [bound("node-c")])
  expect(script.steps).toEqual([apply, { type: "drain", node: "node-c" }, { type: "loseZone", zone: "zone-c" }])
  expect(faults).toEqual([{ process: "kubelet/node-c" }])
})

it("nothing changes if the pod has the same node", () => {
  expect(aimedAtSamePods(input, [bound("node-a")], [bound("node-a")])).toBeUndefined()
})
