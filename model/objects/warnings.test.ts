import { expect, it } from "vitest"
import { defaultPodSpec } from "#model/objects/pod/defaults.ts"
import { warningsAbout } from "#model/objects/warnings.ts"

const deployment = (second: string, memory: string) => {
  const env = [
    { name: "A", value: "1" },
    { name: "A", value: second }
  ]
  const spec = defaultPodSpec({ containers: [{ name: "a", image: "a", env, resources: { limits: { memory } } }] })
  return { metadata: { name: "web", generation: 1 }, spec: { template: { metadata: {}, spec } } }
}

it("warns about a hidden variable and a fraction of a byte, unless the spec is unchanged", () => {
  const doubtful = deployment("2", "100m")
  expect(warningsAbout("deployments", doubtful).map((warning) => warning.split(":")[0])).toEqual([
    "spec.template.spec.containers[0].resources.limits[memory]",
    "spec.template.spec.containers[0].env[1]"
  ])
  expect(warningsAbout("deployments", doubtful, doubtful)).toEqual([])
  expect(warningsAbout("deployments", deployment("$(A):2", "100Mi"))).toEqual([])
})
