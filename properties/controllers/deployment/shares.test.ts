/** Checks proportional scaling on synthetic histories. */
import { describe, expect, it } from "vitest"
import { scalesProportionally } from "#properties/controllers/deployment/shares.ts"
import { broken, Commits, type Given } from "#properties/testing/history.ts"
import { always } from "#properties/property.ts"

const property = always("test.shares", "shares", [], scalesProportionally)
const templateOf = (image: string) => ({ metadata: {}, spec: { containers: [{ name: "main", image }] } })

const deployment = (replicas: number) => ({
  kind: "Deployment", metadata: { name: "shop", namespace: "default", uid: "d" }, status: {},
  spec: { replicas, strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    template: templateOf("new") }
})
/** `size` is the desired-replicas annotation. A newly adopted ReplicaSet has none. */
const set = (uid: string, replicas: number, size: number | undefined) => ({
  kind: "ReplicaSet", status: { replicas },
  metadata: {
    name: `shop-${uid}`, namespace: "default", uid, creationTimestamp: `2026-01-01T00:00:0${uid}Z`,
    ownerReferences: [{ kind: "Deployment", uid: "d", controller: true }],
    ...size === undefined ? {} : { annotations: { "deployment.kubernetes.io/desired-replicas": `${size}`,
      "deployment.kubernetes.io/max-replicas": `${size + 1}` } }
  },
  spec: { replicas, template: templateOf(uid) }
})
type Update = readonly [at_ms: number, uid: string, replicas: number, size: number | undefined]

/** The Deployment is scaled at 50 s. */
const violationOf = (sizes: readonly [number, number], update: ReadonlyArray<Update>): string | undefined => {
  const commits = new Commits()
  const put = ([at_ms, ...of]: Update): Given => commits.put(at_ms, "replicasets", set(...of))
  // From here on the trace shows which client scales them.
  const heard = { type: "write.requested", resource: "replicasets", agent: "kube-controller-manager", key: "" }
  return broken(property, [
    [1_000, "api-server/0", heard],
    commits.put(1_000, "deployments", deployment(sizes[0])), ...update.filter(([at_ms]) => at_ms < 50_000).map(put),
    commits.put(50_000, "deployments", deployment(sizes[1])), ...update.filter(([at_ms]) => at_ms >= 50_000).map(put)
  ])
}

describe("proportionally scaled ReplicaSets", () => {
  const before: ReadonlyArray<Update> = [[2_000, "1", 4, 4], [3_000, "2", 1, 4]]
  it("keep their proportions", () => {
    expect(violationOf([4, 8], [...before, [50_100, "1", 7, 8], [50_200, "2", 2, 8]])).toBeUndefined()
    expect(violationOf([4, 8], [...before, [50_100, "1", 5, 8], [50_200, "2", 4, 8]])).toContain("had 4 pods and got 1")
    expect(violationOf([4, 8], [...before, [50_100, "1", 7, 8], [50_200, "2", 1, 8]]))
      .toContain("ReplicaSets request 8")
  })
  it("may get other shares if the controller had not observed their latest sizes", () => {
    const late: Update = [48_000, "1", 3, 4]
    expect(violationOf([4, 8], [...before, late, [50_100, "1", 5, 8], [50_200, "2", 4, 8]])).toBeUndefined()
  })
  it("exceed the total if an adopted one cannot shrink enough", () => {
    const adopted: ReadonlyArray<Update> = [[2_000, "1", 1, 1], [3_000, "2", 1, 1], [4_000, "3", 4, undefined]]
    const shared: ReadonlyArray<Update> = [[50_100, "3", 0, 4], [50_200, "1", 3, 4], [50_300, "2", 3, 4]]
    expect(violationOf([1, 4], [...adopted, ...shared])).toBeUndefined()
  })
})
