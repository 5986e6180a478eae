import { describe, expect, it } from "vitest"
import type { Pod } from "#model/objects/pod.ts"
import { defaultPod, qosClassOf } from "#model/objects/pod/defaults.ts"
import { placedRequestsOf, requestsOf, scoredRequestsOf } from "#model/objects/requests.ts"

const specOf = (resources: object, ofContainer = {}, overhead = {}) => {
  const containers = [{ name: "main", image: "app", resources: ofContainer }]
  return defaultPod({ spec: { resources, containers, overhead } } as unknown as Pod).spec
}
const limits = { cpu: "2", memory: "1Ki" }

describe("a pod's own resources", () => {
  it.each([
    [{ limits }, {}, "Guaranteed", 2_000, 1_024],
    [{ limits }, { requests: { cpu: "1" } }, "Burstable", 1_000, 1_024],
    [{ requests: { cpu: "3" } }, { limits }, "Burstable", 3_000, 1_024],
    [{ requests: { cpu: "0" } }, {}, "BestEffort", 0, 0]
  ])("%j with a container's %j make it %s", (resources, ofContainer, qosClass, cpu, memory) => {
    const spec = specOf(resources, ofContainer)
    expect(qosClassOf(spec)).toBe(qosClass)
    expect(requestsOf(spec)).toEqual({ cpu, memory, pods: 1 })
  })

  it("do not include the overhead", () => {
    expect(requestsOf(specOf({ limits }, {}, { cpu: "250m" }))["cpu"]).toBe(2_250)
  })

  it("default to the containers' limits of huge pages", () => {
    const pages = { "hugepages-2Mi": "4Mi" }
    expect(specOf({ limits }, { limits: pages }).resources).toMatchObject({ limits: pages, requests: pages })
  })

  it("count for the score of free resources only once it is on a node", () => {
    const spec = specOf({ requests: { cpu: "3" } })
    expect(scoredRequestsOf(spec).cpu).toBe(100)
    expect(placedRequestsOf(spec)).toEqual({ cpu: 3_000, memory: scoredRequestsOf(spec).memory })
  })
})
