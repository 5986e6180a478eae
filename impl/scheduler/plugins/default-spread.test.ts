import { expect, it } from "vitest"
import { snapshotOf } from "#impl/scheduler/framework.ts"
import { podInfo } from "#impl/scheduler/node-info.ts"
import { podTopologySpread } from "#impl/scheduler/plugins/pod-topology-spread.ts"

const node = (name) => ({ spec: {}, status: {},
  metadata: { name, labels: { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": name[0] } } })
const pod = (uid, kind, nodeName) => ({ status: {}, spec: { containers: [], nodeName },
  metadata: { name: uid, uid, namespace: "default", ownerReferences: [{ controller: true, kind, uid: kind }] } })

it("the default constraints prefer another zone, then another node, for the pods of a ReplicaSet only", () => {
  const scores = (kind, spreadsByDefault) => {
    const { nodes } = snapshotOf(["a1", "a2", "b1"].map(node), [pod("placed", kind, "a1")])
    return podTopologySpread.score(podInfo(pod("new", kind)), nodes, { nodes, spreadsByDefault })
  }
  // The sums are 6 + ln 5 + ln 4, 6 + ln 4 and 6, which round to 9, 7 and 6.
  expect(scores("ReplicaSet", true)).toEqual([66, 88, 100])
  expect(scores("ReplicaSet", false)).toBeUndefined()
  expect(scores("Job", true)).toBeUndefined()
})

it("a default constraint adds nothing for a node without its key", () => {
  const bare = { ...node("a2"), metadata: { name: "a2", labels: { "topology.kubernetes.io/zone": "a" } } }
  const { nodes } = snapshotOf([node("a1"), bare], [])
  // The sums are 2 + 4 and 4.
  expect(podTopologySpread.score(podInfo(pod("new", "ReplicaSet")), nodes, { nodes, spreadsByDefault: true }))
    .toEqual([66, 100])
})
