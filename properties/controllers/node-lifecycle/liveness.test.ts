/** Each duty is reported when a fault-free leader leaves it undone, and only after its deadline. */
import { expect, it } from "vitest"
import { notReadyKey, unreachableKey } from "#model/objects/taints.ts"
import { liveness } from "#properties/controllers/node-lifecycle/liveness.ts"
import { broken, Commits, type Given, named, nodeOf, podOf } from "#properties/testing/history.ts"

const lease = { kind: "Lease", metadata: { name: "kube-controller-manager", namespace: "kube-system", uid: "l" },
  spec: { holderIdentity: "controller-manager/0_x", leaseDurationSeconds: 15 }, status: {} }
const readyPod = podOf("web", "u", { nodeName: "n" }, { conditions: [{ type: "Ready", status: "True" }] })
const noExecute = (key: string) => ({ taints: [{ key, effect: "NoExecute" }] })

/** The Node goes through these versions at time 0, and nothing but the leader's Lease changes afterwards. */
const violation = (
  id: string, versions: ReadonlyArray<ReturnType<typeof nodeOf>>, until_ms: number, fault?: object
) => {
  const commits = new Commits()
  const faults: ReadonlyArray<Given> = fault === undefined ? [] : [[0, "world", { type: "fault.injected", fault }]]
  return broken(named(liveness, `node-lifecycle.${id}`), [
    ...faults, commits.put(0, "leases", lease), commits.put(0, "nodes", nodeOf("other")),
    commits.put(0, "pods", readyPod), ...versions.map((node) => commits.put(0, "nodes", node)),
    ...Array.from({ length: until_ms / 5_000 }, (_, i) => commits.put(5_000 * (i + 1), "leases", lease))
  ])
}

it.each([
  ["silent-node-marked-promptly", [nodeOf("n")], 70_000, "has Ready=True and no heartbeat"],
  ["taints-synced-promptly", [nodeOf("n", "False")], 20_000, `should have [${notReadyKey}]`],
  ["stale-taint-removed-promptly", [nodeOf("n", "True", noExecute(unreachableKey))], 20_000, unreachableKey],
  ["pods-marked-not-ready-promptly", [nodeOf("n"), nodeOf("n", "Unknown")], 20_000, "web is still ready"],
  ["unready-node-tainted-promptly", [nodeOf("n", "False")], 40_000, "no NoExecute taint"],
  ["untolerated-taint-evicts-promptly", [nodeOf("n", "True", noExecute("a.test/x"))], 20_000, "still has web"]
])("%s", (id, versions, deadline_ms, message) => {
  const pause = (process: string) => ({ id: 1, type: "process.pause", process })
  expect(violation(id, versions, deadline_ms)).toBeUndefined()
  expect(violation(id, versions, deadline_ms + 5_000)).toContain(message)
  expect(violation(id, versions, deadline_ms + 5_000, pause("kubelet/n"))).toContain(message)
  expect(violation(id, versions, deadline_ms + 5_000, pause("api-server/0"))).toBeUndefined()
})

it("the pods of a node that goes from False to Unknown may stay ready, as in Kubernetes", () => {
  expect(violation("pods-marked-not-ready-promptly", [nodeOf("n", "False"), nodeOf("n", "Unknown")], 60_000))
    .toBeUndefined()
})
