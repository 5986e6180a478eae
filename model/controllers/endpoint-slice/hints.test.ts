import { expect, it } from "vitest"
import { differenceOfHints } from "#model/controllers/endpoint-slice/hints.ts"
import type { Service } from "#model/objects/service.ts"

const [forZones, forNodes] = [[{ name: "a" }], [{ name: "n" }]]
const choices = {
  none: undefined,
  zone: { forZones },
  node: { forNodes },
  both: { forZones, forNodes },
  otherZone: { forZones: [{ name: "b" }] }
}
const unready = { conditions: { ready: false } }

it.each([
  [undefined, {}, ["none"]],
  [undefined, unready, ["none"]],
  ["PreferClose", {}, ["zone"]],
  ["PreferSameZone", {}, ["zone"]],
  ["PreferSameZone", { zone: "" }, ["none"]],
  ["PreferSameZone", unready, Object.keys(choices)],
  ["PreferSameNode", {}, ["both"]],
  ["PreferSameNode", { zone: "" }, ["node"]]
])("with %s, an endpoint with %j may have the hints %j", (trafficDistribution, own, allowed) => {
  const service = { metadata: {}, spec: { trafficDistribution } } as Service
  const endpoint = { addresses: ["10.0.0.1"], conditions: { ready: true }, nodeName: "n", zone: "a", ...own }
  const valid = Object.entries(choices).filter(
    ([, hints]) => differenceOfHints(service, { ...endpoint, ...(hints && { hints }) }, 0) === undefined
  )
  expect(valid.map(([name]) => name)).toEqual(allowed)
})
