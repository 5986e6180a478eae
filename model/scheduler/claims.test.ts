import { expect, it } from "vitest"
import { volumeFilters } from "#model/scheduler/claims.ts"

it("a node's volume limit counts every claim but those that belong to no CSI driver", () => {
  const node = { metadata: { name: "one" } }
  const pod = { metadata: { namespace: "a" }, spec: { volumes: [{ persistentVolumeClaim: { claimName: "theirs" } }] } }
  const reasons = (...keys) => {
    const claims = { podClaims: [{ key: "a/own" }], limits: new Map([["one", 1]]), uncounted: new Set(keys) }
    return volumeFilters.NodeVolumeLimits(claims, [{ pod, node }])(node)
  }
  expect([reasons("a/theirs"), reasons("a/own")]).toEqual([[], []])
  expect(reasons("a/other")).toEqual(["node(s) exceed max volume count"])
})
