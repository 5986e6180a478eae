/** The capacity that the autoscaler expects of a new machine. */
import { expect, it } from "vitest"
import { censusOf } from "#impl/controllers/node-group/census.ts"

it("subtracts the DaemonSet pods of one of the group's own Nodes", () => {
  const capacity = { cpu: "2", memory: "1Ki" }
  const podOf = (kind: string) => ({ metadata: { ownerReferences: [{ kind, controller: true }] }, status: {},
    spec: { nodeName: "n", containers: [{ resources: { requests: { cpu: "500m", memory: "24" } } }] } })
  const node = { metadata: { name: "n" }, spec: {}, status: { conditions: [{ type: "Ready", status: "True" }] } }
  const { groups } = censusOf([{ name: "used", capacity }, { name: "empty", capacity }] as any,
    [{ name: "n", group: "used", state: "running" }] as any, [node] as any,
    [podOf("DaemonSet"), podOf("ReplicaSet")] as any, [])
  expect(groups.map((group) => group.capacity)).toEqual([{ cpu: "1500m", memory: "1000", pods: "109" }, capacity])
})
