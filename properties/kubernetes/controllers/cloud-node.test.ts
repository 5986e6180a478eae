/** What an initialization may do to a Node's providerID. */
import { expect, it } from "vitest"
import { invalidInitialization } from "#model/controllers/cloud-node.ts"
import { uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import type { Node } from "#model/objects/node.ts"

const labels = { "node.kubernetes.io/instance-type": "t", "beta.kubernetes.io/instance-type": "t",
  "topology.kubernetes.io/zone": "z", "failure-domain.beta.kubernetes.io/zone": "z" }
const node = (spec: object) => ({ metadata: { name: "n", labels }, spec }) as unknown as Node
const why = (before: string | undefined, after: string) => invalidInitialization(
  node({ providerID: before, taints: [{ key: uninitializedTaint }] }), node({ providerID: after }),
  { id: "i-1", zone: "z", type: "t" })

it("sets the providerID only if the Node has none", () => {
  expect(why(undefined, "plimsoll:///z/i-1")).toBeUndefined()
  expect(why(undefined, "own")).toContain("providerID")
  expect(why("own", "own")).toBeUndefined()
  expect(why("own", "plimsoll:///z/i-1")).toContain("providerID")
})
